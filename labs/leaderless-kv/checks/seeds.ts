/** How many seeds a scenario runs with, in `lab test` and in grading. */

/** Scenarios that script their faults. */
export const SCRIPTED = { test: 3, grade: 6 };
/** Scenarios with a random plan. */
export const RANDOM = { test: 5, grade: 20 };
/** Swarms, whose runs differ much more than those of one random plan. */
export const SWARM = { test: 32, grade: 100 };
/** Scenarios with a thousand keys or minutes of virtual time. */
export const LONG_RUN = { test: 2, grade: 6 };
/** Scenarios that measure traffic, latency or availability. */
export const MEASUREMENT = { test: 1, grade: 4 };
/** The balance of a ring, which varies with the names of its nodes. */
export const BALANCE = { test: 5, grade: 10 };
