/**
 * Part F: the same cut, varied in one dimension at a time. A repair that is tuned to the first
 * region fails in one of the others, and the membership must still serve its purpose.
 */
import type { Cluster } from 'faultlab';
import { pickBySeed } from '../../../labs/kit/cases.ts';
import { formatRoundedSeconds } from '../../../labs/kit/format.ts';
import {
  DEFAULT_REGION,
  LARGER_MEMBERSHIPS,
  LONGEST_CUT_MS,
  MORE_SERVERS,
} from '../checks/envelope.ts';
import { RECOVERY_MS } from '../checks/limits.ts';
import { expectNormalAgain, expectNormalOperation } from '../checks/normal-operation.ts';
import { regionOf } from '../checks/region.ts';
import { awaitRecovery, runUntilHealedFor } from '../checks/service.ts';
import type { RetryStormContract } from '../checks/types.ts';
import type { Settings } from '../contract.ts';

/** The start of the first cut. Every server has confirmed its membership once by then. */
export const CUT_AT_MS = 60_000;
const SHORT_CUT_MS = 5000;
/** Every membership of the usual region expires in such a cut. */
const EXPIRING_CUT_MS = 70_000;

type RegionCluster = Cluster<RetryStormContract>;

interface CutOptions {
  readonly settings?: Settings;
  /** The duration of the network cut. */
  readonly forMs?: number;
  readonly atMs?: number;
}

/** Most of part F: servers that are cut off together are back in service within a minute. */
export function recoversFromCut({
  settings,
  forMs = SHORT_CUT_MS,
  atMs = CUT_AT_MS,
}: CutOptions = {}) {
  return (cluster: RegionCluster): void => {
    const region = regionOf(cluster, settings);
    cluster.run(atMs);
    const { requests } = region;
    const recoveredAfterMs = cluster.runCase('all servers are cut off together', () =>
      cutAllAndAwaitRecovery(cluster, forMs),
    );
    const requestsPerServer = (region.requests - requests) / region.servers.length;
    cluster.reportMetric(
      `well ${formatRoundedSeconds(recoveredAfterMs)} after the cut; ${requestsPerServer.toFixed(1)} questions per server since it began`,
    );
  };
}

/** Cuts off all servers together. Returns how long the region took to recover afterwards. */
function cutAllAndAwaitRecovery(cluster: RegionCluster, forMs: number): number {
  const region = regionOf(cluster);
  region.cutOff(region.servers, forMs);
  return awaitRecovery(cluster);
}

/** The scenario ends with a cut, because otherwise the unrepaired system would pass it too. */
export function normalOperation(cluster: RegionCluster): void {
  expectNormalOperation(cluster, 240_000);
  cluster.runCase('all servers are cut off together', () =>
    cutAllAndAwaitRecovery(cluster, SHORT_CUT_MS),
  );
}

/**
 * Checks that memberships still serve their purpose: a server that cannot confirm its membership
 * leaves, and returns when it can.
 */
export function oneServerCutOff(cluster: RegionCluster): void {
  const region = regionOf(cluster);
  const isolatedServer = cluster.rng.pick(region.servers);
  cluster.run(CUT_AT_MS);
  region.cutOff([isolatedServer], 150_000);
  runUntilHealedFor(cluster, RECOVERY_MS + 1000);
  cluster.runCase('all servers are cut off together', () =>
    cutAllAndAwaitRecovery(cluster, SHORT_CUT_MS),
  );
}

/** All servers are cut off briefly, or a few for so long that a count of failures gets large. */
const OUTAGE_SERIES = [
  { share: 1, cutsMs: [SHORT_CUT_MS, EXPIRING_CUT_MS, 30_000, EXPIRING_CUT_MS, SHORT_CUT_MS] },
  { share: 0.1, cutsMs: Array.from({ length: 12 }, () => LONGEST_CUT_MS) },
];

/** Catches repairs that exhaust a budget, arm a timer only once, or leak a loop. */
export function repeatedOutages(cluster: RegionCluster): void {
  const region = regionOf(cluster);
  cluster.run(CUT_AT_MS);
  const { share, cutsMs } = pickBySeed(cluster, OUTAGE_SERIES);
  for (const forMs of cutsMs) {
    region.cutOff(region.servers.slice(0, share * region.servers.length), forMs);
    runUntilHealedFor(cluster, RECOVERY_MS + 1000);
  }
  awaitRecovery(cluster);
  expectNormalAgain(cluster);
}

/** The gaps between two cuts, which leave time for no replies, some replies, or most of them. */
export const FLAP_GAPS_MS = [50, 1500, 8000];

/** The network comes and goes, and then stays away while memberships of every age expire. */
export function flappingNetwork(cluster: RegionCluster): void {
  const region = regionOf(cluster);
  const gapMs = pickBySeed(cluster, FLAP_GAPS_MS);
  cluster.run(CUT_AT_MS);
  for (let flap = 0; flap < 8; flap++) {
    region.cutOff(region.servers, SHORT_CUT_MS);
    cluster.run(SHORT_CUT_MS + gapMs);
  }
  cluster.runCase('all servers are cut off together', () =>
    cutAllAndAwaitRecovery(cluster, EXPIRING_CUT_MS),
  );
  expectNormalAgain(cluster);
}

/** Cuts that end just before the last membership expires, just after it, and at the limit. */
export const LONG_CUTS = [
  { ...DEFAULT_REGION, forMs: LONGEST_CUT_MS },
  { ...MORE_SERVERS, forMs: 130_000 },
  { ...LARGER_MEMBERSHIPS, forMs: LONGEST_CUT_MS },
  { ...DEFAULT_REGION, forMs: 50_000 },
  { ...LARGER_MEMBERSHIPS, forMs: 100_000 },
  { ...DEFAULT_REGION, forMs: EXPIRING_CUT_MS },
  // Most servers still have the membership that they began with.
  { ...DEFAULT_REGION, forMs: EXPIRING_CUT_MS, atMs: 5000 },
  { ...DEFAULT_REGION, isStaggered: true },
];

/**
 * The cuts start at staggered times and end together, so the network heals at every phase of a
 * retry schedule.
 */
function staggeredCuts(cluster: RegionCluster): void {
  const region = regionOf(cluster);
  const stepMs = LONGEST_CUT_MS / region.servers.length;
  for (const [i, server] of region.servers.entries()) {
    cluster.run(stepMs);
    region.cutOff([server], LONGEST_CUT_MS - i * stepMs);
  }
  awaitRecovery(cluster);
}

export function longCut(cluster: RegionCluster): void {
  const cut = pickBySeed(cluster, LONG_CUTS);
  if ('isStaggered' in cut) staggeredCuts(cluster);
  else recoversFromCut(cut)(cluster);
  expectNormalAgain(cluster);
}
