/** As patient as the limits allow, with as short a lease as they allow. */
import type { Fleet, Seen, View } from './contract.ts';

const WITHIN_REGION_MS = 24_000;
const ACROSS_REGIONS_MS = 185_000;
const STEADY_LOOKS = 10;

export class Failover {
  readonly leaseMs = 50_000;
  readonly #fleet: Fleet;
  #looksWithEastReady = 0;

  constructor(fleet: Fleet) {
    this.#fleet = fleet;
  }

  async look({ primary, replicas }: View): Promise<void> {
    const awake = replicas.filter(isAwake).sort((a, b) => b.position - a.position);
    const fit = awake.filter((one) => !one.isDiverged && one.epoch === primary.epoch);
    if (isAwake(primary)) {
      await Promise.all(awake.filter((one) => one.isDiverged).map((one) => this.#mend(one)));
    }
    const next = isAwake(primary) ? this.#wayHome(primary, fit) : heirOf(primary, fit);
    if (next !== undefined) await this.#fleet.promote(next.name);
  }

  async #mend({ name }: Seen): Promise<void> {
    if ((await this.#fleet.setAside(name)) !== undefined) await this.#fleet.rejoin(name);
  }

  #wayHome(primary: Seen, fit: readonly Seen[]): Seen | undefined {
    const home = fit.find((one) => one.region === 'east' && one.position > primary.position - 20);
    const isReady = primary.region === 'west' && home !== undefined;
    this.#looksWithEastReady = isReady ? this.#looksWithEastReady + 1 : 0;
    return this.#looksWithEastReady >= STEADY_LOOKS ? home : undefined;
  }
}

const isAwake = ({ silentMs }: Seen) => silentMs < 1000;

function heirOf(primary: Seen, fit: readonly Seen[]): Seen | undefined {
  const neighbour = fit.find(({ region }) => region === primary.region);
  const waitMs = neighbour === undefined ? ACROSS_REGIONS_MS : WITHIN_REGION_MS;
  const isGone = primary.silentMs > waitMs && fit.every((one) => one.sourceSilentMs > waitMs);
  return isGone ? (neighbour ?? fit[0]) : undefined;
}
