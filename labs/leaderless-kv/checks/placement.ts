/**
 * Key placement. Scenarios ask the submission's own ring, and choose keys and fault targets from
 * its answer.
 */

import type { NodeId } from 'faultlab';
import { OWNERS } from '../contract.ts';
import { clauses } from './clauses.ts';
import { formatText } from './texts.ts';
import type { LeaderlessCluster } from './types.ts';

/** In a cluster of five, about one key in ten has a given set of owners. */
const CANDIDATES_PER_KEY = 12;

export const isRunning = (cluster: LeaderlessCluster, node: NodeId) =>
  cluster.isUp(node) && !cluster.isPaused(node);

/** Fresh keys. No key is a substring of another. */
export function newKeys(cluster: LeaderlessCluster, count: number): string[] {
  const counter = cluster.state('keys', () => ({ next: cluster.rng.int(1000, 5000) }));
  return Array.from({ length: count }, () => `cart${counter.next++}`);
}

/**
 * The preference lists of keys in this cluster, or on a ring of other nodes. Some node must be
 * running.
 */
export function preferenceListsOf(
  cluster: LeaderlessCluster,
  keys: readonly string[],
  ringNodes?: readonly NodeId[],
): NodeId[][] {
  const coordinator = cluster.nodes.find((node) => isRunning(cluster, node)) as NodeId;
  const lists = ringNodes
    ? cluster.invoke(coordinator, 'preferenceLists', keys, ringNodes)
    : cluster.invoke(coordinator, 'preferenceLists', keys);
  const nodes = ringNodes ?? cluster.nodes;
  return keys.map((key, i) => {
    const list = lists?.[i];
    if (
      Array.isArray(list) &&
      list.length === nodes.length &&
      nodes.every((node) => list.includes(node))
    )
      return [...list];
    return cluster.violate(
      clauses.notAList,
      `on a ring of ${nodes.join(', ')}, the list of ${formatText(key)} is ${JSON.stringify(list)?.slice(0, 120)}`,
    );
  });
}

/** Three owners and, in a cluster of five, two stand-ins. */
type PreferenceList = readonly [NodeId, NodeId, NodeId, NodeId, NodeId];

export function preferenceListOf(cluster: LeaderlessCluster, key: string): PreferenceList {
  const cache = cluster.state('places', () => new Map<string, readonly NodeId[] | undefined>());
  if (!cache.has(key)) cache.set(key, preferenceListsOf(cluster, [key])[0]);
  return cache.get(key) as PreferenceList;
}

export const ownersOf = (cluster: LeaderlessCluster, key: string): NodeId[] =>
  preferenceListOf(cluster, key).slice(0, OWNERS);

/** Up to `count` fresh keys that these nodes own. Fewer are found if the nodes share few keys. */
export function newKeysOwnedBy(
  cluster: LeaderlessCluster,
  owners: readonly NodeId[],
  count: number,
): string[] {
  const keys = newKeys(cluster, CANDIDATES_PER_KEY * Math.max(count, 10));
  const lists = preferenceListsOf(cluster, keys);
  return keys
    .filter((_, i) => lists[i]?.slice(0, OWNERS).every((node) => owners.includes(node)))
    .slice(0, count);
}

/** A fresh key with its three owners and the two other nodes, both in random order. */
export function newKey(cluster: LeaderlessCluster, textOf = (tag: string) => tag) {
  const [key = ''] = newKeys(cluster, 1).map(textOf);
  const [a, b, c, ...rest] = preferenceListOf(cluster, key);
  const owners = cluster.rng.shuffle([a, b, c]) as [NodeId, NodeId, NodeId];
  cluster.note(`the owners of ${formatText(key)} are ${a}, ${b} and ${c}`);
  return { key, owners, fallbacks: cluster.rng.shuffle(rest) as [NodeId, NodeId] };
}
