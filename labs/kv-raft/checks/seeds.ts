/** How many seeds a scenario runs with, in `lab test` and in grading. */

/** Scripted scenarios of parts B and D, whose outcome depends more on timing. */
export const RACE_SEEDS = { test: 5, grade: 20 };
/** Scenarios with hundreds of operations. */
export const LONG_RUN_SEEDS = { test: 2, grade: 10 };
/** Scenarios with a random plan, by part. */
export const PART_A_RANDOM_SEEDS = { test: 6, grade: 60 };
export const PART_B_RANDOM_SEEDS = { test: 12, grade: 80 };
export const PART_C_RANDOM_SEEDS = { test: 8, grade: 60 };
export const PART_D_RANDOM_SEEDS = { test: 10, grade: 80 };
/** The swarm, with short and with long series of operations. */
export const SWARM_SEEDS = { test: 24, grade: 90 };
export const LONG_SWARM_SEEDS = { test: 19, grade: 60 };
