/** Seed counts for `lab test` and for grading. */

/** A scripted scenario: seeds vary only names and timing. */
export const SCRIPTED_SEEDS = { test: 3, grade: 20 };
/** A scenario with a random plan. */
export const RANDOM_SEEDS = { test: 8, grade: 60 };
/** A scenario of part A, which injects no faults. */
export const FAULT_FREE_SEEDS = { test: 2, grade: 20 };
export const SWARM_SEEDS = { test: 100, grade: 300 };
