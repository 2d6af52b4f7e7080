/** The options of a grading, and the progress events that it reports. */

import type { Isolation } from '../os/isolation.ts';
import type { Report, ScenarioResult } from '../results/report.ts';
import type { SubmissionLoadOptions } from '../submission/load.ts';
import type { Memory } from './memory.ts';

/** The most seeds that a scenario runs with, and that a seed set has. */
export const SEEDS_MAX = 100_000;

/**
 * How many seeds each scenario gets: its own number for `lab test` or `lab grade`, or an explicit
 * choice.
 */
export type SeedChoice =
  | { readonly mode: 'test' | 'grade' }
  /** The first seeds of this list, up to the scenario's seed count for grading, or to `countMax`. */
  | { readonly mode: 'grade'; readonly from: readonly number[]; readonly countMax?: number }
  /** `isGrading` keeps a single seed from being the one whose node ids a program can know. */
  | { readonly count: number; readonly isGrading?: true }
  | { readonly list: readonly number[] };

export interface GradeOptions extends Omit<SubmissionLoadOptions, 'isUntrusted' | 'target'> {
  /** Slug of a lab of the syllabus. */
  readonly lab: string;
  /** The assignment of `course.yml` whose scenarios and points count. @default all of the lab's */
  readonly assignment?: string | undefined;
  /** Folder of the submission. */
  readonly submission: string;
  /** The student's compiled scenarios, which run as a last part. They are trusted code. */
  readonly ownScenarios?: string | undefined;
  readonly seeds: SeedChoice;
  /** Whether the points become a course's mark. Questions then earn none. */
  readonly isForMarks?: boolean;
  /** Scenario ids to run; all when absent. */
  readonly only?: readonly string[];
  /** Earlier results of this submission that still hold. They stand in for runs, at today's points. */
  readonly keptResults?: readonly ScenarioResult[];
  /** Runs a part even if a part that it needs has earned no points. */
  readonly shouldRunBlockedParts?: boolean;
  /**
   * For a caller that shows one failure, which then comes early as progress; see `first-failure.ts`.
   * Points are the same. `passedBefore` has ids of scenarios, and only changes the order of runs.
   */
  readonly firstFailureOnly?: { readonly passedBefore: readonly string[] } | undefined;
  /** Worker processes; one per core when absent. */
  readonly jobs?: number;
  /**
   * The simulation events to spend on shrinking each failure; 0 only traces it. @default 1,000,000
   */
  readonly shrinkBudget?: number;
  /** Real time that one run may take before it counts as endless. @default 10000 */
  readonly runTimeoutMs?: number;
  /** @default 'home' */
  readonly isolation?: Isolation;
  /** Folder for the records of runs on real servers that did not pass. */
  readonly recordsDir?: string;
  /** Saves the runs that were made before. A student can edit it, so it is never given for marks. */
  readonly memory?: Memory | undefined;
  readonly signal?: AbortSignal;
  readonly onProgress?: (progress: GradingProgress) => void;
}

/** The options that still matter once the submission is loaded in a runner. */
export type RunnerGradeOptions = Pick<
  GradeOptions,
  | 'seeds'
  | 'only'
  | 'keptResults'
  | 'shouldRunBlockedParts'
  | 'firstFailureOnly'
  | 'shrinkBudget'
  | 'signal'
  | 'onProgress'
>;

export type GradingProgress =
  | { readonly type: 'planned'; readonly scenarios: number; readonly seeds: number }
  | { readonly type: 'seeds'; readonly done: number; readonly total: number }
  | { readonly type: 'shrinking'; readonly scenario: string; readonly seed: number }
  /** The report has the failure, and before it the scenarios that have passed by now. */
  | { readonly type: 'failure'; readonly report: Report }
  | { readonly type: 'scenario'; readonly part: string; readonly result: ScenarioResult };
