/**
 * A failure as a lab states it, and its conversion to the finding of a report. Reports are stored
 * and read by other programs, so their fields keep the names of version 1.
 */
import type { DescribedOperation, Finding } from './report.ts';

/** The argument of `cluster.fail`. The grader adds the time and the story. */
export interface Failure extends Pick<Finding, 'kind' | 'ruleId' | 'rule' | 'evidence' | 'core'> {
  /** A diagram of the evidence, such as operations over time, in lines of at most 78 columns. */
  readonly diagram?: readonly string[];
  /** A question that points the student at the concept. @default the scenario's hint */
  readonly hint?: string | undefined;
  /** Focuses the story and the lab's diagnosis. It does not appear in reports. */
  readonly about?: {
    /** The nodes involved. @default those that the evidence names */
    readonly nodes?: readonly string[];
    /** The keys, commands or similar values involved. */
    readonly keys?: readonly string[];
    readonly operations?: readonly Pick<DescribedOperation, 'client' | 'callAtMs'>[];
    /** The start of the period that was checked. @default 0 */
    readonly sinceMs?: number;
    /** Leaves earlier events out of the story, in a run of independent trials. @default 0 */
    readonly storyFromMs?: number;
    /** The time at which things went wrong, where the story ends. @default the time of detection */
    readonly atMs?: number;
  };
}

/** The finding for a failure at `atMs`. It keeps `about`, which the story is made from. */
export function findingOf(failure: Failure, atMs: number): Finding & Pick<Failure, 'about'> {
  const { hint: lookAt, diagram: picture, ...rest } = failure;
  return { ...rest, ...(picture && { picture }), ...(lookAt !== undefined && { lookAt }), atMs };
}
