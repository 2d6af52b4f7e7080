/** How many seeds `lab test` and `lab grade` run for a scenario. */

/** For directed faults, which leave little to chance. */
export const DIRECTED_SEEDS = { test: 2, grade: 10 };

/** For faults that are drawn at random. */
export const RANDOM_SEEDS = { test: 5, grade: 20 };
