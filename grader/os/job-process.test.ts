import { execFileSync } from 'node:child_process';
import { expect, onTestFinished, test } from 'vitest';
import { bundleProgram } from '../testing/program.ts';
import { JobProcess, type JobProcessOptions } from './job-process.ts';
import { CPU_LIMIT_EXCEEDED, OUT_OF_MEMORY } from './worker-process.ts';

const file = bundleProgram(
  'job-process',
  `import { serveProcessJobs } from './grader/os/job-process.ts';
  if (process.env.FAIL_TO_START) process.exit(5);
  setInterval(() => {}, 1000);
  serveProcessJobs(async (job, setCpuBudget) => {
    if (job === 'throw') throw new Error('broken job');
    if (job === 'crash') process.kill(process.pid, 'SIGKILL');
    if (job === 'hang') await new Promise(() => {});
    if (job === 'loop') for (setCpuBudget(0); ; );
    return process.pid;
  });`,
);

function startWorker(options: Partial<JobProcessOptions> = {}) {
  const worker = new JobProcess<string, number>({ file, execArgv: [], ...options });
  onTestFinished(() => worker.kill());
  return worker;
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

test('one process runs all jobs, and survives a job that throws', async () => {
  const worker = startWorker();
  const [first, errorOutcome, last] = await Promise.all(
    ['a', 'throw', 'b'].map((job) => worker.run(job)),
  );
  expect(first).toEqual({ type: 'result', result: expect.any(Number) });
  expect(errorOutcome).toEqual({ type: 'error', stack: expect.stringContaining('broken job') });
  expect(last).toEqual(first);
});

test('a crash loses one job, and the next one gets a new process', async () => {
  const worker = startWorker();
  const [first, crashOutcome, last] = await Promise.all(
    ['a', 'crash', 'b'].map((job) => worker.run(job)),
  );
  expect(crashOutcome).toEqual({ type: 'lost', during: 'job', cause: 'SIGKILL' });
  expect(last?.type).toBe('result');
  expect(last).not.toEqual(first);
});

test('a job that hangs times out', async () => {
  const worker = startWorker({ timeoutSeconds: 1, detached: process.platform !== 'win32' });
  expect(await worker.run('hang')).toMatchObject({ type: 'lost', cause: 'a timeout' });
});

test.each([
  [OUT_OF_MEMORY, 'hang', { rssBytesMax: 1 }],
  [CPU_LIMIT_EXCEEDED, 'loop', { diesWithParent: true }],
])('a child is killed for %s', async (cause, job, options) => {
  expect(await startWorker(options).run(job)).toMatchObject({ type: 'lost', cause });
});

test('the end of a killed child does not cost the next job', async () => {
  const worker = startWorker();
  await worker.run('a');
  worker.kill();
  expect((await worker.run('b')).type).toBe('result');
});

test('a failure to start is not blamed on the job', async () => {
  const worker = startWorker({ env: { FAIL_TO_START: '1' } });
  expect(await worker.run('a')).toEqual({ type: 'lost', during: 'start', cause: 'code 5' });
});

test('an idle child neither keeps its parent alive nor outlives it', async () => {
  const parent = bundleProgram(
    'job-process-parent',
    `import { JobProcess } from './grader/os/job-process.ts';
    const worker = new JobProcess({ file: process.argv[2] });
    console.log(String((await worker.run('a')).result));`,
  );
  const pid = Number(execFileSync(process.execPath, [parent, file], { encoding: 'utf8' }));
  expect(pid).toBeGreaterThan(0);
  await expect.poll(() => isRunning(pid), { timeout: 60_000 }).toBe(false);
});
