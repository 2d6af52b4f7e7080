import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { course } from '../../grader/lab/catalog.ts';
import { isServerLab, isSpecification } from '../../grader/lab/lab.ts';
import { labFolder, ROOT } from '../../grader/os/paths.ts';
import { legend } from '../../labs/paxos/feedback/legend.ts';
import { executeJob } from './execute.ts';
import {
  bundleLabDefinition,
  hashOfPath,
  importedVariantPathsOf,
  systemsUsedBy,
} from './fingerprint.ts';
import type { Job, JobResult } from './job.ts';
import { LONG_TAG } from './long-tests.ts';
import { readPassCache, recordPass } from './pass-cache.ts';
import { alwaysRunJobs, deepSuites } from './plan.ts';
import { reseededJobs, retryServerJobs, runJobs, runPhases } from './schedule.ts';
import { summarize } from './summary.ts';

const scratch = mkdtempSync(join(tmpdir(), 'faultlab-ci-'));
afterAll(() => rmSync(scratch, { recursive: true }));

const labs = await Promise.all(course.map((entry) => entry.load()));
const suites = deepSuites(labs);

const jobOf = (name: string, lane: Job['lane'] = 'cpu', command = name): Job => ({
  name,
  command,
  lane,
});
const resultOf = (job: Job, status: JobResult['status'], outputTail = ''): JobResult => ({
  job,
  status,
  seconds: 1,
  outputTail,
});

describe('the plan', () => {
  const names = [...alwaysRunJobs(labs), ...suites].map(({ name }) => name);

  test('names only inputs that exist', () => {
    const paths = suites.flatMap(({ inputs }) => inputs.paths ?? []);
    expect(paths.filter((path) => !existsSync(join(ROOT, path)))).toEqual([]);
  });

  test('names each job once', () => expect(new Set(names).size).toBe(names.length));

  test('after a change to one lab, only long tests that use it are due', () => {
    const affectedSuites = suites
      .filter(({ inputs }) => inputs.exactFiles?.includes('labs/etcd-quorum/lab.ts'))
      .map(({ name }) => name);
    expect(affectedSuites).toContain('long:cli/commands/status.test.ts');
    expect(affectedSuites).toContain('long:tests/e2e/package.test.ts');
    expect(affectedSuites).toContain('long:tests/repo/docs.test.ts');
    expect(affectedSuites).not.toContain('long:tests/contract/tla-raft.test.ts');
    expect(affectedSuites).not.toContain('long:tests/e2e/watch.test.ts');
  });

  test.each([
    ['solutions/raft/raft.ts', ['cloudflare-2020', 'kv-raft', 'raft', 'sharded-kv']],
    ['outages/github-2018/skeleton/failover.ts', ['github-2018']],
    ['solutions/raft/mutants.ts', []],
  ])('a comment in %s makes the contracts of %j due', (file, slugs) => {
    const affectedSuites = suites
      .filter(({ name, inputs }) => name.endsWith(':contract') && inputs.exactFiles?.includes(file))
      .map(({ name }) => name);
    expect(affectedSuites.sort()).toEqual(slugs.map((slug) => `${slug}:contract`));
  });

  test.each(labs.filter(isSpecification))('covers $slug', ({ slug }) => {
    expect(names).toContain(`${slug}:independent`);
    expect(names).toContain(`long:tests/contract/${slug}.test.ts`);
  });

  test.each(labs.filter((lab) => !isSpecification(lab)))('covers $slug', (lab) => {
    const kinds = [isServerLab(lab) ? 'reference' : 'contract', 'variants', 'mutants'];
    for (const kind of kinds) expect(names).toContain(`${lab.slug}:${kind}`);
    for (const suite of suites.filter(({ name }) => name.startsWith(`${lab.slug}:`)))
      expect(suite.inputs.labs).toEqual([lab.slug]);
  });
});

describe('the fingerprint of a lab folder', () => {
  const originalHash = hashOfPath(labFolder('paxos'));
  function hashAfterEdit(file: string, edit: (text: string) => string): string {
    const copy = mkdtempSync(join(scratch, 'lab-'));
    cpSync(labFolder('paxos'), copy, { recursive: true });
    const path = join(copy, file);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, '', { flag: 'a' });
    const text = readFileSync(path, 'utf8');
    expect(edit(text)).not.toBe(text);
    writeFileSync(path, edit(text));
    return hashOfPath(copy);
  }

  test('changes with code, and with a new file', () => {
    expect(hashAfterEdit('lab.ts', (text) => text.replace('60_000', '60_001'))).not.toBe(
      originalHash,
    );
    expect(hashAfterEdit('modules/New.tla', () => '----')).not.toBe(originalHash);
  });

  test('ignores comments, types, formatting and the handout', () => {
    expect(hashAfterEdit('lab.ts', (text) => `// Note\n\n\n${text}\ntype Unused = 1;\n`)).toBe(
      originalHash,
    );
    expect(hashAfterEdit('README.md', (text) => `${text}More.\n`)).toBe(originalHash);
  });

  test('leaves feedback to the suites that read messages', () => {
    expect(hashAfterEdit('feedback/legend.ts', (text) => `${text}void 0;\n`)).toBe(originalHash);
    const legendText = legend[0]?.text ?? '';
    const hasLegend = (withFeedback: boolean) =>
      bundleLabDefinition('paxos', { withFeedback }).includes(legendText.slice(0, 20));
    expect([hasLegend(false), hasLegend(true)]).toEqual([false, true]);
    const contract = suites.find(({ name }) => name === 'paxos:contract');
    expect(contract?.inputs.feedbackOf).toEqual(['paxos']);
  });
});

test('the cache keeps the passes of other suites, and drops suites that are gone', () => {
  const file = join(scratch, 'passed.json');
  const pass = { fingerprint: 'f', seconds: 3 };
  expect(readPassCache(file)).toEqual({});
  recordPass(file, 'old', pass, ['old', 'a', 'b']);
  recordPass(file, 'b', pass, ['old', 'a', 'b']);
  recordPass(file, 'a', { fingerprint: 'g', seconds: 4 }, ['a', 'b']);
  expect(readPassCache(file)).toEqual({ a: { fingerprint: 'g', seconds: 4 }, b: pass });
});

describe('the scheduler', () => {
  test('goes on after a failure, and skips only what would not finish', async () => {
    const seconds: Record<string, number> = { fails: 4, long: 7, short: 5, last: 2 };
    let nowMs = 0;
    const results = await runJobs(
      Object.keys(seconds).map((name) => jobOf(name)),
      {
        concurrency: { cpu: 1, core: 2, servers: 2 },
        remainingMs: () => 10_000 - nowMs,
        expectedMs: ({ name }) => 1000 * (seconds[name] ?? 0),
        async run(job) {
          nowMs += 1000 * (seconds[job.name] ?? 0);
          return resultOf(job, job.name === 'fails' ? 'failed' : 'passed');
        },
      },
    );
    expect(results.map(({ status }) => status)).toEqual([
      'failed',
      'out of time',
      'passed',
      'out of time',
    ]);
  });

  test('fills each lane and no more, and runs an exclusive job alone', async () => {
    const lanes = ['exclusive', 'cpu', 'core', 'servers'] as const;
    const runningLanes: Job['lane'][] = [];
    const laneCombinations = new Set<string>();
    await runJobs(
      [...lanes, ...lanes, ...lanes, ...Array(6).fill('servers')].map((lane) => jobOf('job', lane)),
      {
        concurrency: { cpu: 1, core: 2, servers: 2 },
        remainingMs: () => 1,
        expectedMs: () => 0,
        async run(job) {
          runningLanes.push(job.lane);
          laneCombinations.add(runningLanes.toSorted().join());
          await new Promise(setImmediate);
          runningLanes.splice(runningLanes.indexOf(job.lane), 1);
          return resultOf(job, 'passed');
        },
      },
    );
    const combinationsWith = (pattern: RegExp) =>
      [...laneCombinations].filter((combination) => pattern.test(combination));
    expect(combinationsWith(/exclusive/)).toEqual(['exclusive']);
    expect(combinationsWith(/^cpu,servers/)).not.toEqual([]);
    expect(combinationsWith(/core,core/)).toContain('core,core,servers,servers');
    expect(combinationsWith(/core,cpu|cpu,cpu|(core,?){3}|(servers,?){3}/)).toEqual([]);
  });

  test.each([
    ['servers', 'passed', 'passed'],
    ['servers', 'failed', 'failed'],
    ['servers', 'out of time', 'failed'],
    ['cpu', 'passed', 'failed'],
    ['exclusive', 'passed', 'failed'],
  ] as const)(
    'a failed %s job whose second run is %s has %s',
    async (lane, retryStatus, expected) => {
      const results = await retryServerJobs([resultOf(jobOf('job', lane), 'failed')], {
        remainingMs: () => 1,
        run: async (job) => resultOf(job, retryStatus),
      });
      expect(results.map(({ status }) => status)).toEqual([expected]);
      expect(
        summarize(results, []).lines.includes('Failed beside other jobs, and passed alone: job'),
      ).toBe(expected === 'passed');
    },
  );

  test('retries a job before a later phase can use up the time', async () => {
    const started: string[] = [];
    const results = await runPhases(
      [
        { jobs: [jobOf('flaky', 'servers')], retryDeadlineMs: 2 },
        { jobs: [jobOf('due'), jobOf('late')], deadlineMs: 3 },
      ],
      {
        concurrency: { cpu: 1, core: 2, servers: 2 },
        elapsedMs: () => started.length,
        expectedMs: () => 0,
        run: async (job) => resultOf(job, started.push(job.name) === 1 ? 'failed' : 'passed'),
      },
    );
    expect(started).toEqual(['flaky', 'flaky', 'due']);
    expect(results.map(({ status }) => status)).toEqual(['passed', 'passed', 'out of time']);
  });

  test('a commit chooses the fresh seeds and their order', () => {
    const [firstJob] = reseededJobs(suites, '411b252');
    expect(reseededJobs(suites, '411b252')[0]).toEqual(firstJob);
    expect(firstJob?.command).toContain(`seed ${1_000_000 + 0x411b252}`);
    expect(reseededJobs(suites, '411b253')[0]?.name.split(' ')[0]).not.toBe(
      firstJob?.name.split(' ')[0],
    );
  });
});

test.skipIf(process.platform === 'win32').each([
  ['echo out; echo err >&2', 60_000, { status: 'passed', outputTail: 'out\nerr' }],
  ['echo why; exit 3', 60_000, { status: 'failed', outputTail: 'why' }],
  ['echo Skipped long test: a', 60_000, { status: 'incomplete' }],
  ['echo Skipped long test: a; exit 3', 60_000, { status: 'failed' }],
  ['sleep 600 & wait', 50, { status: 'out of time' }],
])('executing `%s` gives its status', async (command, limitMs, expected) => {
  const options = { cwd: scratch, logFolder: scratch, limitMs };
  expect(await executeJob(jobOf('job', 'cpu', command), options)).toMatchObject(expected);
});

test.skipIf(process.platform === 'win32').each([
  [false, 'passed'],
  [true, 'incomplete'],
])('if a long test is skipped (%s), its suite is %s', async (isSkipped, status) => {
  const folder = mkdtempSync(join(scratch, 'vitest-'));
  const config = { test: { globals: true, tags: [{ name: LONG_TAG }] } };
  writeFileSync(join(folder, 'vitest.config.mjs'), `export default ${JSON.stringify(config)};`);
  writeFileSync(
    join(folder, 'a.test.js'),
    `test('quick', () => {});
    describe.skipIf(${isSkipped})('a', { tags: ['${LONG_TAG}'] }, () => test('b', () => {}));`,
  );
  const reporter = join(import.meta.dirname, 'skip-reporter.ts');
  const command = `npx vitest run --root ${folder} --tags-filter=long --reporter=${reporter}`;
  const options = { cwd: ROOT, logFolder: scratch, limitMs: 120_000 };
  expect(await executeJob(jobOf('long', 'core', command), options)).toMatchObject({ status });
});

test.skipIf(process.platform === 'win32')('the summary names each failed test', async () => {
  const command =
    'echo " FAIL  a.test.ts > first"; seq 5000; echo " FAIL  b.test.ts > last"; exit 1';
  const options = { cwd: scratch, logFolder: scratch, limitMs: 60_000 };
  const { lines } = summarize([await executeJob(jobOf('tests', 'cpu', command), options)], []);
  expect(lines.filter((line) => line.startsWith('Failed test'))).toEqual([
    'Failed test: a.test.ts > first',
    'Failed test: b.test.ts > last',
  ]);
});

test.skipIf(!existsSync('/proc/self/autogroup'))('a CPU job yields to other sessions', async () => {
  const options = { cwd: scratch, logFolder: scratch, limitMs: 60_000 };
  const result = await executeJob(jobOf('job', 'cpu', 'cat /proc/self/autogroup'), options);
  expect(result.outputTail).toMatch(/ nice 10$/);
});

test.skipIf(process.platform === 'win32')('a retry keeps the log of the failure', async () => {
  const options = { cwd: scratch, logFolder: scratch, limitMs: 60_000 };
  await executeJob(jobOf('flaky', 'servers', 'echo why; exit 1'), options);
  await executeJob(jobOf('flaky', 'servers', 'echo fine'), options);
  expect(readFileSync(join(scratch, 'flaky.log.1'), 'utf8')).toBe('why\n');
  expect(readFileSync(join(scratch, 'flaky.log'), 'utf8')).toBe('fine\n');
});

test.skipIf(process.platform === 'win32').each([
  ['is undecided', 3, 'passed'],
  ['fails', 1, 'failed'],
])('an exclusive job is retried only without a verdict: it %s', async (_, exitCode, expected) => {
  const command = `exit ${exitCode}`;
  const options = { cwd: scratch, logFolder: scratch, limitMs: 60_000 };
  const first = await executeJob(jobOf('job', 'exclusive', command), options);
  const results = await retryServerJobs([first], {
    remainingMs: () => 1,
    run: async (job) => resultOf(job, 'passed'),
  });
  expect(results.map(({ status }) => status)).toEqual([expected]);
  expect(summarize(results, []).lines.includes('Undecided, and passed on a retry: job')).toBe(
    expected === 'passed',
  );
});

describe('the summary', () => {
  test('names each failure and each suite that is still due, and ends with the count', () => {
    const results = [
      resultOf(jobOf('demo'), 'passed'),
      resultOf(jobOf('raft:variants', 'cpu', 'npm run soundness'), 'failed', '✗ hasty A1'),
      resultOf(jobOf('raft:mutants'), 'out of time'),
    ];
    const { lines, exitCode } = summarize(results, ['raft:mutants']);
    expect(exitCode).toBe(1);
    expect(lines).toEqual([
      '',
      'Due, and not run to the end (1):',
      '  raft:mutants',
      'To run and record them: npm run ci -- --due',
      '',
      '== raft:variants failed',
      '✗ hasty A1',
      '',
      'To repeat what failed:',
      '  npm run soundness',
      '1 passed, 1 failed',
    ]);
  });

  test('says so when nothing was left out', () => {
    expect(summarize([resultOf(jobOf('demo'), 'passed')], [])).toEqual({
      lines: ['', 'No deep suite was left out.', '1 passed, 0 failed'],
      exitCode: 0,
    });
  });
});

test('the inputs of a lab include the variants that it imports from another lab', () => {
  expect(importedVariantPathsOf('sharded-kv')).toEqual([
    'solutions/raft/variants.ts',
    'solutions/raft/alternatives',
  ]);
  expect(importedVariantPathsOf('raft')).toEqual([]);
});

test('the inputs of a system include the systems that it imports', () => {
  expect(systemsUsedBy('patroni')).toEqual(['etcd', 'patroni', 'postgres']);
  expect(systemsUsedBy('redis-cluster')).toEqual(['redis', 'redis-cluster']);
  expect(systemsUsedBy('postgres')).toEqual(['postgres']);
});
