/** The result type that all checkers share: a verdict, its explanation, and its evidence. */
import type { History, Operation } from './history.ts';
import type { TransactionResult } from './transactions/check.ts';
import type { WeakResult } from './weak/check.ts';

/** A verdict on a history, with its explanation in words and as data. */
export interface CheckerResult<Evidence> {
  /** `undecided` is neither a pass nor a failure: a search gave up, or too little was observed. */
  readonly verdict: 'ok' | 'violated' | 'undecided';
  /** The verdict in one sentence. */
  readonly summary: string;
  /** The explanation, as lines to print below the summary. */
  readonly lines: readonly string[];
  readonly evidence: Evidence;
}

export type ObjectEvidence<Input, Output> =
  /** A legal order exists. `steps` counts the steps of the search for a linearization. */
  | {
      readonly type: 'order';
      readonly steps?: number;
      /** The order that was found, for each key; for a set there is none. */
      readonly orders?: ReadonlyMap<string, History<Input, Output>>;
    }
  /** A few operations on one key contradict each other. */
  | {
      readonly type: 'contradiction';
      readonly key: string;
      /** `stale-read`, `lost-write` …; `no-order` when no pattern fits. */
      readonly pattern: string;
      readonly sentence: string;
      /** The change of timing that would make the history legal, if a single change is enough. */
      readonly legalIf?: string;
      readonly operations: readonly Operation<Input, Output>[];
      /** The operation among them whose output cannot be explained. */
      readonly culprit: Operation<Input, Output>;
      readonly picture: readonly string[];
      /** Finds the key's longest legal order. Absent for invariants and large sets. */
      readonly longestOrder?: () => History<Input, Output>;
    }
  /** An exhaustive search found no legal order. */
  | { readonly type: 'no-order' }
  /** The search reached its limit, or, after 0 steps, too little was observed. */
  | { readonly type: 'limit'; readonly why: string; readonly steps: number };

export type TransactionEvidence =
  | { readonly type: 'isolation'; readonly result: TransactionResult }
  | { readonly type: 'weak'; readonly result: WeakResult };

export type InvariantEvidence =
  | { readonly type: 'held' }
  | Extract<ObjectEvidence<unknown, unknown>, { type: 'contradiction' | 'limit' }>;

export type Evidence = ObjectEvidence<unknown, unknown> | TransactionEvidence | InvariantEvidence;

export interface CheckerOptions {
  /** The number of search steps after which the verdict is `undecided`. */
  readonly stepsMax?: number;
  /** The width at which `lines` are wrapped. @default 80 */
  readonly width?: number;
  /** Formats a time. @default as it was recorded */
  readonly showTime?: (time: number) => string;
  /** Called between keys, with the fraction of operations checked so far. */
  readonly onProgress?: (fraction: number) => void;
}
