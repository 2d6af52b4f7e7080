/** Helpers for selecting nodes. */
import type { Cluster, NodeId } from 'faultlab';

/** All of `nodes` except the `excluded` ones. */
export const without = (nodes: readonly NodeId[], ...excluded: readonly NodeId[]): NodeId[] =>
  nodes.filter((node) => !excluded.includes(node));

/** The fields that `inspect()` returns on every node that runs Raft. */
interface RaftStatus {
  readonly role: 'follower' | 'candidate' | 'leader';
  readonly term: number;
}

/** The running leader of the highest term among `nodes`, by the `role` and `term` of `inspect()`. */
export function leaderAmong(
  cluster: Cluster,
  nodes: readonly NodeId[],
  isBelieved: (node: NodeId, term: number) => boolean = () => true,
): NodeId | undefined {
  let leader: { readonly node: NodeId; readonly term: number } | undefined;
  for (const node of nodes) {
    if (!cluster.isUp(node) || cluster.isPaused(node)) continue;
    const { role, term = 0 } = (cluster.inspect(node) ?? {}) as Partial<RaftStatus>;
    if (role === 'leader' && term > (leader?.term ?? -1) && isBelieved(node, term))
      leader = { node, term };
  }
  return leader?.node;
}
