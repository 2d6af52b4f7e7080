/** Checks that a repair adds no latency or load in normal operation, before and after an outage. */
import type { Cluster } from 'faultlab';
import { formatRoundedSeconds, percent } from '../../../labs/kit/format.ts';
import { clauses } from './clauses.ts';
import { DEFAULT_SETTINGS, regionOf } from './region.ts';
import type { RetryStormContract } from './types.ts';

const LATENCY_MAX_MS = 1000;
const REQUESTS_PER_PERIOD = { min: 0.8, max: 1.2 };
/** CPUs that are less busy than this do not explain a slow answer. */
const BUSY_SHARE = 0.8;
const AFTER_OUTAGE_MS = 120_000;

/**
 * Runs for `forMs`, and checks that no server leaves and that p99 latency and request rate stay
 * within limits.
 */
export function expectNormalOperation(cluster: Cluster<RetryStormContract>, forMs: number): void {
  const region = regionOf(cluster);
  const { requests, repliesInTime, departures, cpuTimeMs } = region;
  const [outOfServiceServer, leftAtMs] = region.longestOutOfService ?? [];
  const fromMs = cluster.nowMs;
  cluster.run(forMs);
  const timeRange = `from ${formatRoundedSeconds(fromMs)} to ${formatRoundedSeconds(cluster.nowMs)}`;
  const sortedLatenciesMs = region.latenciesMs.slice(repliesInTime).sort((a, b) => a - b);
  const p99Ms =
    sortedLatenciesMs[Math.floor(sortedLatenciesMs.length * 0.99)] ?? Number.POSITIVE_INFINITY;
  const ratePerPeriod = (count: number) =>
    (count * region.renewEveryMs) / region.servers.length / forMs;
  const requestCount = region.requests - requests;
  const departedServers = region.departedServers.slice(departures);
  const utilisation = (region.cpuTimeMs - cpuTimeMs) / (region.cpus * forMs);
  const departedServer = outOfServiceServer ?? departedServers[0];
  cluster.reportMetric(`99 % of the answers within ${p99Ms.toFixed(0)} ms`);
  const chooseHint = () => {
    if (outOfServiceServer !== undefined) return 'does this server still ask, and is it answered?';
    if (departedServers.length > requestCount - sortedLatenciesMs.length)
      return 'why does a server leave although no question of it has failed?';
    if (p99Ms <= LATENCY_MAX_MS || utilisation >= BUSY_SHARE) return undefined;
    return `the metadata service was ${percent(utilisation)} busy: which servers does it keep waiting while it could work?`;
  };
  // Needless requests delay the others. That case is left to the next check, which names the cause.
  const isWasteful = ratePerPeriod(sortedLatenciesMs.length) > REQUESTS_PER_PERIOD.max;
  if (
    !isWasteful &&
    (outOfServiceServer !== undefined || departedServers.length > 0 || p99Ms > LATENCY_MAX_MS)
  )
    cluster.violate(
      clauses.calmLatency,
      outOfServiceServer === undefined
        ? `${timeRange} servers left the service ${departedServers.length} ×; 99 % of ${sortedLatenciesMs.length} answers came within ${p99Ms.toFixed(0)} ms`
        : `${outOfServiceServer} was still out of service at ${formatRoundedSeconds(fromMs)}`,
      {
        hint: chooseHint(),
        about: {
          nodes: departedServer === undefined ? region.servers.slice(0, 1) : [departedServer],
          sinceMs: leftAtMs ?? fromMs,
        },
      },
    );
  if (
    ratePerPeriod(requestCount) < REQUESTS_PER_PERIOD.min ||
    ratePerPeriod(requestCount) > REQUESTS_PER_PERIOD.max
  )
    cluster.violate(
      clauses.calmCost,
      `${timeRange} there were ${ratePerPeriod(requestCount).toFixed(2)} questions per server and period`,
      {
        hint:
          ratePerPeriod(requestCount) < REQUESTS_PER_PERIOD.min
            ? 'nothing is wrong: what keeps a server from asking when its period is over?'
            : 'nothing is wrong: which timer, loop or retry asks more often than once a period?',
        about: { nodes: region.servers.slice(0, 1) },
      },
    );
}

/**
 * Checks a region that has recovered. With larger memberships chance alone makes an answer late
 * now and then, so such a region is exempt.
 */
export function expectNormalAgain(cluster: Cluster<RetryStormContract>): void {
  if (regionOf(cluster).answerMs === DEFAULT_SETTINGS.answerMs)
    expectNormalOperation(cluster, AFTER_OUTAGE_MS);
}
