/**
 * A model that is ready to run: its program, and the ids of its values. It answers questions about single states.
 * The search of all states, random behaviours and the explorer decide which states to ask about.
 */
import { type Action, compile, type Host, type Parts, type Program } from '../compile/program.ts';
import { asProblem, TlaError } from '../errors.ts';
import type { Core } from '../meaning/core.ts';
import type { Claim, Model } from '../model.ts';
import type { Place } from '../source.ts';
import { enter } from '../stdlib/session.ts';
import { string } from '../values/atoms.ts';
import type { Value } from '../values/value.ts';
import { type Finding, OutOfTurn, type Taken } from './finding.ts';
import { Interner, type SharedValues } from './interner.ts';
import { Meter, type SearchOptions } from './meter.ts';
import { Remembered } from './remembered.ts';

/** What gives states: the initial predicate, or an action in a state. */
export type Move =
  | { readonly kind: 'begin' }
  | { readonly kind: 'act'; readonly from: Int32Array; readonly action: Action };

/** What the configuration says about a state, and about the step to it. */
export interface Judgement {
  /** The first claim that is false. */
  readonly broken?: {
    readonly kind: 'invariant' | 'initial' | 'step';
    readonly name: string;
    readonly at: Place;
  };
  /** If all are true: the first constraint that keeps a search from going on there. */
  readonly bound?: string;
}

interface Asserted extends Claim {
  readonly at: Place;
}

interface MachineOptions extends SearchOptions {
  readonly isTemporal?: boolean;
  /** For a search on several threads. */
  readonly values?: SharedValues;
}

/** All that `TLCGet` tells out of turn. */
const LEVEL = string('level');

/** Leaves the loops of an action. */
const ENOUGH = Symbol('enough');

const ignore = () => {};

export class Machine implements Host {
  readonly model: Model;
  /** Whether the program has the temporal formulas. */
  readonly isTemporal: boolean;
  readonly meter: Meter;
  readonly sharedValues: SharedValues | undefined;
  readonly interner: Interner;
  readonly value: Interner['value'];
  readonly id: Interner['id'];
  readonly next: Int32Array;
  /** Of `TLCSet`. */
  readonly registers = new Map<Value, Value>();
  program: Program;
  /** Takes the states that the program hands over. */
  found: (times: number) => void = ignore;
  /** Then operators that could tell the order of states throw `OutOfTurn`. */
  isOutOfTurn = false;

  readonly #parts: Parts;
  readonly #assumed: readonly Asserted[];
  /** What is evaluated on the side is neither printed nor counted. */
  #isAside = false;

  /** @throws {TlaError} with its place, for a constant that has no value */
  constructor(model: Model, options: MachineOptions) {
    const { variables, view, symmetry } = model;
    const { isTemporal = false, environment = {}, onPrint, random = Math.random } = options;
    this.model = model;
    this.isTemporal = isTemporal;
    this.sharedValues = options.values;
    this.interner = new Interner(options.values);
    this.value = this.interner.value;
    this.id = this.interner.id;
    this.meter = new Meter(options);
    this.next = new Int32Array(variables.length);
    // Reading a body twice gives two nodes.
    this.#assumed = model.assumptions.map(({ name = 'an ASSUME', body, at }) => ({
      name,
      node: body,
      at,
    }));
    this.#parts = {
      variables,
      init: model.init,
      next: model.next,
      states: [...model.constraints, ...model.invariants, ...model.initial],
      steps: [...model.actionConstraints, ...model.steps],
      temporal: isTemporal ? [...model.assumed, ...model.temporal.map(({ node }) => node)] : [],
      values: [
        ...[view, symmetry, model.postcondition?.node].flatMap((node) => node ?? []),
        ...this.#assumed.map(({ node }) => node),
      ],
    };
    enter({
      level: () => Math.max(1, this.meter.level),
      statistic: (name) => this.meter.statistic(name, model),
      print: (text) => {
        this.#demandTurn('Print or PrintT');
        if (!this.#isAside) onPrint?.(text);
      },
      random: () => {
        this.#demandTurn('random values');
        return random();
      },
      seed: options.seed ?? 1,
      registers: {
        get: (key) => {
          if (key !== LEVEL) this.#demandTurn('TLCGet');
          return this.registers.get(key);
        },
        set: (key, value) => {
          this.#demandTurn('TLCSet');
          return this.registers.set(key, value);
        },
      },
      environment,
    });
    try {
      this.program = compile(this.#parts, this);
    } catch (error) {
      throw this.placed(error, ignore);
    }
  }

  recompile(): void {
    this.program = compile(this.#parts, this);
  }

  #demandTurn(what: string): void {
    if (this.isOutOfTurn) throw new OutOfTurn(`the steps use ${what}`);
  }

  readonly extra = (count: number): void => {
    if (!this.#isAside) this.meter.generated += count;
  };

  remembered(): Remembered {
    return new Remembered(this.interner);
  }

  valuesOf(row: Int32Array): Value[] {
    return [...row].map(this.value);
  }

  #aside(found: () => void, run: () => void): void {
    const before = { found: this.found, isAside: this.#isAside };
    this.found = found;
    this.#isAside = true;
    try {
      run();
    } finally {
      this.found = before.found;
      this.#isAside = before.isAside;
    }
  }

  // --- mistakes

  /** The same program, in which every step notes its place. It is slow. */
  located(): Program {
    return compile(this.#parts, this, true);
  }

  /**
   * Finds the place of an error, by doing `again` what has failed.
   * @throws whatever is no problem of the specification
   */
  placed(error: unknown, again: (program: Program) => void): TlaError {
    const known = asProblem(error);
    try {
      if (known.place === undefined) this.#aside(ignore, () => again(this.located()));
      return known;
    } catch (second) {
      return asProblem(second);
    }
  }

  placedInMove(error: unknown, move: Move): TlaError {
    return this.placed(error, (program) => make(move, program));
  }

  placedInClaim(
    error: unknown,
    { node }: Claim,
    step: { from: Int32Array | undefined; to: Int32Array },
  ): TlaError {
    return this.placed(error, (program) => {
      if (step.from !== undefined) program.load(step.from);
      program.loadNext(step.to);
      program.predicates.get(node)?.holds();
    });
  }

  // --- single states

  /** @param from undefined to begin */
  movesFrom(from: Int32Array | undefined): Move[] {
    if (from === undefined) return [{ kind: 'begin' }];
    return this.program.actions.map((action) => ({ kind: 'act', from, action }));
  }

  /** Shows `visit` each state that a move gives. @returns the mistake that ended it, if any */
  take(move: Move, visit: (row: Int32Array) => 'more' | 'enough'): TlaError | undefined {
    const found = () => {
      if (visit(this.next.slice()) === 'enough') throw ENOUGH;
    };
    try {
      this.#aside(found, () => make(move, this.program));
      return undefined;
    } catch (error) {
      return error === ENOUGH ? undefined : this.placedInMove(error, move);
    }
  }

  /** For the state that `take` is showing. @throws {TlaError} with its place */
  judge(from: Int32Array | undefined, to: Int32Array): Judgement {
    const { model, program } = this;
    const isFalse = (claim: Claim) => {
      try {
        return !program.predicates.get(claim.node)?.holds();
      } catch (error) {
        throw this.placedInClaim(error, claim, { from, to });
      }
    };
    const claims = { invariant: model.invariants, initial: model.initial, step: model.steps };
    for (const kind of ['invariant', from === undefined ? 'initial' : 'step'] as const) {
      const claim = claims[kind].find(isFalse);
      if (claim !== undefined) return { broken: { kind, name: claim.name, at: claim.node.at } };
    }
    const bound =
      model.constraints.find(isFalse) ?? (from && model.actionConstraints.find(isFalse));
    return bound === undefined ? {} : { bound: bound.name };
  }

  /** The first action that leads from a state to another. */
  actionBetween(from: Int32Array, to: Int32Array): Taken | undefined {
    let isReached = false;
    for (const move of this.movesFrom(from)) {
      this.take(move, (row) => {
        isReached = row.every((id, i) => id === to[i]);
        return isReached ? 'enough' : 'more';
      });
      if (isReached) return takenOf(move);
    }
    return undefined;
  }

  // --- what is about no state

  /** @throws {TlaError} with its place */
  constant(node: Core): Value {
    const value = (program: Program) => program.expressions.get(node)?.() as Value;
    try {
      return value(this.program);
    } catch (error) {
      throw this.placed(error, value);
    }
  }

  assumptions(): Finding | undefined {
    for (const assumed of this.#assumed) {
      const finding = this.#asserted('assumption', assumed);
      if (finding !== undefined) return finding;
    }
    return undefined;
  }

  /** For when all states are known. */
  postcondition(): Finding | undefined {
    const { postcondition: claim } = this.model;
    return claim && this.#asserted('postcondition', { ...claim, at: claim.node.at });
  }

  #asserted(
    kind: 'assumption' | 'postcondition',
    { name, node, at }: Asserted,
  ): Finding | undefined {
    const trace = { steps: [] };
    try {
      const value = this.constant(node);
      if (typeof value === 'boolean') return value ? undefined : { kind, name, at, trace };
      throw new TlaError('evaluation', `${name} has to be TRUE or FALSE`, at);
    } catch (error) {
      return { kind: 'error', error: asProblem(error), trace };
    }
  }
}

function make(move: Move, program: Program): void {
  program.clearNext();
  if (move.kind === 'begin') program.init();
  else {
    program.load(move.from);
    program.actions[move.action.index]?.run();
  }
}

export function takenOf(move: Move): Taken | undefined {
  if (move.kind === 'begin') return undefined;
  const { name, args, at } = move.action;
  return { name, args, at };
}
