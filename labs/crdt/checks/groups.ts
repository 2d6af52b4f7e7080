/** Parts B and D: the groups of nodes that must make progress. */
import { type Cluster, type Connectivity, type NodeId, sortNodes } from 'faultlab';

export const runningNodes = (cluster: Cluster): NodeId[] =>
  cluster.nodes.filter((node) => cluster.isUp(node) && !cluster.isPaused(node));

const isJoiningNode = (node: NodeId) => node.startsWith('j');

/**
 * Cliques of at least two connected nodes. One is grown from each running node, so they may
 * overlap. None is grown from a newcomer, as newcomers do not know each other.
 */
export function connectedGroups({ running, areConnected }: Connectivity): NodeId[][] {
  const groups = running
    .filter((node) => !isJoiningNode(node))
    .map((first) => {
      const group = [first];
      for (const node of running)
        if (node !== first && group.every((member) => areConnected(member, node))) group.push(node);
      return group.sort();
    })
    .filter((group) => group.length > 1);
  return [...new Map(groups.map((group) => [String(group), group])).values()];
}

/** `all`, `all but g4`, or the names of the members. */
export function describeGroup({ nodes }: Cluster, group: readonly NodeId[]): string {
  const others = nodes.filter((node) => !group.includes(node));
  if (others.length === 0) return 'all';
  return others.length === 1 && group.length > 2 ? `all but ${others}` : sortNodes(group).join(',');
}
