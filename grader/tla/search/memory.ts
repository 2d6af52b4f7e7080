/**
 * What is remembered of evaluations. An action that reads three variables has one outcome for each
 * combination of their values, however many states share it; so has an invariant. Both are looked up by
 * the ids of what they read. Where that seldom helps, nothing is remembered.
 */
import type { Action } from '../compile/program.ts';
import type { Interner } from './interner.ts';

/** Questions before it is decided whether remembering pays. Early states have little in common. */
const TRIAL = 1 << 15;
/** Numbers in the notes of one action or invariant. */
const NOTES_MAX = 1 << 23;

/** Notes by rows of ids: each is the row, followed by what was noted. */
class Notes {
  readonly #reads: Int32Array;
  /** Open addressing: for each slot the hash of a row, and where the row is in the notes. */
  #table = new Int32Array(1 << 8);
  notes = new Int32Array(1 << 12);
  length = 1;
  #count = 0;
  /** Of the row that was last not found. */
  #slot = 0;
  #hash = 0;
  #asked = 0;
  #nextLook = TRIAL;
  #known = 0;
  /** False once it turned out to be of no use. */
  pays = true;

  constructor(reads: readonly number[]) {
    this.#reads = Int32Array.from(reads);
  }

  /** Where the notes for a row begin, or 0 when there are none. */
  find(row: Int32Array): number {
    const reads = this.#reads;
    const { length } = reads;
    if (++this.#asked === this.#nextLook) {
      // Of the questions since the last look, one in four has to be answered.
      if (this.#known * 8 < this.#asked) this.#giveUp();
      this.#nextLook *= 2;
      this.#known = 0;
    }
    let hash = 0x2545f491;
    for (let i = 0; i < length; i++) {
      hash = Math.imul(hash ^ (row[reads[i] as number] as number), 0x9e3779b1);
      hash ^= hash >>> 15;
    }
    const { notes } = this;
    const table = this.#table;
    const mask = table.length - 2;
    let slot = hash & mask;
    for (; ; slot = (slot + 2) & mask) {
      const at = table[slot + 1] as number;
      if (at === 0) break;
      if (table[slot] !== hash) continue;
      let i = 0;
      while (i < length && notes[at + i] === row[reads[i] as number]) i++;
      if (i < length) continue;
      this.#known++;
      return at + length;
    }
    this.#slot = slot;
    this.#hash = hash;
    return 0;
  }

  #giveUp(): void {
    this.pays = false;
    this.notes = new Int32Array(0);
    this.#table = new Int32Array(2);
  }

  /** Begins the notes for the row that was just not found. */
  begin(row: Int32Array): void {
    this.#table[this.#slot] = this.#hash;
    this.#table[this.#slot + 1] = this.length;
    this.#count++;
    for (let i = 0; i < this.#reads.length; i++) this.add(row[this.#reads[i] as number] as number);
  }

  add(value: number): void {
    if (this.length === this.notes.length) {
      const longer = new Int32Array(this.notes.length * 2);
      longer.set(this.notes);
      this.notes = longer;
    }
    this.notes[this.length++] = value;
  }

  end(): void {
    if (this.length > NOTES_MAX) this.#giveUp();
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

/** The successors that some actions give, which read the same variables. */
export class Outcomes {
  readonly actions: readonly Action[];
  readonly #notes: Notes;
  /** Where the number of successors is noted. */
  #countAt = 0;

  constructor(reads: readonly number[], actions: readonly Action[]) {
    this.actions = actions;
    this.#notes = new Notes(reads);
  }

  get pays(): boolean {
    return this.#notes.pays;
  }

  find(row: Int32Array): number {
    return this.#notes.find(row);
  }

  /** Hands over each successor of a state that was noted. */
  replay(
    from: number,
    row: Int32Array,
    next: Int32Array,
    found: (action: Action, times: number) => void,
  ): void {
    const { notes } = this.#notes;
    let at = from;
    const count = notes[at++] as number;
    for (let i = 0; i < count; i++) {
      const action = this.actions[notes[at++] as number] as Action;
      const { writes } = action.effects;
      const times = notes[at++] as number;
      for (let j = 0; j < next.length; j++) next[j] = row[j] as number;
      for (let j = 0; j < writes.length; j++) next[writes[j] as number] = notes[at++] as number;
      found(action, times);
    }
  }

  begin(row: Int32Array): void {
    this.#notes.begin(row);
    this.#countAt = this.#notes.length;
    this.#notes.add(0);
  }

  /** @param position of the action */
  note(position: number, times: number, next: Int32Array): void {
    const notes = this.#notes;
    notes.notes[this.#countAt] = (notes.notes[this.#countAt] as number) + 1;
    notes.add(position);
    notes.add(times);
    const { writes } = (this.actions[position] as Action).effects;
    for (let i = 0; i < writes.length; i++) notes.add(next[writes[i] as number] as number);
  }

  end(): void {
    this.#notes.end();
  }
}

/** Actions by what they read. Those whose outcome depends on more, or on everything, come without. */
export function outcomesOf(
  actions: readonly Action[],
  variables: number,
): { readonly together: readonly Outcomes[]; readonly alone: readonly Action[] } {
  const groups = new Map<string, Action[]>();
  const alone: Action[] = [];
  for (const action of actions) {
    const { reads } = action.effects;
    if (reads === undefined || reads.length >= variables) alone.push(action);
    else groups.set(reads.join(), [...(groups.get(reads.join()) ?? []), action]);
  }
  const together = [...groups.values()].map(
    (group) => new Outcomes(group[0]?.effects.reads ?? [], group),
  );
  return { together, alone };
}

/** Whether a formula is true, by the ids of what it reads. */
export class Verdicts {
  /** For a formula about one variable: 1 for false and 2 for true, by id. */
  #byId: Uint8Array;
  readonly #reads: readonly number[];
  readonly #only: number;
  readonly #notes: Notes | undefined;

  constructor(reads: readonly number[], interner: Interner) {
    this.#reads = reads;
    this.#byId = reads.length === 1 ? new Uint8Array(interner.table(1)) : new Uint8Array();
    this.#only = reads.length === 1 ? (reads[0] as number) : -1;
    this.#notes = reads.length === 1 ? undefined : new Notes(reads);
  }

  get pays(): boolean {
    return this.#notes?.pays ?? true;
  }

  /** Whether the formula cannot tell two states apart. */
  isSameIn(a: Int32Array, b: Int32Array): boolean {
    const reads = this.#reads;
    for (let i = 0; i < reads.length; i++)
      if (a[reads[i] as number] !== b[reads[i] as number]) return false;
    return true;
  }

  /** 0 when it is not known, 1 for false, 2 for true. */
  find(row: Int32Array): number {
    if (this.#notes === undefined) {
      const id = row[this.#only] as number;
      return id < this.#byId.length ? (this.#byId[id] as number) : 0;
    }
    const at = this.#notes.find(row);
    return at === 0 ? 0 : (this.#notes.notes[at] as number);
  }

  /** After `find` has not found it. */
  note(row: Int32Array, holds: boolean): void {
    const verdict = holds ? 2 : 1;
    if (this.#notes !== undefined) {
      if (!this.#notes.pays) return;
      this.#notes.begin(row);
      this.#notes.add(verdict);
      this.#notes.end();
      return;
    }
    const id = row[this.#only] as number;
    if (id >= this.#byId.length) {
      const longer = new Uint8Array(Math.max(this.#byId.length * 2, id + 1));
      longer.set(this.#byId);
      this.#byId = longer;
    }
    this.#byId[id] = verdict;
  }
}
