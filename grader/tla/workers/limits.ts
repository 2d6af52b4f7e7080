/** What holds for the threads of a check. The command reads it without loading the checker. */

export const WORKERS_MAX = 64;

/** Recursive operators of a specification are recursive functions. */
export const STACK_MB = 64;
