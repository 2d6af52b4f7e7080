/** Random distributions that favour boundary values, where bugs are. */
import type { Draw } from '../sim/prng.ts';

/** A quarter of the values are 0, a quarter the limit, and the rest log-uniform below it. */
export function drawUpTo(draw: Draw, limit: number): number {
  const quantile = draw.real(0, 1);
  if (quantile < 0.25) return 0;
  return quantile < 0.5 ? limit : Math.floor(limit * 300 ** draw.real(-1, 0));
}

/** A subset that has each item with this chance, and at least one item. */
export function drawSubset<T>(draw: Draw, items: readonly T[], chance = 0.5): T[] {
  const subset = items.filter(() => draw.chance(chance));
  return subset.length > 0 ? subset : [draw.pick(items)];
}

export const drawSeed = (draw: Draw): number => draw.int(1, 999_999);
