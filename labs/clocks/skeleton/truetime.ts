/**
 * A clock with a known error bound (Corbett et al. 2012, §3). From time to time the time masters
 * set the wall clock and say how far off it may be. From then on the uncertainty grows by the
 * assumed worst-case drift, 200 ppm. This file is given: the grader uses its own copy.
 */
import type { Interval, IntervalClock } from './contract.ts';

const DRIFT_MAX = 200e-6;
/** The uncertainty before the first synchronisation. */
const UNCERTAINTY_MS = 4;

export class TrueTime implements IntervalClock {
  #uncertaintyMs = UNCERTAINTY_MS;
  #sinceMs = performance.now();

  now(): Interval {
    const driftMs = (performance.now() - this.#sinceMs) * DRIFT_MAX;
    const uncertaintyMs = this.#uncertaintyMs + driftMs;
    const wallMs = Date.now(); // rounded down: the wall clock may be up to 1 ms ahead of it
    return { earliestMs: wallMs - uncertaintyMs, latestMs: wallMs + 1 + uncertaintyMs };
  }

  /** The wall clock has just been set, and is off by at most this. */
  synchronised(uncertaintyMs: number): void {
    this.#uncertaintyMs = uncertaintyMs;
    this.#sinceMs = performance.now();
  }
}
