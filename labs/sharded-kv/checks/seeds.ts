/** How many seeds a scenario runs with, in `lab test` and in grading, if not the default. */

/** Scripted scenarios that stage their situation exactly, so that the seed hardly matters. */
export const STAGED_SEEDS = { test: 2, grade: 20 };
/** Scripted scenarios of parts E and F. */
export const SCRIPTED_TIMESTAMP_SEEDS = { test: 3, grade: 20 };
/** Scripted moves and splits with several rounds. */
export const SCRIPTED_MOVE_SEEDS = { test: 3, grade: 24 };
/** Scenarios with random operations or a random plan. */
export const RANDOM_SEEDS = { test: 8, grade: 50 };
export const MANY_RANDOM_SEEDS = { test: 10, grade: 50 };
/** Random scenarios with long runs, whose faults the swarm also covers. */
export const COSTLY_RANDOM_SEEDS = { test: 4, grade: 60 };
/** Races that nearly every seed hits, and that more than half of them hit. */
export const WIDE_RACE_SEEDS = { test: 4, grade: 32 };
export const FREQUENT_RACE_SEEDS = { test: 6, grade: 50 };
/** Scenarios that must hit a narrow window in a move, a split or a commit. */
export const SMALL_TIMESTAMP_RACE_SEEDS = { test: 5, grade: 20 };
export const MEDIUM_RACE_SEEDS = { test: 6, grade: 30 };
export const LARGE_RACE_SEEDS = { test: 8, grade: 32 };
/** Scenarios with hundreds of operations. */
export const LONG_RUN_SEEDS = { test: 2, grade: 10 };
/** Scenarios that wait for a minute. */
export const VERY_LONG_RUN_SEEDS = { test: 1, grade: 4 };
/** The swarm. */
export const SWARM_SEEDS = { test: 15, grade: 48 };
/** Scenarios that measure traffic or load. */
export const MEASUREMENT_SEEDS = { test: 2, grade: 10 };
