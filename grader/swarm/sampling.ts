/** Random distributions that favour boundary values, where bugs are. */
import type { Rng } from '../sim/prng.ts';
import type { Trigger, TriggerEventKind } from './steps.ts';

/** A quarter of the values are 0, a quarter the limit, and the rest log-uniform below it. */
export function drawUpTo(rng: Rng, limit: number): number {
  const quantile = rng.real(0, 1);
  if (quantile < 0.25) return 0;
  return quantile < 0.5 ? limit : Math.floor(limit * 300 ** rng.real(-1, 0));
}

/** A subset that has each item with this chance, and at least one item. */
export function drawSubset<T>(rng: Rng, items: readonly T[], chance = 0.5): T[] {
  const subset = items.filter(() => rng.chance(chance));
  return subset.length > 0 ? subset : [rng.pick(items)];
}

export const drawSeed = (rng: Rng): number => rng.int(1, 999_999);

export const drawTriggerOn = (rng: Rng, events: readonly TriggerEventKind[]): Trigger => ({
  event: rng.pick(events),
  count: rng.pick([1, 1, 2, 4]),
  delayMs: rng.pick([0, 0, 3, 10, 50]),
});
