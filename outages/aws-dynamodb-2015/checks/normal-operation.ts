/** Checks that a repair adds no latency or load in normal operation, before and after an outage. */
import type { Cluster } from 'faultlab';
import { lastCallsOf } from '../../../labs/kit/calls.ts';
import { formatRoundedSeconds } from '../../../labs/kit/format.ts';
import { DEFAULT_SETTINGS } from './region.ts';
import { watchedRegion } from './service.ts';
import type { RetryStormContract } from './types.ts';

const LATENCY_MAX_MS = 1000;
const REQUESTS_PER_PERIOD = { min: 0.8, max: 1.2 };
const AFTER_OUTAGE_MS = 120_000;

/** Runs for `forMs`, in which no server may leave, wait long, or ask more or less than it must. */
export function expectNormalOperation(cluster: Cluster<RetryStormContract>, forMs: number): void {
  const region = watchedRegion(cluster);
  const { requests, confirmed, departures } = region;
  const [absent] = region.longestOutOfService ?? [];
  const fromMs = cluster.nowMs;
  cluster.run(forMs);
  const span = `from ${formatRoundedSeconds(fromMs)} to ${formatRoundedSeconds(cluster.nowMs)}`;
  const sorted = region.latenciesMs.slice(confirmed).sort((a, b) => a - b);
  const p99Ms = sorted[Math.floor(sorted.length * 0.99)] ?? Number.POSITIVE_INFINITY;
  const perPeriod = (count: number) =>
    (count * region.renewEveryMs) / region.servers.length / forMs;
  const requestCount = region.requests - requests;
  const departedServers = region.departedServers.slice(departures);
  cluster.reportMetric(`99 % of the answers within ${p99Ms.toFixed(0)} ms`);
  // Needless requests delay the others. That case is left to the next check, which names the cause.
  const isWasteful = perPeriod(sorted.length) > REQUESTS_PER_PERIOD.max;
  if (!isWasteful && (absent !== undefined || departedServers.length > 0 || p99Ms > LATENCY_MAX_MS))
    cluster.fail({
      kind: 'liveness',
      ruleId: 'calm-latency',
      rule: 'In normal operation all servers are in service, and 99 % of the answers come within 1 s (handout, The contract)',
      evidence:
        absent === undefined
          ? `${span} servers left the service ${departedServers.length} ×; 99 % of ${sorted.length} answers came within ${p99Ms.toFixed(0)} ms`
          : `${absent} was still out of service at ${formatRoundedSeconds(fromMs)}`,
      lookAt:
        absent !== undefined
          ? 'does this server still ask, and is it answered?'
          : departedServers.length > requestCount - sorted.length
            ? 'why does a server leave although no question of it has failed?'
            : 'which servers does the metadata service keep waiting while it could work?',
      picture: lastCallsOf(cluster, absent ?? departedServers[0] ?? region.servers[0]),
    });
  if (
    perPeriod(requestCount) < REQUESTS_PER_PERIOD.min ||
    perPeriod(requestCount) > REQUESTS_PER_PERIOD.max
  )
    cluster.fail({
      kind: 'liveness',
      ruleId: 'calm-cost',
      rule: 'In normal operation a server asks once a period, ±20 % (handout, The contract)',
      evidence: `${span} there were ${perPeriod(requestCount).toFixed(2)} questions per server and period`,
      lookAt:
        region.everCutOff.size === 0
          ? 'how many questions does one confirmation take when nothing is wrong?'
          : 'nothing is wrong any more: which timer, loop or counter is left from the outage?',
      picture: lastCallsOf(cluster, region.servers[0]),
    });
}

/**
 * Checks a region that has recovered. With larger memberships chance alone makes an answer late
 * now and then, so such a region is exempt.
 */
export function expectNormalAgain(cluster: Cluster<RetryStormContract>): void {
  if (watchedRegion(cluster).answerMs === DEFAULT_SETTINGS.answerMs)
    expectNormalOperation(cluster, AFTER_OUTAGE_MS);
}
