/**
 * The search for an order of the operations of one object.
 *
 * It is that of Wing and Gong (1993) with the memory of Lowe (2017): take any operation that may come
 * next, and remember which pairs of (set of operations, state) were tried. On top of that:
 *
 * - **States are numbers.** The model's own code runs once per (state, kind of operation); a step of
 *   the search is an array lookup.
 * - **The memory is exact and small.** At any time all operations that returned before the earliest
 *   open return are placed, and none that was called after it. So a set of placed operations is
 *   that return, plus one bit for each operation that is active there. Operations get slots by
 *   interval colouring, so the bits are few: no hash can collide, and no set is stored.
 * - **Reads are placed at once** when they are possible: as they change nothing, waiting cannot help.
 * - **Twins are ordered.** Of operations with equal input and output only the one that returns first
 *   is tried.
 * - **What has no answer must matter at once.** An operation of unknown outcome is placed only where the very
 *   next one would otherwise have been impossible, or led to another state: anywhere else it can be left out.
 * - **A state that is gone** ends a branch, if an operation that is left needs it and none leads to it again.
 * - **States that no operation can tell apart are one**, where the model says which those are.
 * - **Look-ahead**, where the model has it, drops a state from which the rest cannot be placed.
 */
import { byCall, type History, type Operation } from './history.ts';
import { addTo } from './lists.ts';
import type { LookAhead, Model } from './models.ts';
import { Moves } from './moves.ts';
import { VisitedStates } from './visited.ts';

/** The limits of a search; with several keys, for all of them together. */
export interface Limits {
  /** After this many steps the verdict is `undecided`. */
  readonly stepsMax?: number;
  /** The search looks ahead only after this many steps; with Infinity, it never uses what comes later. */
  readonly lookAheadAfterSteps?: number;
}

const IMPOSSIBLE = -1;
const NONE = -1;
/** A search that gets this many returns further has earned its steps without look-ahead once more. */
const PLAIN_RETURNS = 5;

/** One search: `run` it once, then read `steps`, `stuck` and `concurrency`, the most operations open at once. */
export class Search<State, Input, Output> {
  steps = 0;
  concurrency = 0;
  /** After `illegal`: a return that no order gets past. Without look-ahead, it is the first such. */
  stuck: Operation<Input, Output> | undefined;

  readonly #model: Model<State, Input, Output>;
  readonly #operations: readonly Operation<Input, Output>[];
  readonly #count: number;

  /** Of unknown outcome, in the order of their calls. They are not in the list of events. */
  readonly #open: number[] = [];
  /** Those of them that depend on the state. */
  readonly #dependent: readonly number[];
  /** The same client's operation that returned in the instant of this one's call, or NONE. */
  readonly #previous: Int32Array;
  /** 1 for those that are the `previous` of another. */
  readonly #isPrevious: Uint8Array;

  // A doubly linked list of events; entry 2i+1 is the call of operation i, 2i+2 its return, 0 both ends.
  readonly #next: Int32Array;
  readonly #before: Int32Array;
  /** The place of an entry in the order of time. */
  readonly #position: Int32Array;
  /** The rank of each operation's return; of operations that never returned, one after all others. */
  readonly #returnRank: Int32Array;

  readonly #slot: Int32Array;
  readonly #words: number;
  readonly #class: Int32Array;
  readonly #isRead: Uint8Array;
  /** The operations of each class, in the order of their returns. */
  readonly #twins: readonly (readonly number[])[];
  /** The place of an operation among its twins. */
  readonly #twinAt: Int32Array;
  /** class → all twins before this place have been placed */
  readonly #twinsDone: Int32Array;

  readonly #representative: ((state: State) => State) | undefined;
  readonly #states: State[] = [];
  readonly #stateIds = new Map<string, number>();
  readonly #moves = new Moves();
  /** operation → the state that it needs, and the one that it leaves; or NONE */
  readonly #needs: Int32Array;
  readonly #leaves: Int32Array;
  /** state → how many of the operations that are left need it, and leave it */
  readonly #needed: number[] = [];
  readonly #left: number[] = [];
  /** state → the operations that need it, in the order of their returns */
  readonly #needers = new Map<number, number[]>();

  readonly #placed: Uint8Array;
  readonly #order: number[] = [];
  /** Bits of the active operations that are placed. */
  #mask: Int32Array;
  #returnsLeft = 0;

  constructor(model: Model<State, Input, Output>, all: readonly Operation<Input, Output>[]) {
    this.#model = model;
    // A read says nothing if it is not known what it saw.
    this.#operations = all
      .filter((o) => o.outcome === 'ok' || !model.isRead?.(o.input, undefined))
      .sort(byCall);
    this.#representative = model.representative?.(this.#operations);
    const n = this.#operations.length;
    this.#count = n;
    this.#next = new Int32Array(2 * n + 1);
    this.#before = new Int32Array(2 * n + 1);
    this.#position = new Int32Array(2 * n + 1);
    this.#returnRank = new Int32Array(n);
    this.#slot = new Int32Array(n);
    this.#placed = new Uint8Array(n);
    this.#isRead = new Uint8Array(n);
    this.#class = new Int32Array(n);
    this.#twinAt = new Int32Array(n);
    this.#previous = new Int32Array(n).fill(NONE);
    this.#isPrevious = new Uint8Array(n);
    this.#link();
    this.#orderSessions();
    this.#dependent = this.#open.filter((i) => !model.isBlind?.(this.#operations[i]!.input));
    this.#words = Math.max(1, Math.ceil(this.concurrency / 32));
    this.#mask = new Int32Array(this.#words);
    const twins: number[][] = [];
    const classes = new Map<string, number>();
    const byReturn = this.#operations.map((_, i) => i);
    byReturn.sort((a, b) => this.#rank(a) - this.#rank(b) || a - b);
    for (const i of byReturn) {
      const { input, output, outcome } = this.#operations[i] as Operation<Input, Output>;
      const known = outcome === 'ok' ? output : undefined;
      const key = `${outcome} ${JSON.stringify(input)} ${JSON.stringify(known)}`;
      let id = classes.get(key);
      if (id === undefined) {
        id = classes.size;
        classes.set(key, id);
        twins.push([]);
      }
      this.#class[i] = id;
      this.#twinAt[i] = (twins[id]?.push(i) ?? 0) - 1;
      if (outcome === 'ok' && model.isRead?.(input, output)) this.#isRead[i] = 1;
    }
    this.#twins = twins;
    this.#twinsDone = new Int32Array(classes.size);
    this.#needs = new Int32Array(n).fill(NONE);
    this.#leaves = new Int32Array(n).fill(NONE);
    this.#countStates();
    for (const i of byReturn)
      if (this.#needs[i] !== NONE) addTo(this.#needers, this.#needs[i] as number, i);
  }

  /** Says nothing if any operation may lead to a state that it does not name. */
  #countStates(): void {
    const model = this.#model;
    const known = this.#operations.map(({ input, output, outcome }) =>
      outcome === 'ok' ? ([input, output] as const) : ([input, undefined] as const),
    );
    const leaves = known.map((operation, i) =>
      this.#isRead[i] === 1 ? undefined : model.leaves?.(...operation),
    );
    if (leaves.some((state, i) => state === undefined && this.#isRead[i] === 0)) return;
    for (const [i, operation] of known.entries()) {
      const [needed, left] = [model.needs?.(...operation), leaves[i]];
      if (needed !== undefined) {
        this.#needs[i] = this.#intern(needed);
        this.#tally(this.#needed, this.#needs[i] as number, 1);
      }
      if (left !== undefined) {
        this.#leaves[i] = this.#intern(left);
        this.#tally(this.#left, this.#leaves[i] as number, 1);
      }
    }
  }

  #tally(counts: number[], state: number, by: number): void {
    if (state !== NONE) counts[state] = (counts[state] ?? 0) + by;
  }

  /** Whether something that is left needs this state, and nothing leads to it any more. */
  #isMissed(state: number): boolean {
    return (this.#needed[state] ?? 0) > 0 && (this.#left[state] ?? 0) === 0;
  }

  /** The rank of the first return that is impossible once a state is missed. */
  #missedBy(state: number): number {
    return this.#rank(this.#needers.get(state)?.find((i) => this.#placed[i] === 0) as number);
  }

  /** Events of one instant say that operations are concurrent; those of one client are not. */
  #orderSessions(): void {
    const latest = new Map<string, number>();
    for (const [i, operation] of this.#operations.entries()) {
      const before = latest.get(operation.client);
      const previous = before === undefined ? undefined : this.#operations[before];
      if (previous !== undefined && previous.returnAt === operation.callAt) {
        this.#previous[i] = before as number;
        this.#isPrevious[before as number] = 1;
      }
      if (operation.outcome === 'ok') latest.set(operation.client, i);
    }
  }

  /** Whether the operation that the same client did just before is placed. */
  #isNext(i: number): boolean {
    const previous = this.#previous[i] as number;
    return previous === NONE || this.#placed[previous] === 1;
  }

  #rank(i: number): number {
    return this.#returnRank[i] as number;
  }

  /** Sorts and links the events, and assigns slots. Calls come before returns of the same time. */
  #link(): void {
    const n = this.#count;
    const events: number[] = [];
    for (let i = 0; i < n; i++) {
      events.push(2 * i + 1);
      if ((this.#operations[i] as Operation).outcome === 'ok') events.push(2 * i + 2);
    }
    const time = (entry: number): number => {
      const operation = this.#operations[(entry - 1) >> 1] as Operation;
      return entry & 1 ? operation.callAt : operation.returnAt;
    };
    events.sort((a, b) => time(a) - time(b) || (b & 1) - (a & 1) || a - b);
    const free: number[] = [];
    let slots = 0;
    let returns = 0;
    let last = 0;
    for (const [position, entry] of events.entries()) {
      const i = (entry - 1) >> 1;
      this.#position[entry] = position;
      if ((this.#operations[i] as Operation).outcome === 'ok') {
        this.#next[last] = entry;
        this.#before[entry] = last;
        last = entry;
      } else this.#open.push(i);
      if (entry & 1) this.#slot[i] = free.pop() ?? slots++;
      else {
        free.push(this.#slot[i] as number);
        this.#returnRank[i] = returns++;
      }
    }
    this.#next[last] = 0;
    this.#before[0] = last;
    for (let i = 0; i < n; i++) {
      if ((this.#operations[i] as Operation).outcome !== 'ok') this.#returnRank[i] = returns;
    }
    this.#returnsLeft = returns;
    this.concurrency = slots;
  }

  #intern(given: State): number {
    const state = this.#representative ? this.#representative(given) : given;
    const key = typeof state === 'string' ? state : `\u0000${JSON.stringify(state)}`;
    let id = this.#stateIds.get(key);
    if (id === undefined) {
      id = this.#states.length;
      this.#states.push(state);
      this.#stateIds.set(key, id);
    }
    return id;
  }

  /** The state after operation `i`; IMPOSSIBLE when it cannot happen in this one. */
  #move(state: number, i: number): number {
    const kind = this.#class[i] as number;
    let to = this.#moves.get(state, kind);
    if (to === undefined) {
      const { input, output, outcome } = this.#operations[i] as Operation<Input, Output>;
      const known = outcome === 'ok' ? output : undefined;
      const next = this.#model.step(this.#states[state] as State, input, known);
      to = next === undefined ? IMPOSSIBLE : this.#intern(next);
      this.#moves.set(state, kind, to);
    }
    return to;
  }

  /** Takes an operation out of the list. */
  #place(i: number): void {
    if ((this.#operations[i] as Operation).outcome === 'ok') {
      this.#unlink(2 * i + 1);
      this.#unlink(2 * i + 2);
      this.#returnsLeft--;
    }
    this.#tally(this.#needed, this.#needs[i] as number, -1);
    this.#tally(this.#left, this.#leaves[i] as number, -1);
    this.#placed[i] = 1;
    this.#order.push(i);
  }

  /** Puts it back: last out, first back in. */
  #replace(i: number): void {
    if ((this.#operations[i] as Operation).outcome === 'ok') {
      this.#relink(2 * i + 2);
      this.#relink(2 * i + 1);
      this.#returnsLeft++;
    }
    const kind = this.#class[i] as number;
    this.#twinsDone[kind] = Math.min(this.#twinsDone[kind] as number, this.#twinAt[i] as number);
    this.#tally(this.#needed, this.#needs[i] as number, 1);
    this.#tally(this.#left, this.#leaves[i] as number, 1);
    this.#placed[i] = 0;
    this.#order.pop();
  }

  #unlink(entry: number): void {
    const [before, next] = [this.#before[entry] as number, this.#next[entry] as number];
    this.#next[before] = next;
    this.#before[next] = before;
  }

  #relink(entry: number): void {
    this.#next[this.#before[entry] as number] = entry;
    this.#before[this.#next[entry] as number] = entry;
  }

  /** The earliest return that is left; 0 when there is none. */
  #firstReturn(): number {
    let entry = this.#next[0] as number;
    while (entry !== 0 && entry & 1) entry = this.#next[entry] as number;
    return entry;
  }

  /** Places every read that is possible now, and those that this uncovers. */
  #placeReads(state: number): void {
    for (let entry = this.#next[0] as number; entry !== 0 && entry & 1; ) {
      const i = (entry - 1) >> 1;
      const next = this.#next[entry] as number;
      if (this.#isRead[i] === 1 && this.#isNext(i) && this.#move(state, i) === state) {
        this.#place(i);
        // Its own return may have been the next entry, and the end of what may be placed.
        entry = next === entry + 1 ? (this.#next[this.#before[entry] as number] as number) : next;
      } else entry = next;
    }
  }

  /**
   * To be called after operations were placed, from the `placedBefore`-th on. The bits of those that
   * returned before the first open return no longer mean anything, and their slots may be taken.
   */
  #updateMask(placedBefore: number, fromRank: number, toRank: number, byRank: Int32Array): void {
    for (let rank = fromRank; rank < toRank; rank++) {
      const slot = this.#slot[byRank[rank] as number] as number;
      this.#mask[slot >> 5] = (this.#mask[slot >> 5] as number) & ~(1 << (slot & 31));
    }
    for (let at = placedBefore; at < this.#order.length; at++) {
      const i = this.#order[at] as number;
      if (this.#rank(i) < toRank) continue;
      const slot = this.#slot[i] as number;
      this.#mask[slot >> 5] = (this.#mask[slot >> 5] as number) | (1 << (slot & 31));
    }
  }

  /** Whether a twin that returns earlier could be placed instead. */
  #isLaterTwin(i: number, firstReturnAt: number): boolean {
    const kind = this.#class[i] as number;
    const twins = this.#twins[kind] as readonly number[];
    let at = this.#twinsDone[kind] as number;
    while (this.#placed[twins[at] as number] === 1) at++;
    this.#twinsDone[kind] = at;
    for (; twins[at] !== i; at++) {
      const other = twins[at] as number;
      const isCallable = (this.#position[2 * other + 1] as number) < firstReturnAt;
      if (this.#placed[other] === 1 || !isCallable || !this.#isNext(other)) continue;
      // What its client did next may be placed already where the other one would then go.
      const [one, two] = [this.#operations[i] as Operation, this.#operations[other] as Operation];
      if (this.#isPrevious[i] === 0 || one.returnAt !== two.returnAt) return true;
    }
    return false;
  }

  /** Whether, after an operation without an answer, something is possible that was not, or leads elsewhere. */
  #matters(state: number, to: number, firstReturnAt: number): boolean {
    if (to === state) return false;
    const differs = (i: number) => this.#move(to, i) !== this.#move(state, i);
    for (let entry = this.#next[0] as number; entry & 1; entry = this.#next[entry] as number) {
      const i = (entry - 1) >> 1;
      if (this.#isRead[i] === 1 ? this.#move(to, i) === to : differs(i)) return true;
    }
    return this.#dependent.some(
      (i) =>
        this.#placed[i] === 0 &&
        (this.#position[2 * i + 1] as number) < firstReturnAt &&
        differs(i),
    );
  }

  /** An order; or `illegal` if there is none, `undecided` if `stepsMax` steps did not settle it. */
  run({
    stepsMax,
    lookAheadAfterSteps,
  }: Required<Limits>): History<Input, Output> | 'violated' | 'undecided' {
    const byRank = new Int32Array(this.#returnsLeft);
    for (let i = 0; i < this.#count; i++) {
      if (this.#rank(i) < byRank.length) byRank[this.#rank(i)] = i;
    }
    const memory = new VisitedStates(this.#words + 2);
    // Made once the search is slow to advance: for most histories, never.
    let lookAhead: LookAhead<State> | undefined;
    let isPrepared = false;
    const isHopeful = (state: number): boolean => {
      if (this.steps < lookAheadAfterSteps * (1 + furthest / PLAIN_RETURNS)) return true;
      if (!isPrepared) lookAhead = this.#model.lookAhead?.(this.#operations);
      isPrepared = true;
      let rank = byRank.length - 1;
      const blame = (i: number) => {
        rank = this.#rank(i);
      };
      if (lookAhead?.(this.#states[state] as State, isPlaced, blame) ?? true) return true;
      horizon = Math.max(horizon, rank);
      return false;
    };
    /** No branch that was dropped early would have got past this return. */
    let horizon = 0;
    const illegal = (rank: number) => {
      this.stuck = this.#operations[byRank[Math.min(rank, byRank.length - 1)] as number];
      return 'violated' as const;
    };
    const isPlaced = (i: number) => this.#placed[i] === 1;
    const rankNow = (entry: number) => (entry === 0 ? byRank.length : this.#rank((entry - 2) >> 1));

    /** One frame for each operation that was chosen: where to backtrack to. */
    const stack: {
      readonly entry: number;
      readonly openAt: number;
      readonly chosen: number;
      readonly placedBefore: number;
      readonly state: number;
      readonly rank: number;
      readonly mask: Int32Array;
    }[] = [];
    /** The operation before this one has no answer, and made no difference to it. */
    const isIdle = (i: number, to: number): boolean => {
      const last = stack.at(-1);
      if (last === undefined || this.#order.length > last.placedBefore + 1) return false;
      const isOpen = (this.#operations[last.chosen] as Operation).outcome !== 'ok';
      return isOpen && this.#move(last.state, i) === to;
    };
    let state = this.#intern(this.#model.initial);
    this.#placeReads(state);
    const looksAhead = lookAheadAfterSteps < Number.POSITIVE_INFINITY;
    const missed = [...this.#needers.keys()].filter((one) => one !== state && this.#isMissed(one));
    if (looksAhead && missed.length > 0)
      return illegal(missed.reduce((rank, one) => Math.min(rank, this.#missedBy(one)), Infinity));
    let firstReturn = this.#firstReturn();
    let rank = rankNow(firstReturn);
    this.#updateMask(0, 0, rank, byRank);
    let entry = this.#next[0] as number;
    let furthest = rank;
    /** Of `#open`, which one to try next, once the list has no more calls before the first return. */
    let openAt = 0;
    while (this.#returnsLeft > 0) {
      const firstReturnAt = this.#position[firstReturn] as number;
      const isCall = (entry & 1) === 1;
      const i = isCall ? (entry - 1) >> 1 : this.#open[openAt];
      if (i !== undefined && (isCall || (this.#position[2 * i + 1] as number) < firstReturnAt)) {
        const isTried = this.#isRead[i] === 0 && this.#placed[i] === 0 && this.#isNext(i);
        const to = isTried ? this.#move(state, i) : IMPOSSIBLE;
        const isOf = to !== IMPOSSIBLE && !this.#isLaterTwin(i, firstReturnAt);
        if (!isOf || !(isCall || this.#matters(state, to, firstReturnAt)) || isIdle(i, to)) {
          if (isCall) entry = this.#next[entry] as number;
          else openAt++;
          continue;
        }
        if (++this.steps > stepsMax) return 'undecided';
        const frame = {
          entry,
          openAt,
          chosen: i,
          placedBefore: this.#order.length,
          state,
          rank,
          mask: this.#mask.slice(),
        };
        this.#place(i);
        this.#placeReads(to);
        const nextReturn = this.#firstReturn();
        const nextRank = rankNow(nextReturn);
        this.#updateMask(frame.placedBefore, rank, nextRank, byRank);
        const isGone = looksAhead && to !== state && this.#isMissed(state);
        if (isGone) horizon = Math.max(horizon, this.#missedBy(state));
        if (!isGone && isHopeful(to) && memory.add(nextRank, to, this.#mask)) {
          stack.push(frame);
          state = to;
          rank = nextRank;
          furthest = Math.max(furthest, rank);
          firstReturn = nextReturn;
          entry = this.#next[0] as number;
          openAt = 0;
        } else {
          this.#undo(frame);
          if (isCall) entry = this.#next[entry] as number;
          else openAt++;
        }
        continue;
      }
      // An operation has returned that could not be placed: an earlier choice was wrong.
      const frame = stack.pop();
      if (frame === undefined) return illegal(Math.max(furthest, horizon));
      this.#undo(frame);
      ({ state, rank, entry, openAt } = frame);
      firstReturn = this.#firstReturn();
      if (entry & 1) entry = this.#next[entry] as number;
      else openAt++;
    }
    return this.#order.map((i) => this.#operations[i] as Operation<Input, Output>);
  }

  #undo(frame: { readonly placedBefore: number; readonly mask: Int32Array }): void {
    while (this.#order.length > frame.placedBefore) this.#replace(this.#order.at(-1) as number);
    this.#mask = frame.mask;
  }
}
