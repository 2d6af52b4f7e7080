/**
 * An accrual failure detector. Like Cassandra, it assumes that heartbeat intervals are
 * exponentially distributed. Then φ = −log10(probability that a heartbeat is this late), which
 * equals (time since the last heartbeat / mean interval) × log10(e).
 */
import type { NodeId } from 'faultlab/node';
import type { DetectorLike } from './contract.ts';

/** The number of intervals in the sliding window whose mean is the usual interval. */
const WINDOW = 50;
/** The interval that is assumed before any has been measured. */
const PRIOR_MS = 1000;
/**
 * An interval is capped at this multiple of the mean, so that one long pause does not distort the
 * window. A lasting change still raises the mean step by step.
 */
const CAP_FACTOR = 4;

interface Arrivals {
  heardMs: number;
  isNew: boolean;
  readonly intervalsMs: number[];
}

export default class Detector implements DetectorLike {
  readonly #arrivals = new Map<NodeId, Arrivals>();

  watch(of: NodeId): void {
    this.#arrivals.set(of, { heardMs: performance.now(), isNew: true, intervalsMs: [PRIOR_MS] });
  }

  heartbeat(from: NodeId): void {
    const arrivals = this.#arrivals.get(from);
    if (arrivals === undefined) return;
    const now = performance.now();
    const silentMs = now - arrivals.heardMs;
    arrivals.heardMs = now;
    // The time until the first heartbeat is not an interval.
    if (arrivals.isNew) arrivals.isNew = false;
    else arrivals.intervalsMs.push(Math.min(silentMs, CAP_FACTOR * meanMs(arrivals)));
    if (arrivals.intervalsMs.length > WINDOW) arrivals.intervalsMs.shift();
  }

  suspicion(of: NodeId): number {
    const arrivals = this.#arrivals.get(of);
    if (arrivals === undefined) return 0;
    return ((performance.now() - arrivals.heardMs) / meanMs(arrivals)) * Math.LOG10E;
  }
}

function meanMs({ intervalsMs }: Arrivals): number {
  return intervalsMs.reduce((sum, ms) => sum + ms, 0) / intervalsMs.length;
}
