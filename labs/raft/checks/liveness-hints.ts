/**
 * Chooses the hint for a cluster that elects no leader or commits nothing. Each hint begins with
 * what the messages show. Where they show nothing, there is none, and the rule's own hint is used.
 */

import { formatList, type NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import type { RequestVoteArgs } from '../contract.ts';
import { acknowledgedStateOf } from './acknowledged-state.ts';
import { MessageHistory } from './message-history.ts';
import { lastPositionOf } from './messages.ts';
import type { AcceptedProposal } from './proposals.ts';
import { stateMachinesOf } from './state-machines.ts';
import type { RaftCluster } from './types.ts';

type Hint = string | undefined;

/** A node that has done nothing for this long is considered stuck. */
const STUCK_AFTER_MS = 1000;

const termOf = (cluster: RaftCluster, node: NodeId) => cluster.inspect(node)?.term ?? 0;

/** The hint for a cluster of one, in which `what` never gets its majority. */
export const loneNodeHint = ({ nodes }: RaftCluster, what: string): Hint =>
  nodes.length === 1
    ? `${nodes[0]} is alone in its cluster, so no reply ever comes: when does it count itself as the majority for ${what}?`
    : undefined;

/** The hint for `nodes`, none of which has been elected. */
export function noLeaderHint(cluster: RaftCluster, nodes: readonly NodeId[]): Hint {
  if (cluster.nodes.length === 1) return loneNodeHint(cluster, 'a vote');
  const history = MessageHistory.of(cluster);
  const campaigns = nodes.flatMap((node) => {
    const last = history?.campaigns.get(node);
    return last && last.atMs > cluster.nowMs - STUCK_AFTER_MS ? [{ node, ...last }] : [];
  });
  if (campaigns.length === 0)
    return 'nobody has asked for a vote for a second: what starts an election, and what puts it off? (§5.2)';
  const refusals = campaigns.flatMap(({ node, method, refusals }) =>
    [...refusals].map(([voter, term]) => ({ node, method, voter, term })),
  );
  const unheeded = refusals.find(({ node, term }) => termOf(cluster, node) < term);
  if (unheeded !== undefined)
    return `${unheeded.voter} refuses ${unheeded.node}, as it is in term ${unheeded.term}: what does ${unheeded.node} learn from a higher term in a reply? (§5.1)`;
  const idleNode = nodes.find((node) => campaigns.every((campaign) => campaign.node !== node));
  const [refusal] = refusals;
  if (refusal !== undefined && idleNode !== undefined)
    return `${refusal.voter} refuses ${refusal.node}, and ${idleNode} asks for no vote itself: what puts its election off? (§5.2)`;
  const candidacies = campaigns.filter(({ method }) => method === 'requestVote');
  const rivals = candidacies.filter(({ args }) => args.term === candidacies[0]?.args.term);
  if (rivals.length > 1)
    return `${formatList(rivals.map(({ node }) => node))} ask for votes in the same term, and vote for themselves: how long does each wait before it tries again? (§5.2)`;
  // A voter with a better log refuses rightly.
  const preVoteRefusal = refusals.find(({ node, voter, method }) => {
    const [candidateLog, voterLog] = [node, voter].map((id) => history?.campaigns.get(id)?.args);
    return method === 'preVote' && !(candidateLog && voterLog && isAhead(voterLog, candidateLog));
  });
  return (
    preVoteRefusal &&
    `${preVoteRefusal.voter} would not vote for ${preVoteRefusal.node}: does a term, a log, or the time since it heard a leader speak against ${preVoteRefusal.node}?`
  );
}

/** Whether one log is more up to date than another (§5.4.1). */
export const isAhead = (a: RequestVoteArgs, b: RequestVoteArgs): boolean =>
  (a.lastLogTerm - b.lastLogTerm || a.lastLogIndex - b.lastLogIndex) > 0;

/** The hint for `nodes`, whose leaders do not last until a command is applied. */
export function lostLeadHint(cluster: RaftCluster, nodes: readonly NodeId[]): string {
  const silentNode = nodes.find((node) => cluster.describeSilence(node) !== '');
  return silentNode === undefined || cluster.nodes.length === 1
    ? 'no leader lasts until its command is applied: why does it resign, or who stops hearing it?'
    : `what has ${silentNode} been waiting for since it sent its last message?`;
}

/** The hint for an entry that some of `nodes` have not applied, though its leader still leads. */
export function notAppliedHint(
  cluster: RaftCluster,
  entry: AcceptedProposal,
  nodes: readonly NodeId[],
): Hint {
  if (cluster.nodes.length === 1) return loneNodeHint(cluster, 'an entry');
  const { leader, index, term } = entry;
  const higherTermNode = nodes.find((node) => termOf(cluster, node) > term);
  if (higherTermNode !== undefined)
    return `${leader} leads term ${term} while ${higherTermNode} is in term ${termOf(cluster, higherTermNode)}: where does a leader learn of a higher term? (§5.1)`;
  const followers = nodes.filter((node) => node !== leader);
  const holders = followers.filter(
    (node) => (MessageHistory.of(cluster)?.acks.get(node, term)?.index ?? 0) >= index,
  );
  const isCommitted = (cluster.inspect(leader)?.commitIndex ?? 0) >= index;
  if (!isCommitted && 2 * (holders.length + 1) > cluster.nodes.length)
    return `a majority has confirmed index ${index}, and ${leader} does not commit it: which replies and which write of its own does it count, and when?`;
  const follower = followers.find((node) =>
    isCommitted ? stateMachinesOf(cluster).appliedUpTo(node) < index : !holders.includes(node),
  );
  return follower && laggingFollowerHint(cluster, entry, follower);
}

function laggingFollowerHint(cluster: RaftCluster, entry: AcceptedProposal, node: NodeId): Hint {
  const { leader, index, term } = entry;
  const history = MessageHistory.of(cluster);
  const lastLogIndex = cluster.inspect(node)?.lastLogIndex ?? 0;
  const ack = history?.acks.get(node, term);
  const { crashedAtMs = -1 } = acknowledgedStateOf(cluster, node);
  if (ack !== undefined && ack.index > lastLogIndex && crashedAtMs >= ack.atMs)
    return `${node} had confirmed index ${ack.index} by ${formatSeconds(ack.atMs)}, and does not have it since its crash: was it on the disk when the reply left?`;
  const missingSnapshot = missingSnapshotHint(cluster, entry, node, lastLogIndex);
  if (missingSnapshot !== undefined) return missingSnapshot;
  const last = history?.answeredAppends.get(leader, node);
  if (last === undefined || last.atMs < cluster.nowMs - STUCK_AFTER_MS)
    return `${node} has answered no AppendEntries of ${leader} for a second: does ${leader} send any, and what does the handler wait for?`;
  const { args, reply } = last;
  const snapshotIndex = stateMachinesOf(cluster).snapshotIndexOf(node);
  if (!reply.success && args.prevLogIndex < snapshotIndex)
    return `${node} refuses what comes after index ${args.prevLogIndex}, which its snapshot of ${snapshotIndex} covers: how does it check such a prevLogIndex, and what does it tell the leader?`;
  if (!reply.success)
    return `${node} refuses what comes after index ${args.prevLogIndex}: what does ${leader} believe that ${node} has, and where does it go on after a refusal? (§5.3)`;
  const endIndex = lastPositionOf(args).index;
  if (endIndex < index)
    return `${node} confirms its log up to index ${endIndex}, and ${leader} sends nothing after it: what keeps ${leader} from sending the next entry?`;
  if (args.leaderCommit >= index)
    return `${node} has the entry, and was told leaderCommit ${args.leaderCommit}: what keeps it from applying?`;
  return `${node} has the entry: when does ${leader} tell it that the entry is committed?`;
}

/** The hint for a follower that only the leader's snapshot can help, and that is not sent it. */
function missingSnapshotHint(
  cluster: RaftCluster,
  { leader, term }: AcceptedProposal,
  node: NodeId,
  lastLogIndex: number,
): Hint {
  const snapshotIndex = stateMachinesOf(cluster).snapshotIndexOf(leader);
  if (lastLogIndex >= snapshotIndex) return undefined;
  const sent = MessageHistory.of(cluster)?.sentSnapshots.get(leader, node);
  const need = `${node} needs the snapshot of ${leader} up to index ${snapshotIndex}`;
  if (sent?.term !== term)
    return `${need}, and was sent none in this term: what does a leader send when nextIndex lies within its snapshot?`;
  if (sent.answeredIndex === undefined)
    return `${need}; the last was sent at ${formatSeconds(sent.atMs)}, and no reply has come: when is a snapshot sent again?`;
  return sent.answeredIndex < snapshotIndex
    ? `${need}, and last answered that up to ${sent.answeredIndex}: which index does ${leader} note from the reply to a snapshot, and when is a snapshot sent again?`
    : `${need}, has answered it, and its log ends at ${lastLogIndex}: what does the handler do with a snapshot?`;
}
