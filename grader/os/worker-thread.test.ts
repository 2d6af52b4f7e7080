import { expect, onTestFinished, test } from 'vitest';
import { bundleProgram } from '../testing/program.ts';
import { runInThread, type ThreadOptions, WorkerThread } from './worker-thread.ts';

const file = bundleProgram(
  'worker-thread',
  `import { serveThreadJobs } from './grader/os/worker-thread.ts';
  let jobCount = 0;
  const retained = [];
  serveThreadJobs((job, emit) => {
    emit(job);
    if (job === 'throw') throw new Error('broken job');
    if (job === 'exit') process.exit(7);
    while (job === 'spin');
    while (job === 'fill heap') retained.push(new Array(10_000).fill(0));
    while (job === 'fill buffer') {
      if (retained.length < 64) retained.push(new Uint8Array(2 ** 24).fill(1));
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
    }
    return ++jobCount;
  });`,
);

function startThread(limits: Partial<ThreadOptions> = {}) {
  const thread = new WorkerThread<string, number, string>({ file, heapMb: 32, ...limits });
  onTestFinished(() => thread.close());
  return thread;
}

test('jobs run in order in one thread, and each gets its own events', async () => {
  const thread = startThread();
  const events: string[] = [];
  const outcomes = await Promise.all(
    ['a', 'b'].map((job) => thread.run(job, (event) => events.push(`${job}:${event}`))),
  );
  expect(outcomes).toEqual([1, 2].map((result) => ({ type: 'result', result })));
  expect(events).toEqual(['a:a', 'b:b']);
});

test.each([
  ['spin', { timeoutMs: 50 }, 'time'],
  ['spin', { cpuMs: 50 }, 'cpu'],
  ['fill heap', {}, 'memory'],
  ['fill buffer', { rssGrowthMb: 32 }, 'memory'],
])('the job "%s" is stopped by %j', async (job, limits, limit) => {
  expect(await startThread(limits).run(job)).toEqual({ type: 'limit', limit });
});

test.each([
  ['fill heap', { type: 'limit' }],
  ['throw', { type: 'error', error: { message: 'broken job' } }],
  ['exit', { type: 'error', error: { message: 'the thread exited with code 7' } }],
])('the job after "%s" gets a new thread', async (job, outcome) => {
  const thread = startThread();
  const outcomes = await Promise.all([thread.run('a'), thread.run(job), thread.run('b')]);
  expect(outcomes).toMatchObject([{ result: 1 }, outcome, { result: 1 }]);
});

test('closing ends the running job and the queued ones', async () => {
  const thread = startThread();
  const outcomes = [thread.run('spin', () => void thread.close()), thread.run('a')];
  expect(await Promise.all(outcomes)).toEqual([{ type: 'closed' }, { type: 'closed' }]);
});

test('runInThread rethrows errors, and accepts a timeout that overflows a timer', async () => {
  const options = { file, heapMb: 32, timeoutMs: 2 ** 40 };
  expect(await runInThread(options, 'a')).toEqual({ type: 'result', result: 1 });
  await expect(runInThread(options, 'throw')).rejects.toThrow('broken job');
});
