/**
 * The repaired failover policy. Within a region failover is quick, because the primary's neighbours
 * confirm that it is gone. Across regions silence proves nothing, so the controller waits longer
 * than partitions usually last, and by then the lease of a primary that is only cut off has
 * expired. The writes that it took until then are set aside before it rejoins.
 */
import type { DatabaseView, Fleet, View } from './contract.ts';

const LOCAL_FAILOVER_MS = 10_000;
const WAN_FAILOVER_MS = 120_000;
const REACHABLE_MS = 2500;

export class Failover {
  /** Half of the time after which another region takes over. */
  readonly leaseMs: number | undefined = 60_000;
  readonly #fleet: Fleet;

  constructor(fleet: Fleet) {
    this.#fleet = fleet;
  }

  async look({ primary, replicas }: View): Promise<void> {
    const reachable = replicas.filter(({ silentMs }) => silentMs < REACHABLE_MS);
    for (const { name } of reachable.filter(({ isDiverged }) => isDiverged)) {
      const savedCount = await this.#fleet.setAside(name);
      if (savedCount !== undefined) await this.#fleet.rejoin(name);
    }
    const silenceMs = silenceMsOf(primary, reachable);
    const inRegionReplicas = reachable.filter(({ region }) => region === primary.region);
    const candidates = inRegionReplicas.length > 0 ? inRegionReplicas : reachable;
    if (silenceMs < (inRegionReplicas.length > 0 ? LOCAL_FAILOVER_MS : WAN_FAILOVER_MS)) return;
    const [best] = candidates
      .filter(({ isDiverged }) => !isDiverged)
      .sort((a, b) => b.position - a.position);
    if (best !== undefined) await this.#fleet.promote(best.name);
  }
}

/**
 * The time since any reachable database last heard the primary. The controller alone may be wrong.
 */
function silenceMsOf(primary: DatabaseView, reachable: readonly DatabaseView[]): number {
  return Math.min(primary.silentMs, ...reachable.map(({ sourceSilentMs }) => sourceSilentMs));
}
