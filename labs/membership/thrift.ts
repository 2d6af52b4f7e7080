/** What watching costs: messages that each member sends, requests and replies, and it may not grow. */
import type { Cluster, NodeId } from 'faultlab';
import { s } from '../kit/words.ts';
import { MESSAGES_MAX } from './contract.ts';

/** How often it is looked at: a flood ends the run at once. */
const LOOK_MS = 250;

/** Lets a calm time pass, and counts what each member sends in it. */
export function expectThrift(cluster: Cluster, forMs: number): void {
  const members = cluster.nodes.filter((node) => cluster.isUp(node));
  const before = new Map(members.map((node) => [node, cluster.boundaryCount(node, 'send')]));
  const sentBy = (node: NodeId) => cluster.boundaryCount(node, 'send') - (before.get(node) ?? 0);
  const budget = (MESSAGES_MAX * forMs) / 1000;
  for (let passedMs = 0; passedMs < forMs; passedMs += LOOK_MS) {
    cluster.run(LOOK_MS);
    const spender = members.find((node) => sentBy(node) > budget);
    if (spender === undefined) continue;
    const mean = members.reduce((sum, node) => sum + sentBy(node), 0) / members.length;
    const inMs = s(passedMs + LOOK_MS);
    cluster.fail({
      kind: 'contract',
      ruleId: 'chatty',
      rule: `A member sends at most ${MESSAGES_MAX} messages a second (contract, MESSAGES_MAX)`,
      evidence: `in a calm group of ${members.length}, ${spender} sent ${sentBy(spender)} messages in ${inMs}, requests and replies; the mean was ${Math.round(mean)}`,
    });
  }
}

/** The group as it grows, and what that costs a member: for a chart. */
export function drawCosts(cluster: Cluster, everyMs: number): void {
  const members = () => cluster.nodes.filter((node) => cluster.isUp(node)).length;
  const each = (what: 'messages' | 'bytes') => {
    let before = 0;
    return () => {
      const now = cluster.count(what);
      const since = now - before;
      before = now;
      return since / members() / (everyMs / 1000);
    };
  };
  cluster.chart(everyMs, [
    { name: 'members', unit: '', of: 'level', read: members },
    { name: 'messages of each', unit: '/s', of: 'level', read: each('messages') },
    { name: 'bytes of each', unit: '/s', of: 'level', read: each('bytes') },
  ]);
}
