/**
 * Parallel search. Threads claim slices of the current level, and helpers expand theirs
 * speculatively. The main thread goes through the states in order, replaying the helpers' logs and
 * expanding its own slices. The result is identical to a single-threaded search: the same counts,
 * coverage, checkpoints and counterexample.
 *
 * Rare cases are left to the main thread. When a speculation meets a violation, an error or an
 * impure operator, the pool shuts down and the search reaches that state by itself.
 */

import type { Finding, Limit } from '../search/finding.ts';
import type { ExpansionSource, Search } from '../search/search.ts';
import type { HelperSetup, SerializableSources } from './helper.ts';
import { LogReplayer, REACHED_FAILURE, type SpeculationResult, Speculator } from './speculation.ts';
import type { HelperThread } from './thread.ts';
import { SLICE_STATES_MAX, type Slice, WorkQueue } from './work-queue.ts';

/** A level with fewer states is not worth waking a thread. */
const LEVEL_STATES_MIN = 32;
/** How far speculation may run ahead of the search, per worker. */
const LOOKAHEAD_STATES = 4 * SLICE_STATES_MAX;
/** After this timeout the main thread redoes a helper's work, so a stuck helper cannot block it. */
const HELPER_TIMEOUT_MS = 250;

export interface ExpansionPoolOptions {
  /** The number of threads, including the main one. */
  readonly workers: number;
  readonly sources: SerializableSources;
  readonly start: (setup: HelperSetup) => HelperThread;
}

export class ExpansionPool implements ExpansionSource {
  /** Why the search fell back to one thread, if it did. */
  #abortReason: string | undefined;
  readonly #search: Search;
  readonly #workers: number;
  readonly #queue: WorkQueue;
  readonly #helpers: HelperThread[] = [];
  readonly #speculator: Speculator;
  readonly #replayer: LogReplayer;
  /** The logs that await replay, by their first state. */
  readonly #pendingLogs = new Map<number, Int32Array>();
  /** The main thread's next slice. It is claimed early, so the logs before it are ready in time. */
  #reservedSlice: Slice | undefined;
  /** The end of the slice that the main thread is expanding. */
  #mainSliceEnd = -1;
  /** The last level that was published. */
  #level = 0;
  /** Whether the search has stopped waiting for the log that it needs. */
  #hasHelperTimedOut = false;

  /** @param search its evaluator must use shared values */
  constructor(search: Search, { workers, sources, start }: ExpansionPoolOptions) {
    const { evaluator, stateSpace } = search;
    const { isTemporal, sharedValues: values } = evaluator;
    const { seed, environment, caches } = evaluator.stats.options;
    this.#search = search;
    this.#workers = workers;
    this.#queue = new WorkQueue(workers);
    this.#speculator = new Speculator(search.expander, stateSpace);
    this.#replayer = new LogReplayer(search);
    const shared = { queue: this.#queue.counters, values, stateSpace: stateSpace.memory };
    const options = { seed, caches, environment: { ...environment } };
    const setup = { ...shared, ...options, sources, isTemporal, workers };
    try {
      while (this.#helpers.length < workers - 1) this.#helpers.push(start(setup));
    } catch (error) {
      this.#fallBackToOneThread(`a worker cannot be started: ${(error as Error).message}`);
    }
  }

  tryExpand(index: number): boolean {
    if (index < this.#mainSliceEnd) return false;
    if (index === this.#mainSliceEnd) this.#speculator.sizer.end();
    if (!this.#replayer.hasMore) {
      const entries = this.#publishWork(index) ? this.#awaitLog(index) : undefined;
      if (entries === undefined) return false;
      this.#replayer.open(entries);
    }
    this.#replayer.replayState();
    return true;
  }

  /** Notes for a user who asked for several workers. */
  notesFor(stopReason: Finding | Limit | undefined): string[] {
    const reason = this.#abortReason;
    const isExpected =
      reason === undefined || (reason === REACHED_FAILURE && stopReason !== undefined);
    return isExpected ? [] : [`one worker went on alone, as ${reason}`];
  }

  shutDown(): void {
    const { interner, stats } = this.#search.evaluator;
    interner.lockPermanently();
    stats.workers = 1;
    for (const helper of this.#helpers.splice(0)) helper.terminate();
  }

  /** Publishes more of the level to the helpers. Returns whether the pool handles this state. */
  #publishWork(index: number): boolean {
    if (this.#abortReason !== undefined) return false;
    const { stats } = this.#search.evaluator;
    const { levelEnd } = this.#search.stateSpace;
    if (stats.level !== this.#level) {
      if (levelEnd - index < LEVEL_STATES_MIN) return false;
      this.#level = stats.level;
      this.#pendingLogs.clear();
      this.#queue.beginLevel(stats.level, index);
    }
    stats.workers = 1 + this.#queue.helperCount;
    this.#queue.publishUpTo(Math.min(levelEnd, index + LOOKAHEAD_STATES * this.#workers));
    return true;
  }

  /**
   * Returns the log that begins at `index`, or undefined if the search must expand the state
   * itself. While it waits, it speculates on later slices.
   */
  #awaitLog(index: number): Int32Array | undefined {
    const queue = this.#queue;
    const { sizer } = this.#speculator;
    do {
      const { messageCount } = queue;
      this.#receive();
      if (this.#abortReason !== undefined) return undefined;
      const entries = this.#pendingLogs.get(index);
      if (this.#pendingLogs.delete(index)) {
        this.#hasHelperTimedOut = false;
        return entries;
      }
      const slice = this.#reservedSlice ?? queue.claim(sizer.statesMax);
      this.#reservedSlice = queue.claim(sizer.statesMax);
      if (slice?.from === index) {
        this.#mainSliceEnd = slice.to;
        sizer.begin(slice);
        return undefined;
      }
      if (slice !== undefined) this.#handleResult(this.#speculator.speculate(slice));
      else if (this.#hasHelperTimedOut || !queue.awaitMessage(messageCount, HELPER_TIMEOUT_MS)) {
        this.#hasHelperTimedOut = true;
        return undefined;
      }
    } while (!this.#search.evaluator.stats.isTimedOut);
    return undefined;
  }

  #receive(): void {
    for (const helper of this.#helpers)
      for (let result = helper.receive(); result; result = helper.receive())
        this.#handleResult(result);
  }

  #handleResult(result: SpeculationResult): void {
    if (result.kind === 'log') this.#pendingLogs.set(result.slice.from, result.entries);
    else if (this.#abortReason === undefined) this.#fallBackToOneThread(result.reason);
  }

  #fallBackToOneThread(reason: string): void {
    this.#abortReason = reason;
    this.shutDown();
    this.#search.resetExpander();
  }
}
