/** The messages between a page and the grader in a Web Worker. */
import type { LoadedBundle } from '../../../bundler/loaded-bundle.ts';
import type { SteeredScenario } from '../../../lab/own-scenario.ts';
import type { WorkerJob, WorkerResponse } from '../../../runners/simulation/jobs.ts';
import type { RPC_HANDLERS } from './rpc-handlers.ts';

export interface BundledSubmission {
  /** The slug of a simulated lab. */
  readonly lab: string;
  /** It must have been bundled with the target `browser`. */
  readonly loaded: LoadedBundle;
  /** The student's own scenarios, which run as a last part. */
  readonly steeredScenarios?: readonly SteeredScenario[];
}

export type CallName = keyof typeof RPC_HANDLERS;
export type ArgumentOf<Name extends CallName> = Parameters<(typeof RPC_HANDLERS)[Name]>[1];
export type ResultOf<Name extends CallName> = Awaited<ReturnType<(typeof RPC_HANDLERS)[Name]>>;

/** A worker handles one request after another, and ends each with the message `idle`. */
export type WorkerRequest =
  | { readonly type: 'open'; readonly submission: BundledSubmission }
  | { readonly type: 'call'; readonly name: CallName; readonly argument: unknown }
  | WorkerJob;

export type WorkerMessage =
  | { readonly type: 'answer'; readonly answer: WorkerResponse }
  /** The worker is still making progress. */
  | { readonly type: 'heartbeat' }
  | { readonly type: 'idle'; readonly outcome: WorkerOutcome };

export type WorkerOutcome =
  | { readonly kind: 'returned'; readonly value: unknown }
  | { readonly kind: 'threw'; readonly message: string };
