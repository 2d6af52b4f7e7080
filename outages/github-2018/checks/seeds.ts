/** How many seeds `lab test` and `lab grade` run for a scenario. */

/** The seed counts for scripted scenarios. */
export const SCRIPTED_SEEDS = { test: 2, grade: 5 };

/** The seed counts for the swarm, whose runs differ widely. */
export const SWARM_SEEDS = { test: 6, grade: 20 };
