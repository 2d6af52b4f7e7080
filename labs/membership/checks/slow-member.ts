/** Checks that a member whose own links are all slow does not keep suspecting healthy peers. */
import type { NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { without } from '../../kit/nodes.ts';
import { formatBound } from '../feedback/format.ts';
import { groupOf } from './group.ts';
import { SLOW } from './limits.ts';
import type { MembershipCluster } from './types.ts';

export const USUAL_LATENCY = { minMs: 1, typicalMs: 3 } as const;
const SLOW_LATENCY = { minMs: SLOW.latencyMs, typicalMs: SLOW.latencyMs + 2, tailChance: 0 };

/** Slows down all links of a member, and counts how often it suspects others. They stay slow. */
export function expectFewSuspicionsWhileSlow(cluster: MembershipCluster, node: NodeId): void {
  const { views } = groupOf(cluster);
  const latency = formatBound(SLOW.latencyMs);
  for (const other of without(cluster.nodes, node)) {
    cluster.network(SLOW_LATENCY, { from: node, to: other });
    cluster.network(SLOW_LATENCY, { from: other, to: node });
  }
  cluster.note(`each message from or to ${node} takes ${latency}`);
  const fromMs = cluster.nowMs;
  const countBefore = views.falseSuspicionCount(node);
  const count = () => views.falseSuspicionCount(node) - countBefore;
  cluster.runUntil(() => count() > SLOW.suspicionsMax, SLOW.forMs);
  cluster.reportMetric(`${node}, which is slow, suspected others ${count()} times`);
  cluster.expect(count() <= SLOW.suspicionsMax, {
    kind: 'safety',
    ruleId: 'blames-others',
    rule: `A member whose messages take ${latency} each way suspects others at most ${SLOW.suspicionsMax} times in ${formatBound(SLOW.forMs)} (handout, The contract)`,
    evidence: `${node} has suspected others ${count()} times from ${formatSeconds(fromMs)} to ${formatSeconds(cluster.nowMs)}; all of them were there, and quick`,
  });
}
