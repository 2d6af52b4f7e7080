/** What a run on real servers may use. The limits are the same on every backend. */

/** Each node has these for its server and its tools, and the submission has them for its own code. */
export const MEMORY_MB_MAX = 1024;
/** Threads count as processes, as they do for the kernel. */
export const PROCESSES_MAX = 512;

export type Limit = 'memory' | 'processes';

/** The {@link ReachedLimit.who} of the processes that belong to no node. */
export const SUBMISSION = 'the submission';

/** That of a supervisor, which grows only by the answers that a submission asks for, and by its output. */
export const ANSWERS = 'the answers to the submission';

export interface ReachedLimit {
  readonly limit: Limit;
  /** The name of a node, or one of the constants above. */
  readonly who: string;
}

export const describeLimit = (limit: Limit): string =>
  limit === 'memory'
    ? `the memory limit of ${MEMORY_MB_MAX} MiB`
    : `the process limit of ${PROCESSES_MAX} processes and threads`;
