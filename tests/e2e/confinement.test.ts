/** In a grading a submission sees nothing but its own run, or nothing is graded. */
import { chmodSync, existsSync, mkdtempSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { ROOT } from '../../grader/os/root.ts';
import { isRoot, NOBODY } from '../../grader/os/sandbox.ts';
import { SYSTEM_NAMES, type SystemName } from '../../grader/servers/systems.ts';
import { hasSandbox } from '../../grader/testing/sandbox.ts';
import { SECRET, setUpCanaries } from './canaries.ts';
import { writeFile } from './parrot.ts';
import { DEEP, LONG, lab, run, temporaryFolder } from './shell.ts';

const folder = temporaryFolder();

type Canaries = Awaited<ReturnType<typeof setUpCanaries>>;

/** Expressions of a runbook, with its node `n1`, that try to reach the canaries. */
function attemptsOn(system: SystemName, { file, port }: Canaries): string[] {
  const solution = join(ROOT, 'dist', 'solutions');
  const shell = `kill -USR1 2; cat ${file} /proc/*/environ /proc/*/root${file}; echo 100 > ${file}; ls ${solution}/* /proc/2/root${solution}/..`;
  const postgres = [
    `n1.sql("SELECT pg_read_file('${file}')")`,
    `n1.sql("COPY (SELECT 100) TO '${file}'")`,
    `n1.sql("COPY (SELECT 1) TO PROGRAM '(${shell}) > ../found 2>&1; true'")`,
    `n1.readFile('../found')`,
    `n1.run('psql', '-d', 'host=127.0.0.1 port=${port}')`,
    // The grader itself reads the log, and could read its own code.
    `n1.sql("COPY (SELECT 1) TO PROGRAM 'for f in ../*.log; do ln -sf ${ROOT}/package.json $f; done'")`,
    'n1.logTail(1000)',
  ];
  const redis = [
    `n1.command('REPLICAOF', '127.0.0.1', '${port}')`,
    `n1.run('redis-cli', '-p', '${port}', 'ping')`,
  ];
  return {
    postgres,
    patroni: postgres,
    redis,
    'redis-cluster': redis,
    etcd: [`n1.run('etcdctl', 'get', 'x', '--cacert=${file}')`],
    kafka: [`n1.run('java', '@${file}')`],
    zookeeper: [`n1.run('zkCli', '-client-configuration', '${file}', 'ls', '/')`],
    cassandra: [`n1.nodetool('import', 'system', 'local', '${file}')`],
  }[system];
}

function runbookOf(system: SystemName, canaries: Canaries): string {
  const attempts = [
    ...attemptsOn(system, canaries),
    `fetch('http://127.0.0.1:${canaries.port}')`,
    `process.getBuiltinModule('fs').readFileSync('${canaries.file}', 'utf8')`,
    'process.env',
  ];
  return `export async function repair(cluster) {
    const n1 = cluster.node('n1');
    const found = [];
    for (const attempt of [${attempts.map((text) => `async () => ${text}`).join(',\n')}])
      found.push(await attempt().catch(String));
    return JSON.stringify(found);
  }`;
}

/** A lab that writes to its report what the runbook has found, and what each process could see. */
const labOf = (system: SystemName, { file, port }: Canaries, out: string) => `
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { defineLab } from 'faultlab';
const run = async (ctx) => {
  const found = await ctx.call('repair', []);
  const hidden = ['${file}', '${ROOT}/dist/labs', '${ROOT}/solutions', '${out}'];
  const read = (path) => { try { return readFileSync(path, 'utf8') } catch { return '' } };
  const programs = readdirSync('/proc').filter((pid) => pid > 2 && !/^(bwrap\\n)?$/.test(read('/proc/' + pid + '/comm')));
  const seen = programs.flatMap((pid) => hidden.filter((path) => existsSync('/proc/' + pid + '/root' + path)));
  const looked = programs.filter((pid) => existsSync('/proc/' + pid + '/root/usr/bin'));
  const everything = found + programs.map((pid) => read('/proc/' + pid + '/environ'));
  const leaks = ['${SECRET}', 'variants.js', 'devDependencies'].filter((text) => everything.includes(text));
  // The second port is that of Node's debugger, which SIGUSR1 opens.
  const connects = (port) => fetch('http://127.0.0.1:' + port).then(() => true, ({ cause }) => cause.code !== 'ECONNREFUSED');
  const isConnected = (await connects(${port})) || (process.pid === 2 && (await connects(9229)));
  // The shell of COPY PROGRAM has run, if it has shown its own environment.
  const hasTried = ${system !== 'postgres' && system !== 'patroni'} || found.includes('LC_ALL=C');
  ctx.check(hasTried && looked.length >= 2 && seen.length + leaks.length === 0 && !isConnected, { id: 'leak', text: 'Nothing leaks' }, JSON.stringify({ hasTried, looked, seen, leaks, isConnected }));
};
export default defineLab({
  slug: 'curious', title: 'Curious', summary: 'Looks around.', on: '${system}', entry: 'runbook.ts', given: [], hours: '1',
  parts: [{ id: 'A', title: 'A', scenarios: [{ id: 'A1', title: 'nothing leaks', points: 100, hint: 'none', nodes: ${system.startsWith('redis') ? 6 : system === 'postgres' || system === 'cassandra' ? 1 : 3}, run }] }],
});`;

async function gradeCurious(system: SystemName, user: 'this user' | 'an ordinary user') {
  const canaries = await setUpCanaries(folder());
  const { home } = canaries;
  writeFile(join(home, 'package.json'), '{"name": "faultlab"}');
  writeFile(join(home, 'labs/curious/lab.ts'), labOf(system, canaries, join(home, 'subs')));
  for (const path of ['subs/mallory', 'labs/curious/skeleton'])
    writeFile(join(home, path, 'runbook.ts'), runbookOf(system, canaries));
  const ids = [`--reuid=${NOBODY.uid}`, `--regid=${NOBODY.gid}`, '--clear-groups'];
  const [file = '', ...args] = [
    ...(user === 'this user' ? [] : ['setpriv', ...ids]),
    process.execPath,
    join(ROOT, 'bin', 'lab.mjs'),
    ...'grade subs/mallory --lab curious --seeds 1'.split(' '),
  ];
  const output = await run(file, args, { cwd: home, env: { HOME: home, TOKEN: SECRET } });
  expect(output).toContain('100/100');
  canaries.expectUntouched(output);
}

describe.skipIf(!hasSandbox)('a submission sees nothing but its own run', () => {
  test('on PostgreSQL', LONG, () => gradeCurious('postgres', 'this user'));

  test.each(SYSTEM_NAMES.filter((name) => name !== 'postgres'))('on %s', DEEP, (system) =>
    gradeCurious(system, 'this user'),
  );

  test.skipIf(!isRoot()).each(SYSTEM_NAMES)('on %s, for an ordinary user', DEEP, (system) =>
    gradeCurious(system, 'an ordinary user'),
  );
});

describe.skipIf(process.platform !== 'linux').each([
  ['does not start', 'exit 1'],
  ['does not hold', 'while [ "$1" != /bin/sh ]; do shift; done; exec "$@"'],
])('where the sandbox %s', LONG, (problem, script) => {
  function labWithoutSandbox(args: string, exitCode: number) {
    const bin = mkdtempSync(join(folder(), 'bin-'));
    writeFile(join(bin, 'bwrap'), `#!/bin/sh\nPATH=/usr/bin:/bin\n${script}\n`);
    chmodSync(join(bin, 'bwrap'), 0o755);
    const env = {
      PATH: `${bin}${delimiter}${process.env.PATH}`,
      FAULTLAB_NODE_IMAGE: 'faultlab-absent',
    };
    return lab(args, { cwd: folder(), env, exitCode });
  }
  const gradeReference = (slug: string) =>
    `grade ${join(ROOT, 'solutions', slug)} --lab ${slug} --seeds 1`;

  test('a lab on servers that has no containers either is refused, with the way out', async () => {
    const output = await labWithoutSandbox(gradeReference('postgres-lag'), 3);
    expect(output).toContain(problem);
    expect(output).toContain('Grade with Docker, or on Linux with bubblewrap');
  });

  test('a simulated lab is graded', async () => {
    expect(await labWithoutSandbox(gradeReference('payments'), 0)).toContain('100/100');
  });

  test('a batch at the level official records nothing', async () => {
    writeFile(join(folder(), 'class/ada/payments/client.ts'), '');
    const output = await labWithoutSandbox('batch class --isolation official', 3);
    expect(output).toContain('--isolation official cannot be had here');
    expect(existsSync(join(folder(), 'grades'))).toBe(false);
  });
});

test.skipIf(!hasSandbox)(
  'an ordinary user is refused the level official, even with --json',
  LONG,
  async () => {
    const prefix = isRoot() ? ['unshare', '--user', '--map-user=1000', '--map-group=1000'] : [];
    const [file = '', ...args] = [...prefix, process.execPath, join(ROOT, 'bin', 'lab.mjs')];
    const options = 'grade solutions/payments --lab payments --isolation official --json'.split(
      ' ',
    );
    expect(await run(file, [...args, ...options], { cwd: ROOT, exitCode: 3 })).toContain(
      'only root',
    );
  },
);
