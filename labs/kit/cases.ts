/** Spreads the cases of a scripted scenario over its seeds. */

/** Consecutive seeds take the cases in turn. */
export function caseOf<T>({ seed }: { readonly seed: number }, cases: readonly T[]): T {
  const selected = cases.at((seed - 1) % cases.length);
  if (selected === undefined) throw new Error(`the seed ${seed} selects no case`);
  return selected;
}

/** `lab test` runs each case `rounds` times. Grading needs more, as its seeds may be any. */
export const seedsFor = (cases: readonly unknown[], rounds = 1) => ({
  test: rounds * cases.length,
  grade: Math.max(4, 2 * rounds) * cases.length,
});
