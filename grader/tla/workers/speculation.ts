/**
 * Speculative expansion. A thread expands a slice of states before the search reaches them, and
 * logs the successors as integers without changing the search. Replaying the log later has exactly
 * the effect of expanding the states in order.
 *
 * For each state the log holds the expander's calls to its sink, encoded as below, and then `DONE`.
 */
import type { Action } from '../compile/program.ts';
import { TlaError } from '../errors.ts';
import type { Evaluator } from '../search/evaluator.ts';
import type { Expander, SuccessorSink } from '../search/expander.ts';
import { SpeculationAborted, StopSearch } from '../search/finding.ts';
import { hashOf, RowTable } from '../search/row-table.ts';
import type { StateSpace } from '../search/state-space.ts';
import { type Slice, SliceSizer } from './work-queue.ts';

export type SpeculationResult =
  | { readonly kind: 'log'; readonly slice: Slice; readonly entries: Int32Array }
  /** The expander cannot be used again, because it was aborted in the middle of an action. */
  | { readonly kind: 'aborted'; readonly reason: string };

// A non-negative tag is the index of an action: a successor, followed by its multiplicity.
/** A new state. Operands: its key, then the state unless it is its own key. */
const ADD = -1;
/** An edge, followed by a state index, or by `LOCAL_BASE` plus the index of an `ADD` here. */
const EDGE = -2;
/** The end of a state, followed by the number of intermediate states that were only counted. */
const DONE = -3;
/** Greater than any state index. */
const LOCAL_BASE = 2 ** 30;

const ENTRIES_MAX = 1 << 24;
const TOO_MANY_SUCCESSORS = 'some states have too many successors to be handed over';
export const REACHED_FAILURE =
  'a worker met a violation or a mistake that the search did not come to';

/** Expands slices into logs. */
export class Speculator implements SuccessorSink {
  readonly sizer = new SliceSizer();
  readonly #expander: Expander;
  readonly #stateSpace: StateSpace;
  /** The keys that the current log has added. */
  readonly #localKeys = new RowTable();
  #entries = new Int32Array(1 << 12);
  #length = 0;

  constructor(expander: Expander, stateSpace: StateSpace) {
    this.#expander = expander;
    this.#stateSpace = stateSpace;
  }

  speculate(slice: Slice): SpeculationResult {
    const { evaluator } = this.#expander;
    const { stats } = evaluator;
    const { generated, level } = stats;
    this.sizer.begin(slice);
    this.#stateSpace.catchUp();
    this.#localKeys.clear();
    this.#length = 0;
    stats.level = slice.level;
    evaluator.isSpeculating = true;
    try {
      for (let index = slice.from; index < slice.to; index++) {
        stats.generated = 0;
        this.#expander.expand(index, this);
        this.#write(DONE, stats.generated);
      }
    } catch (error) {
      if (error instanceof SpeculationAborted) return { kind: 'aborted', reason: error.message };
      if (error instanceof TlaError || error instanceof StopSearch)
        return { kind: 'aborted', reason: REACHED_FAILURE };
      throw error;
    } finally {
      evaluator.isSpeculating = false;
      stats.generated = generated;
      stats.level = level;
    }
    this.sizer.end();
    return { kind: 'log', slice, entries: this.#entries.slice(0, this.#length) };
  }

  count(action: Action, multiplicity: number): void {
    this.#write(action.index, multiplicity);
  }

  find(key: Int32Array): number {
    const hash = hashOf(key, key.length);
    const localIndex = this.#localKeys.find(key, key.length, hash);
    return localIndex >= 0
      ? LOCAL_BASE + localIndex
      : this.#stateSpace.keys.find(key, key.length, hash);
  }

  add(key: Int32Array, state: Int32Array): number {
    const entries = this.#reserve(1 + key.length + state.length);
    let offset = this.#length;
    entries[offset++] = ADD;
    for (let i = 0; i < key.length; i++) entries[offset++] = key[i] as number;
    if (key !== state)
      for (let i = 0; i < state.length; i++) entries[offset++] = state[i] as number;
    this.#length = offset;
    return LOCAL_BASE + this.#localKeys.add(key, key.length);
  }

  addEdge(index: number): void {
    this.#write(EDGE, index);
  }

  /** The search will find the same failure in order, unless it finds an earlier one. */
  trace(): never {
    throw new SpeculationAborted(REACHED_FAILURE);
  }

  #write(kind: number, operand: number): void {
    if (operand !== (operand | 0)) throw new SpeculationAborted(TOO_MANY_SUCCESSORS);
    const entries = this.#reserve(2);
    entries[this.#length++] = kind;
    entries[this.#length++] = operand;
  }

  #reserve(count: number): Int32Array {
    const length = this.#length + count;
    if (length <= this.#entries.length) return this.#entries;
    if (length > ENTRIES_MAX) throw new SpeculationAborted(TOO_MANY_SUCCESSORS);
    const resized = new Int32Array(length * 2);
    resized.set(this.#entries);
    this.#entries = resized;
    return resized;
  }
}

/** Replays logs into a search, one state at a time. */
export class LogReplayer {
  readonly #evaluator: Evaluator;
  readonly #sink: SuccessorSink;
  readonly #key: Int32Array;
  readonly #state: Int32Array;
  #entries: Int32Array = new Int32Array();
  #offset = 0;
  /** For each `ADD` so far, the index of its state. */
  #addedIndexes: number[] = [];

  constructor(
    search: SuccessorSink & { readonly evaluator: Evaluator; readonly stateSpace: StateSpace },
  ) {
    const { width, keyWidth } = search.stateSpace;
    this.#evaluator = search.evaluator;
    this.#sink = search;
    this.#state = new Int32Array(width);
    this.#key = keyWidth === undefined ? this.#state : new Int32Array(keyWidth);
  }

  get hasMore(): boolean {
    return this.#offset < this.#entries.length;
  }

  open(entries: Int32Array): void {
    this.#entries = entries;
    this.#offset = 0;
    this.#addedIndexes = [];
  }

  replayState(): void {
    const entries = this.#entries;
    const sink = this.#sink;
    const key = this.#key;
    const state = this.#state;
    const { actions } = this.#evaluator.program;
    let offset = this.#offset;
    for (
      let kind = entries[offset++] as number;
      kind !== DONE;
      kind = entries[offset++] as number
    ) {
      if (kind >= 0) sink.count(actions[kind] as Action, entries[offset++] as number);
      else if (kind === EDGE) {
        const index = entries[offset++] as number;
        sink.addEdge(
          index < LOCAL_BASE ? index : (this.#addedIndexes[index - LOCAL_BASE] as number),
        );
      } else {
        for (let i = 0; i < key.length; i++) key[i] = entries[offset++] as number;
        if (key !== state)
          for (let i = 0; i < state.length; i++) state[i] = entries[offset++] as number;
        // An earlier log may have added the same state.
        const existingIndex = sink.find(key);
        this.#addedIndexes.push(existingIndex >= 0 ? existingIndex : sink.add(key, state));
      }
    }
    this.#evaluator.countIntermediate(entries[offset++] as number);
    this.#offset = offset;
  }
}
