/** Chooses the hint for a cluster that elects no leader or commits nothing, from its messages. */

import { formatList, type NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { membersOf } from '../checks/members.ts';
import { type Campaign, lastCoveredIndexOf, MessageHistory } from '../checks/message-history.ts';
import type { RaftCluster } from '../checks/types.ts';
import type { LogIndex } from '../contract.ts';

/** A node that has done nothing for this long is considered stuck. */
const STUCK_AFTER_MS = 1000;

const stateOf = (cluster: RaftCluster, node: NodeId) => cluster.inspect(node);

/** The hint for `nodes`, none of which has been elected. */
export function noLeaderHint(cluster: RaftCluster, nodes: readonly NodeId[]): string {
  const campaigns = nodes.flatMap((node) => {
    const last = MessageHistory.of(cluster)?.campaigns.get(node);
    return last !== undefined && last.atMs > cluster.nowMs - STUCK_AFTER_MS
      ? [{ node, ...last }]
      : [];
  });
  if (campaigns.length === 0)
    return 'nobody has asked for a vote for a second: what starts an election, and what puts it off? (§5.2)';
  const allRefusals = campaigns.flatMap(refusalsOf);
  const higherTermRefusal = allRefusals.find(
    ({ node, term }) => (stateOf(cluster, node)?.term ?? 0) < term,
  );
  if (higherTermRefusal !== undefined)
    return `${higherTermRefusal.voter} refuses ${higherTermRefusal.node}, as it is in term ${higherTermRefusal.term}: what does ${higherTermRefusal.node} learn from a higher term in a reply? (§5.1)`;
  const idleNode = nodes.find((node) => campaigns.every((campaign) => campaign.node !== node));
  const [firstRefusal] = allRefusals;
  if (firstRefusal !== undefined && idleNode !== undefined)
    return `${firstRefusal.voter} refuses ${firstRefusal.node}, and ${idleNode} asks for no vote itself: what puts its election off? (§5.2)`;
  const splitVoteCampaigns = campaigns.filter(({ method, args }) => {
    const isSameElection = (other: Campaign) =>
      other.method === method && other.args.term === args.term;
    return method === 'requestVote' && campaigns.filter(isSameElection).length > 1;
  });
  if (splitVoteCampaigns.length > 1)
    return `${formatList(splitVoteCampaigns.map(({ node }) => node))} ask for votes in the same term, and vote for themselves: how long does each wait before it tries again? (§5.2)`;
  if (firstRefusal?.method === 'preVote')
    return `${firstRefusal.voter} would not vote for ${firstRefusal.node}: does a term, a log, or the time since it heard a leader speak against ${firstRefusal.node}?`;
  if (firstRefusal !== undefined)
    return `${firstRefusal.voter} refuses ${firstRefusal.node}: which of the terms, earlier votes and logs that it compares speaks against ${firstRefusal.node}?`;
  return 'who starts an election, who refuses its vote, and what resets the election timer?';
}

function refusalsOf({ node, method, refusals }: Campaign & { readonly node: NodeId }) {
  return [...refusals].map(([voter, term]) => ({ node, method, voter, term }));
}

/** The hint for an entry of `leader` that some of `nodes` have not applied. */
export function notAppliedHint(
  cluster: RaftCluster,
  { leader, index }: { leader: NodeId; index: LogIndex },
  nodes: readonly NodeId[],
): string {
  const silentNode = nodes.find((node) => cluster.describeSilence(node) !== '');
  if (silentNode !== undefined)
    return `what has ${silentNode} been waiting for since it sent its last message?`;
  const termOf = (node: NodeId) => stateOf(cluster, node)?.term ?? 0;
  const higherTermNode = nodes.find((node) => termOf(node) > termOf(leader));
  if (higherTermNode !== undefined)
    return `${leader} leads term ${termOf(leader)} while ${higherTermNode} is in term ${termOf(higherTermNode)}: where does a leader learn of a higher term? (§5.1)`;
  if (cluster.faultCount('refused') > 0)
    return `a call of ${leader} was refused: what was wrong with it, and what becomes of the error?`;
  const others = nodes.filter((node) => node !== leader);
  const holders = others.filter((node) => {
    const last = MessageHistory.of(cluster)?.lastAnsweredAppend(leader, node);
    return last?.reply.success === true && lastCoveredIndexOf(last.args) >= index;
  });
  const isCommitted = (stateOf(cluster, leader)?.commitIndex ?? 0) >= index;
  if (!isCommitted && 2 * (holders.length + 1) > membersOf(cluster).length)
    return `a majority has confirmed index ${index}: is ${leader} waiting for its own disk, or for an entry of its own term?`;
  const laggingFollower = others.find((node) =>
    isCommitted ? (stateOf(cluster, node)?.lastApplied ?? 0) < index : !holders.includes(node),
  );
  return laggingFollower === undefined
    ? 'what is the leader waiting for: a reply, its own disk, or an entry of its own term?'
    : laggingFollowerHint(cluster, { leader, index }, laggingFollower);
}

function laggingFollowerHint(
  cluster: RaftCluster,
  { leader, index }: { leader: NodeId; index: LogIndex },
  node: NodeId,
): string {
  const last = MessageHistory.of(cluster)?.lastAnsweredAppend(leader, node);
  if (last === undefined || last.atMs < cluster.nowMs - STUCK_AFTER_MS)
    return `${node} has answered no AppendEntries of ${leader} for a second: what does ${leader} send to it, and when?`;
  const { args, reply } = last;
  const confirmedMs = MessageHistory.of(cluster)?.confirmedBeforeCrashMs(
    node,
    args.term,
    args.prevLogIndex,
  );
  if (!reply.success && confirmedMs !== undefined)
    return `${node} had confirmed index ${args.prevLogIndex} by ${formatSeconds(confirmedMs)}, and does not have it since its crash: was it on the disk when the reply left?`;
  if (!reply.success)
    return `${node} refuses what comes after index ${args.prevLogIndex}: where does ${leader} go on after a refusal? (§5.3)`;
  const endIndex = lastCoveredIndexOf(args);
  if (endIndex < index)
    return `${node} confirms its log up to index ${endIndex}, and ${leader} sends nothing after it: up to where does ${leader} believe that ${node} has the log?`;
  if (args.leaderCommit >= index)
    return `${node} has the entry, and was told leaderCommit ${args.leaderCommit}: what keeps its own commitIndex back?`;
  return `${node} has the entry: when does ${leader} tell it that the entry is committed?`;
}
