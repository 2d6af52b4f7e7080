/** What a lab's `diagnose` function gets and returns. */
import type { Subject } from '../results/failure.ts';
import type { Finding } from '../results/report.ts';
import type { AnyContract } from './contract.ts';
import type { NodeStep } from './steps.ts';
import type { TraceRecord } from './trace.ts';

/** The input of a lab's `diagnose` function. */
export interface FailedRun<C = AnyContract> {
  readonly finding: Finding;
  /** The `about` of the failure, with its defaults filled in. */
  readonly about: Subject;
  readonly trace: readonly TraceRecord<C>[];
  /** The trace, grouped into the steps of the nodes. */
  readonly steps: readonly NodeStep<C>[];
  /** Puts a step into words, with the lab's formatters and the lines of the program. */
  readonly describe: (step: NodeStep) => TimelineEntry;
  /** The true wall-clock time at virtual time 0. */
  readonly epochMs: number;
}

/** One line of a diagnosis, at a virtual time. */
export interface TimelineEntry {
  readonly atMs: number;
  readonly text: string;
  /** The `index` of the event that it describes. The page of the run links to that. */
  readonly event?: number | undefined;
}

/** What a lab has to say about a failure. The generic diagnosis supplies what is left out. */
export interface Diagnosis {
  /** The heading of `moments`: `The last steps of n3`. */
  readonly title?: string;
  /**
   * Entries that replace the generic steps, in any order. Repetitions are folded. If there are many,
   * those count most that the evidence cites by their time, and then the last and the first.
   */
  readonly moments?: readonly TimelineEntry[];
  /** The steps that the question is about. They are shown among the others, marked with `>`. */
  readonly suspects?: readonly NodeStep[];
  /** Replaces the finding's hint with one whose premise the trace proves. */
  readonly hint?: string | undefined;
}

/** Explains a failed run, or returns undefined if it has nothing to add. Exceptions are ignored. */
export type Diagnoser = (run: FailedRun) => Diagnosis | undefined;
