/** The states and steps of a finished search, with the truth values of atoms on them. */
import { asTlaError } from '../errors.ts';
import { type Step, StopSearch } from '../search/finding.ts';
import { IntList } from '../search/int-list.ts';
import { RowTable } from '../search/row-table.ts';
import type { Search } from '../search/search.ts';
import type { Proposition } from './acceptance.ts';
import type { Atom } from './automaton.ts';

/** The edge index of the stuttering step, which every state has besides its stored edges. */
export const STUTTER = -1;

/** The number of evaluations between two deadline checks. */
const EVALUATIONS_PER_CLOCK_CHECK = 32;

/** The truth values of an atom: 0 until evaluated, 1 for false, 2 for true. */
interface AtomCache {
  readonly byState: Uint8Array;
  readonly byEdge: Uint8Array;
}

export class StateGraph {
  readonly size: number;
  readonly initialCount: number;
  readonly #search: Search;
  readonly #edgeOffsets: IntList;
  readonly #edgeTargets: IntList;
  /**
   * With a VIEW, the state that each edge really leads to. An action is checked on that step, and
   * not on the stored state with the same view, which the action may be unable to reach.
   */
  readonly #successors: RowTable | undefined;
  readonly #levels: Int32Array;
  readonly #caches = new Map<Atom, AtomCache>();
  readonly #row: Int32Array;
  #loadedState = -1;
  #evaluations = 0;

  constructor(search: Search) {
    const { stateSpace, evaluator } = search;
    const { edges } = stateSpace;
    this.#search = search;
    this.size = stateSpace.states.length;
    this.initialCount = stateSpace.initialCount;
    this.#row = new Int32Array(stateSpace.width);
    this.#levels = stateSpace.levels();
    const isStored = edges !== undefined && evaluator.model.view === undefined;
    this.#edgeOffsets = isStored ? edges.offsets : new IntList();
    this.#edgeTargets = isStored ? edges.targets : new IntList();
    if (!isStored) this.#successors = this.#regenerateEdges();
  }

  /** The search discards successors with a known view, so the edges must be regenerated. */
  #regenerateEdges(): RowTable {
    const { expander } = this.#search;
    const successors = new RowTable();
    for (let state = 0; state < this.size; state++) {
      this.#enterState(state);
      this.#edgeOffsets.push(this.#edgeTargets.length);
      expander.visitSteps(state, (target, successor) => {
        this.#edgeTargets.push(target);
        successors.push(successor, successor.length);
      });
    }
    return successors;
  }

  firstEdge(state: number): number {
    return this.#edgeOffsets.get(state);
  }

  endEdge(state: number): number {
    return state + 1 < this.size ? this.firstEdge(state + 1) : this.#edgeTargets.length;
  }

  target(edge: number): number {
    return this.#edgeTargets.get(edge);
  }

  satisfies(proposition: Proposition, state: number, edge: number): boolean {
    if (proposition.kind === 'atom')
      return this.#holds(proposition.atom, state, edge) === proposition.isPositive;
    if (!('items' in proposition)) throw new Error('a proposition has no temporal operators');
    const isAnd = proposition.kind === 'and';
    for (const item of proposition.items)
      if (this.satisfies(item, state, edge) !== isAnd) return !isAnd;
    return isAnd;
  }

  /**
   * The steps of a path, each labelled with an action that reaches its state or one with the same
   * view.
   */
  stepsAlong(path: readonly number[]): Step[] {
    const { evaluator, stateSpace } = this.#search;
    return this.#search.stepsAlong(path).map((step, i) => {
      const from = path[i - 1];
      if (from === undefined || step.action !== undefined) return step;
      let edge = this.firstEdge(from);
      while (this.target(edge) !== path[i]) edge++;
      const action = evaluator.actionBetween(stateSpace.state(from), this.#successor(from, edge));
      return { ...step, action };
    });
  }

  #holds(atom: Atom, state: number, edge: number): boolean {
    if (edge === STUTTER && atom.neverStutters) return false;
    let cache = this.#caches.get(atom);
    if (cache === undefined) {
      const edges = atom.kind === 'action' ? this.#edgeTargets.length : 0;
      cache = { byState: new Uint8Array(this.size), byEdge: new Uint8Array(edges) };
      this.#caches.set(atom, cache);
    }
    const isEdge = atom.kind === 'action' && edge !== STUTTER;
    const values = isEdge ? cache.byEdge : cache.byState;
    const index = isEdge ? edge : state;
    if (values[index] === 0) values[index] = this.#evaluate(atom, state, edge) ? 2 : 1;
    return values[index] === 2;
  }

  /** @throws {StopSearch} for an error, with the trace to the state */
  #evaluate(atom: Atom, state: number, edge: number): boolean {
    const { evaluator, stateSpace } = this.#search;
    this.#enterState(state);
    if (this.#loadedState !== state) evaluator.program.load(stateSpace.state(state, this.#row));
    this.#loadedState = state;
    if (atom.kind === 'action') evaluator.program.loadNext(this.#successor(state, edge));
    try {
      return atom.holds();
    } catch (error) {
      const trace = { steps: this.#search.stepsAlong(stateSpace.pathTo(state)) };
      throw new StopSearch({ kind: 'error', error: asTlaError(error), trace });
    }
  }

  /** @throws {StopSearch} if the time is up */
  #enterState(state: number): void {
    const { stats } = this.#search.evaluator;
    stats.level = this.#levels[state] as number;
    if (++this.#evaluations % EVALUATIONS_PER_CLOCK_CHECK === 0 && stats.isTimedOut)
      throw new StopSearch('time');
  }

  #successor(state: number, edge: number): Int32Array {
    const { stateSpace } = this.#search;
    if (edge === STUTTER) return stateSpace.state(state, this.#row);
    if (this.#successors === undefined) return stateSpace.state(this.target(edge), this.#row);
    this.#successors.read(edge, this.#row);
    return this.#row;
  }
}
