/** The states that a search has found, in the order of discovery. All lists are append-only. */
import type { Evaluator } from './evaluator.ts';
import { IntList } from './int-list.ts';
import { createRowTableMemory, RowTable, type RowTableMemory } from './row-table.ts';

/** The part of a state space that other threads read. */
export type StateSpaceMemory = Readonly<Record<'keys' | 'states', RowTableMemory>>;

export class StateSpace {
  /** The number of variables. */
  readonly width: number;
  /** Undefined when states are their own keys. */
  readonly keyWidth: number | undefined;
  /** What identifies a state: itself, its view, or its canonical form under symmetry. */
  readonly keys: RowTable;
  readonly states: RowTable;
  /** The breadth-first parent of each state; -1 for initial states. */
  readonly parents = new IntList();
  /** The adjacency lists, if liveness is checked. */
  readonly edges: { readonly offsets: IntList; readonly targets: IntList } | undefined;
  /** Initial states come first. */
  initialCount = 0;
  /** The index of the first state of the next level. */
  levelEnd = 0;

  /** @param memory another thread's state space, to read its states */
  constructor({ model, isTemporal, sharedValues }: Evaluator, memory?: StateSpaceMemory) {
    const openTable = (existing?: RowTableMemory) =>
      new RowTable(existing ?? createRowTableMemory(sharedValues !== undefined));
    this.width = model.variables.length;
    if (model.view !== undefined) this.keyWidth = 1;
    else if (model.symmetry !== undefined && !isTemporal) this.keyWidth = this.width;
    this.keys = openTable(memory?.keys);
    this.states = this.keyWidth === undefined ? this.keys : openTable(memory?.states);
    this.edges = isTemporal ? { offsets: new IntList(), targets: new IntList() } : undefined;
  }

  get memory(): StateSpaceMemory {
    return { keys: this.keys.memory, states: this.states.memory };
  }

  catchUp(): void {
    this.keys.catchUp();
    this.states.catchUp();
  }

  /** Adds the state whose key `keys.find` has just missed. */
  add(key: Int32Array, state: Int32Array, parent: number): number {
    if (this.states !== this.keys) this.states.push(state, state.length);
    if (parent < 0) this.initialCount++;
    this.parents.push(parent);
    return this.keys.add(key, key.length);
  }

  state(index: number, out: Int32Array = new Int32Array(this.width)): Int32Array {
    this.states.read(index, out);
    return out;
  }

  /** The level of each state: 1 for an initial one. */
  levels(): Int32Array {
    const levels = new Int32Array(this.parents.length);
    for (let i = 0; i < levels.length; i++) levels[i] = (levels[this.parents.get(i)] ?? 0) + 1;
    return levels;
  }

  /** A shortest path from an initial state. */
  pathTo(index: number): number[] {
    const path: number[] = [];
    for (let current = index; current >= 0; current = this.parents.get(current)) path.push(current);
    return path.reverse();
  }
}
