/**
 * A search on several threads, which claim slices of the current level. Helpers draft theirs. The thread of the
 * search goes through the states in their order: it enters the drafts, and expands its own slices. So the search is
 * that of a single thread, state for state: with the same counts, coverage, checkpoints and counterexample.
 *
 * Whatever is rare is left to that one thread. When a draft meets a violation, a mistake or an operator with an
 * effect, the team ends, and the search comes to the same state by itself.
 */

import type { Finding, Limit } from '../search/finding.ts';
import type { Help, Search } from '../search/search.ts';
import { Board, SLICE_STATES_MAX, type Slice } from './board.ts';
import { type Drafted, Drafter, DraftReader, TROUBLE } from './draft.ts';
import type { Brief, Texts } from './helper.ts';
import type { Helper } from './thread.ts';

/** A level with fewer states is not worth waking a thread. */
const LEVEL_STATES_MIN = 32;
/** How far drafts may be ahead of the search, for each worker. */
const AHEAD_STATES = 4 * SLICE_STATES_MAX;
/** After this the search does the work of a helper itself, so it never depends on one. */
const PATIENCE_MS = 250;

export interface TeamOptions {
  /** With the thread of the search. */
  readonly workers: number;
  readonly texts: Texts;
  readonly start: (brief: Brief) => Helper;
}

export class Team implements Help {
  /** Why the search had to go on alone, if it had to. */
  #refusal: string | undefined;
  readonly #search: Search;
  readonly #workers: number;
  readonly #board: Board;
  readonly #helpers: Helper[] = [];
  readonly #drafter: Drafter;
  readonly #reader: DraftReader;
  /** Those that wait for their turn, by their first state. */
  readonly #drafts = new Map<number, Int32Array>();
  /** The next slice of the search. It is claimed early, so that the drafts before it are ready in time. */
  #reserved: Slice | undefined;
  /** Where the slice ends that the search is expanding itself. */
  #ownEnd = -1;
  /** The last one that was offered. */
  #level = 0;
  /** Whether the search has given up on the draft that it needs. */
  #isOverdue = false;

  /** @param search whose machine has shared values */
  constructor(search: Search, { workers, texts, start }: TeamOptions) {
    const { machine, space } = search;
    const { model, isTemporal, sharedValues: values } = machine;
    const { seed, environment } = machine.meter.options;
    this.#search = search;
    this.#workers = workers;
    this.#board = new Board(workers);
    this.#drafter = new Drafter(search.expander, space);
    this.#reader = new DraftReader(search);
    // A step that leaves the constraint is an edge if its view is known by then, which a draft cannot tell.
    if (isTemporal && model.view !== undefined && model.constraints.length > 0) {
      this.#refusal = 'the model has a VIEW, a CONSTRAINT and a temporal property';
      return;
    }
    const shared = { board: this.#board.cells, values, space: space.memory };
    const brief = { ...shared, texts, isTemporal, workers, seed, environment: { ...environment } };
    try {
      while (this.#helpers.length < workers - 1) this.#helpers.push(start(brief));
    } catch (error) {
      this.#goOnAlone(`a worker cannot be started: ${(error as Error).message}`);
    }
  }

  enter(index: number): boolean {
    if (index < this.#ownEnd) return false;
    if (index === this.#ownEnd) this.#drafter.pace.end();
    if (!this.#reader.hasMore) {
      const entries = this.#offer(index) ? this.#draftFrom(index) : undefined;
      if (entries === undefined) return false;
      this.#reader.open(entries);
    }
    this.#reader.enterState();
    return true;
  }

  /** What to tell people who have asked for several workers. */
  notesOn(found: Finding | Limit | undefined): string[] {
    const why = this.#refusal;
    const isAsItShouldBe = why === undefined || (why === TROUBLE && found !== undefined);
    return isAsItShouldBe ? [] : [`one worker went on alone, as ${why}`];
  }

  end(): void {
    const { interner, meter } = this.#search.machine;
    interner.lockOthersOut();
    meter.workers = 1;
    for (const helper of this.#helpers.splice(0)) helper.end();
  }

  /** @returns whether the state is one for the team */
  #offer(index: number): boolean {
    if (this.#refusal !== undefined) return false;
    const { meter } = this.#search.machine;
    const { levelEnd } = this.#search.space;
    if (meter.level !== this.#level) {
      if (levelEnd - index < LEVEL_STATES_MIN) return false;
      this.#level = meter.level;
      this.#drafts.clear();
      this.#board.beginLevel(meter.level, index);
    }
    meter.workers = 1 + this.#board.joined;
    this.#board.offerUpTo(Math.min(levelEnd, index + AHEAD_STATES * this.#workers));
    return true;
  }

  /** Rather than wait for it, this drafts later states. @returns undefined if the state is left to the search */
  #draftFrom(index: number): Int32Array | undefined {
    const board = this.#board;
    const { pace } = this.#drafter;
    do {
      const { sent } = board;
      this.#receive();
      if (this.#refusal !== undefined) return undefined;
      const entries = this.#drafts.get(index);
      if (this.#drafts.delete(index)) {
        this.#isOverdue = false;
        return entries;
      }
      const slice = this.#reserved ?? board.claim(pace.statesMax);
      this.#reserved = board.claim(pace.statesMax);
      if (slice?.from === index) {
        this.#ownEnd = slice.to;
        pace.begin(slice);
        return undefined;
      }
      if (slice !== undefined) this.#take(this.#drafter.draft(slice));
      else if (this.#isOverdue || !board.awaitMessage(sent, PATIENCE_MS)) {
        this.#isOverdue = true;
        return undefined;
      }
    } while (!this.#search.machine.meter.isLate);
    return undefined;
  }

  #receive(): void {
    for (const helper of this.#helpers)
      for (let drafted = helper.receive(); drafted; drafted = helper.receive()) this.#take(drafted);
  }

  #take(drafted: Drafted): void {
    if (drafted.kind === 'draft') this.#drafts.set(drafted.slice.from, drafted.entries);
    else if (this.#refusal === undefined) this.#goOnAlone(drafted.why);
  }

  #goOnAlone(why: string): void {
    this.#refusal = why;
    this.end();
    this.#search.renewExpander();
  }
}
