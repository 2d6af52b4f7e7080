/**
 * The message rate of each member, requests and replies together. It must not grow with the group.
 */
import type { Cluster, Failure, NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { MESSAGES_MAX } from '../contract.ts';
import { describeTraffic } from '../feedback/calls.ts';
import { formatTimeLimit } from '../feedback/format.ts';
import { RATE_WINDOW_MS } from './limits.ts';
import type { MembershipCluster } from './types.ts';

/** The sampling interval. It is short, so that a flood of messages ends the run at once. */
const SAMPLE_MS = 250;
/** The time in which the gossip about the last change dies down. */
const GOSSIP_SETTLE_MS = 3000;
const STEADY_WINDOW_MS = 6000;

/** Runs for `forMs` without faults, or until a member exceeds its message budget. */
function findRateViolation(cluster: MembershipCluster, forMs: number): Failure | undefined {
  const fromMs = cluster.nowMs;
  const members = cluster.nodes.filter((node) => cluster.isUp(node));
  const initialCounts = new Map(members.map((node) => [node, cluster.boundaryCount(node, 'send')]));
  const countSentBy = (node: NodeId) =>
    cluster.boundaryCount(node, 'send') - (initialCounts.get(node) ?? 0);
  const budget = (MESSAGES_MAX * forMs) / 1000;
  for (let elapsedMs = 0; elapsedMs < forMs; elapsedMs += SAMPLE_MS) {
    cluster.run(SAMPLE_MS);
    const offender = members.find((node) => countSentBy(node) > budget);
    if (offender === undefined) continue;
    const mean = members.reduce((sum, node) => sum + countSentBy(node), 0) / members.length;
    return {
      kind: 'contract',
      ruleId: 'chatty',
      rule: `A member sends at most ${MESSAGES_MAX} messages a second, here ${budget} in ${formatTimeLimit(forMs)} (contract, MESSAGES_MAX)`,
      evidence: `in a calm group of ${members.length}, ${offender} sent ${countSentBy(offender)} messages from ${formatSeconds(fromMs)} to ${formatSeconds(cluster.nowMs)}; the average member sent ${Math.round(mean)} messages`,
      diagram: describeTraffic(cluster, offender, fromMs),
      hint: 'which of these messages are too many: its own requests, or its replies to many others?',
    };
  }
  return undefined;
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
