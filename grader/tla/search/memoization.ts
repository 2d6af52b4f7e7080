/**
 * Memoizes actions and state predicates. The result of either depends only on the variables that it
 * reads, so it is cached under their value ids, however many states share them. A cache with a low
 * hit rate disables itself.
 */
import type { Action } from '../compile/program.ts';
import type { Interner } from './interner.ts';

/** Lookups before the hit rate is first checked. Early states have little in common. */
const WARMUP_LOOKUPS = 1 << 15;
/** The size limit of one table, in integers. */
const ENTRY_INTS_MAX = 1 << 23;

/** A hash table in a flat array. Each entry is a key of value ids, followed by its payload. */
class MemoTable {
  readonly #reads: Int32Array;
  /** Open addressing: each slot holds the hash of a key and the offset of its entry. */
  #table = new Int32Array(1 << 8);
  data = new Int32Array(1 << 12);
  length = 1;
  #count = 0;
  /** The slot and hash of the last miss. */
  #slot = 0;
  #hash = 0;
  #lookups = 0;
  #nextHitRateCheck = WARMUP_LOOKUPS;
  #hits = 0;
  /** False once the table has proved useless or too large. */
  isEnabled = true;

  constructor(reads: readonly number[]) {
    this.#reads = Int32Array.from(reads);
  }

  /** The offset of the payload for a state, or 0 on a miss. */
  find(row: Int32Array): number {
    const reads = this.#reads;
    const { length } = reads;
    if (++this.#lookups === this.#nextHitRateCheck) {
      // Require a hit rate of one in four since the last check, which was half the lookups ago.
      if (this.#hits * 8 < this.#lookups) this.disable();
      this.#nextHitRateCheck *= 2;
      this.#hits = 0;
    }
    let hash = 0x2545f491;
    for (let i = 0; i < length; i++) {
      hash = Math.imul(hash ^ (row[reads[i] as number] as number), 0x9e3779b1);
      hash ^= hash >>> 15;
    }
    const { data } = this;
    const table = this.#table;
    const mask = table.length - 2;
    let slot = hash & mask;
    for (; ; slot = (slot + 2) & mask) {
      const offset = table[slot + 1] as number;
      if (offset === 0) break;
      if (table[slot] !== hash) continue;
      let i = 0;
      while (i < length && data[offset + i] === row[reads[i] as number]) i++;
      if (i < length) continue;
      this.#hits++;
      return offset + length;
    }
    this.#slot = slot;
    this.#hash = hash;
    return 0;
  }

  disable(): void {
    this.isEnabled = false;
    this.data = new Int32Array(0);
    this.#table = new Int32Array(2);
  }

  /** Begins the entry for the state that `find` has just missed. */
  begin(row: Int32Array): void {
    this.#table[this.#slot] = this.#hash;
    this.#table[this.#slot + 1] = this.length;
    this.#count++;
    for (let i = 0; i < this.#reads.length; i++) this.add(row[this.#reads[i] as number] as number);
  }

  add(value: number): void {
    if (this.length === this.data.length) {
      const resized = new Int32Array(this.data.length * 2);
      resized.set(this.data);
      this.data = resized;
    }
    this.data[this.length++] = value;
  }

  end(): void {
    if (this.length > ENTRY_INTS_MAX) this.disable();
    else if (this.#count * 3 > this.#table.length) this.#grow();
  }

  #grow(): void {
    const old = this.#table;
    const table = new Int32Array(old.length * 2);
    const mask = table.length - 2;
    for (let i = 0; i < old.length; i += 2) {
      if (old[i + 1] === 0) continue;
      let slot = (old[i] as number) & mask;
      while (table[slot + 1] !== 0) slot = (slot + 2) & mask;
      table[slot] = old[i] as number;
      table[slot + 1] = old[i + 1] as number;
    }
    this.#table = table;
  }
}

/** Caches the successors of a group of actions that have the same read set. */
export class SuccessorCache {
  readonly actions: readonly Action[];
  readonly #memo: MemoTable;
  /** The offset of the successor count in the entry that is being recorded. */
  #countOffset = 0;
  /** Whether a multiplicity did not fit into the table's 32 bits. */
  #hasOverflowed = false;

  constructor(reads: readonly number[], actions: readonly Action[]) {
    this.actions = actions;
    this.#memo = new MemoTable(reads);
  }

  get isEnabled(): boolean {
    return this.#memo.isEnabled;
  }

  find(row: Int32Array): number {
    return this.#memo.find(row);
  }

  /** Emits each cached successor of a state. */
  replay(
    entryOffset: number,
    row: Int32Array,
    next: Int32Array,
    onSuccessor: (action: Action, multiplicity: number) => void,
  ): void {
    const { data } = this.#memo;
    let offset = entryOffset;
    const count = data[offset++] as number;
    for (let i = 0; i < count; i++) {
      const action = this.actions[data[offset++] as number] as Action;
      const { writes } = action.effects;
      const multiplicity = data[offset++] as number;
      for (let j = 0; j < next.length; j++) next[j] = row[j] as number;
      for (let j = 0; j < writes.length; j++) next[writes[j] as number] = data[offset++] as number;
      onSuccessor(action, multiplicity);
    }
  }

  begin(row: Int32Array): void {
    this.#memo.begin(row);
    this.#countOffset = this.#memo.length;
    this.#memo.add(0);
  }

  /** @param position the index of the action in `actions` */
  record(position: number, multiplicity: number, next: Int32Array): void {
    const memo = this.#memo;
    memo.data[this.#countOffset] = (memo.data[this.#countOffset] as number) + 1;
    memo.add(position);
    memo.add(multiplicity);
    if (multiplicity !== (multiplicity | 0)) this.#hasOverflowed = true;
    const { writes } = (this.actions[position] as Action).effects;
    for (let i = 0; i < writes.length; i++) memo.add(next[writes[i] as number] as number);
  }

  end(): void {
    if (this.#hasOverflowed) this.#memo.disable();
    else this.#memo.end();
  }
}

/** Groups actions by read set. Impure actions and those that read everything are not cached. */
export function groupByReadSet(
  actions: readonly Action[],
  variables: number,
): { readonly caches: readonly SuccessorCache[]; readonly uncached: readonly Action[] } {
  const groups = new Map<string, Action[]>();
  const uncached: Action[] = [];
  for (const action of actions) {
    const { reads } = action.effects;
    if (reads === undefined || reads.length >= variables) uncached.push(action);
    else groups.set(reads.join(), [...(groups.get(reads.join()) ?? []), action]);
  }
  const caches = [...groups.values()].map(
    (group) => new SuccessorCache(group[0]?.effects.reads ?? [], group),
  );
  return { caches, uncached };
}

/** Caches the truth value of a state predicate by the ids of the variables that it reads. */
export class PredicateCache {
  /** For a formula about one variable: 1 for false and 2 for true, by id. */
  #byId: Uint8Array;
  readonly #reads: readonly number[];
  readonly #singleVariable: number;
  readonly #memo: MemoTable | undefined;

  constructor(reads: readonly number[], interner: Interner) {
    this.#reads = reads;
    this.#byId = reads.length === 1 ? new Uint8Array(interner.allocateTable(1)) : new Uint8Array();
    this.#singleVariable = reads.length === 1 ? (reads[0] as number) : -1;
    this.#memo = reads.length === 1 ? undefined : new MemoTable(reads);
  }

  get isEnabled(): boolean {
    return this.#memo?.isEnabled ?? true;
  }

  /** Whether two states agree on all variables that the formula reads. */
  hasSameInputs(a: Int32Array, b: Int32Array): boolean {
    const reads = this.#reads;
    for (let i = 0; i < reads.length; i++)
      if (a[reads[i] as number] !== b[reads[i] as number]) return false;
    return true;
  }

  /** Returns 0 on a miss, 1 for false, 2 for true. */
  find(row: Int32Array): number {
    if (this.#memo === undefined) {
      const id = row[this.#singleVariable] as number;
      return id < this.#byId.length ? (this.#byId[id] as number) : 0;
    }
    const offset = this.#memo.find(row);
    return offset === 0 ? 0 : (this.#memo.data[offset] as number);
  }

  /** Call this only after `find` has missed. */
  record(row: Int32Array, holds: boolean): void {
    const code = holds ? 2 : 1;
    if (this.#memo !== undefined) {
      if (!this.#memo.isEnabled) return;
      this.#memo.begin(row);
      this.#memo.add(code);
      this.#memo.end();
      return;
    }
    const id = row[this.#singleVariable] as number;
    if (id >= this.#byId.length) {
      const resized = new Uint8Array(Math.max(this.#byId.length * 2, id + 1));
      resized.set(this.#byId);
      this.#byId = resized;
    }
    this.#byId[id] = code;
  }
}
