/**
 * Decides which nodes must make progress while faults persist, by the handout's definition of
 * "connected".
 */

import type { Connectivity, NodeId } from 'faultlab';
import { without } from '../../kit/nodes.ts';
import { ledgerOf } from './ledger.ts';
import type { PaxosCluster } from './types.ts';

/**
 * Those of these proposers or replicas that exchange messages with a majority of the acceptors.
 * There are none if another reaches one of their acceptors, as it could preempt them for ever.
 */
export function connectedAmong(
  cluster: PaxosCluster,
  { running, reaches, areConnected }: Connectivity,
  nodes: readonly NodeId[],
): NodeId[] {
  const { acceptors, majority } = ledgerOf(cluster);
  const acceptorsOf = (node: NodeId) => acceptors.filter((other) => areConnected(node, other));
  const connected = nodes.filter((node) => acceptorsOf(node).length >= majority);
  const inUse = connected.flatMap(acceptorsOf);
  const canBePreempted = without(nodes, ...connected).some(
    (other) => running.includes(other) && inUse.some((acceptor) => reaches(other, acceptor)),
  );
  return canBePreempted ? [] : connected;
}

/**
 * The connected replicas, and the stranded ones, which have lost the acceptors but talk to all of
 * them. Returns undefined if no progress is required.
 */
export function replicaGroups(cluster: PaxosCluster, connectivity: Connectivity) {
  const { running, reaches, areConnected } = connectivity;
  const { replicas } = ledgerOf(cluster);
  const connected = connectedAmong(cluster, connectivity, replicas);
  const stranded = without(replicas, ...connected).filter(
    (other) => running.includes(other) && connected.some((node) => reaches(other, node)),
  );
  const talksToAll = (node: NodeId) =>
    without(connected, node).every((other) => areConnected(node, other));
  const isProgressRequired = connected.length > 0 && [...connected, ...stranded].every(talksToAll);
  return isProgressRequired ? { connected, stranded } : undefined;
}
