/** The outcomes of a search: a violation with its counterexample, an error, or a limit. */
import type { TlaError } from '../errors.ts';
import type { TlaLocation } from '../source.ts';
import type { Value } from '../values/value.ts';

/** An action with its arguments, as it labels a step. */
export interface ActionInstance {
  readonly name: string;
  readonly args: readonly string[];
  readonly at: TlaLocation;
}

export interface Step {
  /** Undefined for an initial state. */
  readonly action: ActionInstance | undefined;
  readonly values: readonly Value[];
  /** The record that the configuration's ALIAS shows in place of the variables. */
  readonly alias?: { readonly names: readonly string[]; readonly values: readonly Value[] };
}

export interface Trace {
  readonly steps: readonly Step[];
  /**
   * For a lasso, the index of the step that follows the last one. It is the last index itself if
   * the behaviour ends in stuttering.
   */
  readonly loopsTo?: number;
}

export type Finding =
  | {
      readonly kind: 'invariant' | 'initial' | 'step' | 'temporal' | 'assumption' | 'postcondition';
      readonly name: string;
      readonly at: TlaLocation;
      readonly trace: Trace;
    }
  | { readonly kind: 'deadlock'; readonly trace: Trace }
  | { readonly kind: 'error'; readonly error: TlaError; readonly trace: Trace };

/**
 * Why a search ended without a verdict. `random` is a simulation, which is never exhaustive, and
 * `exit` is `TLCSet("exit", TRUE)`.
 */
export type Limit = 'states' | 'time' | 'memory' | 'random' | 'exit';

/** Thrown to end a search. */
export class StopSearch extends Error {
  readonly reason: Finding | Limit;

  constructor(reason: Finding | Limit) {
    super('stop');
    this.reason = reason;
  }
}

/** Thrown to abandon a speculative expansion. The message gives the reason, for the user. */
export class SpeculationAborted extends Error {}

/** Runs a search, and returns its result or the finding of its `StopSearch`. */
export function runUntilStopped(
  search: () => Finding | Limit | undefined,
): Finding | Limit | undefined {
  try {
    return search();
  } catch (error) {
    if (error instanceof StopSearch) return error.reason;
    throw error;
  }
}
