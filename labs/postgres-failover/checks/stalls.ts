/**
 * Requests and links all pass through the grader, so a stall of the grader pauses every controller.
 * The runner excuses only stalls of several seconds, but a much shorter one can expire a lease.
 */
import { type ScenarioContext, seconds } from 'faultlab';

const TICK_MS = 100;

type Context = Pick<ScenarioContext, 'nowMs' | 'atEnd' | 'assume'>;

export class StallDetector {
  readonly #ctx: Context;
  readonly #stallMsMax: number;
  #longestMs = 0;
  #lastTickMs: number;

  constructor(ctx: Context, stallMsMax: number) {
    this.#ctx = ctx;
    this.#stallMsMax = stallMsMax;
    this.#lastTickMs = ctx.nowMs;
    const timer = setInterval(() => this.#tick(), TICK_MS);
    ctx.atEnd(async () => clearInterval(timer));
  }

  #tick(): void {
    const { nowMs } = this.#ctx;
    this.#longestMs = Math.max(this.#longestMs, nowMs - this.#lastTickMs - TICK_MS);
    this.#lastTickMs = nowMs;
  }

  /** Ends the run as undecided if the grader has stalled for longer than the limit. */
  assumeNoStall(): Promise<void> {
    // After a stall, the timer of a deadline may fire before the next tick.
    this.#tick();
    return this.#ctx.assume(
      'this computer to run steadily enough for a lease',
      async () => this.#longestMs <= this.#stallMsMax,
      { withinMs: 0, seen: () => `a stall of ${seconds(this.#longestMs)}; try again` },
    );
  }

  /** Awaits a check of a deadline. If it fails after a stall, the run is undecided instead. */
  async excuseIfStalled(check: Promise<void>): Promise<void> {
    try {
      await check;
    } catch (error) {
      await this.assumeNoStall();
      throw error;
    }
  }
}
