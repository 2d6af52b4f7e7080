/** Seed counts for `lab test` and for grading. */

/** A scripted scenario: seeds vary only names and timing. */
export const SCRIPTED_SEEDS = { test: 3, grade: 9 };
/** A scenario with a random plan. */
export const RANDOM_SEEDS = { test: 6, grade: 30 };
/** A swarm, whose runs differ so much that each hits only a few corner cases. */
export const SWARM_SEEDS = { test: 40, grade: 60 };
