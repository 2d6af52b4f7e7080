/** How many seeds `lab test` and `lab grade` run for a scenario. */

/** The seed counts for most scenarios. */
export const SCRIPTED_SEEDS = { test: 2, grade: 5 };

/** The seed counts for the two scenarios whose runs take longest. */
export const LONG_RUN_SEEDS = { test: 1, grade: 5 };

/** The seed counts for scenarios in which a bug shows only if a certain member times out first. */
export const TIMING_SENSITIVE_SEEDS = { test: 5, grade: 5 };
