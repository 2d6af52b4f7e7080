/** How many seeds a scenario runs with, in `lab test` and in grading. */

/** Scenarios that script their faults. */
export const SCRIPTED = { test: 4, grade: 20 };
/** Scenarios with a random plan. */
export const RANDOM = { test: 15, grade: 100 };
/** Part A has no faults, so it needs fewer seeds. */
export const SCRIPTED_FEW = { test: 3, grade: 10 };
export const RANDOM_FEW = { test: 10, grade: 50 };
export const SWARM = { test: 200, grade: 400 };
