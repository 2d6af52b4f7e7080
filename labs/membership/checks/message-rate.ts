/**
 * The message rate of each member, requests and replies together. It must not grow with the group.
 */
import type { Cluster, NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { MESSAGES_MAX } from '../contract.ts';

/** The sampling interval. It is short, so that a flood of messages ends the run at once. */
const SAMPLE_MS = 250;

/** Runs for `forMs` without faults, and fails if any member exceeds its message budget. */
export function expectMessageRate(cluster: Cluster, forMs: number): void {
  const members = cluster.nodes.filter((node) => cluster.isUp(node));
  const before = new Map(members.map((node) => [node, cluster.boundaryCount(node, 'send')]));
  const sentBy = (node: NodeId) => cluster.boundaryCount(node, 'send') - (before.get(node) ?? 0);
  const budget = (MESSAGES_MAX * forMs) / 1000;
  for (let elapsedMs = 0; elapsedMs < forMs; elapsedMs += SAMPLE_MS) {
    cluster.run(SAMPLE_MS);
    const offender = members.find((node) => sentBy(node) > budget);
    if (offender === undefined) continue;
    const mean = members.reduce((sum, node) => sum + sentBy(node), 0) / members.length;
    const elapsed = formatSeconds(elapsedMs + SAMPLE_MS);
    cluster.fail({
      kind: 'contract',
      ruleId: 'chatty',
      rule: `A member sends at most ${MESSAGES_MAX} messages a second (contract, MESSAGES_MAX)`,
      evidence: `in a calm group of ${members.length}, ${offender} sent ${sentBy(offender)} messages in ${elapsed}, requests and replies; the mean was ${Math.round(mean)}`,
    });
  }
}

/** Charts the size of the group, and the messages and bytes that each member sends. */
export function chartMessageRates(cluster: Cluster, everyMs: number): void {
  const members = () => cluster.nodes.filter((node) => cluster.isUp(node)).length;
  const ratePerMember = (what: 'messages' | 'bytes') => {
    let before = 0;
    return () => {
      const now = cluster.count(what);
      const delta = now - before;
      before = now;
      return delta / members() / (everyMs / 1000);
    };
  };
  cluster.chart(everyMs, [
    { name: 'members', unit: '', of: 'level', read: members },
    { name: 'messages of each', unit: '/s', of: 'level', read: ratePerMember('messages') },
    { name: 'bytes of each', unit: '/s', of: 'level', read: ratePerMember('bytes') },
  ]);
}
