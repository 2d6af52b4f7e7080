/** What a search can end with: a violation and the behaviour that shows it, a mistake, or a limit. */
import type { TlaError } from '../errors.ts';
import type { Place } from '../source.ts';
import type { Value } from '../values/value.ts';

/** How a state came about. */
export interface Taken {
  readonly name: string;
  readonly args: readonly string[];
  readonly at: Place;
}

export interface Step {
  /** Undefined for an initial state. */
  readonly action: Taken | undefined;
  readonly values: readonly Value[];
}

export interface Trace {
  readonly steps: readonly Step[];
  /** From the last step it goes on at this one, forever; the last one itself when nothing happens. */
  readonly loopsTo?: number;
}

export type Finding =
  | {
      readonly kind: 'invariant' | 'initial' | 'step' | 'temporal' | 'assumption' | 'postcondition';
      readonly name: string;
      readonly at: Place;
      readonly trace: Trace;
    }
  | { readonly kind: 'deadlock'; readonly trace: Trace }
  | { readonly kind: 'error'; readonly error: TlaError; readonly trace: Trace };

/** Why a search ended without a verdict; `random`: it never looks at everything. */
export type Limit = 'states' | 'time' | 'memory' | 'random';

/** Ends a search from within. */
export class Stop extends Error {
  readonly finding: Finding | Limit;

  constructor(finding: Finding | Limit) {
    super('stop');
    this.finding = finding;
  }
}

/** Ends the work on a state whose turn has not come. Its message says why, for people. */
export class OutOfTurn extends Error {}

/** What `look` returns, or what it is stopped with. */
export function untilStopped(look: () => Finding | Limit | undefined): Finding | Limit | undefined {
  try {
    return look();
  } catch (error) {
    if (error instanceof Stop) return error.finding;
    throw error;
  }
}
