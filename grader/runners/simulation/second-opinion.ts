/**
 * Decides when a seed is run again in a new worker. A limit of time or memory, or the death of a
 * process, can be the fault of the machine or of what the worker ran before. So it is blamed on the
 * submission only if it strikes again, under the long limits.
 */
import type { SeedResult } from '../../results/report.ts';
import { ENDLESS_LOOP, hasHitMachineLimit } from './runaways.ts';

/** What became of a seed in one worker. */
export interface SeedOutcome {
  readonly result: SeedResult;
  /** Where an endless loop was seen. */
  readonly loopLocation?: string | undefined;
  /** The worker died, and gave no result of its own. */
  readonly isDeath?: boolean;
}

/** A seed is undecided once this many workers have failed to decide it. */
const WORKERS_MAX = 3;

/** The memory of one pool about the limits that its submission has hit. */
export class SecondOpinions {
  /** A run that was blamed for its time has ended after all, so the usual limits mislead here. */
  needsPatience = false;
  /** Loops that outlasted the long limit. Proving them again would cost seconds in each scenario. */
  readonly #provenLoops = new Set<string>();

  /**
   * Returns the result of a seed, or undefined if it must run in a new worker. `earlier` holds its
   * outcomes in other workers.
   */
  judge(outcome: SeedOutcome, earlier: readonly SeedOutcome[]): SeedResult | undefined {
    const { result, loopLocation, isDeath } = outcome;
    const firstStrike = earlier.find((other) => hasHitMachineLimit(other.result));
    if (!isDeath && !hasHitMachineLimit(result)) {
      if (firstStrike?.result.finding?.ruleId === ENDLESS_LOOP.ruleId) this.needsPatience = true;
      return result;
    }
    if (loopLocation !== undefined && this.#provenLoops.has(loopLocation)) return result;
    if (firstStrike !== undefined && hasHitMachineLimit(result)) {
      for (const strike of [firstStrike, outcome])
        if (strike.loopLocation !== undefined) this.#provenLoops.add(strike.loopLocation);
      return result;
    }
    if (earlier.length + 1 < WORKERS_MAX) return undefined;
    const { finding, ...rest } = result;
    const undecided =
      result.undecided ?? `only one of ${WORKERS_MAX} tries found: ${finding?.evidence}`;
    return { ...rest, verdict: 'undecided', undecided };
  }
}
