/** Limits on the threads of a check. The CLI imports them without loading the checker. */

export const WORKERS_MAX = 64;

/** The stack is large because recursive operators compile to recursive functions. */
export const STACK_MB = 64;
