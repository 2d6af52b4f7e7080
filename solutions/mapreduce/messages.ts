/** The messages between the coordinator and the workers. */
import type { NodeContext, NodeId } from 'faultlab/node';
import type { FileRpcs, Job, Outputs, Pair, Phase } from './contract.ts';

/**
 * The id of one attempt at a task. It begins with the id of the job, and is unique across restarts
 * of the coordinator.
 */
export type AttemptId = string;

/** The worker that has the pairs of a map task. */
export interface OutputLocation {
  readonly task: number;
  readonly worker: NodeId;
  readonly attempt: AttemptId;
}

export interface Assignment {
  readonly job: Job;
  readonly phase: Phase;
  readonly task: number;
  readonly attempt: AttemptId;
  /** For a reduce task, the location of each map task's output. Empty for a map task. */
  readonly sources: readonly OutputLocation[];
}

export interface Report {
  readonly job: string;
  readonly phase: Phase;
  readonly task: number;
  readonly attempt: AttemptId;
  /** The outcome of the attempt. `lost` lists the map outputs that could not be fetched. */
  readonly result: 'done' | 'failed' | { readonly lost: readonly OutputLocation[] };
}

export interface Messages extends FileRpcs {
  /** An idle worker asks for a task. Null: there is none at the moment. */
  ask(args: Record<never, never>): Assignment | null;
  /** A heartbeat: the worker is still running this attempt. */
  beat(args: { readonly attempt: AttemptId }): true;
  /** The reply is false when the output of this attempt is not needed. */
  report(args: Report): boolean;
  /** The pairs of a map task for one reduce task. Null: this worker does not have them. */
  fetch(args: { readonly attempt: AttemptId; readonly reduce: number }): readonly Pair[] | null;
}

export type Context = NodeContext<Messages, Outputs>;

/** The file on `f1` with the output of a reduce task, until the coordinator renames it. */
export const tempPathOf = (attempt: AttemptId): string => `draft-${attempt}`;

/** Repeats a call until there is a reply, so the request must be harmless when it arrives twice. */
export async function retry<T>(
  call: () => Promise<T>,
  attemptsMax = Number.POSITIVE_INFINITY,
): Promise<T> {
  for (let attempts = 1; ; attempts++) {
    try {
      return await call();
    } catch (error) {
      if (attempts >= attemptsMax) throw error;
    }
  }
}

/** Longer than any round trip on a working network. */
export const TIMEOUT_MS = 200;
