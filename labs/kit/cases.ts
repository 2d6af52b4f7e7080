/** Spreads the cases of a scripted scenario over its seeds. */

/** Picks a case by seed. Consecutive seeds cycle through the cases. */
export function pickBySeed<T>({ seed }: { readonly seed: number }, cases: readonly T[]): T {
  if (cases.length === 0) throw new Error('pickBySeed: the list is empty');
  return cases.at((seed - 1) % cases.length) as T;
}

/**
 * The `seeds` of a scenario with these cases: `lab test` runs each `rounds` times. Grading gets more
 * runs, as its seeds may be arbitrary.
 */
export const seedsFor = (cases: readonly unknown[], rounds = 1) => ({
  test: rounds * cases.length,
  grade: Math.max(4, 2 * rounds) * cases.length,
});

/** All subsets, the empty one included. */
export const subsetsOf = <T>(items: readonly T[]) =>
  items.reduce<T[][]>((sets, item) => sets.concat(sets.map((set) => [...set, item])), [[]]);
