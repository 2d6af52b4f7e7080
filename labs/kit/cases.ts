/** Spreads the cases of a scripted scenario over its seeds. */

/** Consecutive seeds take the cases in turn. */
export function caseOf<T>({ seed }: { readonly seed: number }, cases: readonly T[]): T {
  if (cases.length === 0) throw new Error('caseOf: the list is empty');
  return cases.at((seed - 1) % cases.length) as T;
}

/**
 * `lab test` runs each case `rounds` times. Grading needs more runs, as its seeds may be arbitrary.
 */
export const seedsFor = (cases: readonly unknown[], rounds = 1) => ({
  test: rounds * cases.length,
  grade: Math.max(4, 2 * rounds) * cases.length,
});
