/** Walks through a model by hand: what can happen in a state, and what an expression is there. It stores no states. */
import { Analysis } from './compile/facts.ts';
import { compile, NO_PARTS } from './compile/program.ts';
import { asProblem, fail, type TlaError } from './errors.ts';
import { type Entity, Scope } from './meaning/scope.ts';
import type { ModelSources } from './model.ts';
import { loadTranslated } from './pluscal/load.ts';
import type { Step } from './search/finding.ts';
import { type Judgement, Machine, takenOf } from './search/machine.ts';
import { Library } from './stdlib/library.ts';
import { type Config, type ConfigValue, parseConfig } from './syntax/config.ts';
import { parseExpression } from './syntax/parse.ts';
import { modelValue } from './values/atoms.ts';
import { format } from './values/format.ts';
import type { Value } from './values/value.ts';

/** A state of a behaviour. */
export interface Position {
  readonly values: readonly Value[];
  /** An initial state has 1. */
  readonly level: number;
}

export interface Ways {
  readonly ways: readonly (Step & Judgement)[];
  /** The names of the actions that are not possible, with any arguments. */
  readonly impossible: readonly string[];
  /** Of actions and claims that have no value here. */
  readonly errors: readonly TlaError[];
  /** There are more ways than these. */
  readonly isCut: boolean;
}

/** More than anybody reads; an initial predicate can have millions. */
const WAYS_MAX = 200;

export class Explorer {
  readonly #machine: Machine;
  readonly #scope: Scope;

  /** @throws {TlaError} when the specification or its configuration has a mistake */
  constructor(sources: ModelSources, options: { readonly seed?: number } = {}) {
    this.#machine = new Machine(loadTranslated(sources), options);
    this.#scope = scopeOf(this.#machine.model.modules.root, parseConfig(sources.config));
  }

  get variables(): readonly string[] {
    return this.#machine.model.variables;
  }

  /**
   * @param position undefined for the initial states
   * @param where a condition on the states that are wanted
   * @throws {TlaError} when the condition cannot be read
   */
  waysFrom(position: Position | undefined, where = 'TRUE'): Ways {
    const machine = this.#machine;
    const level = position?.level ?? 0;
    const from = position && this.#rowOf(position.values);
    const condition = this.expression(where);
    const ways: (Step & Judgement)[] = [];
    const errors = new Map<string, TlaError>();
    const note = (error: TlaError) =>
      errors.set(`${error.place?.line}:${error.place?.column}`, error);
    const moves = machine.movesFrom(from);
    const impossible = new Set(moves.flatMap((move) => takenOf(move)?.name ?? []));
    const seen = new Set<string>();
    let isCut = false;
    machine.meter.level = level;
    for (const move of moves) {
      const action = takenOf(move);
      const error = machine.take(move, (row) => {
        impossible.delete(action?.name ?? '');
        const values = machine.valuesOf(row);
        const key = `${action?.name}(${action?.args}) ${row}`;
        if (seen.has(key) || !isTrue(condition({ values, level }))) return 'more';
        isCut = ways.length === WAYS_MAX;
        if (isCut) return 'enough';
        seen.add(key);
        try {
          ways.push({ action, values, ...machine.judge(from, row) });
        } catch (thrown) {
          ways.push({ action, values });
          note(asProblem(thrown));
        }
        return 'more';
      });
      if (error === undefined) continue;
      impossible.delete(action?.name ?? '');
      note(error);
    }
    return { ways, impossible: [...impossible], errors: [...errors.values()], isCut };
  }

  /**
   * Reads an expression as if it stood at the end of the specification.
   * @returns its value in a state, with primed variables from `next`
   * @throws {TlaError} when it cannot be read; the function does when it has no value
   */
  expression(text: string): (position: Position, next?: readonly Value[]) => Value {
    const { model, meter, value, id } = this.#machine;
    const { modules, variables } = model;
    const node = modules.resolver.resolve(
      parseExpression({ name: 'expression', text }),
      this.#scope,
    );
    const isAboutStep = new Analysis().of(node).next.size > 0;
    const parts = { ...NO_PARTS, variables, values: [node], areValuesOfSteps: true };
    const host = {
      value,
      id,
      next: new Int32Array(variables.length),
      found() {},
      extra() {},
      remembered: () => new Map(),
    };
    const program = compile(parts, host, true);
    return (position, next) => {
      if (isAboutStep && next === undefined) fail('this has primes, and there is no next state');
      meter.level = position.level;
      program.load(this.#rowOf(position.values));
      program.loadNext(this.#rowOf(next ?? position.values));
      return program.expressions.get(node)?.() as Value;
    };
  }

  #rowOf(values: readonly Value[]): Int32Array {
    return new Int32Array(values.map(this.#machine.id));
  }
}

/** The names of the specification, and others that people type: model values, and the standard operators. */
function scopeOf(root: Scope, config: Config): Scope {
  const scope = new Scope(root);
  const offer = (name: string, entity: Entity) => {
    if (root.find(name) === undefined) scope.add(name, entity);
  };
  const offerModelValues = (value: ConfigValue): void => {
    if (typeof value !== 'object') return;
    if ('model' in value) offer(value.model, { kind: 'value', value: modelValue(value.model) });
    if ('set' in value) value.set.forEach(offerModelValues);
  };
  for (const module of ['Naturals', 'Integers', 'Sequences', 'FiniteSets', 'TLC'])
    for (const [name, primitive] of new Library().natives(module, true))
      offer(name, { kind: 'primitive', primitive });
  for (const { value } of config.assignments) offerModelValues(value);
  return scope;
}

function isTrue(value: Value): boolean {
  return typeof value === 'boolean'
    ? value
    : fail(`the condition has to be TRUE or FALSE, not ${format(value)}`);
}
