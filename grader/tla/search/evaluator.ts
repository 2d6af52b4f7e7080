/**
 * A compiled model with its interner, like TLC's `Tool`. It evaluates actions and formulas on
 * single states. The breadth-first search, the simulator and the explorer choose the states.
 */
import { compile } from '../compile/compile.ts';
import type { Action, CompiledProgram, ProgramParts, SearchHost } from '../compile/program.ts';
import { asTlaError, isStackOverflow, nestingTooDeepError, TlaError } from '../errors.ts';
import type { Model, NamedFormula } from '../model.ts';
import type { CoreExpr } from '../semantic/core.ts';
import type { TlaLocation } from '../source.ts';
import { setContext, type TlcContext } from '../stdlib/tlc-context.ts';
import type { Value } from '../values/value.ts';
import { DefinitionCache } from './definition-cache.ts';
import { Draws } from './draws.ts';
import { type ActionInstance, type Finding, SpeculationAborted } from './finding.ts';
import { Interner, type SharedValues } from './interner.ts';
import { type SearchOptions, SearchStats } from './stats.ts';

/** Something that generates states: the initial predicate, or an action in a state. */
export type StateSource =
  | { readonly kind: 'init' }
  | { readonly kind: 'action'; readonly from: Int32Array; readonly action: Action };

/** The result of checking a state, and the step to it, against the configuration. */
export interface StateCheck {
  /** The first property that is violated. */
  readonly violation?: {
    readonly kind: 'invariant' | 'initial' | 'step';
    readonly name: string;
    readonly at: TlaLocation;
  };
  /** If none is violated, the name of the first constraint that excludes the state. */
  readonly failedConstraint?: string;
}

interface Assertion extends NamedFormula {
  readonly at: TlaLocation;
}

interface EvaluatorOptions extends SearchOptions {
  readonly isTemporal?: boolean;
  /** The shared interner memory of a multi-threaded search. */
  readonly values?: SharedValues;
}

/** Thrown to break out of the loops of an action. */
const STOP_VISITING = Symbol('stop');

const noop = () => {};

export class Evaluator implements SearchHost {
  readonly model: Model;
  /** Whether the program includes the temporal formulas. */
  readonly isTemporal: boolean;
  readonly stats: SearchStats;
  readonly sharedValues: SharedValues | undefined;
  readonly interner: Interner;
  readonly value: Interner['value'];
  readonly id: Interner['id'];
  readonly next: Int32Array;
  readonly draws: Draws;
  /** The registers of `TLCSet` and `TLCGet`. */
  readonly registers = new Map<Value, Value>();
  program: CompiledProgram;
  /** Called for each state that the program emits. */
  onState: (multiplicity: number) => void = noop;
  /** While set, operators that depend on the order of expansion throw `SpeculationAborted`. */
  isSpeculating = false;
  /** Whether the specification has evaluated `TLCSet("exit", TRUE)`. */
  isExitRequested = false;
  readonly usesCaches: boolean;

  readonly #parts: ProgramParts;
  readonly #context: TlcContext;
  readonly #assumptions: readonly Assertion[];
  /** While set, evaluation neither prints nor counts states. */
  #isSilent = false;

  /** @throws {TlaError} with a location, if a constant cannot be evaluated */
  constructor(model: Model, options: EvaluatorOptions) {
    const { variables, view, symmetry } = model;
    const { isTemporal = false, environment = {}, onPrint, seed = 1 } = options;
    this.model = model;
    this.usesCaches = options.caches ?? true;
    this.isTemporal = isTemporal;
    this.sharedValues = options.values;
    this.interner = new Interner(options.values);
    this.value = this.interner.value;
    this.id = this.interner.id;
    this.draws = new Draws(seed, this.value);
    const random = options.random ?? this.draws.next;
    this.stats = new SearchStats(options);
    this.next = new Int32Array(variables.length);
    this.#assumptions = model.assumptions.map(({ name = 'an ASSUME', body, at }) => ({
      name,
      node: body,
      at,
    }));
    this.#parts = {
      variables,
      usesCaches: this.usesCaches,
      init: model.init,
      next: model.next,
      statePredicates: [...model.constraints, ...model.invariants, ...model.initial],
      actionPredicates: [...model.actionConstraints, ...model.steps],
      temporal: isTemporal ? [...model.assumed, ...model.temporal.map(({ node }) => node)] : [],
      stateExpressions: view === undefined ? [] : [view],
      expressions: [
        ...[symmetry, model.postcondition?.node].flatMap((node) => node ?? []),
        ...this.#assumptions.map(({ node }) => node),
      ],
    };
    this.#context = {
      exit: () => {
        this.#abortIfSpeculating('TLCSet');
        this.isExitRequested = true;
      },
      statistic: (name) => this.stats.statistic(name, model),
      print: (text) => {
        this.#abortIfSpeculating('Print or PrintT');
        if (!this.#isSilent) onPrint?.(text);
      },
      random: () => {
        this.#abortIfSpeculating('random values');
        return random();
      },
      seed,
      registers: {
        get: (key) => {
          this.#abortIfSpeculating('TLCGet');
          return this.registers.get(key);
        },
        set: (key, value) => {
          this.#abortIfSpeculating('TLCSet');
          return this.registers.set(key, value);
        },
      },
      environment,
    };
    setContext(this.#context);
    try {
      this.program = compile(this.#parts, this);
    } catch (error) {
      const locatedError = this.locateError(error, noop);
      if (locatedError.place !== undefined) throw locatedError;
      const at = model.next?.at ?? model.assumptions[0]?.at;
      if (isStackOverflow(error)) throw nestingTooDeepError(at);
      locatedError.place = at;
      throw locatedError;
    }
  }

  /**
   * Makes this the search that `TLCGet` and `TLCSet` refer to, with these values in its registers.
   */
  activate(registers: readonly (readonly [Value, Value])[]): void {
    setContext(this.#context);
    this.draws.begin();
    for (const [key, value] of registers) this.registers.set(key, value);
  }

  recompile(): void {
    this.program = compile(this.#parts, this);
  }

  #abortIfSpeculating(feature: string): void {
    if (this.isSpeculating) throw new SpeculationAborted(`the steps use ${feature}`);
  }

  readonly countIntermediate = (count: number): void => {
    if (!this.#isSilent) this.stats.generated += count;
  };

  readonly level = (): number => this.stats.level;

  createCache(): DefinitionCache {
    return new DefinitionCache(this.interner);
  }

  valuesOf(row: Int32Array): Value[] {
    return [...row].map(this.value);
  }

  #runWith(
    { onState, isSilent }: { onState: () => void; isSilent: boolean },
    run: () => void,
  ): void {
    const previous = { onState: this.onState, isSilent: this.#isSilent };
    this.onState = onState;
    this.#isSilent = isSilent;
    try {
      run();
    } finally {
      this.onState = previous.onState;
      this.#isSilent = previous.isSilent;
    }
  }

  #runSource(source: StateSource, program: CompiledProgram): void {
    program.clearNext();
    if (source.kind === 'init') {
      this.draws.begin();
      program.init();
    } else {
      this.draws.begin(source.from, source.action.index);
      program.load(source.from);
      program.actions[source.action.index]?.run();
    }
  }

  // --- error locations

  /** Compiles the program again with location tracking, which is slow. */
  compileWithLocations(): CompiledProgram {
    return compile(this.#parts, this, { trackLocations: true });
  }

  /**
   * Finds the location of an error by running `retry` on a program that tracks locations. Rethrows
   * errors of the checker itself.
   */
  locateError(error: unknown, retry: (program: CompiledProgram) => void): TlaError {
    const tlaError = asTlaError(error);
    try {
      if (tlaError.place === undefined)
        this.#runWith({ onState: noop, isSilent: true }, () => retry(this.compileWithLocations()));
      return tlaError;
    } catch (retryError) {
      return asTlaError(retryError);
    }
  }

  locateGenerationError(error: unknown, source: StateSource): TlaError {
    return this.locateError(error, (program) => this.#runSource(source, program));
  }

  locateFormulaError(
    error: unknown,
    { node }: NamedFormula,
    step: { from: Int32Array | undefined; to: Int32Array },
  ): TlaError {
    return this.locateError(error, (program) => {
      if (step.from !== undefined) program.load(step.from);
      program.loadNext(step.to);
      this.draws.begin(step.to);
      program.predicates.get(node)?.holds();
    });
  }

  // --- single states

  /** @param from undefined for the initial predicate */
  stateSourcesOf(from: Int32Array | undefined): StateSource[] {
    if (from === undefined) return [{ kind: 'init' }];
    return this.program.actions.map((action) => ({ kind: 'action', from, action }));
  }

  /** Calls `visit` for each state that a source generates. Returns its evaluation error, if any. */
  generateStates(
    source: StateSource,
    visit: (row: Int32Array) => 'continue' | 'stop',
    { isSilent = true } = {},
  ): TlaError | undefined {
    const onState = () => {
      const row = this.next.slice();
      if (this.draws.aside(row, () => visit(row)) === 'stop') throw STOP_VISITING;
    };
    try {
      this.#runWith({ onState, isSilent }, () => this.#runSource(source, this.program));
      return undefined;
    } catch (error) {
      return error === STOP_VISITING ? undefined : this.locateGenerationError(error, source);
    }
  }

  /**
   * Checks the state that `generateStates` is visiting.
   * @throws {TlaError} with a location
   */
  checkState(from: Int32Array | undefined, to: Int32Array): StateCheck {
    const { model, program } = this;
    const isFalse = (property: NamedFormula) => {
      try {
        return !program.predicates.get(property.node)?.holds();
      } catch (error) {
        throw this.locateFormulaError(error, property, { from, to });
      }
    };
    const properties = { invariant: model.invariants, initial: model.initial, step: model.steps };
    for (const kind of ['invariant', from === undefined ? 'initial' : 'step'] as const) {
      const property = properties[kind].find(isFalse);
      if (property !== undefined)
        return { violation: { kind, name: property.name, at: property.node.at } };
    }
    const constraint =
      model.constraints.find(isFalse) ?? (from && model.actionConstraints.find(isFalse));
    return constraint === undefined ? {} : { failedConstraint: constraint.name };
  }

  /** The first action that leads from one state to another. */
  actionBetween(from: Int32Array, to: Int32Array): ActionInstance | undefined {
    let isReached = false;
    for (const source of this.stateSourcesOf(from)) {
      this.generateStates(source, (row) => {
        isReached = row.every((id, i) => id === to[i]);
        return isReached ? 'stop' : 'continue';
      });
      if (isReached) return actionInstanceOf(source);
    }
    return undefined;
  }

  // --- constant formulas

  /** @throws {TlaError} with a location */
  evaluateConstant(node: CoreExpr): Value {
    const evaluate = (program: CompiledProgram) => program.expressions.get(node)?.() as Value;
    try {
      return evaluate(this.program);
    } catch (error) {
      throw this.locateError(error, evaluate);
    }
  }

  checkAssumptions(): Finding | undefined {
    for (const assumption of this.#assumptions) {
      const finding = this.#checkAssertion('assumption', assumption);
      if (finding !== undefined) return finding;
    }
    return undefined;
  }

  /** Call this after the search has finished. */
  checkPostcondition(): Finding | undefined {
    const { postcondition: property } = this.model;
    return property && this.#checkAssertion('postcondition', { ...property, at: property.node.at });
  }

  #checkAssertion(
    kind: 'assumption' | 'postcondition',
    { name, node, at }: Assertion,
  ): Finding | undefined {
    const trace = { steps: [] };
    try {
      const value = this.evaluateConstant(node);
      if (typeof value === 'boolean') return value ? undefined : { kind, name, at, trace };
      throw new TlaError('evaluation', `${name} has to be TRUE or FALSE`, at);
    } catch (error) {
      return { kind: 'error', error: asTlaError(error), trace };
    }
  }
}

export function actionInstanceOf(source: StateSource): ActionInstance | undefined {
  if (source.kind === 'init') return undefined;
  const { name, args, at } = source.action;
  return { name, args, at };
}
