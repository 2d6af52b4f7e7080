/** ReadIndex reads (part E). Each answer is checked when it arrives. */

import { driverOf, type NodeId, sortNodes } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import type { LogIndex, RaftState } from '../contract.ts';
import { clauses } from './clauses.ts';
import { contactsOf } from './contacts.ts';
import { READ_WITHIN_MS, REFUSE_READS_WITHIN_MS } from './limits.ts';
import { loneNodeHint } from './liveness-hints.ts';
import { receivedStateOf } from './received-state.ts';
import { stateMachinesOf } from './state-machines.ts';
import type { RaftCluster } from './types.ts';
import { workloadOf } from './workload.ts';

export interface Read {
  readonly node: NodeId;
  readonly atMs: number;
  answer: LogIndex | null | undefined;
}

/** Issues a read. A node that is down or paused never hears of it. */
export function issueRead(cluster: RaftCluster, node: NodeId): Read {
  const result: Read = { node, atMs: cluster.nowMs, answer: undefined };
  if (!cluster.isUp(node) || cluster.isPaused(node)) return result;
  const commitIndex = stateMachinesOf(cluster).lastCommandIndex;
  const peersHeardSinceCall = contactsOf(cluster).trackSenders(cluster, node);
  const stateAtCall = workloadOf(cluster).state(node);
  driverOf(cluster).start(node, function* (server) {
    const outcome = yield* server.attempt('readIndex');
    if (!outcome.ok)
      return cluster.violate(
        clauses.readNotAnswered,
        `readIndex of ${node} rejected with ${outcome.error}${outcome.where}`,
        { hint: 'what throws here, and what should the read resolve to?' },
      );
    result.answer = outcome.value;
    if (outcome.value === null) return;
    cluster.check(
      outcome.value >= commitIndex,
      clauses.staleRead,
      `${node} answered readIndex with ${outcome.value}; index ${commitIndex} was committed before`,
      { about: { indices: [commitIndex] } },
    );
    expectQuorumConfirmed(cluster, result, peersHeardSinceCall());
    if (stateAtCall) cluster.after(0, () => expectOnlyCommandsAdded(cluster, result, stateAtCall));
  });
  return result;
}

/** Once a leader has committed a command of its term, a read is no reason for an entry. */
function expectOnlyCommandsAdded(
  cluster: RaftCluster,
  { node, atMs }: Read,
  { term, commitIndex, lastLogIndex }: RaftState,
): void {
  const workload = workloadOf(cluster);
  const state = workload.state(node);
  if (state?.term !== term || !workload.hasCommandAt(term, commitIndex)) return;
  for (let index = lastLogIndex + 1; index <= state.lastLogIndex; index++) {
    if (workload.hasCommandAt(term, index)) continue;
    cluster.violate(
      clauses.readWrites,
      `${node} was asked for a read at ${formatSeconds(atMs)}; before it answered, it added entry ${index} to its log, which is no command`,
      { about: { nodes: [node], sinceMs: atMs } },
    );
  }
}

/** Issues a read to every node that claims to be leader. */
export function readOnLeaders(cluster: RaftCluster): void {
  for (const node of cluster.nodes)
    if (workloadOf(cluster).state(node)?.role === 'leader') issueRead(cluster, node);
}

/** Unless the node has heard from a majority since the call, its answer is fresh only by luck. */
function expectQuorumConfirmed(
  cluster: RaftCluster,
  { node, atMs }: Read,
  peersHeard: readonly NodeId[],
) {
  if (2 * (peersHeard.length + 1) > cluster.nodes.length || receivedStateOf(cluster).hasCustomRpcs)
    return;
  cluster.violate(
    clauses.unconfirmedRead,
    `${node} was asked for a read at ${formatSeconds(atMs)}, and answers with an index at ${formatSeconds(cluster.nowMs)}; ${peersHeard.length === 0 ? 'no message that was sent in between has reached it' : `of the messages that were sent in between, only those of ${sortNodes(peersHeard)} have reached it, in a cluster of ${cluster.nodes.length}`}`,
    { about: { nodes: [node] } },
  );
}

/** Checks that `nodes` answer all their reads, with an index or with null. */
export function expectReadsAnswered(cluster: RaftCluster, nodes: readonly NodeId[]): void {
  const reads = driverOf(cluster).tasks.filter(({ node }) => nodes.includes(node));
  const firstUnanswered = () => reads.find(({ status }) => status === 'running');
  cluster.runUntil(() => firstUnanswered() === undefined, REFUSE_READS_WITHIN_MS);
  const pendingRead = firstUnanswered();
  if (pendingRead === undefined) return;
  cluster.violate(
    clauses.readNotAnswered,
    `${pendingRead.node} was asked for a read at ${formatSeconds(pendingRead.activeAtMs)}, and has not answered by ${formatSeconds(cluster.nowMs)}: ${workloadOf(cluster).describe()}`,
    { hint: loneNodeHint(cluster, 'a read') },
  );
}

/** Checks that a read of a leader that hears a majority gets an index, and returns it. */
export function expectReadIndex(cluster: RaftCluster, result: Read): LogIndex {
  const remainingMs = Math.max(0, result.atMs + READ_WITHIN_MS - cluster.nowMs);
  cluster.runUntil(() => result.answer !== undefined, remainingMs);
  if (typeof result.answer === 'number') return result.answer;
  return cluster.violate(
    clauses.noRead,
    `${result.node} was asked for a read at ${formatSeconds(result.atMs)}, and ${result.answer === null ? 'answered null' : 'has not answered within 1 s'}`,
    { hint: loneNodeHint(cluster, 'a read') },
  );
}

/**
 * The leader among `nodes` must answer overlapping reads with indexes that it then applies. Without
 * this check, a submission that never answers would pass as safe.
 */
export function expectReadServed(
  cluster: RaftCluster,
  nodes: readonly NodeId[] = cluster.nodes,
): void {
  const workload = workloadOf(cluster);
  const { leader } = workload.commit({ nodes });
  const reads = [0, 2, 0].map((gapMs) => {
    const result = issueRead(cluster, leader);
    cluster.run(gapMs);
    return result;
  });
  const answer = Math.max(...reads.map((result) => expectReadIndex(cluster, result)));
  cluster.check(
    cluster.runUntil(() => workload.appliedUpTo(leader) >= answer, READ_WITHIN_MS),
    clauses.readNeverServed,
    `${leader} answered readIndex with ${answer}; 1 s later it has applied ${workload.appliedUpTo(leader)}: ${workload.describe(nodes)}`,
    { about: { indices: [answer] } },
  );
}
