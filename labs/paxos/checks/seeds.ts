/** Seed counts for `lab test` and for grading. */

/** A scripted scenario: seeds vary only names and timing. */
export const SCRIPTED_SEEDS = { test: 3, grade: 15 };
/** A scenario with a random plan. */
export const RANDOM_SEEDS = { test: 8, grade: 40 };
