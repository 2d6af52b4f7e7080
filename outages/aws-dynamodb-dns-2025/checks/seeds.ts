/** How many seeds `lab test` and `lab grade` run for a scenario. */

/** The seed counts for scripted faults, which depend little on the seed. */
export const SCRIPTED_SEEDS = { test: 2, grade: 10 };

/** The seed counts for randomly drawn faults. */
export const RANDOM_SEEDS = { test: 5, grade: 20 };

/** The seed counts for the swarm, whose runs differ widely. */
export const SWARM_SEEDS = { test: 50, grade: 120 };
