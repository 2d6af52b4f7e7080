/** ReadIndex reads (part E). Each answer is checked when it arrives. */

import { type NodeId, sortNodes } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import type { LogIndex } from '../contract.ts';
import { contactsOf } from './contacts.ts';
import { receivedStateOf } from './received-state.ts';
import { stateMachinesOf } from './state-machines.ts';
import type { RaftCluster } from './types.ts';
import { workloadOf } from './workload.ts';

/** The time limit for a leader that hears a majority. */
export const READ_WITHIN_MS = 1000;
/** The time limit for answering a read on a node that is not, or no longer, the leader. */
export const REFUSE_READS_WITHIN_MS = 1500;

export interface Read {
  readonly node: NodeId;
  readonly atMs: number;
  answer: LogIndex | null | undefined;
}

/** The reads that nodes have been asked for since their last boot, and have not answered. */
const unansweredReadsOf = (cluster: RaftCluster) =>
  cluster.state('raft reads', () => {
    const reads = new Set<Read>();
    cluster.onBoot((node) => {
      for (const pendingRead of reads) if (pendingRead.node === node) reads.delete(pendingRead);
    });
    return reads;
  });

/** Issues a read. A node that is down or paused never hears of it. */
export function issueRead(cluster: RaftCluster, node: NodeId): Read {
  const result: Read = { node, atMs: cluster.nowMs, answer: undefined };
  if (!cluster.isUp(node) || cluster.isPaused(node)) return result;
  const commitIndex = stateMachinesOf(cluster).lastCommandIndex;
  const peersHeardSinceCall = contactsOf(cluster).trackSenders(cluster, node);
  unansweredReadsOf(cluster).add(result);
  cluster.request(node, 'readIndex', [], (outcome) => {
    if (!outcome.ok)
      cluster.fail({
        kind: 'contract',
        ruleId: 'read-not-answered',
        rule: 'readIndex resolves to an index or to null, and does not reject (contract, readIndex)',
        evidence: `readIndex of ${node} rejected with ${outcome.error}${outcome.where}`,
      });
    unansweredReadsOf(cluster).delete(result);
    result.answer = outcome.value;
    if (outcome.value === null) return;
    expectFresh(cluster, node, outcome.value, commitIndex);
    expectQuorumConfirmed(cluster, result, peersHeardSinceCall());
  });
  return result;
}

/** Issues a read to every node that claims to be leader. */
export function readOnLeaders(cluster: RaftCluster): void {
  for (const node of cluster.nodes)
    if (workloadOf(cluster).state(node)?.role === 'leader') issueRead(cluster, node);
}

function expectFresh(cluster: RaftCluster, node: NodeId, answer: LogIndex, commitIndex: LogIndex) {
  cluster.expect(answer >= commitIndex, {
    kind: 'safety',
    ruleId: 'stale-read',
    rule: 'A read sees every command committed before it began (thesis §6.4)',
    evidence: `${node} answered readIndex with ${answer}; index ${commitIndex} was committed before`,
    hint: 'how does this node know, at this moment, that nobody else leads, and what is committed?',
  });
}

/** Unless the node has heard from a majority since the call, its answer is fresh only by luck. */
function expectQuorumConfirmed(
  cluster: RaftCluster,
  { node, atMs }: Read,
  peersHeard: readonly NodeId[],
) {
  if (2 * (peersHeard.length + 1) > cluster.nodes.length || receivedStateOf(cluster).hasCustomRpcs)
    return;
  cluster.fail({
    kind: 'safety',
    ruleId: 'unconfirmed-read',
    about: { nodes: [node] },
    rule: 'A leader answers a read only after a majority has confirmed it since the call (thesis §6.4)',
    evidence: `${node} was asked for a read at ${formatSeconds(atMs)}, and answers with an index at ${formatSeconds(cluster.nowMs)}; ${peersHeard.length === 0 ? 'no message that was sent in between has reached it' : `of the messages that were sent in between, only those of ${sortNodes(peersHeard)} have reached it, in a cluster of ${cluster.nodes.length}`}`,
    hint: 'which replies count for a read, and could their requests have left before it came?',
  });
}

/** Checks that `nodes` answer all their reads, with an index or with null. */
export function expectReadsAnswered(cluster: RaftCluster, nodes: readonly NodeId[]): void {
  const reads = [...unansweredReadsOf(cluster)].filter(({ node }) => nodes.includes(node));
  const firstUnanswered = () => reads.find(({ answer }) => answer === undefined);
  cluster.runUntil(() => firstUnanswered() === undefined, REFUSE_READS_WITHIN_MS);
  const pendingRead = firstUnanswered();
  if (pendingRead === undefined) return;
  cluster.fail({
    kind: 'liveness',
    ruleId: 'read-not-answered',
    rule: 'Every read is answered, with null if its node does not lead (contract, readIndex)',
    evidence: `${pendingRead.node} was asked for a read at ${formatSeconds(pendingRead.atMs)}, and has not answered by ${formatSeconds(cluster.nowMs)}: ${workloadOf(cluster).describe()}`,
    hint: 'what becomes of a read that waits, when its leader steps down or its round is lost?',
  });
}

/** Checks that a read of a leader that hears a majority gets an index, and returns it. */
export function expectReadIndex(cluster: RaftCluster, result: Read): LogIndex {
  const remainingMs = Math.max(0, result.atMs + READ_WITHIN_MS - cluster.nowMs);
  cluster.runUntil(() => result.answer !== undefined, remainingMs);
  if (typeof result.answer === 'number') return result.answer;
  return cluster.fail({
    kind: 'liveness',
    ruleId: 'no-read',
    rule: 'A leader in touch with a majority answers readIndex (thesis §6.4)',
    evidence: `${result.node} was asked for a read at ${formatSeconds(result.atMs)}, and ${result.answer === null ? 'answered null' : 'has not answered within 1 s'}`,
  });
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
  cluster.expect(
    cluster.runUntil(() => workload.appliedUpTo(leader) >= answer, READ_WITHIN_MS),
    {
      ruleId: 'read-never-served',
      rule: 'A state machine gets to the index that a read was answered with (contract, readIndex)',
      evidence: `${leader} answered readIndex with ${answer}; 1 s later it has applied ${workload.appliedUpTo(leader)}: ${workload.describe(nodes)}`,
      hint: 'which indexes will certainly be applied?',
    },
  );
}
