/** Seed counts for `lab test` and for grading. */

export const SCRIPTED_SEEDS = { test: 4, grade: 20 };
export const SWARM_SEEDS = { test: 16, grade: 200 };
