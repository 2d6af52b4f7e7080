/** The states that a search knows, in the order in which it found them. All its lists only grow. */
import type { Machine } from './machine.ts';
import { Numbers } from './numbers.ts';
import { Rows, type RowsMemory, rowsMemory } from './rows.ts';

/** What other threads read of a space. */
export type SpaceMemory = Readonly<Record<'keys' | 'states', RowsMemory>>;

export class Space {
  /** Numbers in a state. */
  readonly width: number;
  /** Undefined when states are their own keys. */
  readonly keyWidth: number | undefined;
  /** What tells states apart: themselves, their view, or their least image under a symmetry. */
  readonly keys: Rows;
  readonly states: Rows;
  /** From which state each was reached first; -1 for initial states. */
  readonly parents = new Numbers();
  /** For each state its successors, when somebody needs them. */
  readonly edges: { readonly starts: Numbers; readonly ends: Numbers } | undefined;
  /** Initial states come first. */
  initialCount = 0;
  /** The first state that is deeper than the one that was expanded last. */
  levelEnd = 0;

  /** @param memory of the space of another thread, to read its states */
  constructor({ model, isTemporal, sharedValues }: Machine, memory?: SpaceMemory) {
    const rows = (known?: RowsMemory) => new Rows(known ?? rowsMemory(sharedValues !== undefined));
    this.width = model.variables.length;
    if (model.view !== undefined) this.keyWidth = 1;
    else if (model.symmetry !== undefined && !isTemporal) this.keyWidth = this.width;
    this.keys = rows(memory?.keys);
    this.states = this.keyWidth === undefined ? this.keys : rows(memory?.states);
    this.edges = isTemporal ? { starts: new Numbers(), ends: new Numbers() } : undefined;
  }

  get memory(): SpaceMemory {
    return { keys: this.keys.memory, states: this.states.memory };
  }

  catchUp(): void {
    this.keys.catchUp();
    this.states.catchUp();
  }

  /** Adds the state whose key `keys.find` has just not found. */
  add(key: Int32Array, state: Int32Array, parent: number): number {
    if (this.states !== this.keys) this.states.push(state, state.length);
    if (parent < 0) this.initialCount++;
    this.parents.push(parent);
    return this.keys.add(key, key.length);
  }

  state(index: number, into: Int32Array = new Int32Array(this.width)): Int32Array {
    this.states.read(index, into);
    return into;
  }

  /** A shortest one, from an initial state. */
  pathTo(index: number): number[] {
    const path: number[] = [];
    for (let at = index; at >= 0; at = this.parents.get(at)) path.push(at);
    return path.reverse();
  }
}
