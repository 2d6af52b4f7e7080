/** Seed counts for `lab test` and for grading. */

/** Parts A to C. Both are multiples of three, so that each node leads equally often. */
export const EXPERIMENT_SEEDS = { test: 6, grade: 21 };
/** Part D. */
export const CLASSIFICATION_SEEDS = { test: 3, grade: 20 };
