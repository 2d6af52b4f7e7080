/** Checks that a member whose own links are all slow does not keep suspecting healthy peers. */
import type { NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { without } from '../../kit/nodes.ts';
import { clauses } from './clauses.ts';
import { formatTimeLimit } from './format.ts';
import { groupOf } from './group.ts';
import { SLOW_MEMBER } from './limits.ts';
import type { MembershipCluster } from './types.ts';

export const NORMAL_LATENCY = { minMs: 1, typicalMs: 3 } as const;
const SLOW_LATENCY = {
  minMs: SLOW_MEMBER.latencyMs,
  typicalMs: SLOW_MEMBER.latencyMs + 2,
  tailChance: 0,
};

export function slowDownLinks(cluster: MembershipCluster, node: NodeId): void {
  for (const other of without(cluster.nodes, node)) {
    cluster.network(SLOW_LATENCY, { from: node, to: other });
    cluster.network(SLOW_LATENCY, { from: other, to: node });
  }
  cluster.note(`each message from or to ${node} takes ${formatTimeLimit(SLOW_MEMBER.latencyMs)}`);
}

/** Slows down all links of a member, and counts how often it suspects others. They stay slow. */
export function expectFewSuspicionsWhileSlow(cluster: MembershipCluster, node: NodeId): void {
  const { views } = groupOf(cluster);
  slowDownLinks(cluster, node);
  const fromMs = cluster.nowMs;
  const countBefore = views.falseSuspicionCount(node);
  const countSuspicions = () => views.falseSuspicionCount(node) - countBefore;
  cluster.runUntil(() => countSuspicions() > SLOW_MEMBER.suspicionsMax, SLOW_MEMBER.forMs);
  cluster.reportMetric(`${node}, which is slow, suspected others ${countSuspicions()} times`);
  cluster.check(
    countSuspicions() <= SLOW_MEMBER.suspicionsMax,
    clauses.blamesOthers,
    `${node} has suspected others ${countSuspicions()} times from ${formatSeconds(fromMs)} to ${formatSeconds(cluster.nowMs)}; all of them were there, and quick`,
  );
}
