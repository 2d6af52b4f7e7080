import { expect, test } from 'vitest';
import { CpuQueue } from './cpu.ts';
import { Simulation } from './simulation.ts';

/** Serves these jobs, and returns when each one finished. */
function runJobs(
  options: ConstructorParameters<typeof CpuQueue>[1],
  jobs: readonly { readonly atMs: number; readonly costMs: number }[],
  untilMs = 60_000,
) {
  const simulation = new Simulation(1);
  const queue = new CpuQueue(simulation, options);
  const doneMs: (number | undefined)[] = jobs.map(() => undefined);
  jobs.forEach(({ atMs, costMs }, i) => {
    simulation.schedule(atMs * 1000, () => {
      queue.offer(costMs * 1000, () => {
        doneMs[i] = simulation.nowMs;
      });
    });
  });
  simulation.runUntil(untilMs * 1000);
  return { doneMs };
}

const burst = (count: number, costMs: number) =>
  Array.from({ length: count }, () => ({ atMs: 0, costMs }));

test('workers serve in parallel; the rest wait in order of arrival', () => {
  expect(runJobs({ workers: 2 }, burst(5, 10)).doneMs).toEqual([10, 10, 20, 20, 30]);
});

test('a free worker serves at once', () => {
  const jobs = [
    { atMs: 0, costMs: 5 },
    { atMs: 20, costMs: 5 },
  ];
  expect(runJobs({ workers: 1 }, jobs).doneMs).toEqual([5, 25]);
});

test('new workers start on waiting jobs; workers taken away finish theirs first', () => {
  const simulation = new Simulation(1);
  const queue = new CpuQueue(simulation, { workers: 1 });
  for (let i = 0; i < 4; i++) queue.offer(10_000, () => {});
  queue.resize({ workers: 3 });
  expect([queue.busy, queue.waiting]).toEqual([3, 1]);
  queue.resize({ workers: 1 });
  simulation.runUntil(10_000);
  expect([queue.busy, queue.waiting, queue.served]).toEqual([1, 0, 3]);
  expect(() => queue.resize({ workers: 0 })).toThrow('a queue needs a worker, not 0');
});

test('a change of speed affects only the jobs that start afterwards', () => {
  const simulation = new Simulation(1);
  const queue = new CpuQueue(simulation, { workers: 1 });
  const doneMs: number[] = [];
  for (let i = 0; i < 3; i++) queue.offer(10_000, () => doneMs.push(simulation.nowMs));
  queue.resize({ speed: 0.05 });
  simulation.runUntil(11_000);
  expect(queue.workers).toBe(1);
  queue.resize({ speed: 2 });
  simulation.runUntil(1_000_000);
  expect(doneMs).toEqual([10, 210, 215]);
  expect(queue.workedMs).toBe(215);
});

test('jobs that were cleared are never done', () => {
  const simulation = new Simulation(1);
  const queue = new CpuQueue(simulation, { workers: 1 });
  for (let i = 0; i < 3; i++) queue.offer(10_000, () => expect.unreachable());
  queue.clear();
  simulation.runUntil(100_000);
  expect([queue.busy, queue.waiting, queue.served]).toEqual([0, 0, 0]);
});

test('a queue long enough to be compacted serves every job', () => {
  const { doneMs } = runJobs({ workers: 10 }, burst(50_000, 1));
  expect(doneMs.at(-1)).toBe(5000);
});
