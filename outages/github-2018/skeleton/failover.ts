/**
 * The failover policy: as it was on 21 October 2018. You repair it in part F. Part R always runs on
 * this version.
 */
import type { DatabaseView, Fleet, View } from './contract.ts';

/** A primary that no node has heard from for this long is considered dead. */
const GONE_AFTER_MS = 10_000;
/** A database counts as responsive if it has answered within the last two polling rounds. */
const ANSWERS_MS = 2500;

export class Failover {
  /** A primary that has not been polled for this long refuses writes. Undefined means no lease. */
  readonly leaseMs: number | undefined = undefined;
  readonly #fleet: Fleet;

  constructor(fleet: Fleet) {
    this.#fleet = fleet;
  }

  /** Called once a second, when the last call has ended. */
  async look({ primary, replicas }: View): Promise<void> {
    const answering = replicas.filter(({ silentMs }) => silentMs < ANSWERS_MS);
    if (goneForMs(primary, answering) < GONE_AFTER_MS) return;
    const [best] = answering
      .filter(({ isDiverged }) => !isDiverged)
      .sort((a, b) => b.position - a.position);
    if (best !== undefined) await this.#fleet.promote(best.name);
  }
}

/** How long ago any node that answers last heard the primary. The controller alone may be wrong. */
function goneForMs(primary: DatabaseView, answering: readonly DatabaseView[]): number {
  return Math.min(primary.silentMs, ...answering.map(({ sourceSilentMs }) => sourceSilentMs));
}
