/**
 * A limit on the CPU time of another process. Unlike a wall-clock timeout, it is independent of
 * load.
 */
import { readFileSync } from 'node:fs';

/**
 * A worker interrupts endless loops itself, but some built-in functions cannot be interrupted. A
 * worker that exceeds its announced limit by this much CPU time is stuck in one.
 */
export const CPU_GRACE_MS = 2000;

/** A process counts as stalled once the elapsed real time exceeds its budget by this factor. */
const STALL_FACTOR = 2;

/** An amount of CPU time. Where that cannot be read, real time counts instead. */
export class CpuBudget {
  readonly #allowedMs: number;
  readonly #startedAtMs = performance.now();
  /** The CPU time at the first poll. Most runs end before it. */
  #initialCpuMs: number | undefined;

  constructor(allowedMs: number) {
    this.#allowedMs = allowedMs;
  }

  /** Call this at intervals, with the result of {@link cpuMsOf}. */
  isExhausted(cpuMs: number | undefined): boolean {
    this.#initialCpuMs ??= cpuMs;
    if (performance.now() - this.#startedAtMs < this.#allowedMs) return false;
    return cpuMs === undefined || cpuMs - (this.#initialCpuMs ?? cpuMs) > this.#allowedMs;
  }

  isStalled(): boolean {
    return performance.now() - this.#startedAtMs > STALL_FACTOR * this.#allowedMs;
  }
}

/**
 * The CPU time that a process has used, in milliseconds with a resolution of 10 ms. Works on Linux;
 * undefined where it cannot be read.
 */
export function cpuMsOf(pid: number | undefined): number | undefined {
  try {
    // The name of the program is in brackets, and may contain any character.
    const [, rest = ''] = readFileSync(`/proc/${pid}/stat`, 'utf8').split(/\) (?!.*\) )/s);
    const [userTicks, systemTicks] = rest.split(' ').slice(11, 13);
    return (Number(userTicks) + Number(systemTicks)) * 10;
  } catch {
    return undefined;
  }
}
