/**
 * Steps that scenarios share. They steer a cluster through its network and clocks alone, so they
 * work for any implementation.
 */

import { type MessageSelector, type NodeId, sortNodes } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { without } from '../../kit/nodes.ts';
import type { AppendEntriesArgs } from '../contract.ts';
import { clauses } from './clauses.ts';
import { STEP_DOWN_WITHIN_MS } from './limits.ts';
import type { RaftCluster, RaftContract, RaftMessage } from './types.ts';
import { workloadOf } from './workload.ts';

/** The clock rate of the other nodes. It is not 0, because their leader lease must still expire. */
const SLOW_CLOCK_RATE = 0.25;
const MAKE_LEADER_WITHIN_MS = 8000;

/**
 * Makes `node` leader of `connectedNodes`, and isolates the rest. Meanwhile the other nodes' clocks
 * run slowly, so that they rarely time out, and their campaigns are dropped. They still decide by
 * their own rules whether to vote for `node`. Earlier faults of messages end, and
 * `lostMessages` are lost from now on.
 */
export function makeLeader(
  cluster: RaftCluster,
  node: NodeId,
  connectedNodes: readonly NodeId[] = cluster.nodes,
  lostMessages?: MessageSelector<RaftContract>,
): void {
  const workload = workloadOf(cluster);
  const others = connectedNodes.filter((id) => id !== node);
  for (const other of others) cluster.clockRate(other, SLOW_CLOCK_RATE);
  cluster.endMessageFaults();
  if (lostMessages !== undefined) cluster.drop(lostMessages);
  const silence = dropCampaignsOf(cluster, without(cluster.nodes, node));
  // A stale leader, whose term the others have left behind, does not count.
  const isLeader = () =>
    workload.leader(connectedNodes) === node &&
    connectedNodes.every((id) => workload.termOf(id) <= workload.termOf(node));
  const otherLeader = workload.leader(others);
  const voters = connectedNodes.filter((id) => id !== otherLeader);
  cluster.partition(voters);
  if (otherLeader !== undefined && 2 * voters.length <= cluster.nodes.length && !isLeader()) {
    // Its vote is needed. By then it has resigned, or `node` has campaigned past its term.
    cluster.clockRate(otherLeader, 1);
    cluster.runUntil(() => workload.leader([otherLeader]) === undefined, STEP_DOWN_WITHIN_MS);
    cluster.clockRate(otherLeader, SLOW_CLOCK_RATE);
    cluster.partition(connectedNodes);
  }
  const { nowMs } = cluster;
  if (!cluster.runUntil(isLeader, MAKE_LEADER_WITHIN_MS)) {
    const isElected = workload.leader(connectedNodes) === node;
    cluster.check(
      !isElected,
      clauses.notFollowed,
      `${node} leads term ${workload.termOf(node)}, and has not learnt by ${formatSeconds(cluster.nowMs)} that others are in a later one: ${workload.describe(connectedNodes)}`,
    );
    const symptom = `${node}, the only candidate that ${sortNodes(others)} can hear, is not elected`;
    workload.failWithoutLeader(connectedNodes, nowMs, symptom);
  }
  for (const other of others) cluster.clockRate(other, 1);
  cluster.partition(connectedNodes);
  silence.end();
}

/** The highest index that a message carries; 0 for a heartbeat. */
export function lastEntryIndexOfMessage(m: RaftMessage): number {
  return m.kind === 'request' && m.method === 'appendEntries' ? lastEntryIndexOf(m.body) : 0;
}

export const lastEntryIndexOf = ({ prevLogIndex, entries }: AppendEntriesArgs) =>
  entries.length === 0 ? 0 : prevLogIndex + entries.length;

/** Crashes a node and restarts it at once, before the others can notice that it was down. */
export function bounce(cluster: RaftCluster, node: NodeId): void {
  cluster.crash(node);
  cluster.restart(node);
}

/** Makes `node` the leader, and commits one command on all nodes. */
export function electAndCommit(cluster: RaftCluster, node: NodeId): void {
  makeLeader(cluster, node);
  workloadOf(cluster).commit();
}

export const firstFollowerOf = (cluster: RaftCluster, leader: NodeId) =>
  without(cluster.nodes, leader)[0] as NodeId;

/** Keeps `from` from asking for votes or pre-votes. */
export const dropCampaignsOf = (cluster: RaftCluster, from: NodeId | readonly NodeId[]) =>
  cluster.drop({ request: ['requestVote', 'preVote'], from });

/** The AppendEntries that carry an entry beyond `index` to `to`. Heartbeats are not among them. */
export const entriesTo = (to: NodeId | readonly NodeId[], index = 0) => ({
  to,
  where: (m: RaftMessage) => lastEntryIndexOfMessage(m) > index,
  label: `entries ${index === 0 ? '' : `after index ${index} `}to ${to}`,
});
