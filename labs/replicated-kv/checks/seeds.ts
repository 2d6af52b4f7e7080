/** How many seeds a scenario runs with, in `lab test` and in grading, if not the default. */

/** Scenarios that script their faults. */
export const SCRIPTED_SEEDS = { test: 3, grade: 20 };
/** Those of them that take hundreds of puts, and whose seeds pick no case. */
export const LONG_SCRIPTED_SEEDS = { test: 2, grade: 20 };
/** Very long values, without any fault. */
export const LONG_VALUE_SEEDS = { test: 1, grade: 20 };
/** Torn writes, bit rot and a full disk. */
export const DISK_DAMAGE_SEEDS = { test: 4, grade: 30 };
/** Crashes and failed fsyncs at random times. */
export const DISK_RACE_SEEDS = { test: 6, grade: 60 };
/** Scenarios with a random plan, by part. */
export const PART_A_RANDOM_SEEDS = { test: 5, grade: 100 };
export const PART_B_RANDOM_SEEDS = { test: 8, grade: 60 };
export const PART_C_RANDOM_SEEDS = { test: 6, grade: 100 };
export const PART_D_RANDOM_SEEDS = { test: 4, grade: 80 };
/** Swarms, by part. */
export const PART_A_SWARM_SEEDS = { test: 40, grade: 165 };
export const PART_B_SWARM_SEEDS = { test: 14, grade: 60 };
export const PART_C_SWARM_SEEDS = { test: 37, grade: 132 };
export const PART_D_SWARM_SEEDS = { test: 15, grade: 80 };
/** A sweep runs each seed once for every crash point. */
export const STORE_SWEEP_SEEDS = { test: 2, grade: 12 };
/** The comparison of the three modes. */
export const MEASUREMENT_SEEDS = { test: 1, grade: 10 };
