/**
 * The message rate of each member, requests and replies together. It must not grow with the group.
 */

import { type Cluster, type Failure, failureOf, type NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { MESSAGES_MAX } from '../contract.ts';
import { describeTraffic } from './calls.ts';
import { clauses } from './clauses.ts';
import { groupOf } from './group.ts';
import { RATE_WINDOW_MS } from './limits.ts';
import type { MembershipCluster } from './types.ts';

/** The sampling interval. It is short, so that a flood of messages ends the run at once. */
const SAMPLE_MS = 250;
/** The time in which the gossip about the last change dies down. */
const GOSSIP_SETTLE_MS = 3000;
const STEADY_WINDOW_MS = 6000;

/** Counts messages from now on. The result finds a member that has exceeded the budget of `forMs`. */
function startMeter(cluster: MembershipCluster, forMs: number): () => Failure | undefined {
  const fromMs = cluster.nowMs;
  const members = cluster.nodes.filter((node) => cluster.isUp(node));
  const initialCounts = new Map(members.map((node) => [node, cluster.boundaryCount(node, 'send')]));
  const countSentBy = (node: NodeId) =>
    cluster.boundaryCount(node, 'send') - (initialCounts.get(node) ?? 0);
  const budget = (MESSAGES_MAX * forMs) / 1000;
  return () => {
    const offender = members.find((node) => countSentBy(node) > budget);
    if (offender === undefined) return undefined;
    const mean = members.reduce((sum, node) => sum + countSentBy(node), 0) / members.length;
    return failureOf(
      clauses.chatty,
      `in a calm group of ${members.length}, ${offender} sent ${countSentBy(offender)} messages from ${formatSeconds(fromMs)} to ${formatSeconds(cluster.nowMs)}, and the average member ${Math.round(mean)}; the limit is ${budget} in ${forMs / 1000} s`,
      { diagram: describeTraffic(cluster, offender, fromMs) },
    );
  };
}

/** Runs for `forMs` without faults, or until a member exceeds its message budget. */
function findRateViolation(cluster: MembershipCluster, forMs: number): Failure | undefined {
  const findViolation = startMeter(cluster, forMs);
  for (let elapsedMs = 0; elapsedMs < forMs && !findViolation(); elapsedMs += SAMPLE_MS)
    cluster.run(SAMPLE_MS);
  return findViolation();
}

/**
 * Checks each window in which the group has long been calm. It reads counters, because `limitRate`
 * would have every list of members copied.
 */
export function watchMessageRate(cluster: MembershipCluster): void {
  const watchWindow = () => {
    const settledSinceMs = cluster.nowMs - 2 * GOSSIP_SETTLE_MS;
    const findViolation = startMeter(cluster, RATE_WINDOW_MS);
    cluster.after(RATE_WINDOW_MS, () => {
      const changedAtMs = Math.max(cluster.calmSinceMs, groupOf(cluster).changedAtMs);
      const violation = changedAtMs <= settledSinceMs ? findViolation() : undefined;
      if (violation !== undefined) cluster.fail(violation);
      watchWindow();
    });
  };
  cluster.after(2 * GOSSIP_SETTLE_MS, watchWindow);
}

/** Checks that the message rate is back within its limit after membership changes. */
export function expectSteadyMessageRate(cluster: MembershipCluster): void {
  expectRateOnceSettled(cluster, STEADY_WINDOW_MS);
}

/** Members may send more just after boots, so a rate that is too high is measured again. */
export function expectMessageRateAfterBoots(cluster: MembershipCluster): void {
  if (findRateViolation(cluster, RATE_WINDOW_MS)) expectRateOnceSettled(cluster, RATE_WINDOW_MS);
}

function expectRateOnceSettled(cluster: MembershipCluster, forMs: number): void {
  cluster.run(GOSSIP_SETTLE_MS);
  const violation = findRateViolation(cluster, forMs);
  if (violation !== undefined) cluster.fail(violation);
}

/** Charts the size of the group, and the messages and bytes that each member sends. */
export function chartMessageRates(cluster: Cluster, everyMs: number): void {
  const memberCount = () => cluster.nodes.filter((node) => cluster.isUp(node)).length;
  const ratePerMember = (metric: 'messages' | 'bytes') => {
    let previousTotal = 0;
    return () => {
      const total = cluster.count(metric);
      const delta = total - previousTotal;
      previousTotal = total;
      return delta / memberCount() / (everyMs / 1000);
    };
  };
  cluster.chart(everyMs, [
    { name: 'members', unit: '', of: 'level', read: memberCount },
    { name: 'messages of each', unit: '/s', of: 'level', read: ratePerMember('messages') },
    { name: 'bytes of each', unit: '/s', of: 'level', read: ratePerMember('bytes') },
  ]);
}
