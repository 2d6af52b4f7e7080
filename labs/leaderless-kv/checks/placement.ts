/**
 * Key placement. Scenarios ask the submission's own ring, and choose keys and fault targets from
 * its answer.
 */

import type { Cluster, NodeId } from 'faultlab';
import type { LeaderlessContract } from './types.ts';

export const isRunning = (cluster: Cluster<LeaderlessContract>, node: NodeId) =>
  cluster.isUp(node) && !cluster.isPaused(node);

/** Fresh keys. No key is a substring of another. */
export function newKeys(cluster: Cluster<LeaderlessContract>, count: number): string[] {
  const numbers = cluster.state('keys', () => ({ next: cluster.draw.int(1000, 5000) }));
  return Array.from({ length: count }, () => `cart${numbers.next++}`);
}

/**
 * The preference lists of keys in this cluster, or on a ring of other nodes. Some node must be
 * running.
 */
export function preferenceListsOf(
  cluster: Cluster<LeaderlessContract>,
  keys: readonly string[],
  others?: readonly NodeId[],
): NodeId[][] {
  const coordinator = cluster.nodes.find((node) => isRunning(cluster, node)) as NodeId;
  const lists = others
    ? cluster.invoke(coordinator, 'preferenceLists', keys, others)
    : cluster.invoke(coordinator, 'preferenceLists', keys);
  const nodes = others ?? cluster.nodes;
  return keys.map((key, i) => {
    const list = lists?.[i];
    if (
      Array.isArray(list) &&
      list.length === nodes.length &&
      nodes.every((node) => list.includes(node))
    )
      return [...list];
    return cluster.fail({
      kind: 'contract',
      ruleId: 'not-a-list',
      rule: 'A preference list has every node once (contract, RingLike)',
      evidence: `on a ring of ${nodes.join(', ')}, the list of ${key} is ${JSON.stringify(list)?.slice(0, 120)}`,
      lookAt: 'what happens at the end of the ring, and when a node is met again?',
    });
  });
}

/** Three owners and, in a cluster of five, two fallback nodes. */
type PreferenceList = readonly [NodeId, NodeId, NodeId, NodeId, NodeId];

export function preferenceListOf(
  cluster: Cluster<LeaderlessContract>,
  key: string,
): PreferenceList {
  const cache = cluster.state('places', () => new Map<string, readonly NodeId[] | undefined>());
  if (!cache.has(key)) cache.set(key, preferenceListsOf(cluster, [key])[0]);
  return cache.get(key) as PreferenceList;
}

/** A fresh key with its three owners and the two other nodes, both in random order. */
export function newKey(cluster: Cluster<LeaderlessContract>) {
  const [key = ''] = newKeys(cluster, 1);
  const [a, b, c, ...rest] = preferenceListOf(cluster, key);
  const owners = cluster.draw.shuffle([a, b, c]) as [NodeId, NodeId, NodeId];
  cluster.note(`the owners of ${key} are ${a}, ${b} and ${c}`);
  return { key, owners, others: cluster.draw.shuffle(rest) as [NodeId, NodeId] };
}
