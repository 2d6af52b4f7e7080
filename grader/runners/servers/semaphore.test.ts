import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { Places } from './semaphore.ts';

test('work waits for a place, in order, and what goes first overtakes what still waits', async () => {
  const places = new Places(2);
  const begun: string[] = [];
  let running = 0;
  let most = 0;
  const work = (name: string) => async () => {
    begun.push(name);
    most = Math.max(most, ++running);
    await setImmediate();
    running--;
  };
  await Promise.all(
    ['a', 'b', 'c', 'd', 'first'].map((name) =>
      places.use(work(name), { goesFirst: name === 'first' }),
    ),
  );
  expect(begun).toEqual(['a', 'b', 'first', 'c', 'd']);
  expect(most).toBe(2);
});

test('work that fails gives its place back', async () => {
  const places = new Places(1);
  await expect(places.use(() => Promise.reject(new Error('broken')))).rejects.toThrow('broken');
  expect(await places.use(async () => 'done')).toBe('done');
});
