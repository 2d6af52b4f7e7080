/** How many seeds a scenario runs with, in `lab test` and in grading. */

/** Scenarios that script their faults. */
export const SCRIPTED_SEEDS = { test: 4, grade: 20 };
/** Scenarios with a random plan. */
export const RANDOM_SEEDS = { test: 15, grade: 100 };
/** Part A has no faults, so it needs fewer seeds. */
export const FEW_SCRIPTED_SEEDS = { test: 3, grade: 10 };
export const FEW_RANDOM_SEEDS = { test: 10, grade: 50 };
export const SWARM_SEEDS = { test: 200, grade: 400 };
