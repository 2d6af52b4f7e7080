/**
 * Decides when a seed is run again in a new worker. Hitting a time or memory limit, or a worker
 * crash, can be the fault of the machine or of what the worker ran before. So it is blamed on the
 * submission only if it happens again, under the extended limits.
 */
import type { SeedResult } from '../../results/report.ts';
import { ENDLESS_LOOP, hasHitMachineLimit } from './runaway-findings.ts';

/** The outcome of a seed in one worker. */
export interface SeedOutcome {
  readonly result: SeedResult;
  /** Where an endless loop was seen. */
  readonly loopLocation?: string | undefined;
  /** The worker died, and gave no result of its own. */
  readonly isCrash?: boolean;
}

/** A seed is undecided once this many workers have failed to decide it. */
const ATTEMPTS_MAX = 3;

/** Tracks, for one pool, which limits its submission has hit. */
export class RetryPolicy {
  /** Set once a timed-out run has finished on a retry: the usual limits are then too short. */
  needsExtendedLimits = false;
  /** The locations of loops that outlasted the extended limit. Reconfirming one costs seconds. */
  readonly #provenLoops = new Set<string>();

  /**
   * Returns the result of a seed, or undefined if it must run in a new worker. `earlierOutcomes`
   * holds its outcomes in other workers.
   */
  finalResultOf(
    outcome: SeedOutcome,
    earlierOutcomes: readonly SeedOutcome[],
  ): SeedResult | undefined {
    const { result, loopLocation, isCrash } = outcome;
    const firstLimitHit = earlierOutcomes.find((other) => hasHitMachineLimit(other.result));
    if (!isCrash && !hasHitMachineLimit(result)) {
      if (firstLimitHit?.result.finding?.ruleId === ENDLESS_LOOP.ruleId)
        this.needsExtendedLimits = true;
      return result;
    }
    if (loopLocation !== undefined && this.#provenLoops.has(loopLocation)) return result;
    if (firstLimitHit !== undefined && hasHitMachineLimit(result)) {
      for (const limitHit of [firstLimitHit, outcome])
        if (limitHit.loopLocation !== undefined) this.#provenLoops.add(limitHit.loopLocation);
      return result;
    }
    if (earlierOutcomes.length + 1 < ATTEMPTS_MAX) return undefined;
    const { finding, ...rest } = result;
    const undecided =
      result.undecided ?? `only one of ${ATTEMPTS_MAX} tries found: ${finding?.evidence}`;
    return { ...rest, verdict: 'undecided', undecided };
  }
}
