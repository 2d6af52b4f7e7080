/** All members of the cluster, including those that are down. Majorities are counted among them. */
import type { Cluster, NodeId } from 'faultlab';

const MEMBERS = 'raft members';

export const membersOf = (run: Pick<Cluster, 'state'>, nodes: readonly NodeId[] = []) =>
  run.state<readonly NodeId[]>(MEMBERS, () => nodes);
