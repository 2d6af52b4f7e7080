/**
 * A model's step function on integers. Operations with the same input, output and outcome form a
 * class, and the model's own code runs only once for each pair of a state and a class.
 */
import { type History, knownOutput } from '../history.ts';
import type { Model } from '../models.ts';
import { StateTable } from '../state-table.ts';
import { ValueIds } from '../value-ids.ts';
import { TransitionCache } from './transition-cache.ts';

/** The result of an operation that the model does not allow in a state. */
export const IMPOSSIBLE = -1;

export class Transitions<State, Input, Output> {
  /** operation → its class */
  readonly classOf: Int32Array;
  /** class → its operations, in return order */
  readonly classes: number[][] = [];
  /** operation → its index in its class */
  readonly indexInClass: Int32Array;

  readonly #model: Model<State, Input, Output>;
  readonly #operations: History<Input, Output>;
  readonly #representative: ((state: State) => State) | undefined;
  readonly #states: StateTable<State>;
  readonly #contents = new ValueIds('unordered');
  /** an id of `#contents` → the first state that had this content */
  readonly #canonicalIdByContent: number[] = [];
  /** state → its canonical id, computed lazily */
  readonly #canonicalIds: number[] = [];
  readonly #cache = new TransitionCache();

  /** @param byReturn the indices of all operations, in return order */
  constructor(
    model: Model<State, Input, Output>,
    operations: History<Input, Output>,
    byReturn: readonly number[],
  ) {
    this.#model = model;
    this.#operations = operations;
    this.#states = new StateTable(model);
    this.#representative = model.representative?.(operations);
    this.classOf = new Int32Array(operations.length);
    this.indexInClass = new Int32Array(operations.length);
    const [inputs, outputs] = [new ValueIds('ordered'), new ValueIds('ordered')];
    const classIds = new Map<number, number>();
    for (const i of byReturn) {
      const operation = operations[i]!;
      const { outcome, input, output } = operation;
      const resultId = outcome === 'ok' ? outputs.idOf(output) + 2 : outcome === 'fail' ? 1 : 0;
      const key = resultId * operations.length + inputs.idOf(input);
      let id = classIds.get(key);
      if (id === undefined) {
        id = this.classes.push([]) - 1;
        classIds.set(key, id);
      }
      this.classOf[i] = id;
      this.indexInClass[i] = this.classes[id]!.push(i) - 1;
    }
  }

  /** States that the model declares equivalent get the same id. */
  idOf(state: State): number {
    return this.#states.idOf(this.#representative ? this.#representative(state) : state);
  }

  /**
   * One id for all states that differ only in the order of their entries. A model's `needs` and
   * `leaves` cannot know the order in which `step` inserted the entries.
   */
  canonicalIdOf(id: number): number {
    const state = this.stateOf(id);
    if (typeof state !== 'object') return id;
    let canonicalId = this.#canonicalIds[id];
    if (canonicalId === undefined) {
      const contentId = this.#contents.idOf(state);
      canonicalId = this.#canonicalIdByContent[contentId] ?? id;
      this.#canonicalIdByContent[contentId] = canonicalId;
      this.#canonicalIds[id] = canonicalId;
    }
    return canonicalId;
  }

  stateOf(id: number): State {
    return this.#states.stateOf(id);
  }

  /** The state after operation `i`, or IMPOSSIBLE. */
  step(state: number, i: number): number {
    const operationClass = this.classOf[i]!;
    let nextId = this.#cache.get(state, operationClass);
    if (nextId === undefined) {
      const operation = this.#operations[i]!;
      const from = this.stateOf(state);
      const next = this.#model.step(from, operation.input, knownOutput(operation));
      nextId = next === undefined ? IMPOSSIBLE : next === from ? state : this.idOf(next);
      this.#cache.set(state, operationClass, nextId);
    }
    return nextId;
  }
}
