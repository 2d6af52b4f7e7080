/** The input and output of the compiler, and what a compiled program needs from its host. */

import type { CoreExpr } from '../semantic/core.ts';
import type { TlaLocation } from '../source.ts';
import type { Value } from '../values/value.ts';
import type { Effects } from './effects.ts';

/** A state predicate, or an action evaluated on a pair of states. */
export interface Predicate {
  readonly name: string;
  readonly at: TlaLocation;
  /** The read set; undefined if the formula is impure or refers to two states. */
  readonly reads: readonly number[] | undefined;
  /** The states that have to be loaded. A bound on `TLCGet("level")` needs none. */
  readonly requiredStates: 'none' | 'next' | 'both';
  readonly holds: () => boolean;
}

/** A subaction of the next-state relation, with fixed arguments. */
export interface Action {
  /** The index in `CompiledProgram.actions`. */
  readonly index: number;
  readonly name: string;
  readonly at: TlaLocation;
  /** The formatted arguments. */
  readonly args: readonly string[];
  readonly effects: Effects;
  /** The first conjunct, if it tests a single variable of the current state. */
  readonly guard: { readonly variable: number; readonly holds: () => boolean } | undefined;
  /** Calls `SearchHost.onState` for each successor. */
  readonly run: () => void;
}

/** A temporal formula whose quantifiers have been expanded. */
export type Formula =
  | { readonly kind: 'constant'; readonly holds: () => boolean }
  | {
      readonly kind: 'state' | 'action';
      readonly holds: () => boolean;
      /** True for `<<A>>_v`, which need not be evaluated on a stuttering step. */
      readonly neverStutters: boolean;
    }
  | { readonly kind: 'not' | 'always' | 'eventually'; readonly body: Formula }
  | { readonly kind: 'and' | 'or'; readonly items: readonly Formula[] }
  | {
      readonly kind: 'fair';
      readonly strong: boolean;
      readonly enabled: Formula;
      readonly taken: Formula;
    };

/** The services that a compiled program needs from the search. */
export interface SearchHost {
  readonly value: (id: number) => Value;
  /** The value ids of the state that is being emitted. */
  readonly next: Int32Array;
  readonly id: (value: Value) => number;
  /** The level of the current state: 1 for an initial state, 0 before there is one. */
  readonly level: () => number;
  /** Receives the state in `next`, with the number of ways in which it was generated. */
  onState(multiplicity: number): void;
  /** Creates a cache that is keyed by value id. */
  createCache(): { get(id: number): Value | undefined; set(id: number, value: Value): void };
  /** Counts the intermediate states of `\cdot`, which are not emitted. */
  readonly countIntermediate: (count: number) => void;
}

export interface CompiledProgram {
  /** Loads a stored state as the current state. */
  load(ids: Int32Array): void;
  /** Loads a stored state as the next state. */
  loadNext(ids: Int32Array): void;
  clearNext(): void;
  init(): void;
  readonly actions: readonly Action[];
  readonly predicates: ReadonlyMap<CoreExpr, Predicate>;
  formulas(): ReadonlyMap<CoreExpr, Formula>;
  readonly expressions: ReadonlyMap<CoreExpr, () => Value>;
  readonly source: string;
}

export interface ProgramParts {
  readonly variables: readonly string[];
  readonly init: readonly CoreExpr[];
  readonly next: CoreExpr | undefined;
  /** State predicates, which are evaluated on the complete next state. */
  readonly statePredicates: readonly { readonly name: string; readonly node: CoreExpr }[];
  /** Actions, which are evaluated on the current and the next state. */
  readonly actionPredicates: readonly { readonly name: string; readonly node: CoreExpr }[];
  readonly temporal: readonly CoreExpr[];
  /** Expressions that are constant, or evaluated on the current and the next state. */
  readonly expressions: readonly CoreExpr[];
  /** Expressions that are evaluated on the complete next state. */
  readonly stateExpressions: readonly CoreExpr[];
  /** Whether the values of definitions are cached across states. */
  readonly usesCaches: boolean;
}

/** The defaults for a program that only evaluates expressions. */
export const EMPTY_PARTS = {
  init: [],
  next: undefined,
  statePredicates: [],
  actionPredicates: [],
  temporal: [],
  stateExpressions: [],
  usesCaches: true,
} as const;
