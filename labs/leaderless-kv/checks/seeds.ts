/** How many seeds a scenario runs with, in `lab test` and in grading. */

/** Scenarios that script their faults. */
export const SCRIPTED_SEEDS = { test: 3, grade: 6 };
/** Scenarios with a random plan. */
export const RANDOM_SEEDS = { test: 5, grade: 20 };
/** Swarms, whose runs differ much more than those of one random plan. */
export const SWARM_SEEDS = { test: 37, grade: 100 };
/** Scenarios with a thousand keys or minutes of virtual time. */
export const LONG_RUN_SEEDS = { test: 2, grade: 6 };
/** Scenarios that measure traffic, latency or availability. */
export const MEASUREMENT_SEEDS = { test: 1, grade: 4 };
/** The balance of a ring, which varies with the names of its nodes. */
export const BALANCE_SEEDS = { test: 5, grade: 10 };
