/** How many seeds `lab test` and `lab grade` run for a scenario. */

/** The seed counts for all scenarios. */
export const SEEDS = { test: 2, grade: 5 };
