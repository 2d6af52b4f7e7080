/**
 * Aborts an event that does not return, by throwing from the step counters that
 * `bundler/step-counting.ts` inserts into the code. The latest counts identify the endless loop.
 */
import type { StepSite } from '../../bundler/loaded-bundle.ts';

/** A loop that appends to an array must end before V8 aborts the whole tab at 2^27 elements. */
const EVENT_STEPS_MAX = 50_000_000;
/** Reading the clock costs as much as dozens of steps. */
const STEPS_PER_CHECK = 256;
/** A longer gap between two checks means that the tab was suspended, or the machine is busy. */
const CHECK_GAP_MS_MAX = 50;

export interface StepLimitOptions {
  readonly sites: readonly StepSite[];
  /** The time for which one event may compute. Usual ones take microseconds. */
  readonly eventMs: number;
  /** Called many times a second while the code takes steps. */
  readonly onProgress: () => void;
  /** Called once, before the first step that throws. */
  readonly onExceeded: () => void;
}

export class StepLimit {
  /** Where the event was cut off, as a stack trace with the likeliest loop first. */
  abortStack: string | undefined;
  readonly #options: StepLimitOptions;
  readonly #counts: Uint32Array;
  #stepsUntilCheck = STEPS_PER_CHECK;
  #checkedAtMs = 0;
  /** Undefined until the first check in an event. */
  #event: { steps: number; elapsedMs: number; isPastHalfBudget: boolean } | undefined;

  constructor(options: StepLimitOptions) {
    this.#options = options;
    this.#counts = new Uint32Array(options.sites.length);
  }

  /** Past the limit every step throws, so that no `catch` can keep a loop going. */
  readonly step = (site: number): void => {
    this.#counts[site] = (this.#counts[site] ?? 0) + 1;
    if (--this.#stepsUntilCheck > 0) return;
    if (this.abortStack === undefined) this.#check();
    if (this.abortStack !== undefined) throw new RangeError('this event has run for too long');
  };

  endEvent(): void {
    this.#event = undefined;
  }

  #check(): void {
    const { eventMs, onProgress, onExceeded } = this.#options;
    const nowMs = performance.now();
    const gapMs = this.#event ? Math.min(nowMs - this.#checkedAtMs, CHECK_GAP_MS_MAX) : 0;
    this.#checkedAtMs = nowMs;
    this.#event ??= { steps: 0, elapsedMs: 0, isPastHalfBudget: false };
    const event = this.#event;
    event.steps += STEPS_PER_CHECK;
    event.elapsedMs += gapMs;
    const budgetFraction = Math.max(event.steps / EVENT_STEPS_MAX, event.elapsedMs / eventMs);
    if (event.isPastHalfBudget && budgetFraction >= 1) {
      this.abortStack = this.#likelyLoopFrames();
      onExceeded();
      return;
    }
    // Count only the second half of the budget, so that code before the loop is not blamed.
    if (!event.isPastHalfBudget && budgetFraction >= 0.5) {
      event.isPastHalfBudget = true;
      this.#counts.fill(0);
    }
    this.#stepsUntilCheck = STEPS_PER_CHECK;
    onProgress();
  }

  /**
   * The endless loop has the lowest non-zero count: outer loops have stopped, and inner loops
   * iterate more often.
   * Functions come last: they matter for recursion and for chains of promises.
   */
  #likelyLoopFrames(): string {
    return this.#options.sites
      .map((site, i) => ({ ...site, count: this.#counts[i] ?? 0 }))
      .filter(({ count }) => count > 0)
      .sort((a, b) => Number(b.isLoop) - Number(a.isLoop) || a.count - b.count)
      .map(({ frame }) => frame)
      .join('\n');
  }
}
