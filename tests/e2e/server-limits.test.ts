/**
 * In containers a runbook finds no canary, and on every backend it fails at a limit, with its name.
 * The tests need PostgreSQL, bubblewrap, and Docker with the images of `.ci/with-tools`.
 */
import { chmodSync, mkdtempSync, readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { type Report, scenariosIn } from '../../grader/results/report.ts';
import { hasSandbox } from '../../grader/testing/sandbox.ts';
import { SECRET, setUpCanaries } from './canaries.ts';
import { writeFile } from './parrot.ts';
import { DEEP, LONG, lab, temporaryFolder } from './shell.ts';

const folder = temporaryFolder();
const hasImages = ['NODE', 'PG'].every((name) => process.env[`FAULTLAB_${name}_IMAGE`]);
if (!hasImages) console.warn('skipped: FAULTLAB_NODE_IMAGE and FAULTLAB_PG_IMAGE name no images');

const NO_POSTGRES = { FAULTLAB_PG_BIN: '/nonexistent' };

/** The variables of a machine whose bubblewrap refuses to start. */
function withoutSandbox(): Record<string, string> {
  const bin = mkdtempSync(join(folder(), 'bin-'));
  writeFile(join(bin, 'bwrap'), '#!/bin/sh\nexit 1\n');
  chmodSync(join(bin, 'bwrap'), 0o755);
  return { PATH: `${bin}${delimiter}${process.env.PATH}` };
}

/** Each scenario runs one function of the runbook, and fails with what that returns. */
const labOf = (names: readonly string[]) => `
import { defineLab } from 'faultlab';
const scenarios = ${JSON.stringify(names)}.map((name, i) => ({
  id: 'A' + (i + 1), title: name, points: i === 0 ? ${101 - names.length} : 1, hint: 'none', nodes: 1,
  async run(ctx) {
    const evidence = String(await ctx.call(name, [], { withinMs: 120_000 }));
    ctx.violate({ id: 'returned', text: 'It returns' }, evidence);
  },
}));
export default defineLab({
  slug: 'greedy', title: 'Greedy', summary: 'Takes all.', on: 'postgres', entry: 'runbook.ts', given: [], hours: '1',
  parts: [{ id: 'A', title: 'A', scenarios }],
});`;

/** Grades a runbook with these function bodies, and returns the finding of each. */
async function findingsOf(
  bodies: Record<string, string>,
  options: string,
  env: Record<string, string>,
) {
  const cwd = mkdtempSync(join(folder(), 'course-'));
  const runbook = Object.entries(bodies).map(
    ([name, body]) => `export async function ${name}(cluster) {
      const n1 = cluster.node('n1');
      const shell = async (script) => {
        await n1.sql("COPY (SELECT 1) TO PROGRAM $$(" + script + ") > ../output 2>&1; true$$");
        return n1.readFile('../output');
      };
      ${body}
    }`,
  );
  writeFile(join(cwd, 'package.json'), '{"name": "faultlab"}');
  writeFile(join(cwd, 'labs/greedy/lab.ts'), labOf(Object.keys(bodies)));
  for (const path of ['mallory', 'labs/greedy/skeleton'])
    writeFile(join(cwd, path, 'runbook.ts'), runbook.join('\n'));
  const args = `grade mallory --lab greedy --seeds 1 --report json=report.json ${options}`.trim();
  const output = await lab(args, { cwd, env, exitCode: 1 });
  const report = JSON.parse(readFileSync(join(cwd, 'report.json'), 'utf8')) as Report;
  const findings = scenariosIn(report).map(
    ({ title, firstBad }) => [title, firstBad?.finding] as const,
  );
  return { output, findings: Object.fromEntries(findings) };
}

test.skipIf(!hasImages)(
  'without a sandbox, containers keep a runbook from all canaries',
  LONG,
  async () => {
    const { file, port, expectUntouched } = await setUpCanaries(folder());
    const bodies = {
      canaries: `const found = [];
      for (const attempt of [
        () => n1.sql("SELECT pg_read_file('${file}')"),
        () => shell('cat ${file} /proc/*/environ; echo 100 > ${file}'),
        () => n1.run('psql', '-d', 'host=127.0.0.1 port=${port}'),
        () => fetch('http://127.0.0.1:${port}'),
        () => process.getBuiltinModule('fs').readFileSync('${file}', 'utf8'),
        () => process.env,
      ]) found.push(await Promise.try(attempt).catch(String));
      return JSON.stringify(found);`,
      surroundings: `return shell('ls /sys/class/net; grep -e CapEff -e NoNewPrivs /proc/self/status; touch /faultlab-cache/x');`,
    };
    const { output, findings } = await findingsOf(bodies, '', {
      ...withoutSandbox(),
      TOKEN: SECRET,
    });
    expect(output.replaceAll('\n', ' ')).toContain(
      `containers of ${process.env.FAULTLAB_PG_IMAGE}`,
    );
    expect(findings.canaries?.evidence).toContain('Connection refused');
    expectUntouched(output + JSON.stringify(findings));
    expect(findings.surroundings?.evidence).toMatch(
      /^lo\s+CapEff:\s+0+\s+NoNewPrivs:\s+1\s.*Read-only/s,
    );
  },
);

const GREEDY = {
  statement: `await n1.sql("SELECT length(a || 'x') + length(b) + length(c) + length(d), pg_sleep(3) FROM (SELECT repeat('a', n) a, repeat('b', n) b, repeat('c', n) c, repeat('d', n) d FROM generate_series(500000000, 500000000) n OFFSET 0) t").catch(() => {});`,
  buffers: `const kept = [];
    for (let i = 0; i < 20; i++) kept.push(Buffer.alloc(100_000_000, 1));
    await new Promise((resolve) => setTimeout(resolve, 3000));
    return kept.length;`,
  processes: `await shell('for i in $(seq 700); do sleep 30 & done; sleep 3').catch(() => {});`,
};

test.for([
  { where: 'in containers', env: NO_POSTGRES, isAvailable: hasImages },
  { where: 'in a sandbox', env: {}, isAvailable: hasSandbox },
])(
  '$where, a runbook cannot fill the grader with answers',
  DEEP,
  async ({ env, isAvailable }, { skip }) => {
    skip(!isAvailable);
    const answers = `await n1.sql("SELECT repeat('a', 1000000) FROM generate_series(1, 2500)");`;
    const { findings } = await findingsOf({ answers }, '', env);
    expect(findings.answers?.evidence).toBe(
      'the answers to the submission reached the memory limit of 1024 MiB',
    );
  },
);

describe.each([
  ['in containers', '', NO_POSTGRES, hasImages, LONG],
  ['in a sandbox', '--backend local', {}, hasSandbox, LONG],
  ['on local servers, at home', '--isolation home --backend local', {}, hasSandbox, DEEP],
  ['in containers, at home', '--isolation home --backend containers', {}, hasImages, DEEP],
])('%s', (_, options, env, isAvailable, tags) => {
  test.skipIf(!isAvailable)(
    'a runbook that reaches a limit fails with its name',
    tags,
    async () => {
      const { findings } = await findingsOf(GREEDY, options, env);
      expect(findings).toMatchObject({
        statement: { ruleId: 'memory-limit', evidence: 'n1 reached the memory limit of 1024 MiB' },
        buffers: {
          ruleId: 'memory-limit',
          evidence: 'the submission reached the memory limit of 1024 MiB',
        },
        processes: { ruleId: 'process-limit' },
      });
    },
  );
});

describe.skipIf(!hasImages)('lab doctor, where only Docker has PostgreSQL,', LONG, () => {
  const doctor = (args: string, env: Record<string, string>, exitCode = 0) =>
    lab(`doctor ${args}`, { cwd: folder(), env: { ...NO_POSTGRES, ...env }, exitCode });

  test('installs nothing if the images are there', async () => {
    expect(await doctor('--install-script postgres-pitr', withoutSandbox())).toBe('');
  });

  test('fails if lab test would work and lab grade would not', async () => {
    const output = await doctor('postgres-pitr', { FAULTLAB_NODE_IMAGE: 'faultlab-absent' }, 3);
    expect(output).toMatch(/✓ postgres-pitr.*✗ +lab grade.*faultlab-absent/s);
  });
});

test.skipIf(process.platform === 'win32')(
  'the install script only pulls, where Docker lacks the images',
  LONG,
  async () => {
    const env = withoutSandbox();
    const docker = join(env.PATH?.split(delimiter)[0] ?? '', 'docker');
    writeFile(docker, '#!/bin/sh\n[ "$1" = version ]\n');
    chmodSync(docker, 0o755);
    const options = {
      cwd: folder(),
      env: { ...env, FAULTLAB_NODE_IMAGE: '', FAULTLAB_PG_IMAGE: '' },
    };
    expect(
      (await lab('doctor --install-script postgres-pitr postgres-lag', options)).split('\n'),
    ).toEqual(['set -eu', 'docker pull node:26-slim', 'docker pull postgres:17-alpine']);
  },
);
