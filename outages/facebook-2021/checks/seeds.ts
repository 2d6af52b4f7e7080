/** How many seeds `lab test` and `lab grade` run for a scenario. */

/** The seed counts for the scenarios of part R. */
export const REPRODUCE_SEEDS = { test: 2, grade: 5 };

/** The seed counts for scripted faults, which depend little on the seed. */
export const SCRIPTED_SEEDS = { test: 2, grade: 10 };

/** The seed counts for the swarm, whose runs differ widely. */
export const SWARM_SEEDS = { test: 12, grade: 40 };
