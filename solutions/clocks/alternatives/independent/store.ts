/**
 * A store with one queue instead of a wait in each call. Commits and reads at a timestamp are
 * sorted by their timestamps, and run when these are certainly past. So the history holds only what
 * may be seen, in order. Timestamps need not rise in the order of the calls: when the interval
 * shrinks, a later commit overtakes one that still waits.
 */
import type { IntervalClock, StoreLike, Version } from '../../contract.ts';

/** The clock may be set at any time, so it is read at least this often while anything waits. */
const POLL_MS = 3;
/** Separates commits that would have the same timestamp. Exact in a double of this size. */
const STEP_MS = 1 / 256;

interface Task {
  readonly kind: 'commit' | 'read';
  readonly at: number;
  readonly run: () => void;
}

export default class Store implements StoreLike {
  readonly #time: IntervalClock;
  /** The versions of each key whose timestamps are past, oldest first. */
  readonly #history = new Map<string, Version[]>();
  /** By timestamp. A commit comes before the reads at its timestamp. */
  readonly #pending: Task[] = [];
  /** All lower timestamps are in the past. Never decreases, even if the clock is set back. */
  #watermark = Number.NEGATIVE_INFINITY;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(time: IntervalClock) {
    this.#time = time;
  }

  /** @see StoreLike.commit */
  commit(key: string, value: string): Promise<number> {
    let at = this.#time.now().latestMs;
    for (const task of this.#pending) if (task.kind === 'commit' && task.at === at) at += STEP_MS;
    return this.#whenPast('commit', at, () => {
      const versions = this.#history.get(key) ?? [];
      versions.push({ value, at });
      this.#history.set(key, versions);
      return at;
    });
  }

  /** @see StoreLike.read */
  async read(key: string): Promise<Version | null> {
    this.#advance();
    return this.#history.get(key)?.at(-1) ?? null;
  }

  /** @see StoreLike.readAt */
  readAt(key: string, at: number): Promise<Version | null> {
    return this.#whenPast(
      'read',
      at,
      () => this.#history.get(key)?.findLast((version) => version.at <= at) ?? null,
    );
  }

  #whenPast<Result>(kind: Task['kind'], at: number, work: () => Result): Promise<Result> {
    return new Promise((resolve) => {
      const before = this.#pending.findLastIndex((task) =>
        kind === 'commit' ? task.at < at : task.at <= at,
      );
      this.#pending.splice(before + 1, 0, { kind, at, run: () => resolve(work()) });
      this.#advance();
    });
  }

  /** Runs the tasks whose timestamps have passed, and sets the timer for the rest. */
  #advance(): void {
    clearTimeout(this.#timer);
    this.#watermark = Math.max(this.#watermark, this.#time.now().earliestMs);
    for (let [task] = this.#pending; task !== undefined; [task] = this.#pending) {
      if (task.at >= this.#watermark) {
        const waitMs = Math.floor(task.at - this.#watermark) + 1;
        this.#timer = setTimeout(() => this.#advance(), Math.min(waitMs, POLL_MS));
        return;
      }
      this.#pending.shift();
      task.run();
    }
  }
}
