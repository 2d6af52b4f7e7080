/** How many seeds a scenario runs with, in `lab test` and in grading. */

/** Scenarios that script their faults. */
export const SCRIPTED = { test: 4, grade: 20 };
/** Scripted scenarios of parts B and D, whose outcome depends more on timing. */
export const RACE_SEEDS = { test: 5, grade: 20 };
/** Scenarios with hundreds of operations. */
export const LONG_RUN = { test: 2, grade: 10 };
/** Scenarios with a random plan, by part. */
export const RANDOM_A = { test: 6, grade: 60 };
export const RANDOM_B = { test: 12, grade: 100 };
export const RANDOM_C = { test: 8, grade: 60 };
export const RANDOM_D = { test: 10, grade: 100 };
/** The swarm, with short and with long series of operations. */
export const SWARM = { test: 24, grade: 100 };
export const LONG_SWARM = { test: 12, grade: 60 };
