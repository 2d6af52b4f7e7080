/** Stages a vote reply with a higher term that arrives after its sender has been removed. */
import type { NodeId, WireMessage } from 'faultlab';
import { without } from '../../kit/nodes.ts';
import { PROGRESS_WITHIN_MS } from './limits.ts';
import { observationsOf } from './observations.ts';
import { operatorOf } from './operator.ts';
import { expectLeaderRetained } from './stability.ts';
import { drawFollower, leadersOf, usesPreVote, votersOnly } from './steps.ts';
import type { RaftCluster } from './types.ts';

export interface LateVoteCase {
  readonly delayMs: number;
  /** How many servers get a late reply. Of two, one is a follower by then. */
  readonly candidateCount: 1 | 2;
}

/** The short delay is for programs with a short RPC timeout. */
export const LATE_VOTE_CASES: readonly LateVoteCase[] = [
  { delayMs: 180, candidateCount: 1 },
  { delayMs: 800, candidateCount: 2 },
];

/** A server this many terms ahead is still ahead after the next election, even a split vote. */
const TERMS_AHEAD = 3;

const isVote = ({ method }: WireMessage) => method === 'preVote' || method === 'requestVote';
const termOf = (cluster: RaftCluster, node: NodeId) =>
  observationsOf(cluster).states.get(node)?.term ?? 0;

/** Lets a follower raise its term unnoticed, and leaves the cluster without a leader. */
function raiseTerm(cluster: RaftCluster, follower: NodeId, leader: NodeId): void {
  const targetTerm = termOf(cluster, leader) + TERMS_AHEAD;
  const hasPreVote = usesPreVote(cluster);
  cluster.note(`${follower} campaigns again and again, and each requestVote is lost`);
  cluster.filter(({ kind, method, from, to }) => {
    const caller = kind === 'request' ? from : to;
    // With pre-vote, the others grant one only while they hear no leader. Without pre-vote, they
    // must keep hearing the leader, or they would raise their terms too.
    const isDelivered = hasPreVote
      ? method === 'preVote' && caller === follower
      : from !== follower && to !== follower;
    return isDelivered ? undefined : 'drop';
  });
  cluster.runUntil(() => termOf(cluster, follower) >= targetTerm, PROGRESS_WITHIN_MS);
  cluster.crash(leader);
  cluster.restart(leader);
}

/**
 * Drops every message from `voter` except its first vote reply of each kind to each candidate,
 * which is delayed. Nobody is elected until `candidateCount` servers have requested its vote.
 */
function delayVoteReplies(cluster: RaftCluster, voter: NodeId, lateVote: LateVoteCase): void {
  const candidates = new Set<NodeId>();
  const delayedReplies = new Set<string>();
  const haveAllAsked = () => candidates.size >= lateVote.candidateCount;
  cluster.note(
    `${voter} is in term ${termOf(cluster, voter)}, and its vote replies are ${lateVote.delayMs} ms late`,
  );
  cluster.filter((message) => {
    const { kind, method, from, to } = message;
    if (from !== voter) {
      if (kind === 'request' && isVote(message)) candidates.add(from);
      return to === voter || haveAllAsked() ? undefined : 'drop';
    }
    const replyId = `${method} ${to}`;
    if (kind !== 'reply' || !isVote(message) || delayedReplies.has(replyId)) return 'drop';
    delayedReplies.add(replyId);
    return lateVote.delayMs;
  });
  cluster.runUntil(() => leadersOf(cluster).length > 0, PROGRESS_WITHIN_MS);
  cluster.filter(({ from }) => (from === voter ? 'drop' : undefined));
}

export function runLateVoteReply(cluster: RaftCluster, lateVote: LateVoteCase): void {
  const operator = operatorOf(cluster);
  const firstLeader = operator.commit();
  const removedNode = drawFollower(cluster, firstLeader);
  const voters = without(operator.initialVoters, removedNode);
  raiseTerm(cluster, removedNode, firstLeader);
  delayVoteReplies(cluster, removedNode, lateVote);
  const leader = operator.change(votersOnly(voters), without(cluster.nodes, removedNode));
  cluster.filter(undefined);
  cluster.note(`${removedNode} has been removed, and no more messages are lost`);
  // A reply that came before the change was finished may still depose the leader.
  if (voters.every((voter) => termOf(cluster, voter) === termOf(cluster, leader)))
    expectLeaderRetained(cluster, leader);
  operator.commit();
}
