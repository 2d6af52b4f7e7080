/** CI jobs and their results. */

/** One command that passes or fails. */
export interface Job {
  /** Unique. The name of a lab's suite begins with its slug: `raft:mutants`. */
  readonly name: string;
  /** For bash, in the root of the repository. */
  readonly command: string;
  /**
   * What may run beside it. A `cpu` job fills all cores, and a `core` job about one. A `servers`
   * job waits for real time to pass, so several of them run beside those. An `exclusive` job needs
   * an idle machine.
   */
  readonly lane: 'cpu' | 'core' | 'servers' | 'exclusive';
}

/**
 * A job that is too slow for every run. It is due when the fingerprint of its inputs has changed.
 */
export interface Suite extends Job {
  readonly inputs: SuiteInputs;
  /** The command with fresh seeds, run if CI has spare time. Absent where nothing is random. */
  readonly commandForSeed?: (firstSeed: number) => string;
}

/** All that the outcome of a suite depends on. */
export interface SuiteInputs {
  /**
   * Each stands for its definition, skeleton and solutions, and for the parts of the grader that it
   * runs on.
   */
  readonly labs?: readonly string[];
  /**
   * Labs whose `feedback/` code is an input too, even if only `lab.ts` imports it. Such code
   * affects only messages.
   */
  readonly feedbackOf?: readonly string[];
  /** Files and folders, from the root of the repository. */
  readonly paths?: readonly string[];
  /** Files of which every byte counts, comments included. */
  readonly exactFiles?: readonly string[];
}

export interface JobResult {
  readonly job: Job;
  /**
   * `out of time`: the run had no time left to start or finish it, which says nothing about the
   * job. `incomplete`: nothing failed, but the job left out some of its checks.
   */
  readonly status: 'passed' | 'failed' | 'incomplete' | 'out of time';
  readonly seconds: number;
  /** The end of what it printed. */
  readonly outputTail: string;
  /** The tests that Vitest reported as failed. The end of the output may show only the last. */
  readonly failedTests?: readonly string[];
  /** Some scenario on servers was undecided, and none failed. The job still counts as failed. */
  readonly isUndecided?: boolean;
  /** The first run did not pass, and this is the result of the retry. */
  readonly wasRetried?: boolean;
}
