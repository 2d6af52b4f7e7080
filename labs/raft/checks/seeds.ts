/** Seed counts for `lab test` and for grading. */

/** A scripted scenario: seeds vary only names and timing. */
export const SCRIPTED_SEEDS = { test: 4, grade: 20 };
/** A scenario with a random plan. */
export const RANDOM_PLAN_SEEDS = { test: 8, grade: 100 };
/** A swarm, or a plan whose runs vary as widely as a swarm's. */
export const SWARM_SEEDS = { test: 20, grade: 100 };
/** A scripted scenario with a long run, or with large commands. */
export const SLOW_SCENARIO_SEEDS = { test: 2, grade: 10 };
