/**
 * Cuts off a run at its time limit, between two events if possible. If an event does not return, V8
 * interrupts it a little later. A single V8 timeout around the whole run costs almost nothing,
 * whereas one per event would cost more than the events themselves.
 */
import type { Interrupter } from './engine.ts';
import type { Interruption } from './time-limits.ts';

/**
 * V8's timeout as a multiple of the limit, so that a run that is not stuck can stop between events.
 */
const GRACE_FACTOR = 1.125;

/**
 * The CPU sampling interval, as a fraction of the time limit. Sampling in every `onProgress` would
 * take a tenth of the run time.
 */
const CPU_SAMPLE_FRACTION = 0.01;

interface TimeSample extends ReturnType<Interrupter['cpuTime']> {
  readonly atMs: number;
}

class RunTimeoutError extends Error {}

/** Whether an error means that {@link RunTimer.run} has cut off its script. */
export const isTimeout = (error: unknown) =>
  error instanceof RunTimeoutError || Object(error).code === 'ERR_SCRIPT_EXECUTION_TIMEOUT';

/** Times one attempt at a run, from its construction on. */
export class RunTimer {
  readonly #limitMs: number;
  readonly #interrupter: Interrupter | undefined;
  readonly #start: TimeSample;
  #lastProgressSample: TimeSample;

  constructor(limitMs: number, interrupter: Interrupter | undefined) {
    this.#limitMs = limitMs;
    this.#interrupter = interrupter;
    this.#start = this.#sample();
    this.#lastProgressSample = this.#start;
  }

  /** The real time after which V8 interrupts the run. */
  static hardLimitOf(limitMs: number): number {
    return Math.ceil(limitMs * GRACE_FACTOR);
  }

  /** Call this between events. It throws once the time is up. */
  readonly onProgress = (): void => {
    const nowMs = performance.now();
    if (nowMs - this.#start.atMs > this.#limitMs) throw new RunTimeoutError();
    if (nowMs - this.#lastProgressSample.atMs >= this.#limitMs * CPU_SAMPLE_FRACTION)
      this.#lastProgressSample = this.#sample();
  };

  /** @throws {Error} for which {@link isTimeout} holds, at the time limit */
  run(script: () => void): void {
    if (this.#interrupter === undefined || this.#limitMs === Number.POSITIVE_INFINITY) script();
    else this.#interrupter.runWithTimeout(script, RunTimer.hardLimitOf(this.#limitMs));
  }

  interruptionAt(eventKey: string | undefined): Interruption {
    const now = this.#sample();
    const [start, last] = [this.#start, this.#lastProgressSample];
    const eventMs = now.atMs - last.atMs;
    // The CPU time of a process includes its other threads, so it can exceed the real time.
    return {
      eventKey,
      beforeEventMs: last.atMs - start.atMs,
      eventMs,
      // Only user time counts here, so that an allocating loop hits the memory limit first.
      eventCpuMs: Math.min(now.userMs - last.userMs, eventMs),
      runCpuMs: Math.min(now.cpuMs - start.cpuMs, now.atMs - start.atMs),
    };
  }

  #sample(): TimeSample {
    const { userMs = 0, cpuMs = 0 } = this.#interrupter?.cpuTime() ?? {};
    return { atMs: performance.now(), userMs, cpuMs };
  }
}
