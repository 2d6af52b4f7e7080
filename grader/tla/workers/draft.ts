/**
 * A draft is the work on some states, done before it is their turn: their successors, looked up and judged, as a list
 * of numbers. It changes nothing in the search. When their turn comes, entering it has exactly the effect that
 * expanding them would have had.
 *
 * For each state it lists what the expander told its ledger, as entries of the kinds below, and ends with `DONE`.
 */
import type { Action } from '../compile/program.ts';
import { TlaError } from '../errors.ts';
import type { Expander, Ledger } from '../search/expander.ts';
import { OutOfTurn, Stop } from '../search/finding.ts';
import type { Machine } from '../search/machine.ts';
import { hashOf, Rows } from '../search/rows.ts';
import type { Space } from '../search/space.ts';
import { Pace, type Slice } from './board.ts';

export type Drafted =
  | { readonly kind: 'draft'; readonly slice: Slice; readonly entries: Int32Array }
  /** The expander is of no more use, as it was left in the middle of an action. */
  | { readonly kind: 'refused'; readonly why: string };

// An entry that begins with the index of an action is a successor; how often it was found follows.
/** The successor was not known. Its key follows, and then the state, if that is something else. */
const ADD = -1;
/** An edge. The index of a known state follows, or `OWN` plus the number of an `ADD` of this draft. */
const LINK = -2;
/** How many states were only counted follows. */
const DONE = -3;
/** Above the index of any state. */
const OWN = 2 ** 30;

const ENTRIES_MAX = 1 << 24;
const TOO_MANY = 'some states have too many successors to be handed over';
export const TROUBLE = 'a worker met a violation or a mistake that the search did not come to';

/** Writes drafts. */
export class Drafter implements Ledger {
  readonly pace = new Pace();
  readonly #expander: Expander;
  readonly #space: Space;
  /** The keys that this draft has added. */
  readonly #own = new Rows();
  #entries = new Int32Array(1 << 12);
  #length = 0;

  constructor(expander: Expander, space: Space) {
    this.#expander = expander;
    this.#space = space;
  }

  draft(slice: Slice): Drafted {
    const { machine } = this.#expander;
    const { meter } = machine;
    const { generated, level } = meter;
    this.pace.begin(slice);
    this.#space.catchUp();
    this.#own.clear();
    this.#length = 0;
    meter.level = slice.level;
    machine.isOutOfTurn = true;
    try {
      for (let index = slice.from; index < slice.to; index++) {
        meter.generated = 0;
        this.#expander.expand(index, this);
        this.#write(DONE, meter.generated);
      }
    } catch (error) {
      if (error instanceof OutOfTurn) return { kind: 'refused', why: error.message };
      if (error instanceof TlaError || error instanceof Stop)
        return { kind: 'refused', why: TROUBLE };
      throw error;
    } finally {
      machine.isOutOfTurn = false;
      meter.generated = generated;
      meter.level = level;
    }
    this.pace.end();
    return { kind: 'draft', slice, entries: this.#entries.slice(0, this.#length) };
  }

  count(action: Action, times: number): void {
    this.#write(action.index, times);
  }

  find(key: Int32Array): number {
    const hash = hashOf(key, key.length);
    const own = this.#own.find(key, key.length, hash);
    return own >= 0 ? OWN + own : this.#space.keys.find(key, key.length, hash);
  }

  add(key: Int32Array, state: Int32Array): number {
    const entries = this.#roomFor(1 + key.length + state.length);
    let at = this.#length;
    entries[at++] = ADD;
    for (let i = 0; i < key.length; i++) entries[at++] = key[i] as number;
    if (key !== state) for (let i = 0; i < state.length; i++) entries[at++] = state[i] as number;
    this.#length = at;
    return OWN + this.#own.add(key, key.length);
  }

  link(index: number): void {
    this.#write(LINK, index);
  }

  /** The search finds the same in its turn, unless it finds something before. */
  trace(): never {
    throw new OutOfTurn(TROUBLE);
  }

  #write(kind: number, number: number): void {
    if (number !== (number | 0)) throw new OutOfTurn(TOO_MANY);
    const entries = this.#roomFor(2);
    entries[this.#length++] = kind;
    entries[this.#length++] = number;
  }

  #roomFor(count: number): Int32Array {
    const length = this.#length + count;
    if (length <= this.#entries.length) return this.#entries;
    if (length > ENTRIES_MAX) throw new OutOfTurn(TOO_MANY);
    const longer = new Int32Array(length * 2);
    longer.set(this.#entries);
    this.#entries = longer;
    return longer;
  }
}

/** Enters drafts into a search, state by state. */
export class DraftReader {
  readonly #machine: Machine;
  readonly #ledger: Ledger;
  readonly #key: Int32Array;
  readonly #state: Int32Array;
  #entries: Int32Array = new Int32Array();
  #at = 0;
  /** For each `ADD` so far, the index of its state. */
  #added: number[] = [];

  constructor(search: Ledger & { readonly machine: Machine; readonly space: Space }) {
    const { width, keyWidth } = search.space;
    this.#machine = search.machine;
    this.#ledger = search;
    this.#state = new Int32Array(width);
    this.#key = keyWidth === undefined ? this.#state : new Int32Array(keyWidth);
  }

  get hasMore(): boolean {
    return this.#at < this.#entries.length;
  }

  open(entries: Int32Array): void {
    this.#entries = entries;
    this.#at = 0;
    this.#added = [];
  }

  enterState(): void {
    const entries = this.#entries;
    const ledger = this.#ledger;
    const key = this.#key;
    const state = this.#state;
    const { actions } = this.#machine.program;
    let at = this.#at;
    for (let kind = entries[at++] as number; kind !== DONE; kind = entries[at++] as number) {
      if (kind >= 0) ledger.count(actions[kind] as Action, entries[at++] as number);
      else if (kind === LINK) {
        const index = entries[at++] as number;
        ledger.link(index < OWN ? index : (this.#added[index - OWN] as number));
      } else {
        for (let i = 0; i < key.length; i++) key[i] = entries[at++] as number;
        if (key !== state)
          for (let i = 0; i < state.length; i++) state[i] = entries[at++] as number;
        // A draft before this one may have had the same.
        const known = ledger.find(key);
        this.#added.push(known >= 0 ? known : ledger.add(key, state));
      }
    }
    this.#machine.extra(entries[at++] as number);
    this.#at = at;
  }
}
