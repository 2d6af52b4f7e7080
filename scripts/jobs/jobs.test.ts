/** A broken runner of jobs would let every commit pass, so its verdicts are tested. */
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { afterAll, describe, expect, test } from 'vitest';
import type { Verdict } from '../../grader/results/report.ts';
import { executeJob } from './execute.ts';
import type { Job, JobResult, Lane } from './job.ts';
import { runJobs } from './schedule.ts';
import { summarize } from './summary.ts';

const scratch = mkdtempSync(join(tmpdir(), 'faultlab-jobs-'));
afterAll(() => rmSync(scratch, { recursive: true }));

const jobOf = (name: string, lane: Lane = 'cpu'): Job => ({ name, lane, command: name });
const resultOf = (job: Job, verdict: Verdict, output = ''): JobResult => ({
  job,
  verdict,
  output,
  seconds: 1,
});

describe('the schedule', () => {
  test('runs every job after a failure, and nothing beside an exclusive job or a retry', async () => {
    const jobs = [
      jobOf('a'),
      jobOf('s', 'servers'),
      jobOf('x', 'exclusive'),
      jobOf('b'),
      jobOf('c'),
    ];
    const running = new Set<string>();
    const starts: string[] = [];
    await runJobs(jobs, async (job) => {
      starts.push([...running.add(job.name)].join(''));
      await setImmediate();
      running.delete(job.name);
      return resultOf(job, 'failed');
    });
    expect(starts).toEqual(['x', 'a', 'ab', 'abs', 'bsc', 's']);
  });

  test.each([
    ['cpu', 'failed', 'failed'],
    ['exclusive', 'failed', 'failed'],
    ['exclusive', 'undecided', 'passed'],
    ['servers', 'failed', 'passed'],
  ] as const)('a job in the lane %s that first ends %s has %s', async (lane, first, final) => {
    const results = await runJobs([jobOf('job', lane)], async (job, attempt) =>
      resultOf(job, attempt === 1 ? first : 'passed'),
    );
    expect(results.map(({ verdict }) => verdict)).toEqual([final]);
  });
});

describe.skipIf(process.platform === 'win32')('a job', () => {
  const execute = (command: string) => executeJob(jobOf(command), join(scratch, 'job.log'));

  test.each([
    ['echo out; echo err >&2', { verdict: 'passed', output: 'out\nerr' }],
    ['echo why; exit 1', { verdict: 'failed', output: 'why' }],
    ['exit 3', { verdict: 'undecided' }],
    ['kill -9 $$', { verdict: 'failed' }],
  ])('`%s` gives its verdict', async (command, expected) => {
    expect(await execute(command)).toMatchObject(expected);
  });

  test.runIf(existsSync('/proc/self/autogroup'))('that computes yields to servers', async () => {
    expect((await execute('cat /proc/self/autogroup')).output).toMatch(/ nice 10$/);
  });

  test.each([
    ['quick', 'passed'],
    ['long', 'failed'],
  ])(
    'that selects long tests and skips a %s one has %s',
    { tags: ['long'] },
    async (tag, verdict) => {
      const folder = mkdtempSync(join(scratch, 'vitest-'));
      const config = { test: { globals: true, tags: [{ name: 'quick' }, { name: 'long' }] } };
      writeFileSync(join(folder, 'vitest.config.mjs'), `export default ${JSON.stringify(config)};`);
      writeFileSync(
        join(folder, 'a.test.js'),
        `test('runs', { tags: ['long'] }, () => {});
      describe.skip('a', { tags: ['${tag}'] }, () => test('b', () => {}));`,
      );
      const reporter = join(import.meta.dirname, 'skip-reporter.ts');
      const command = `npx vitest run --root ${folder} --tags-filter=long --reporter=${reporter}`;
      expect(await execute(command)).toMatchObject({ verdict });
    },
  );
});

test('the summary names retries, failures and failed tests, and ends with the count', () => {
  const output = ' FAIL  a.test.ts > first';
  expect(
    summarize([
      { ...resultOf(jobOf('etcd', 'servers'), 'passed'), wasRetried: true },
      resultOf(jobOf('npm test'), 'failed', output),
      resultOf(jobOf('kafka', 'exclusive'), 'undecided', 'no Java'),
    ]),
  ).toEqual([
    'Passed only when it ran again, alone: etcd',
    '== npm test',
    output,
    '',
    '== kafka',
    'no Java',
    '',
    'Failed test: a.test.ts > first',
    'To repeat what failed:',
    '  npm test',
    '  kafka',
    '1 passed, 2 failed',
  ]);
});
