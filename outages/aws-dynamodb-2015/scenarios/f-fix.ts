/**
 * Part F: the same cut, varied in one dimension at a time. A repair that is tuned to the first
 * region fails in one of the others, and the membership must still serve its purpose.
 */
import type { Cluster } from 'faultlab';
import { lastCalls, lastCallsOf } from '../../../labs/kit/calls.ts';
import { formatRoundedSeconds, percent } from '../../../labs/kit/format.ts';
import { DEFAULT_SETTINGS, Region } from '../checks/region.ts';
import type { RetryStormContract } from '../checks/types.ts';
import type { Settings } from '../contract.ts';

const CUT_AT_MS = 60_000;
/** The region must have recovered this long after the network is back. */
const RECOVERY_DEADLINE_MS = 60_000;
/**
 * The region must then stay healthy until every membership from before the cut would have expired.
 */
const STAYS_HEALTHY_MS = 65_000;
const HEALTHY_SHARE = 0.99;

interface CutOptions {
  readonly settings?: Partial<Settings>;
  /** The duration of the network cut. */
  readonly forMs?: number;
}

/**
 * The scenario of most of part F: servers that are cut off together are back in service within a
 * minute.
 */
export function recoversFromCut({ settings = {}, forMs = 5000 }: CutOptions = {}) {
  return (cluster: Cluster<RetryStormContract>): void => {
    const region = new Region(cluster, { ...DEFAULT_SETTINGS, ...settings });
    runChecked(cluster, region, CUT_AT_MS);
    const { requests } = region;
    const recoveredAfterMs = survivesCut(cluster, region, forMs);
    const perServer = (region.requests - requests) / region.servers.length;
    cluster.reportMetric(
      `well ${formatRoundedSeconds(recoveredAfterMs)} after the cut; ${perServer.toFixed(1)} questions per server since it began`,
    );
  };
}

/** Cuts off all servers together. Returns how long the region took to recover afterwards. */
function survivesCut(cluster: Cluster<RetryStormContract>, region: Region, forMs: number): number {
  region.injectFault({ do: 'cut-network', share: 1, atMs: cluster.nowMs, forMs });
  runChecked(cluster, region, forMs);
  const healedAtMs = cluster.nowMs;
  let recoveredAfterMs: number | undefined;
  while (cluster.nowMs < healedAtMs + RECOVERY_DEADLINE_MS + STAYS_HEALTHY_MS) {
    runChecked(cluster, region, 1000);
    if (region.inServiceShare < HEALTHY_SHARE) recoveredAfterMs = undefined;
    else recoveredAfterMs ??= cluster.nowMs - healedAtMs;
    if (cluster.nowMs >= healedAtMs + RECOVERY_DEADLINE_MS)
      expectHealthy(cluster, region, healedAtMs);
  }
  return recoveredAfterMs ?? RECOVERY_DEADLINE_MS;
}

function expectHealthy(
  cluster: Cluster<RetryStormContract>,
  region: Region,
  healedAtMs: number,
): void {
  if (region.inServiceShare >= HEALTHY_SHARE) return;
  const share = percent(region.inServiceShare);
  const atMs = cluster.nowMs - healedAtMs;
  const [server, sinceMs = 0] = region.longestOutOfService ?? [];
  // The next ten seconds show what keeps the servers out of service.
  const { requests, replies, confirmed } = region;
  cluster.run(10_000);
  const formatRate = (now: number, before: number) => ((now - before) / 10).toFixed(1);
  const isWasted = region.confirmed - confirmed < 0.5 * (region.replies - replies);
  const isRefused = region.replies - replies < 0.8 * (region.requests - requests);
  cluster.fail({
    kind: 'liveness',
    ruleId: 'recovery',
    rule: `From ${formatRoundedSeconds(RECOVERY_DEADLINE_MS)} after the cut onwards, ${percent(HEALTHY_SHARE)} of the servers are in service (handout, The limits)`,
    evidence: `${formatRoundedSeconds(atMs)} after the network is back ${share} are in service; per second: ${formatRate(region.requests, requests)} questions, ${formatRate(region.replies, replies)} answers, ${formatRate(region.confirmed, confirmed)} of them in time`,
    lookAt: isWasted
      ? 'which of the answers being worked on is somebody still waiting for?'
      : isRefused
        ? 'there are more questions than answers: do the servers ask in one burst, or does the service refuse too many?'
        : 'the answers come in time: when does a server that is out of service ask next, and why did it leave?',
    picture: lastCalls(cluster, {
      title: `of ${server}, which left the service at ${formatRoundedSeconds(sinceMs)}`,
      pick: ({ from }) => from === server,
    }),
  });
}

/**
 * Runs in steps of a second, and checks that no server is in service with an expired membership.
 */
function runChecked(cluster: Cluster<RetryStormContract>, region: Region, ms: number): void {
  const untilMs = cluster.nowMs + ms;
  const ageMaxMs = 2 * region.renewEveryMs;
  while (cluster.nowMs < untilMs) {
    cluster.run(Math.min(1000, untilMs - cluster.nowMs));
    const [stale] = region.staleServers(ageMaxMs);
    if (stale === undefined) continue;
    cluster.fail({
      kind: 'safety',
      ruleId: 'stale-membership',
      rule: `A server whose membership is older than two periods is not in service: its partitions may be another's (handout, The limits)`,
      evidence: `${stale.server} is in service at ${formatRoundedSeconds(cluster.nowMs)}; its membership is ${formatRoundedSeconds(stale.ageMs)} old, at most ${formatRoundedSeconds(ageMaxMs)} is allowed`,
      lookAt: 'who calls `leave` in time, even while this server sleeps or waits for an answer?',
      picture: lastCallsOf(cluster, stale.server),
    });
  }
}

/** In normal operation no server waits long, or sends more requests than it must. */
export function normalOperation(cluster: Cluster<RetryStormContract>): void {
  const region = new Region(cluster);
  runChecked(cluster, region, 240_000);
  const sorted = [...region.latenciesMs].sort((a, b) => a - b);
  const p99Ms = sorted[Math.floor(sorted.length * 0.99)] ?? Number.POSITIVE_INFINITY;
  const perPeriod = region.requests / region.servers.length / (240_000 / region.renewEveryMs);
  cluster.reportMetric(`99 % of the answers within ${p99Ms.toFixed(0)} ms`);
  // Needless requests delay the others. Leave that case to the next check, which names the cause.
  const isWasteful = (perPeriod * region.confirmed) / region.requests > 1.2;
  if (!isWasteful && (region.departures > 0 || p99Ms > 1000))
    cluster.fail({
      kind: 'liveness',
      ruleId: 'calm-latency',
      rule: 'In normal operation all servers are in service, and 99 % of the answers come within 1 s (handout, The limits)',
      evidence: `servers left the service ${region.departures} ×; 99 % of ${sorted.length} answers came within ${p99Ms.toFixed(0)} ms`,
      lookAt:
        region.departures > region.requests - region.confirmed
          ? 'why does a server leave although no question of it has failed?'
          : 'which servers does the metadata service keep waiting while it could work?',
      picture: lastCallsOf(cluster, region.servers[0]),
    });
  if (perPeriod < 0.8 || perPeriod > 1.2)
    cluster.fail({
      kind: 'liveness',
      ruleId: 'calm-cost',
      rule: 'In normal operation a server asks once a period, ±20 % (handout, The limits)',
      evidence: `${perPeriod.toFixed(2)} questions per server and period`,
      lookAt: 'how many questions does one confirmation take when nothing is wrong?',
      picture: lastCallsOf(cluster, region.servers[0]),
    });
  // The scenario ends with a cut, because otherwise the unrepaired system would pass it too.
  survivesCut(cluster, region, 5000);
}

/**
 * Checks that memberships still serve their purpose: a server that cannot confirm its membership
 * leaves, and returns when it can.
 */
export function oneServerCutOff(cluster: Cluster<RetryStormContract>): void {
  const region = new Region(cluster);
  const [isolated = '', ...others] = region.servers;
  runChecked(cluster, region, CUT_AT_MS);
  cluster.markChart(`${isolated} loses the network for 150 s`);
  region.cutOff([isolated], 150_000);
  runChecked(cluster, region, 150_000);
  cluster.expect(region.inServiceShare >= others.length / region.servers.length, {
    ruleId: 'others-suffer',
    rule: 'A server that is cut off alone takes nobody else out of service (handout, The limits)',
    evidence: `${percent(region.inServiceShare)} are in service while only ${isolated} is cut off`,
    lookAt: 'what does one server that asks in vain cost the others?',
  });
  runChecked(cluster, region, RECOVERY_DEADLINE_MS);
  expectHealthy(cluster, region, cluster.nowMs - RECOVERY_DEADLINE_MS);
  if (region.inServiceShare !== 1)
    cluster.fail({
      kind: 'liveness',
      ruleId: 'gives-up',
      rule: 'A server that was cut off comes back (handout, The limits)',
      evidence: `${isolated} is out of service ${formatRoundedSeconds(RECOVERY_DEADLINE_MS)} after its network is back`,
      lookAt: 'what makes a server that has given up ask again?',
      picture: lastCallsOf(cluster, isolated),
    });
  survivesCut(cluster, region, 5000);
}
