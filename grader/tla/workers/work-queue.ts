/** A lock-free queue in shared memory, through which threads divide the states of a level. */

/** A range of state indexes to expand; `to` is exclusive. */
export interface Slice {
  readonly from: number;
  readonly to: number;
  readonly level: number;
}

/** The first unclaimed state. */
const NEXT = 0;
/** The first state that has not been published. */
const END = 1;
const LEVEL = 2;
/** How many messages the helpers have sent. */
const MESSAGE_COUNT = 3;
/** The number of helpers that have started. */
const HELPER_COUNT = 4;

export class WorkQueue {
  readonly counters: Int32Array;
  readonly #workers: number;

  constructor(workers: number, counters: Int32Array = new Int32Array(new SharedArrayBuffer(20))) {
    this.#workers = workers;
    this.counters = counters;
  }

  /** Call this only when all published states have been claimed. */
  beginLevel(level: number, from: number): void {
    Atomics.store(this.counters, NEXT, from);
    Atomics.store(this.counters, LEVEL, level);
  }

  publishUpTo(end: number): void {
    if (Atomics.exchange(this.counters, END, end) !== end) Atomics.notify(this.counters, END);
  }

  /** Slices get smaller towards the end of a level, so that all threads finish it together. */
  claim(statesMax: number): Slice | undefined {
    const { counters } = this;
    for (;;) {
      const from = Atomics.load(counters, NEXT);
      const remaining = Atomics.load(counters, END) - from;
      if (remaining <= 0) return undefined;
      const level = Atomics.load(counters, LEVEL);
      const to = from + Math.min(statesMax, Math.ceil(remaining / (2 * this.#workers)));
      if (Atomics.compareExchange(counters, NEXT, from, to) === from) return { from, to, level };
    }
  }

  awaitWork(): void {
    const end = Atomics.load(this.counters, END);
    if (Atomics.load(this.counters, NEXT) >= end) Atomics.wait(this.counters, END, end);
  }

  get messageCount(): number {
    return Atomics.load(this.counters, MESSAGE_COUNT);
  }

  notifySent(): void {
    Atomics.add(this.counters, MESSAGE_COUNT, 1);
    Atomics.notify(this.counters, MESSAGE_COUNT);
  }

  /** @returns whether more than `messageCount` messages were sent in time */
  awaitMessage(messageCount: number, timeoutMs: number): boolean {
    return Atomics.wait(this.counters, MESSAGE_COUNT, messageCount, timeoutMs) !== 'timed-out';
  }

  get helperCount(): number {
    return Atomics.load(this.counters, HELPER_COUNT);
  }

  registerHelper(): void {
    Atomics.add(this.counters, HELPER_COUNT, 1);
  }
}

/**
 * The target duration of a slice: long enough to amortize the handover, short enough to wait for.
 */
const SLICE_MS = 20;
export const SLICE_STATES_MAX = 4096;

/** Adapts the size of a thread's slices to how long the last one took. */
export class SliceSizer {
  statesMax = 16;
  #states = 0;
  #startedAtMs = 0;

  begin({ from, to }: Slice): void {
    this.#states = to - from;
    this.#startedAtMs = performance.now();
  }

  end(): void {
    const targetSize = (this.#states * SLICE_MS) / (performance.now() - this.#startedAtMs);
    this.statesMax = Math.min(Math.ceil(targetSize), this.statesMax * 2, SLICE_STATES_MAX);
  }
}
