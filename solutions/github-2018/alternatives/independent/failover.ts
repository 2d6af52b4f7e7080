/** Fails over as late as the limits allow, and uses the shortest lease that they allow. */
import type { DatabaseView, Fleet, View } from './contract.ts';

const WITHIN_REGION_MS = 24_000;
const ACROSS_REGIONS_MS = 185_000;
const STEADY_ROUNDS = 10;

export class Failover {
  readonly leaseMs = 50_000;
  readonly #fleet: Fleet;
  #roundsWithEastReady = 0;

  constructor(fleet: Fleet) {
    this.#fleet = fleet;
  }

  async look({ primary, replicas }: View): Promise<void> {
    const reachable = replicas.filter(isReachable).sort((a, b) => b.position - a.position);
    const eligible = reachable.filter(
      (replica) => !replica.isDiverged && replica.epoch === primary.epoch,
    );
    if (isReachable(primary)) {
      await Promise.all(
        reachable.filter((replica) => replica.isDiverged).map((replica) => this.#rejoin(replica)),
      );
    }
    const next = isReachable(primary)
      ? this.#failBackTarget(primary, eligible)
      : successorOf(primary, eligible);
    if (next !== undefined) await this.#fleet.promote(next.name);
  }

  async #rejoin({ name }: DatabaseView): Promise<void> {
    if ((await this.#fleet.setAside(name)) !== undefined) await this.#fleet.rejoin(name);
  }

  #failBackTarget(
    primary: DatabaseView,
    eligible: readonly DatabaseView[],
  ): DatabaseView | undefined {
    const inEast = eligible.find(
      (replica) => replica.region === 'east' && replica.position > primary.position - 20,
    );
    const isReady = primary.region === 'west' && inEast !== undefined;
    this.#roundsWithEastReady = isReady ? this.#roundsWithEastReady + 1 : 0;
    return this.#roundsWithEastReady >= STEADY_ROUNDS ? inEast : undefined;
  }
}

const isReachable = ({ silentMs }: DatabaseView) => silentMs < 1000;

function successorOf(
  primary: DatabaseView,
  eligible: readonly DatabaseView[],
): DatabaseView | undefined {
  const neighbour = eligible.find(({ region }) => region === primary.region);
  const waitMs = neighbour === undefined ? ACROSS_REGIONS_MS : WITHIN_REGION_MS;
  const isGone =
    primary.silentMs > waitMs && eligible.every((replica) => replica.sourceSilentMs > waitMs);
  return isGone ? (neighbour ?? eligible[0]) : undefined;
}
