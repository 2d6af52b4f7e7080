import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { Semaphore } from './semaphore.ts';

test('tasks get permits in order, and one with priority overtakes those that wait', async () => {
  const semaphore = new Semaphore(2);
  const started: string[] = [];
  let running = 0;
  let maxRunning = 0;
  const task = (name: string) => async () => {
    started.push(name);
    maxRunning = Math.max(maxRunning, ++running);
    await setImmediate();
    running--;
  };
  await Promise.all(
    ['a', 'b', 'c', 'd', 'first'].map((name) =>
      semaphore.run(task(name), { hasPriority: name === 'first' }),
    ),
  );
  expect(started).toEqual(['a', 'b', 'first', 'c', 'd']);
  expect(maxRunning).toBe(2);
});

test('a task that fails releases its permit', async () => {
  const semaphore = new Semaphore(1);
  await expect(semaphore.run(() => Promise.reject(new Error('broken')))).rejects.toThrow('broken');
  expect(await semaphore.run(async () => 'done')).toBe('done');
});
