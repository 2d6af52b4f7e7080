/** Partitions and crashes, each with the checks that the contract requires during and after it. */
import { formatRoundedSeconds } from '../../../labs/kit/format.ts';
import type { Regions } from './regions.ts';
import type { RegionCluster } from './types.ts';
import {
  CROSS_REGION_FAILOVER_MS,
  expectAllFollow,
  expectLocalLatency,
  expectNothingLost,
  expectWritesResume,
  IN_REGION_FAILOVER_MS,
  runChecked,
  SETTLED_MS,
} from './writes.ts';

/** The cut of 2018. */
export const CUT_MS = 43_000;
export const LONG_CUT_MS = 300_000;
export const LONG_CUT_GAP_MS = 150_000;
export const REJOINED_MS = 60_000;
/** A second's worth of writes. */
export const SET_ASIDE_MAX = 20;
/** The time that a failover gets to repeat a `promote` that was lost. */
export const PROMOTE_RETRY_MS = 10_000;
const EAST_WRITES_PER_S = 18;

/** Cuts the East off for up to 100 s, which must have no consequences. */
export function expectHarmlessCut(cluster: RegionCluster, regions: Regions, forMs = CUT_MS): void {
  const before = regions.acknowledgedWrites.length;
  const fromMs = cluster.nowMs;
  regions.cutEast(forMs);
  runChecked(cluster, regions, forMs);
  const inEast = regions.acknowledgedWrites.slice(before).filter(({ app }) => app === 'a1').length;
  const expectedWrites = (Math.min(forMs, CUT_MS) / 1000) * EAST_WRITES_PER_S;
  cluster.expect(inEast >= 0.95 * expectedWrites, {
    kind: 'liveness',
    ruleId: 'east-stops',
    rule: `For ${formatRoundedSeconds(CUT_MS)} without the network, the East continues to write (handout, The contract)`,
    evidence: `from ${formatRoundedSeconds(fromMs)} on, ${inEast} writes of the East were taken in ${formatRoundedSeconds(forMs)}; without a cut it is ${EAST_WRITES_PER_S} a second`,
    lookAt: 'who tells the primary to stop, and how soon?',
  });
  runChecked(cluster, regions, SETTLED_MS);
  expectNothingLost(cluster, regions);
  expectLocalLatency(cluster, regions);
  expectAllFollow(cluster, regions);
}

/** Cuts the East off for five minutes, in which the West must take over. */
export function expectTakeover(cluster: RegionCluster, regions: Regions): void {
  const before = regions.acknowledgedWrites.length;
  const fromMs = cluster.nowMs;
  regions.cutEast(LONG_CUT_MS);
  runChecked(cluster, regions, LONG_CUT_MS);
  expectWritesResume(cluster, regions, fromMs, LONG_CUT_GAP_MS, 'In a cut of five minutes');
  const writes = regions.acknowledgedWrites.slice(before);
  cluster.expect(
    writes.some(({ by }) => regions.west.includes(by)),
    {
      kind: 'liveness',
      ruleId: 'west-waits',
      rule: 'In a cut of five minutes the West takes over (handout, The contract)',
      evidence: `the West has taken no write from ${formatRoundedSeconds(fromMs)} to ${formatRoundedSeconds(cluster.nowMs)}`,
      lookAt: 'when is the East gone for good?',
    },
  );
}

/** Checks that the regions come together again after a long cut. */
export function expectRejoined(cluster: RegionCluster, regions: Regions): void {
  runChecked(cluster, regions, REJOINED_MS);
  expectNothingLost(cluster, regions);
  expectAllFollow(cluster, regions);
}

export interface CrashOptions {
  /** The time until the controller can see the primary's region again. @default 0 */
  readonly unseenMs?: number;
  /** Loses the first `promote` to each database. @default false */
  readonly losesPromote?: boolean;
}

/** Crashes the primary, which a neighbour must replace, or else the other region. */
export function crashAndExpectFailover(
  cluster: RegionCluster,
  regions: Regions,
  { unseenMs = 0, losesPromote = false }: CrashOptions = {},
): void {
  const { neighbours, isPrimaryInEast, setAsideCount: setAsideBefore } = regions;
  const hasNeighbour = neighbours.length > 0;
  if (losesPromote) regions.dropCommands('promote', 1);
  regions.crash([regions.primary]);
  runChecked(cluster, regions, unseenMs);
  const fromMs = cluster.nowMs;
  const withinMs =
    (hasNeighbour ? IN_REGION_FAILOVER_MS : CROSS_REGION_FAILOVER_MS) +
    (losesPromote ? PROMOTE_RETRY_MS : 0);
  runChecked(cluster, regions, withinMs + SETTLED_MS);
  regions.stopDroppingCommands();
  const situation = `Soon after ${hasNeighbour ? 'the primary' : 'a whole region'} has died`;
  expectWritesResume(cluster, regions, fromMs, withinMs, situation);
  expectNothingLost(cluster, regions);
  const setAside = regions.setAsideCount - setAsideBefore;
  cluster.expect(!hasNeighbour || setAside <= SET_ASIDE_MAX, {
    kind: 'safety',
    ruleId: 'needless-set-aside',
    rule: `When a primary dies, at most ${SET_ASIDE_MAX} writes, a second's worth, have to be set aside: a neighbour has the others (handout, The contract)`,
    evidence: `${setAside} writes were set aside when ${regions.primary} was promoted`,
    lookAt: 'which of the replicas has the most, and who says so?',
  });
  if (hasNeighbour && isPrimaryInEast) expectLocalLatency(cluster, regions);
  expectAllFollow(cluster, regions);
}
