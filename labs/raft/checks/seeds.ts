/** Seed counts for `lab test` and for grading. */

/** A scripted scenario: seeds vary only names and timing. */
export const SCRIPTED = { test: 4, grade: 20 };
/** A scenario with a random plan. */
export const RANDOM = { test: 8, grade: 100 };
/** A swarm, or a plan whose runs differ as much. */
export const SWARM = { test: 20, grade: 100 };
/** A scripted scenario with a long run, or with large commands. */
export const COSTLY = { test: 2, grade: 10 };
