/**
 * The properties of Figure 3, and what must be durable before a reply, checked at every event. Each
 * relies only on what every correct implementation of the contract does: on messages on the wire,
 * on applied entries, and on completed fsyncs. A rule that is broken even for a moment is caught.
 */

import type { Invariant, InvariantContext, NodeId, Scenario } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import type { AppendEntriesArgs, LogEntry } from '../contract.ts';
import { membersOf } from './members.ts';
import { type FirstApply, MessageHistory } from './message-history.ts';
import { Table } from './table.ts';
import type { RaftContract, RaftMessage } from './types.ts';

const formatEntry = (entry: LogEntry) => `${entry.command ?? 'no-op'} (term ${entry.term})`;

type LeaderMessage = Extract<
  RaftMessage,
  { kind: 'request'; method: 'appendEntries' | 'installSnapshot' }
>;

function isLeaderMessage(m: RaftMessage): m is LeaderMessage {
  return m.kind === 'request' && (m.method === 'appendEntries' || m.method === 'installSnapshot');
}

/**
 * §5.2: a term has at most one leader. A node that acts as leader, or claims to be one, must have
 * received the votes of a majority over the network.
 */
function electionSafety(): Invariant<RaftContract> {
  const leaders = new Map<number, { node: NodeId; atMs: number }>();
  /** The votes that each candidate has received, keyed by term and candidate: `3 n2`. */
  const votes = new Map<string, Set<NodeId>>();
  const recordLeader = (node: NodeId, term: number, context: InvariantContext) => {
    const previous = leaders.get(term);
    if (previous === undefined) {
      const members = membersOf(context).length;
      const voters = [...(votes.get(`${term} ${node}`) ?? [])];
      if (2 * (voters.length + 1) <= members) {
        const others =
          voters.length === 0 ? 'no vote but its own' : `the votes of ${voters} and its own`;
        context.fail({
          kind: 'safety',
          ruleId: 'leader-without-majority',
          rule: 'A candidate wins with votes of a majority of the full cluster (Raft §5.2)',
          evidence: `${node} leads term ${term} at ${formatSeconds(context.nowMs)} with ${others}, in a cluster of ${members}`,
          lookAt: 'how many votes make a majority, and whose are counted?',
        });
      }
      leaders.set(term, { node, atMs: context.nowMs });
    } else if (previous.node !== node) {
      context.fail({
        kind: 'safety',
        ruleId: 'election-safety',
        rule: 'Election safety (Raft §5.2): at most one leader can be elected in a given term',
        evidence: `${previous.node} leads term ${term} since ${formatSeconds(previous.atMs)};  ${node} leads term ${term} at ${formatSeconds(context.nowMs)}`,
        lookAt:
          'who voted twice in this term, or which old vote was counted in it? (Figure 2, RequestVote)',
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
 * `inspect` returns the current state (contract.ts), so it is never behind the messages that the
 * node has sent since it booted. Entries that a follower has confirmed stay in its log for the rest
 * of that leader's term.
 */
function statesMatchMessages(): Invariant<RaftContract> {
  const lastSent = new Map<NodeId, { term: number; end: number; to: NodeId; atMs: number }>();
  return {
    name: 'states match messages',
    onBoot(node) {
      lastSent.delete(node);
    },
    onSend(m, context) {
      // A candidate may ask for votes while its own term is still on the way to its disk.
      if (m.kind === 'request' && !isLeaderMessage(m)) return;
      const { term } = m.body;
      const previous = lastSent.get(m.from);
      if (previous !== undefined && previous.term > term) return;
      const before = previous?.term === term ? previous.end : 0;
      const end = Math.max(confirmedIndexOf(m), before);
      if (previous?.term === term && end === before) return;
      lastSent.set(m.from, { term, end, to: m.to, atMs: context.nowMs });
    },
    onState(node, state, context) {
      const previous = lastSent.get(node);
      if (previous === undefined) return;
      const { term = 0, lastLogIndex = 0 } = state ?? {};
      if (term > previous.term) return;
      if (term < previous.term) {
        context.fail({
          kind: 'contract',
          ruleId: 'inspect-outdated',
          rule: 'inspect returns the state as of now (contract, RaftNode.inspect)',
          evidence: `${node} told ${previous.to} at ${formatSeconds(previous.atMs)} that it is in term ${previous.term}; at ${formatSeconds(context.nowMs)} it says of itself that it is in term ${term}`,
          lookAt: 'does inspect read the same fields as the code that answers other nodes?',
        });
      }
      if (lastLogIndex >= previous.end) return;
      context.fail({
        kind: 'safety',
        ruleId: 'confirmed-entry-gone',
        rule: 'A follower deletes only entries that conflict with those of its leader (Raft Figure 2, AppendEntries, 3)',
        evidence: `${node} told ${previous.to} at ${formatSeconds(previous.atMs)} that it has the log of term ${term} up to index ${previous.end}; at ${formatSeconds(context.nowMs)}, in the same term, its log ends at ${lastLogIndex}`,
        lookAt: 'what has just cut the log, and what did it conflict with?',
      });
    },
  };
}

/** The index up to which a reply shows that the follower has the log of its leader; else 0. */
function confirmedIndexOf(m: RaftMessage): number {
  if (m.kind !== 'reply' || m.method !== 'appendEntries') return 0;
  const { term, success } = m.body;
  const { term: requestTerm, prevLogIndex, entries } = m.args;
  return success && term === requestTerm ? prevLogIndex + entries.length : 0;
}

/**
 * Figure 2: a node votes for one candidate per term, even if it crashes in between. A candidate has
 * voted for itself; only a crash may undo that, and only if nobody has counted the vote.
 */
function oneVotePerTerm(): Invariant<RaftContract> {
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
      const earlier = earlierVote(m.from, term);
      if (earlier === undefined) {
        const vote = { candidate: candidateId, atMs: context.nowMs };
        if (isCandidacy) candidacies.set(m.from, { term, atMs: context.nowMs });
        else votes.set(`${m.from} ${term}`, vote);
      } else if (earlier.candidate !== candidateId) {
        context.fail({
          kind: 'safety',
          ruleId: 'one-vote-per-term',
          rule: 'One vote per term (Raft §5.2): a server votes for at most one candidate in a term',
          evidence: `in term ${term}, ${m.from} voted for ${earlier.candidate} at ${formatSeconds(earlier.atMs)} and for ${candidateId} at ${formatSeconds(context.nowMs)}`,
          lookAt: 'when may votedFor change, and where must it be when the vote leaves? (Figure 2)',
        });
      }
    },
  };
}

/**
 * Figure 2: persistent state is "updated on stable storage before responding". Whatever its format,
 * a reply that depends on a request needs an fsync that began after the request arrived.
 */
function durableBeforeReply(): Invariant<RaftContract> {
  /** The sequence numbers at which each node's pending fsyncs and last successful fsync began. */
  const pendingFsyncs = new Map<NodeId, number[]>();
  const syncedSequence = new Map<NodeId, number>();
  /**
   * The sequence number at which a vote request or an entry first reached each node, keyed by term
   * and by candidate or index.
   */
  const arrivals = new Map<NodeId, Table<number, NodeId | number, number>>();
  /** The sequence number at each node's last crash. Whatever survived the crash is durable. */
  const crashSequence = new Map<NodeId, number>();
  /** Snapshots that reached a node; one that is durable covers the entries up to its index. */
  const snapshots = new Map<NodeId, { index: number; since: number }[]>();
  /** A failed fsync stays in `pendingFsyncs`, so retrying it makes nothing newer durable. */
  const failedAtMs = new Map<NodeId, number>();
  let sequence = 0;
  const arrivalsOf = (node: NodeId) => {
    const table = arrivals.get(node) ?? new Table();
    arrivals.set(node, table);
    return table;
  };
  /** Records the arrival of entries. `since` is 0 for entries that the node already had. */
  const recordEntries = (node: NodeId, args: AppendEntriesArgs, since: number) => {
    const table = arrivalsOf(node);
    let index = args.prevLogIndex;
    for (const { term } of args.entries)
      if (table.get(term, ++index) === undefined) table.set(term, index, since);
  };
  const isDurable = (node: NodeId, since = 0) =>
    since <= Math.max(crashSequence.get(node) ?? 0, syncedSequence.get(node) ?? 0);
  const fail = (node: NodeId, what: string, context: InvariantContext) => {
    const failedMs = failedAtMs.get(node);
    const why =
      failedMs === undefined
        ? 'with no fsync done since the request arrived'
        : `though its fsync failed at ${formatSeconds(failedMs)}, and no later one makes up for that`;
    context.fail({
      kind: 'safety',
      ruleId: 'durable-before-reply',
      rule: 'Durable before the reply (Raft Figure 2, persistent state): what a reply promises must survive a crash',
      evidence: `at ${formatSeconds(context.nowMs)} ${node} ${what}, ${why}`,
      lookAt:
        'which state does this reply promise to remember, and is its fsync done when the reply leaves?',
    });
  };
  return {
    name: 'durable before reply',
    onFsync(node, phase) {
      const queue = pendingFsyncs.get(node) ?? [];
      pendingFsyncs.set(node, queue);
      if (phase === 'begin') queue.push(++sequence);
      else syncedSequence.set(node, queue.shift() ?? 0);
    },
    onFsyncFailed: (node, context) => void failedAtMs.set(node, context.nowMs),
    onCrash(node) {
      pendingFsyncs.set(node, []);
      failedAtMs.delete(node);
      crashSequence.set(node, sequence);
    },
    onDeliver(m) {
      if (m.kind !== 'request') return;
      if (m.method === 'requestVote') {
        const { term, candidateId } = m.body;
        const table = arrivalsOf(m.to);
        table.set(term, candidateId, table.get(term, candidateId) ?? ++sequence);
      } else if (m.method === 'appendEntries') {
        recordEntries(m.to, m.body, ++sequence);
      } else if (m.method === 'installSnapshot') {
        const { lastIncludedIndex } = m.body;
        const list = snapshots.get(m.to) ?? [];
        snapshots.set(m.to, list);
        list.push({ index: lastIncludedIndex, since: ++sequence });
      }
    },
    onSend(m, context) {
      if (m.kind === 'request') {
        // The leader already had these entries. Their durability matters for its commit, and is not
        // checked here.
        if (m.method === 'appendEntries') recordEntries(m.from, m.body, 0);
        return;
      }
      if (m.method === 'requestVote' && m.body.voteGranted) {
        const { term, candidateId } = m.args;
        if (!isDurable(m.from, arrivalsOf(m.from).get(term, candidateId)))
          fail(m.from, `grants its vote of term ${term} to ${candidateId}`, context);
      } else if (m.method === 'appendEntries' && m.body.success) {
        const { prevLogIndex, entries } = m.args;
        const last = entries.at(-1);
        if (last === undefined) return;
        const index = prevLogIndex + entries.length;
        if (isDurable(m.from, arrivalsOf(m.from).get(last.term, index))) return;
        const covering = snapshots.get(m.from)?.filter((snapshot) => snapshot.index >= index);
        if (!covering?.some(({ since }) => isDurable(m.from, since)))
          fail(m.from, `acknowledges index ${index} (term ${last.term})`, context);
      }
    },
  };
}

/**
 * §5.1: a crash must not make a node forget a term in which it has replied or led. Two cases are
 * harmless: a reply that waited for the disk may carry an older term, and a candidate may crash
 * after it has requested votes but before its term is durable.
 */
function termsSurviveCrashes(): Invariant<RaftContract> {
  const termSinceBoot = new Map<NodeId, number>();
  const termBeforeCrash = new Map<NodeId, number>();
  return {
    name: 'terms survive crashes',
    onCrash(node) {
      termBeforeCrash.set(
        node,
        Math.max(termBeforeCrash.get(node) ?? 0, termSinceBoot.get(node) ?? 0),
      );
      termSinceBoot.set(node, 0);
    },
    onSend(m, context) {
      const isPreVote = m.method === 'preVote';
      if (isPreVote && m.kind === 'request') return;
      const { term } = m.body;
      const before = termBeforeCrash.get(m.from) ?? 0;
      if (term < before) {
        context.fail({
          kind: 'safety',
          ruleId: 'term-monotonic',
          rule: 'Terms only grow (Raft §5.1): currentTerm increases monotonically, on stable storage',
          evidence: `${m.from} had sent term ${before} before it crashed, and sends ${m.method} with term ${term} at ${formatSeconds(context.nowMs)}`,
          lookAt: 'where is currentTerm after a crash? (Figure 2, persistent state)',
        });
      }
      // A vote request or a pre-vote reply may leave before its term is durable.
      if (isPreVote || (m.kind === 'request' && m.method === 'requestVote')) return;
      termSinceBoot.set(m.from, Math.max(termSinceBoot.get(m.from) ?? 0, term));
    },
  };
}

/** §5.3: log matching and leader append-only, as far as the wire shows them. */
function logMatching(sentByLeaders: MessageHistory['sentEntries']): Invariant<RaftContract> {
  const entries = new Table<
    number,
    number,
    { command: string | null; before: number; from: NodeId }
  >();
  return {
    name: 'log matching',
    onSend(m, context) {
      if (m.kind !== 'request' || m.method !== 'appendEntries') return;
      const args = m.body;
      let before = args.prevLogTerm;
      args.entries.forEach((entry, i) => {
        const index = args.prevLogIndex + 1 + i;
        const previous = entries.get(entry.term, index);
        if (previous === undefined)
          entries.set(entry.term, index, { command: entry.command, before, from: m.from });
        else if (previous.command !== entry.command || previous.before !== before) {
          context.fail({
            kind: 'safety',
            ruleId: 'log-matching',
            rule: 'Log matching (Raft §5.3): entries with the same index and term are the same, and so are all before them',
            evidence: `index ${index}, term ${entry.term}: ${previous.from} has ${previous.command ?? 'no-op'} after term ${previous.before}, ${m.from} sends ${entry.command ?? 'no-op'} after term ${before} at ${formatSeconds(context.nowMs)}`,
            lookAt:
              previous.command === entry.command
                ? `where does ${m.from} get the term of index ${index - 1} from: an entry, a snapshot, its disk?`
                : 'did a follower accept entries without having the one before them?',
          });
        }
        const sent = sentByLeaders.get(args.term, index);
        if (sent === undefined) sentByLeaders.set(args.term, index, { entry, atMs: context.nowMs });
        else if (sent.entry.term !== entry.term) {
          context.fail({
            kind: 'safety',
            ruleId: 'leader-append-only',
            rule: 'Leader append-only (Raft §5.3): a leader never overwrites or deletes entries in its log',
            evidence: `in term ${args.term}, ${m.from} sent index ${index} as ${formatEntry(sent.entry)} at ${formatSeconds(sent.atMs)} and as ${formatEntry(entry)} at ${formatSeconds(context.nowMs)}`,
          });
        }
        before = entry.term;
      });
    },
  };
}

/** §5.4: what was applied is in the log of every later leader, and is never applied differently. */
function committedEntriesPersist(history: MessageHistory): Invariant<RaftContract> {
  const applied = new Map<number, FirstApply & { readonly command: string | null }>();
  const nextToApply = new Map<NodeId, number>();
  let highestTerm = 0;
  const expectCompleteness = (
    m: RaftMessage,
    index: number,
    term: number,
    context: InvariantContext,
  ) => {
    const previous = applied.get(index);
    const leaderTerm = m.body.term;
    if (previous === undefined || previous.term === term || leaderTerm <= previous.leaderTerm)
      return;
    const cause =
      history.unjustifiedApply(index, [previous.node]) ??
      history.wrongVote(m.from, leaderTerm, previous);
    if (cause !== undefined) context.fail(cause);
    context.fail({
      kind: 'safety',
      ruleId: 'leader-completeness',
      about: { nodes: [previous.node], sinceMs: previous.atMs },
      rule: 'Leader completeness (Raft §5.4): a committed entry is in the logs of all later leaders',
      evidence: `${previous.node} applied ${previous.command ?? 'no-op'} (term ${previous.term}) at index ${index} at ${formatSeconds(previous.atMs)};  ${m.from} leads term ${leaderTerm} with an entry of term ${term} there`,
      lookAt:
        'on how many nodes was the entry durable when it was called committed, and may any of them vote for this leader? (§5.4.1, §5.4.2)',
    });
  };
  return {
    name: 'committed forever',
    onBoot(node) {
      nextToApply.set(node, 1);
    },
    onSend(m, context) {
      if (!isLeaderMessage(m)) return;
      highestTerm = Math.max(highestTerm, m.body.term);
      if (m.method === 'installSnapshot') {
        expectCompleteness(m, m.body.lastIncludedIndex, m.body.lastIncludedTerm, context);
        return;
      }
      const args = m.body;
      expectCompleteness(m, args.prevLogIndex, args.prevLogTerm, context);
      args.entries.forEach((entry, i) => {
        expectCompleteness(m, args.prevLogIndex + 1 + i, entry.term, context);
      });
    },
    onEmit(node, name, value, context) {
      if (name === 'restore') {
        nextToApply.set(node, value.index + 1);
        return;
      }
      if (name !== 'apply') return;
      const { index, term, command } = value;
      const expectedIndex = nextToApply.get(node) ?? 1;
      if (index !== expectedIndex) {
        context.fail({
          kind: 'contract',
          ruleId: 'apply-in-order',
          rule: 'Each index is applied once per life, in order and without gaps (contract, RaftOutputs.apply)',
          evidence: `${node} applied index ${index} at ${formatSeconds(context.nowMs)}; index ${expectedIndex} was due`,
          lookAt:
            expectedIndex === 1
              ? 'where does applying begin after a start, and who reports the snapshot first?'
              : 'is there one place that applies, and does it await anything in between?',
        });
      }
      nextToApply.set(node, index + 1);
      const previous = applied.get(index);
      if (previous === undefined) {
        applied.set(index, {
          index,
          term,
          command,
          node,
          atMs: context.nowMs,
          leaderTerm: highestTerm,
        });
      } else if (previous.term !== term || previous.command !== command) {
        const cause = history.unjustifiedApply(index, [node, previous.node]);
        if (cause !== undefined) context.fail(cause);
        context.fail({
          kind: 'safety',
          ruleId: 'state-machine-safety',
          rule: `State machine safety (Raft §5.4.3): index ${index} was applied as two different commands`,
          evidence: `${previous.node} applied ${formatEntry(previous)} at ${formatSeconds(previous.atMs)};  ${node} applied ${formatEntry({ term, command })} at ${formatSeconds(context.nowMs)}`,
          lookAt:
            'which majority held the first entry, and how could a leader without it be elected?',
        });
      }
    },
  };
}

/** Checks that the numeric fields of Figure 2 are present in each message, and are integers. */
function wellFormed(): Invariant {
  const requests: Record<string, readonly string[]> = {
    requestVote: ['term', 'lastLogIndex', 'lastLogTerm'],
    preVote: ['term', 'lastLogIndex', 'lastLogTerm'],
    appendEntries: ['term', 'prevLogIndex', 'prevLogTerm', 'leaderCommit'],
    installSnapshot: ['term', 'lastIncludedIndex', 'lastIncludedTerm'],
  };
  return {
    name: 'well-formed messages',
    onSend(m, context) {
      const fields = requests[m.method];
      if (fields === undefined) return;
      const body = (m.body ?? {}) as Record<string, unknown>;
      for (const field of m.kind === 'request' ? fields : ['term']) {
        const value = body[field];
        if (Number.isInteger(value) && (value as number) >= 0) continue;
        context.fail({
          kind: 'contract',
          ruleId: 'well-formed',
          rule: 'Messages carry the fields of Figure 2 (contract.ts)',
          evidence: `${m.from} sent a ${m.kind} of ${m.method} whose ${field} is ${JSON.stringify(value)}, not a whole number`,
        });
      }
    },
  };
}

/** Durability is checked in the parts about crashes and in hunts. Earlier parts need no disk. */
const DURABLE_PARTS = ['C', 'D', 'H'];

/** Creates the invariants for one run. */
export function invariants({ id }: Pick<Scenario, 'id'>): Invariant<RaftContract>[] {
  const checksDurability = DURABLE_PARTS.some((part) => id.startsWith(part));
  const history = new MessageHistory();
  return [
    history.invariant,
    wellFormed(),
    electionSafety(),
    statesMatchMessages(),
    oneVotePerTerm(),
    ...(checksDurability ? [durableBeforeReply(), termsSurviveCrashes()] : []),
    logMatching(history.sentEntries),
    committedEntriesPersist(history),
  ];
}
