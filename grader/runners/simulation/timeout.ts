/**
 * Cuts off a run at its time limit: between two events where possible, and a little later by V8,
 * which can interrupt an event that does not return. One timeout of V8 around a whole run is free,
 * whereas one per event would cost more than the events.
 */
import vm from 'node:vm';
import type { Interruption } from './time-limits.ts';

/** V8 waits this many times the limit, so that a run that still moves can end by itself. */
const GRACE_FACTOR = 1.125;

/**
 * CPU time is sampled at this share of the time limit. Sampling every heartbeat took a tenth of the
 * run time.
 */
const CPU_SAMPLE_SHARE = 0.01;

class TimeIsUp extends Error {}

/** Whether an error means that {@link RunTimer.run} has cut off its script. */
export const isTimeout = (error: unknown) =>
  error instanceof TimeIsUp || Object(error).code === 'ERR_SCRIPT_EXECUTION_TIMEOUT';

/** Times one attempt at a run, from its construction on. */
export class RunTimer {
  readonly #limitMs: number;
  readonly #start = sample();
  #lastBetweenEvents = this.#start;

  constructor(limitMs: number) {
    this.#limitMs = limitMs;
  }

  /** The real time after which V8 interrupts the run. */
  static hardLimitOf(limitMs: number): number {
    return Math.ceil(limitMs * GRACE_FACTOR);
  }

  /** Call this between events. It throws once the time is up. */
  readonly onHeartbeat = (): void => {
    const nowMs = performance.now();
    if (nowMs - this.#start.atMs > this.#limitMs) throw new TimeIsUp();
    if (nowMs - this.#lastBetweenEvents.atMs >= this.#limitMs * CPU_SAMPLE_SHARE)
      this.#lastBetweenEvents = sample();
  };

  /** @throws {Error} for which {@link isTimeout} holds, at the time limit */
  run(script: () => void): void {
    if (this.#limitMs === Number.POSITIVE_INFINITY) script();
    else withTimeout(script, RunTimer.hardLimitOf(this.#limitMs));
  }

  interruptionAt(place: string | undefined): Interruption {
    const now = sample();
    const [start, last] = [this.#start, this.#lastBetweenEvents];
    const eventMs = now.atMs - last.atMs;
    // The CPU time of a process includes its other threads, so it can exceed the real time.
    return {
      place,
      beforeEventMs: last.atMs - start.atMs,
      eventMs,
      // Only user time counts here, so that a loop that fills the memory reaches that limit first.
      eventCpuMs: Math.min(now.userMs - last.userMs, eventMs),
      runCpuMs: Math.min(now.cpuMs - start.cpuMs, now.atMs - start.atMs),
    };
  }
}

function sample() {
  const { user, system } = process.cpuUsage();
  return { atMs: performance.now(), userMs: user / 1000, cpuMs: (user + system) / 1000 };
}

const RUN = new vm.Script('globalThis.faultlabRun()');

let current: (() => void) | undefined;

/**
 * One function for all runs. V8 keeps a script's call targets in the old generation, so a new
 * closure per run would keep that run alive, to be copied by every scavenge.
 */
const runCurrent = () => current?.();

function withTimeout(script: () => void, timeoutMs: number): void {
  const holder = globalThis as unknown as { faultlabRun?: () => void };
  holder.faultlabRun = runCurrent;
  current = script;
  try {
    RUN.runInThisContext({ timeout: timeoutMs });
  } finally {
    current = undefined;
    delete holder.faultlabRun;
  }
}
