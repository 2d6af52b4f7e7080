/**
 * The assertion of the strict solutions. It also logs its result, because a scenario may take an
 * error of a client for an unknown outcome.
 */
export const HOLDS = 'precondition holds: ';
export const VIOLATED = 'precondition violated: ';

const logged = new Set<string>();

/** Asserts what a handout promises to a submission. `observed` explains a violation. */
export function precondition(holds: boolean, guarantee: string, observed?: unknown): asserts holds {
  if (!holds) {
    console.log(`${VIOLATED}${guarantee}; observed:`, observed);
    throw new Error(VIOLATED + guarantee);
  }
  if (!logged.has(guarantee)) console.log(HOLDS + guarantee);
  logged.add(guarantee);
}
