/**
 * The rules of part F about which servers are in service. They are checked throughout the run,
 * whatever faults a scenario injects.
 */
import { type Cluster, limitCounters, type Monitor, withChecks } from 'faultlab';
import { formatRoundedSeconds, percent } from '../../../labs/kit/format.ts';
import { checkEvery } from '../../../labs/kit/watch.ts';
import { clauses } from './clauses.ts';
import { RECOVERY_MS } from './limits.ts';
import { DEFAULT_SETTINGS, type Region, regionOf } from './region.ts';
import type { RetryStormContract } from './types.ts';

/** How long a run continues after that deadline: until pre-cut memberships would have expired. */
const STAYS_HEALTHY_MS = 65_000;
const HEALTHY_SHARE = 0.99;
const SAMPLE_MS = 1000;
/** A failed recovery shows the load of this long. */
const LOAD_WINDOW_MS = 10_000;
/**
 * Servers report whole milliseconds and a timer takes at least one, so a server that leaves right
 * at the limit needs this tolerance.
 */
const ROUNDING_MS = 2;

type RegionCluster = Cluster<RetryStormContract>;

type Violate = Parameters<Monitor>[1];
type Load = Pick<Region, 'requests' | 'replies' | 'repliesInTime'>;

/** A monitor that begins once the scenario has set up the region, and sees outputs after it. */
const onceSetUp =
  (watch: (cluster: RegionCluster, region: Region, violate: Violate) => void) =>
  (cluster: RegionCluster, violate: Violate) =>
    cluster.after(0, () => watch(cluster, regionOf(cluster), violate));

/** The clauses, with the limits on when servers leave and return. */
export const monitoredClauses = withChecks(clauses, {
  staleMembership: { since: 'F1', monitor: onceSetUp(watchExpiry) },
  recovery: {
    since: 'F1',
    monitor: limitCounters({
      countersOf(cluster: RegionCluster): Load {
        const { requests, replies, repliesInTime } = regionOf(cluster);
        return { requests, replies, repliesInTime };
      },
      perMs: LOAD_WINDOW_MS,
      everyMs: SAMPLE_MS,
      judge: judgeRecovery,
    }),
  },
  othersSuffer: { since: 'F1', monitor: onceSetUp(watchBystanders) },
  givesUp: { since: 'F1', monitor: onceSetUp(watchLoneServer) },
});

/** Looks at each server just after its membership expires. */
function watchExpiry(cluster: RegionCluster, region: Region, violate: Violate): void {
  const ageMaxMs = 2 * region.renewEveryMs;
  const checkExpiry = (server: string) => {
    const ageMs = region.membershipAgeMs(server);
    if (!region.isInService(server) || ageMs <= ageMaxMs + ROUNDING_MS) return;
    const confirmedAt =
      ageMs > cluster.nowMs
        ? `${formatRoundedSeconds(ageMs - cluster.nowMs)} before the run began`
        : formatRoundedSeconds(cluster.nowMs - ageMs);
    violate(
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

/** With larger memberships chance alone makes an answer late now and then, so they are exempt. */
function watchBystanders(cluster: RegionCluster, region: Region, violate: Violate): void {
  cluster.onEmit((...[server, name]) => {
    if (name !== 'left' || region.serversEverCutOff.size !== 1) return;
    const [cutOffServer] = region.serversEverCutOff;
    const isExempt = region.answerMs !== DEFAULT_SETTINGS.answerMs;
    if (server === cutOffServer || isExempt || region.healedForMs > RECOVERY_MS) return;
    const evidence = `${server} has left the service, though only ${cutOffServer} was cut off`;
    const about = { nodes: [server], sinceMs: cluster.nowMs };
    cluster.after(0, () => violate(evidence, { about }));
  });
}

const isRecoveryDue = (region: Region) =>
  region.serversEverCutOff.size > 0 && region.healedForMs >= RECOVERY_MS;

function judgeRecovery(cluster: RegionCluster, load: Load) {
  const region = regionOf(cluster);
  if (!isRecoveryDue(region) || region.inServiceShare >= HEALTHY_SHARE) return undefined;
  const [server, sinceMs = 0] = region.longestOutOfService ?? [];
  const perSecond = (count: number) => ((1000 * count) / LOAD_WINDOW_MS).toFixed(1);
  return {
    evidence: `${formatRoundedSeconds(region.healedForMs)} after the network is back ${percent(region.inServiceShare)} are in service; per second: ${perSecond(load.requests)} questions, ${perSecond(load.replies)} answers, ${perSecond(load.repliesInTime)} of them in time`,
    hint: hintForLoad(load),
    about: { nodes: server === undefined ? [] : [server], sinceMs },
  };
}

function hintForLoad({ requests, replies, repliesInTime }: Load): string {
  if (requests === 0)
    return 'nobody asks any more: what are the servers that are out of service waiting for?';
  if (repliesInTime < 0.5 * replies)
    return 'which of the answers being worked on is somebody still waiting for?';
  if (replies < 0.8 * requests)
    return 'there are more questions than answers: do the servers ask in one burst, or does the service refuse too many?';
  return 'most answers come in time: when does a server that is out of service ask next, and why did it leave?';
}

function watchLoneServer(cluster: RegionCluster, region: Region, violate: Violate): void {
  checkEvery(cluster, SAMPLE_MS, () => {
    const [server, secondServer] = region.serversEverCutOff;
    if (server === undefined || secondServer !== undefined) return;
    if (!isRecoveryDue(region) || region.isInService(server)) return;
    violate(
      `${server} is out of service ${formatRoundedSeconds(region.healedForMs)} after its network is back`,
    );
  });
}

/** Runs until the network has been back for `ms`. */
export function runUntilHealedFor(cluster: RegionCluster, ms: number): void {
  const region = regionOf(cluster);
  while (region.healedForMs < ms) cluster.run(SAMPLE_MS);
}

/**
 * Runs until `STAYS_HEALTHY_MS` after the last cut's recovery deadline. Returns how long the region
 * took to recover.
 */
export function awaitRecovery(cluster: RegionCluster): number {
  const region = regionOf(cluster);
  let recoveredAfterMs: number | undefined;
  while (region.healedForMs < RECOVERY_MS + STAYS_HEALTHY_MS) {
    cluster.run(SAMPLE_MS);
    if (region.healedForMs === 0 || region.inServiceShare < HEALTHY_SHARE)
      recoveredAfterMs = undefined;
    else recoveredAfterMs ??= region.healedForMs;
  }
  return recoveredAfterMs ?? 0;
}
