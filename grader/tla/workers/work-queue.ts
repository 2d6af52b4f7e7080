/** A lock-free queue in shared memory, through which threads divide the states of a level. */

/** A range of state indexes to expand; `to` is exclusive. */
export interface Slice {
  readonly from: number;
  readonly to: number;
  readonly level: number;
}

/** The first unclaimed state. */
const NEXT = 0;
/** The first state that has not been offered. */
const END = 1;
const LEVEL = 2;
/** How many messages the helpers have sent. */
const SENT = 3;
/** The number of helpers that have started. */
const JOINED = 4;

export class WorkQueue {
  readonly cells: Int32Array;
  readonly #workers: number;

  constructor(workers: number, cells: Int32Array = new Int32Array(new SharedArrayBuffer(20))) {
    this.#workers = workers;
    this.cells = cells;
  }

  /** Call this only when all offered states have been claimed. */
  beginLevel(level: number, from: number): void {
    Atomics.store(this.cells, NEXT, from);
    Atomics.store(this.cells, LEVEL, level);
  }

  offerUpTo(end: number): void {
    if (Atomics.exchange(this.cells, END, end) !== end) Atomics.notify(this.cells, END);
  }

  /** Slices get smaller towards the end of a level, so that all threads finish it together. */
  claim(statesMax: number): Slice | undefined {
    const { cells } = this;
    for (;;) {
      const from = Atomics.load(cells, NEXT);
      const left = Atomics.load(cells, END) - from;
      if (left <= 0) return undefined;
      const level = Atomics.load(cells, LEVEL);
      const to = from + Math.min(statesMax, Math.ceil(left / (2 * this.#workers)));
      if (Atomics.compareExchange(cells, NEXT, from, to) === from) return { from, to, level };
    }
  }

  awaitOffer(): void {
    const end = Atomics.load(this.cells, END);
    if (Atomics.load(this.cells, NEXT) >= end) Atomics.wait(this.cells, END, end);
  }

  get sent(): number {
    return Atomics.load(this.cells, SENT);
  }

  notifySent(): void {
    Atomics.add(this.cells, SENT, 1);
    Atomics.notify(this.cells, SENT);
  }

  /** @returns whether more than `sent` messages were sent in time */
  awaitMessage(sent: number, timeoutMs: number): boolean {
    return Atomics.wait(this.cells, SENT, sent, timeoutMs) !== 'timed-out';
  }

  get joined(): number {
    return Atomics.load(this.cells, JOINED);
  }

  join(): void {
    Atomics.add(this.cells, JOINED, 1);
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
