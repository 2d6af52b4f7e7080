/** Seed counts for `lab test` and for grading. */

/** Parts A to C. Both are multiples of three, so that each node leads equally often. */
export const EXPERIMENT_SEEDS = { test: 9, grade: 21 };
/** Part D. Six seeds give each store all leaders, with the shortest and with the longest lag. */
export const CLASSIFICATION_SEEDS = { test: 6, grade: 20 };
