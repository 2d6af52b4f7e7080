/** The unit of work of the gate and of `npm run verify`: a command, and its result. */
import type { Verdict } from '../../grader/results/report.ts';

/**
 * What may run beside a job. A `cpu` job only computes. A `servers` job mostly waits for real time
 * to pass, so it runs beside those, at a higher priority. An `exclusive` job needs an idle machine.
 */
export type Lane = 'cpu' | 'servers' | 'exclusive';

export interface Job {
  /** Unique, as it names the log. */
  readonly name: string;
  /** For bash, in the root of the repository. Its exit code means what that of `lab grade` does. */
  readonly command: string;
  readonly lane: Lane;
}

export interface JobResult {
  readonly job: Job;
  readonly verdict: Verdict;
  readonly seconds: number;
  readonly output: string;
}
