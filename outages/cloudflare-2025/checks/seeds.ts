/** How many seeds `lab test` and `lab grade` run for a scenario. */

/** For the scenarios of part R. */
export const REPRODUCE_SEEDS = { test: 2, grade: 5 };

/** For directed faults, which leave little to chance. */
export const DIRECTED_SEEDS = { test: 2, grade: 10 };
