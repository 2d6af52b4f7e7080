/** The invariants of elections: who may lead, who may vote, and who may raise the term. */

import { type Invariant, type InvariantContext, type NodeId, sortNodes } from 'faultlab';
import { formatSeconds } from '../../../kit/format.ts';
import { membersOf } from '../members.ts';
import { isLeaderMessage } from '../messages.ts';
import type { RaftContract } from '../types.ts';

/**
 * §5.2: a term has at most one leader. A node that acts as leader, or claims to be one, must have
 * received the votes of a majority over the network.
 */
export function electionSafety(): Invariant<RaftContract> {
  const leaders = new Map<number, { node: NodeId; atMs: number }>();
  /** The votes that each candidate has received, keyed by term and candidate: `3 n2`. */
  const votes = new Map<string, Set<NodeId>>();
  const recordLeader = (node: NodeId, term: number, context: InvariantContext) => {
    const previous = leaders.get(term);
    if (previous === undefined) {
      const clusterSize = membersOf(context).length;
      const voters = [...(votes.get(`${term} ${node}`) ?? [])];
      if (2 * (voters.length + 1) <= clusterSize) {
        const votesText =
          voters.length === 0
            ? 'no vote but its own'
            : `the votes of ${sortNodes(voters)} and its own`;
        context.fail({
          kind: 'safety',
          ruleId: 'leader-without-majority',
          rule: 'A candidate wins with votes of a majority of the full cluster (Raft §5.2)',
          evidence: `${node} leads term ${term} at ${formatSeconds(context.nowMs)} with ${votesText}, in a cluster of ${clusterSize}`,
          hint: 'how many votes make a majority, and whose are counted?',
        });
      }
      leaders.set(term, { node, atMs: context.nowMs });
    } else if (previous.node !== node) {
      context.fail({
        kind: 'safety',
        ruleId: 'election-safety',
        rule: 'Election safety (Raft §5.2): at most one leader can be elected in a given term',
        evidence: `${previous.node} leads term ${term} since ${formatSeconds(previous.atMs)};  ${node} leads term ${term} at ${formatSeconds(context.nowMs)}`,
        hint: 'who voted twice in this term, or which old vote was counted in it? (Figure 2, RequestVote)',
      });
    }
  };
  return {
    name: 'election safety',
    onDeliver(m) {
      if (m.kind !== 'reply' || m.method !== 'requestVote') return;
      if (!m.body.voteGranted) return;
      const key = `${m.args.term} ${m.to}`;
      votes.set(key, (votes.get(key) ?? new Set()).add(m.from));
    },
    onSend(m, context) {
      if (isLeaderMessage(m)) recordLeader(m.from, m.body.term, context);
    },
    onState(node, state, context) {
      if (state?.role === 'leader') recordLeader(node, state.term, context);
    },
  };
}

/**
 * Figure 2: a node votes for one candidate per term, even if it crashes in between. A candidate has
 * voted for itself; only a crash may undo that, and only if nobody has counted the vote.
 */
export function oneVotePerTerm(): Invariant<RaftContract> {
  const votes = new Map<string, { candidate: NodeId; atMs: number }>();
  /**
   * The term in which each node has campaigned since it booted, and the time of its first request.
   */
  const candidacies = new Map<NodeId, { term: number; atMs: number }>();
  const earlierVote = (node: NodeId, term: number) => {
    const candidacy = candidacies.get(node);
    return candidacy?.term === term
      ? { candidate: node, atMs: candidacy.atMs }
      : votes.get(`${node} ${term}`);
  };
  return {
    name: 'one vote per term',
    onCrash(node) {
      candidacies.delete(node);
    },
    onSend(m, context) {
      if (m.method !== 'requestVote') return;
      const isCandidacy = m.kind === 'request';
      if (!isCandidacy && !m.body.voteGranted) return;
      const { term } = m.args;
      const candidateId = isCandidacy ? m.from : m.args.candidateId;
      const previousVote = earlierVote(m.from, term);
      if (previousVote === undefined) {
        const vote = { candidate: candidateId, atMs: context.nowMs };
        if (isCandidacy) candidacies.set(m.from, { term, atMs: context.nowMs });
        else votes.set(`${m.from} ${term}`, vote);
      } else if (previousVote.candidate !== candidateId) {
        context.fail({
          kind: 'safety',
          ruleId: 'one-vote-per-term',
          rule: 'One vote per term (Raft §5.2): a server votes for at most one candidate in a term',
          evidence: `in term ${term}, ${m.from} voted for ${previousVote.candidate} at ${formatSeconds(previousVote.atMs)} and for ${candidateId} at ${formatSeconds(context.nowMs)}`,
          hint: 'when may votedFor change, and where must it be when the vote leaves? (Figure 2)',
        });
      }
    },
  };
}

/** Figure 2: currentTerm increases monotonically. */
export function termsAreMonotonic(): Invariant<RaftContract> {
  const terms = new Map<NodeId, number>();
  return {
    name: 'terms only grow',
    onBoot: (node) => void terms.delete(node),
    onState(node, state, context) {
      const [previousTerm = 0, term = previousTerm] = [terms.get(node), state?.term];
      if (term > previousTerm) terms.set(node, term);
      if (term >= previousTerm) return;
      context.fail({
        kind: 'safety',
        ruleId: 'stale-term',
        rule: 'Terms only grow (Raft §5.1): currentTerm increases monotonically',
        evidence: `at ${formatSeconds(context.nowMs)} ${node} goes back from term ${previousTerm} to term ${term}`,
        hint: 'which code sets the term to a value that it has kept from before an await?',
      });
    },
  };
}

/** Thesis §9.6: a node that uses pre-votes raises its term only after a majority has said yes. */
export function preVotesPrecedeCampaigns(): Invariant<RaftContract> {
  /** Who has said yes to each node since its last campaign. */
  const preVotersByNode = new Map<NodeId, Set<NodeId>>();
  const campaignTerms = new Map<NodeId, number>();
  return {
    name: 'pre-votes come first',
    onDeliver(m) {
      if (m.kind === 'reply' && m.method === 'preVote' && m.body.voteGranted)
        preVotersByNode.get(m.to)?.add(m.from);
    },
    onSend(m, context) {
      if (m.kind !== 'request') return;
      if (m.method === 'preVote' && !preVotersByNode.has(m.from))
        preVotersByNode.set(m.from, new Set());
      const preVoters = preVotersByNode.get(m.from);
      if (m.method !== 'requestVote' || preVoters === undefined) return;
      const { term } = m.body;
      if (term <= (campaignTerms.get(m.from) ?? 0)) return;
      campaignTerms.set(m.from, term);
      preVotersByNode.set(m.from, new Set());
      const clusterSize = membersOf(context).length;
      if (2 * (preVoters.size + 1) > clusterSize) return;
      context.fail({
        kind: 'safety',
        ruleId: 'hopeless-term',
        rule: 'A node that could not win does not raise the term (pre-vote, thesis §9.6)',
        evidence: `${m.from} asks for votes in term ${term} at ${formatSeconds(context.nowMs)}; since its last campaign ${preVoters.size === 0 ? 'nobody has' : `only ${sortNodes(preVoters)} have`} granted it a pre-vote, in a cluster of ${clusterSize}`,
        hint: 'does every way to a new term lead through a majority of pre-votes?',
      });
    },
  };
}
