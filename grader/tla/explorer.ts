/**
 * Interactive exploration of a model: lists the successors of a state and evaluates expressions in
 * it. No states are stored.
 */
import { asTlaError, fail, type TlaError } from './errors.ts';
import type { ModelSources } from './model.ts';
import { loadModelWithNotes } from './pluscal/load.ts';
import { actionInstanceOf, Evaluator, type StateCheck } from './search/evaluator.ts';
import { type BehaviourState, compileExpression } from './search/expression.ts';
import type { Step } from './search/finding.ts';
import { checkLevels } from './semantic/level-check.ts';
import { levelOf } from './semantic/levels.ts';
import { Scope, type TlaSymbol } from './semantic/scope.ts';
import { Library } from './stdlib/library.ts';
import { type Config, type ConfigValue, parseConfig } from './syntax/config.ts';
import { parseExpression } from './syntax/parse.ts';
import { modelValue } from './values/atoms.ts';
import { format } from './values/format.ts';
import type { Value } from './values/value.ts';

export type { BehaviourState };

export interface Successors {
  readonly steps: readonly (Step & StateCheck)[];
  /** The names of the actions that are not enabled for any arguments. */
  readonly disabledActions: readonly string[];
  /** Evaluation errors of actions and properties. */
  readonly errors: readonly TlaError[];
  /** Whether the list was truncated. */
  readonly isTruncated: boolean;
}

/** The list is for a person to read, and an initial predicate can have millions of states. */
const SUCCESSORS_MAX = 200;

export class Explorer {
  readonly #evaluator: Evaluator;
  readonly #scope: Scope;

  /** @throws {TlaError} if the specification or its configuration is invalid */
  constructor(sources: ModelSources, options: { readonly seed?: number } = {}) {
    this.#evaluator = new Evaluator(loadModelWithNotes(sources), options);
    this.#scope = scopeOf(this.#evaluator.model.modules.root, parseConfig(sources.config));
  }

  get variables(): readonly string[] {
    return this.#evaluator.model.variables;
  }

  /**
   * @param state undefined to list the initial states
   * @param filterText a state predicate that filters the successors
   * @throws {TlaError} if `filterText` is invalid
   */
  successorsOf(state: BehaviourState | undefined, filterText = 'TRUE'): Successors {
    const evaluator = this.#evaluator;
    const level = state?.level ?? 0;
    const from = state && this.#rowOf(state.values);
    const condition = this.expression(filterText);
    const steps: (Step & StateCheck)[] = [];
    const errors = new Map<string, TlaError>();
    const recordError = (error: TlaError) =>
      errors.set(`${error.place?.line}:${error.place?.column}`, error);
    const sources = evaluator.stateSourcesOf(from);
    const disabledActions = new Set(
      sources.flatMap((source) => actionInstanceOf(source)?.name ?? []),
    );
    const listedStepKeys = new Set<string>();
    let isTruncated = false;
    evaluator.stats.level = level;
    for (const source of sources) {
      const action = actionInstanceOf(source);
      const error = evaluator.generateStates(source, (row) => {
        disabledActions.delete(action?.name ?? '');
        const values = evaluator.valuesOf(row);
        const key = `${action?.name}(${action?.args}) ${row}`;
        if (listedStepKeys.has(key) || !isTrue(condition({ values, level: level + 1 })))
          return 'continue';
        isTruncated = steps.length === SUCCESSORS_MAX;
        if (isTruncated) return 'stop';
        listedStepKeys.add(key);
        try {
          steps.push({ action, values, ...evaluator.checkState(from, row) });
        } catch (thrown) {
          steps.push({ action, values });
          recordError(asTlaError(thrown));
        }
        return 'continue';
      });
      if (error === undefined) continue;
      disabledActions.delete(action?.name ?? '');
      recordError(error);
    }
    return {
      steps,
      disabledActions: [...disabledActions],
      errors: [...errors.values()],
      isTruncated,
    };
  }

  /**
   * Compiles an expression as if it were at the end of the specification.
   * @returns a function that evaluates it in a state, with primed variables taken from `next`
   * @throws {TlaError} if it is invalid; the returned function throws evaluation errors
   */
  expression(text: string): (state: BehaviourState, next?: readonly Value[]) => Value {
    const node = this.#evaluator.model.modules.resolver.resolve(
      parseExpression({ name: 'expression', text }),
      this.#scope,
    );
    checkLevels(node);
    const evaluate = compileExpression(this.#evaluator, node);
    return (state, next) => {
      if (levelOf(node) === 'action' && next === undefined)
        fail('this has primes, and there is no next state');
      return evaluate(state, next ?? state.values);
    };
  }

  #rowOf(values: readonly Value[]): Int32Array {
    return new Int32Array(values.map(this.#evaluator.id));
  }
}

/** The specification's scope, extended with the model values and the standard operators. */
function scopeOf(root: Scope, config: Config): Scope {
  const scope = new Scope(root);
  const addIfUndeclared = (name: string, symbol: TlaSymbol) => {
    if (root.find(name) === undefined) scope.add(name, symbol);
  };
  const addModelValues = (value: ConfigValue): void => {
    if (typeof value !== 'object') return;
    if ('model' in value)
      addIfUndeclared(value.model, { kind: 'value', value: modelValue(value.model) });
    if ('set' in value) value.set.forEach(addModelValues);
  };
  for (const module of ['Naturals', 'Integers', 'Sequences', 'FiniteSets', 'TLC'])
    for (const [name, primitive] of new Library().natives(module, true))
      addIfUndeclared(name, { kind: 'primitive', primitive });
  for (const { value } of config.assignments) addModelValues(value);
  return scope;
}

function isTrue(value: Value): boolean {
  return typeof value === 'boolean'
    ? value
    : fail(`the condition has to be TRUE or FALSE, not ${format(value)}`);
}
