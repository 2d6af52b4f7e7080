/** The scenarios draw no random numbers, so a second seed would repeat the first. */
export const SINGLE_SEED = { test: 1, grade: 1 };
