/**
 * The rules of part F about which servers are in service. They are checked throughout the run,
 * whatever faults a scenario injects.
 */
import type { Cluster } from 'faultlab';
import { formatRoundedSeconds, percent } from '../../../labs/kit/format.ts';
import { checkEvery } from '../../../labs/kit/watch.ts';
import type { Settings } from '../contract.ts';
import { clauses } from './clauses.ts';
import { RECOVERY_MS } from './limits.ts';
import { RecentLoad } from './recent-load.ts';
import { DEFAULT_SETTINGS, Region } from './region.ts';
import type { RetryStormContract } from './types.ts';

/** How long a run continues after that deadline: until pre-cut memberships would have expired. */
const STAYS_HEALTHY_MS = 65_000;
const HEALTHY_SHARE = 0.99;
const SAMPLE_MS = 1000;
/**
 * Servers report whole milliseconds and a timer takes at least one, so a server that leaves right
 * at the limit needs this tolerance.
 */
const ROUNDING_MS = 2;

type RegionCluster = Cluster<RetryStormContract>;

/** The region of this run. The first call sets it up, and begins to watch it. */
export function monitoredRegion(
  cluster: RegionCluster,
  settings: Settings = DEFAULT_SETTINGS,
): Region {
  return cluster.state('region', () => {
    const region = new Region(cluster, settings);
    watchExpiry(cluster, region);
    watchRecovery(cluster, region);
    watchBystanders(cluster, region);
    return region;
  });
}

/** Looks at each server just after its membership expires. */
function watchExpiry(cluster: RegionCluster, region: Region): void {
  const ageMaxMs = 2 * region.renewEveryMs;
  const checkExpiry = (server: string) => {
    const ageMs = region.membershipAgeMs(server);
    if (!region.isInService(server) || ageMs <= ageMaxMs + ROUNDING_MS) return;
    const confirmedAt =
      ageMs > cluster.nowMs
        ? `${formatRoundedSeconds(ageMs - cluster.nowMs)} before the run began`
        : formatRoundedSeconds(cluster.nowMs - ageMs);
    cluster.violate(
      clauses.staleMembership,
      `${server} is still in service at ${formatRoundedSeconds(cluster.nowMs)}; its membership dates from ${confirmedAt}, and is good for ${formatRoundedSeconds(ageMaxMs)}`,
    );
  };
  const scheduleCheck = (server: string) => {
    const remainingMs = Math.max(0, ageMaxMs - region.membershipAgeMs(server));
    cluster.after(remainingMs + ROUNDING_MS + 1, () => checkExpiry(server));
  };
  for (const server of region.servers) scheduleCheck(server);
  cluster.onEmit((...[server, name]) => {
    if (name === 'confirmed') scheduleCheck(server);
  });
}

function watchRecovery(cluster: RegionCluster, region: Region): void {
  const load = new RecentLoad(region);
  load.sample(cluster.nowMs);
  checkEvery(cluster, SAMPLE_MS, () => {
    load.sample(cluster.nowMs);
    if (region.serversEverCutOff.size === 0 || region.healedForMs < RECOVERY_MS) return;
    expectHealthy(cluster, region, load);
    expectIsolatedServerRecovered(cluster, region);
  });
}

/** With larger memberships chance alone makes an answer late now and then, so they are exempt. */
function watchBystanders(cluster: RegionCluster, region: Region): void {
  cluster.onEmit((...[server, name]) => {
    if (name !== 'left' || region.serversEverCutOff.size !== 1) return;
    const [cutOffServer] = region.serversEverCutOff;
    const isExempt = region.answerMs !== DEFAULT_SETTINGS.answerMs;
    if (server === cutOffServer || isExempt || region.healedForMs > RECOVERY_MS) return;
    const evidence = `${server} has left the service, though only ${cutOffServer} was cut off`;
    const about = { nodes: [server], sinceMs: cluster.nowMs };
    cluster.after(0, () => cluster.violate(clauses.othersSuffer, evidence, { about }));
  });
}

function expectHealthy(cluster: RegionCluster, region: Region, load: RecentLoad): void {
  if (region.inServiceShare >= HEALTHY_SHARE) return;
  const [server, sinceMs = 0] = region.longestOutOfService ?? [];
  cluster.violate(
    clauses.recovery,
    `${formatRoundedSeconds(region.healedForMs)} after the network is back ${percent(region.inServiceShare)} are in service; per second: ${load.describe()}`,
    { hint: load.chooseHint(), about: { nodes: server === undefined ? [] : [server], sinceMs } },
  );
}

function expectIsolatedServerRecovered(cluster: RegionCluster, region: Region): void {
  const [server, secondServer] = region.serversEverCutOff;
  if (server === undefined || secondServer !== undefined || region.isInService(server)) return;
  cluster.violate(
    clauses.givesUp,
    `${server} is out of service ${formatRoundedSeconds(region.healedForMs)} after its network is back`,
  );
}

/** Runs until the network has been back for `ms`. */
export function runUntilHealedFor(cluster: RegionCluster, ms: number): void {
  const region = monitoredRegion(cluster);
  while (region.healedForMs < ms) cluster.run(SAMPLE_MS);
}

/**
 * Runs until `STAYS_HEALTHY_MS` after the last cut's recovery deadline. Returns how long the region
 * took to recover.
 */
export function awaitRecovery(cluster: RegionCluster): number {
  const region = monitoredRegion(cluster);
  let recoveredAfterMs: number | undefined;
  while (region.healedForMs < RECOVERY_MS + STAYS_HEALTHY_MS) {
    cluster.run(SAMPLE_MS);
    if (region.healedForMs === 0 || region.inServiceShare < HEALTHY_SHARE)
      recoveredAfterMs = undefined;
    else recoveredAfterMs ??= region.healedForMs;
  }
  return recoveredAfterMs ?? 0;
}
