/** The scenarios draw no random numbers, so a second seed would repeat the first. */
export const EXPERIMENT_SEEDS = { test: 1, grade: 1 };
