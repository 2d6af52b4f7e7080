/**
 * Checks each answer against the state that its sender had already revealed when the request
 * arrived (Figure 2, receiver implementations), and each campaign against the entries that the
 * candidate may hold.
 */

import type { Invariant, InvariantContext } from 'faultlab';
import { formatSeconds } from '../../../kit/format.ts';
import type { Term } from '../../contract.ts';
import { acknowledgedStateOf, type StoredEntry } from '../acknowledged-state.ts';
import { formatPosition, isBehind, isCustomRpc } from '../messages.ts';
import { receivedStateOf } from '../received-state.ts';
import type { RaftContract, RaftMessage } from '../types.ts';

type Reply = Extract<RaftMessage, { kind: 'reply' }>;
type VoteMessage = Extract<RaftMessage, { method: 'requestVote' | 'preVote' }>;

/** The state of a receiver when the oldest unanswered copy of a request arrived. */
interface Arrival {
  readonly term: Term;
  readonly storedEntry: StoredEntry | undefined;
  unansweredCopies: number;
}

export function repliesAreJustified({
  hasLog,
  hasPreVotes,
}: {
  hasLog: boolean;
  hasPreVotes: boolean;
}): Invariant<RaftContract> {
  const arrivals = new Map<object, Arrival>();
  const comparesLogs = (m: RaftMessage): m is VoteMessage =>
    hasLog && (m.method === 'requestVote' || (m.method === 'preVote' && hasPreVotes));
  return {
    name: 'replies are justified',
    onDeliver(m, context) {
      if (m.kind !== 'request' || isCustomRpc(m)) return;
      const firstArrival = arrivals.get(m.args);
      const { term, storedEntry } = acknowledgedStateOf(context, m.to);
      if (firstArrival !== undefined) firstArrival.unansweredCopies++;
      else arrivals.set(m.args, { term: term.value, storedEntry, unansweredCopies: 1 });
    },
    onSend(m, context) {
      if (m.kind === 'request')
        return comparesLogs(m) ? expectRealLastEntry(m, context) : undefined;
      const arrival = isCustomRpc(m) ? undefined : arrivals.get(m.args);
      if (arrival === undefined) return;
      if (--arrival.unansweredCopies === 0) arrivals.delete(m.args);
      expectCurrentTerm(m, arrival.term, context);
      if (comparesLogs(m) && m.body.voteGranted) expectUpToDate(m, arrival.storedEntry, context);
      if (hasLog) expectPreviousEntry(m, context);
    },
  };
}

function expectCurrentTerm(m: Reply, term: Term, context: InvariantContext): void {
  const isAccepted =
    m.method === 'appendEntries'
      ? m.body.success
      : m.method === 'requestVote' && m.body.voteGranted;
  const isStaleAccepted = isAccepted && m.args.term < term;
  if (!isStaleAccepted && m.body.term >= term) return;
  context.fail({
    kind: 'safety',
    ruleId: 'stale-term',
    rule: 'A request of an older term is refused, and each reply has the current term (Raft §5.1)',
    evidence: `${m.from} was in term ${term} when ${m.method} of term ${m.args.term} came from ${m.to}; at ${formatSeconds(context.nowMs)} it ${isStaleAccepted ? 'says yes' : `replies with term ${m.body.term}`}`,
    hint: 'what does this handler compare first, and whose term goes into its reply?',
  });
}

function expectUpToDate(
  m: VoteMessage,
  entryOnArrival: StoredEntry | undefined,
  context: InvariantContext,
): void {
  const { storedEntry, newestLeaderTerm, crashedAtMs = -1 } = acknowledgedStateOf(context, m.from);
  // A vote may be repeated after its candidate has won, and has sent entries.
  if (entryOnArrival === undefined || storedEntry === undefined || newestLeaderTerm >= m.args.term)
    return;
  const last = { index: m.args.lastLogIndex, term: m.args.lastLogTerm };
  if (!isBehind(last, entryOnArrival) || !isBehind(last, storedEntry)) return;
  const crashText =
    crashedAtMs >= storedEntry.atMs ? `, and crashed at ${formatSeconds(crashedAtMs)}` : '';
  context.fail({
    kind: 'safety',
    ruleId: 'vote-for-older-log',
    about: { nodes: [m.from] },
    rule: 'A node votes only for a candidate whose log is at least as up to date as its own (Raft §5.4.1)',
    evidence: `${m.from} had ${formatPosition(storedEntry)} by ${formatSeconds(storedEntry.atMs)}${crashText}; at ${formatSeconds(context.nowMs)} it ${m.method === 'preVote' ? 'would vote' : 'votes'} for ${m.to}, whose log ends at ${formatPosition(last)}`,
    hint:
      crashText === ''
        ? 'which of two logs is more up to date, and is it compared before each vote?'
        : `does ${m.from} have this entry and its term after the restart, and does it compare the logs?`,
  });
}

function expectPreviousEntry(m: Reply, context: InvariantContext): void {
  if (m.method !== 'appendEntries' || !m.body.success) return;
  const previous = { index: m.args.prevLogIndex, term: m.args.prevLogTerm };
  if (receivedStateOf(context).mayHaveEntry(m.from, previous)) return;
  context.fail({
    kind: 'safety',
    ruleId: 'conflict-kept',
    about: { nodes: [m.from] },
    rule: 'A follower says success only if it has the entry at prevLogIndex, of prevLogTerm (Raft Figure 2, AppendEntries, 2)',
    evidence: `at ${formatSeconds(context.nowMs)} ${m.from} tells ${m.to} that their logs agree at ${formatPosition(previous)}; it has never been sent such an entry`,
    hint: 'what does a follower compare before it says success, and where is prevLogTerm from?',
  });
}

function expectRealLastEntry(m: VoteMessage, context: InvariantContext): void {
  const last = { index: m.args.lastLogIndex, term: m.args.lastLogTerm };
  if (receivedStateOf(context).mayHaveEntry(m.from, last)) return;
  context.fail({
    kind: 'safety',
    ruleId: 'wrong-last-entry',
    rule: 'A candidate names the index and the term of its last entry (Raft Figure 2, RequestVote)',
    evidence: `at ${formatSeconds(context.nowMs)} ${m.from} says in ${m.method} that its log ends at ${formatPosition(last)}; it has never had such an entry`,
    hint: 'where are lastLogIndex and lastLogTerm from: an entry, a snapshot, or currentTerm?',
  });
}
