/**
 * Leadership checks: a leader is elected, all nodes follow it, and it stays or steps down as
 * required.
 */

import { type NodeId, sortNodes } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { without } from '../../kit/nodes.ts';
import { MessageHistory } from './message-history.ts';
import type { RaftCluster } from './types.ts';
import { ELECTION_WITHIN_MS, raft } from './workload.ts';

export const FOLLOW_WITHIN_MS = 500;
export const STEP_DOWN_WITHIN_MS = 3000;
/** The limit for three idle nodes. */
export const REQUESTS_PER_SECOND_MAX = 100;

/** Whether the submission implements part E. Without pre-votes, leaders need not be stable. */
export const usesPreVote = (cluster: RaftCluster) => cluster.count('requests', 'preVote') > 0;

function isFollowed(cluster: RaftCluster, leader: NodeId, term: number, among: readonly NodeId[]) {
  return without(among, leader).every((node) => {
    const state = raft(cluster).state(node);
    return state?.term === term && state.role === 'follower';
  });
}

const NOT_FOLLOWED = {
  ruleId: 'not-followed',
  rule: 'A leader makes itself known, and all others follow it (Raft §5.2)',
};

/** Checks that all other nodes follow the leader within half a second. */
export function expectFollowed(
  cluster: RaftCluster,
  leader: NodeId,
  among: readonly NodeId[] = cluster.nodes,
): void {
  const workload = raft(cluster);
  const term = workload.termOf(leader);
  cluster.expect(
    cluster.runUntil(() => isFollowed(cluster, leader, term, among), FOLLOW_WITHIN_MS),
    {
      ...NOT_FOLLOWED,
      evidence: `${leader} leads term ${term}; half a second later: ${workload.describe(among)}`,
    },
  );
}

/** Waits for a leader whom all of `among` follow. A leader from before may be deposed first. */
export function expectAgreedLeader(
  cluster: RaftCluster,
  among: readonly NodeId[],
  withinMs: number,
): NodeId {
  const workload = raft(cluster);
  const sinceMs = cluster.nowMs;
  const isAgreed = () => {
    const leader = workload.leader(among);
    return leader !== undefined && isFollowed(cluster, leader, workload.termOf(leader), among);
  };
  const hasAgreed = cluster.runUntil(isAgreed, withinMs + FOLLOW_WITHIN_MS);
  const leader = workload.leader(among) ?? workload.failWithoutLeader(among, sinceMs);
  cluster.expect(hasAgreed, {
    ...NOT_FOLLOWED,
    evidence: `${sortNodes(among)} are connected since ${formatSeconds(sinceMs)}; at ${formatSeconds(cluster.nowMs)}: ${workload.describe(among)}`,
    lookAt:
      'what does a node do when it sees a higher term, or the leader of its own? (§5.1, §5.2)',
  });
  return leader;
}

/**
 * Checks that an idle cluster without faults keeps its leader, and stays within the message limit.
 */
export function expectSteadyState(cluster: RaftCluster, watchMs: number): void {
  const workload = raft(cluster);
  const term = workload.termOf(workload.elect());
  const before = cluster.count('requests');
  cluster.run(watchMs);
  const perSecond = (1000 * (cluster.count('requests') - before)) / watchMs;
  const after = workload.termOf(workload.elect());
  cluster.expect(after === term, {
    ruleId: 'needless-election',
    rule: 'A leader that is heard stays leader (Raft §5.2)',
    evidence: `term ${term} became ${after} within ${watchMs / 1000} s without any fault; ${workload.describe()}`,
  });
  if (cluster.nodes.length !== 3 || perSecond <= REQUESTS_PER_SECOND_MAX) return;
  // A short watch may have seen the end of a catch-up, or one heartbeat too many.
  if (watchMs < LONG_WATCH_MS) expectSteadyState(cluster, LONG_WATCH_MS);
  else
    cluster.fail({
      kind: 'contract',
      ruleId: 'too-many-messages',
      rule: 'An idle cluster of three sends at most 100 requests a second (handout, The contract)',
      evidence: `${Math.round(perSecond)} requests a second, with nothing to do`,
    });
}

export const LONG_WATCH_MS = 3000;

/** Checks that each of `unreachable`, which get no messages, campaigns unless it leads. */
export function expectCampaigns(cluster: RaftCluster, unreachable: readonly NodeId[]): void {
  const workload = raft(cluster);
  const sinceMs = cluster.nowMs;
  const isIdle = (node: NodeId) =>
    (MessageHistory.of(cluster)?.campaigns.get(node)?.atMs ?? -1) < sinceMs &&
    workload.state(node)?.role !== 'leader';
  const waiting = cluster.nodes.length === 1 ? [] : unreachable.filter(isIdle);
  if (cluster.runUntil(() => !waiting.some(isIdle), ELECTION_WITHIN_MS)) return;
  const idle = waiting.filter(isIdle);
  cluster.fail({
    kind: 'liveness',
    ruleId: 'no-campaign',
    about: { nodes: idle },
    rule: 'A node that hears no leader asks for votes, again and again (Raft §5.2)',
    evidence: `${sortNodes(idle)} heard nobody from ${formatSeconds(sinceMs)} to ${formatSeconds(cluster.nowMs)}, and asked for no vote: ${workload.describe(idle)}`,
    lookAt:
      'is the election timer running after every step of a node that does not lead, and how long?',
  });
}

/** Checks that none of `cutOff`, which hear no majority, goes on leading. */
export function expectSteppedDown(cluster: RaftCluster, cutOff: readonly NodeId[]): void {
  const workload = raft(cluster);
  const hasSteppedDown = cluster.runUntil(() => !workload.leader(cutOff), STEP_DOWN_WITHIN_MS);
  cluster.expect(hasSteppedDown, {
    ruleId: 'deaf-leader',
    rule: 'A leader without answers from a majority steps down (check-quorum, thesis §6.2)',
    evidence: `${workload.leader(cutOff)} heard no majority for 3 s: ${workload.describe()}`,
    lookAt: 'how does a leader notice that no majority answers it?',
  });
}

/** Checks that the leader of `term` still leads, though `what` has happened. */
export function expectUndisturbed(
  cluster: RaftCluster,
  { leader, term }: { readonly leader: NodeId; readonly term: number },
  what: string,
): void {
  const workload = raft(cluster);
  cluster.expect(workload.leader() === leader && workload.termOf(leader) === term, {
    ruleId: 'disturbed',
    rule: 'A leader that a majority hears stays leader (thesis §4.2.3, §6.2, §9.6)',
    evidence: `${leader} led term ${term}, and ${what}; now: ${workload.describe()}`,
    lookAt: 'who began the next term, and why did the leader resign, or another node help?',
  });
}
