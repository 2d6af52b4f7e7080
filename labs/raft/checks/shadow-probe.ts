/**
 * Asks a shadow for the persistent state of Figure 2: its vote, its term and its log. Then it gets one
 * more entry and loses power again, because a bad recovery may show only in what is written after it.
 */
import type { NodeId, Shadow, ShadowProbe } from 'faultlab';
import { hasOnlyFields } from '../../kit/fields.ts';
import { formatSeconds } from '../../kit/format.ts';
import type { LogEntry, LogIndex, RaftState, RequestVoteArgs, Term } from '../contract.ts';
import { type AcknowledgedState, acknowledgedStateOf } from './acknowledged-state.ts';
import { clauses } from './clauses.ts';
import { formatCommand } from './commands.ts';
import { ELECTION_WITHIN_MS } from './limits.ts';
import {
  formatPosition,
  hasCustomFields,
  isLeaderMessage,
  lastPositionOf,
  type Position,
} from './messages.ts';
import { receivedStateOf } from './received-state.ts';
import type { RaftCluster, RaftContract } from './types.ts';

type RaftShadow = Shadow<RaftContract>;
type Promises = Pick<AcknowledgedState, 'term' | 'vote' | 'durableEntry'>;

const ENTRY_FIELDS = ['term', 'command', 'configuration'];

/** What the whole run has shown about the log and the messages. The probe must not contradict it. */
class KnownLog {
  /** The term of the entries that were sent at an index, or null if they differ. */
  readonly terms = new Map<LogIndex, Term | null>([[0, 0]]);
  readonly applied = new Map<LogIndex, LogEntry>();
  /** The RPCs whose requests the probe cannot invent, as the program has fields of its own in them. */
  readonly customMethods = new Set<string>();
  readonly lastVoteRequests = new Map<NodeId, RequestVoteArgs>();

  constructor(cluster: RaftCluster) {
    const add = ({ index, term }: Position) =>
      this.terms.set(index, this.terms.getOrInsert(index, term) === term ? term : null);
    cluster.onSend((m) => {
      if (hasCustomFields(m)) this.customMethods.add(m.method);
      if (m.kind === 'request' && m.method === 'requestVote')
        this.lastVoteRequests.set(m.to, m.body);
      if (!isLeaderMessage(m)) return;
      if (m.method === 'installSnapshot') return void add(lastPositionOf(m.body));
      if (!m.body.entries.every((entry) => hasOnlyFields(entry, ENTRY_FIELDS)))
        this.customMethods.add(m.method);
      for (const [i, { term }] of m.body.entries.entries())
        add({ index: m.body.prevLogIndex + 1 + i, term });
    });
    cluster.onEmit((_, name, value) => {
      if (name === 'apply') this.applied.set(value.index, value);
    });
  }
}

export const raftProbe: ShadowProbe<RaftContract> = {
  nodeKinds: ['n'],
  watch(cluster) {
    const log = new KnownLog(cluster);
    return (node) => {
      const { term, vote, durableEntry } = acknowledgedStateOf(cluster, node);
      const peers = cluster.nodes.filter((peer) => peer !== node);
      const peer = peers.find((other) => other !== vote?.candidate) ?? peers[0];
      if (peer === undefined) return undefined;
      const realRequest = log.lastVoteRequests.get(node);
      return (shadow) => {
        const promises = { term, vote, durableEntry };
        const canInventVote = !log.customMethods.has('requestVote');
        const canInventAll = log.customMethods.size === 0 && log.terms.size > 1;
        const request = canInventVote ? rivalRequest(peer, promises) : realRequest;
        const state = request && expectVoteAndTerm(shadow, request, promises);
        if (state === undefined && canInventAll) expectAlive(shadow, peer, term.value, 'the boot');
        if (state === undefined) return;
        // Through an RPC of its own, a leader may have replaced entries unseen.
        const isLogKnown = !receivedStateOf(cluster).hasCustomRpcs;
        expectEntry(shadow, peer, promises, { state, mayAsk: isLogKnown && canInventVote });
        if (isLogKnown && canInventAll)
          expectWritable(shadow, peer, log, { needsItsVote: peers.length === 1 });
      };
    };
  },
};

/** Asks for the vote that the node has given away, with a log that is no reason to refuse. */
function rivalRequest(candidateId: NodeId, { term, vote }: Promises): RequestVoteArgs {
  const askedTerm = vote?.term ?? Math.max(1, term.value - 1);
  const last = { lastLogIndex: askedTerm > 1 ? 1_000_000 : 0, lastLogTerm: askedTerm - 1 };
  return { term: askedTerm, candidateId, ...last };
}

/** Returns the state of the shadow once it has answered, which shows that it has read its disk. */
function expectVoteAndTerm(
  shadow: RaftShadow,
  request: RequestVoteArgs,
  { term, vote }: Promises,
): RaftState | undefined {
  const reply = shadow.call(request.candidateId, 'requestVote', request);
  const state = shadow.inspect();
  if (reply === undefined || state === undefined) return undefined;
  const isVoteBlank = state.term === vote?.term && state.votedFor === null;
  const isRival = request.term === vote?.term && request.candidateId !== vote.candidate;
  if (vote && ((reply.voteGranted && isRival) || isVoteBlank))
    shadow.violate(
      clauses.voteForgotten,
      `it would have forgotten its vote for ${vote.candidate} in term ${vote.term}, given by ${formatSeconds(vote.atMs)}`,
      { hint: 'where is votedFor after a crash, and is it in every file that is written anew?' },
    );
  if (reply.term < term.value)
    shadow.violate(
      clauses.termMonotonic,
      `it would have gone back to a term below ${term.value}, which it had sent at ${formatSeconds(term.atMs)}`,
    );
  return state;
}

/** A node that still has an entry refuses a candidate whose log ends just before it (§5.4.1). */
function expectEntry(
  shadow: RaftShadow,
  candidateId: NodeId,
  { durableEntry: entry }: Promises,
  { state, mayAsk }: { readonly state: RaftState; readonly mayAsk: boolean },
): void {
  if (entry === undefined || entry.index === 0) return;
  const last = { lastLogIndex: entry.index - 1, lastLogTerm: entry.index > 1 ? entry.term : 0 };
  const args = { term: Math.max(state.term, entry.term) + 1, candidateId, ...last };
  const isShort = state.lastLogIndex < entry.index;
  if (isShort || (mayAsk && shadow.call(candidateId, 'requestVote', args)?.voteGranted))
    shadow.violate(
      clauses.durability,
      `it would have lost ${formatPosition(entry)}, which it had confirmed at ${formatSeconds(entry.atMs)}: after the boot ${isShort ? `its log ends at ${state.lastLogIndex}` : 'it votes for a log without that entry'}`,
      { about: { indices: [entry.index] } },
    );
}

/** A new leader appends an entry. If it can, it first has the log applied, which shows its contents. */
function expectWritable(
  shadow: RaftShadow,
  leaderId: NodeId,
  log: KnownLog,
  { needsItsVote }: { readonly needsItsVote: boolean },
): void {
  const { term: lastTerm = 0, lastLogIndex: prevLogIndex = 0 } = shadow.inspect() ?? {};
  const prevLogTerm = log.terms.get(prevLogIndex);
  // A sole voter commits on its own, so no other leader could have written to it.
  if (typeof prevLogTerm !== 'number' || shadow.outputs.some(({ name }) => name === 'apply'))
    return;
  const term = Math.max(lastTerm, prevLogTerm) + 2;
  const candidacy = { candidateId: leaderId, lastLogIndex: prevLogIndex, lastLogTerm: prevLogTerm };
  if (needsItsVote && !shadow.call(leaderId, 'requestVote', { term, ...candidacy })?.voteGranted)
    return;
  const leaderCommit = log.applied.get(prevLogIndex)?.term === prevLogTerm ? prevLogIndex : 0;
  const entries = [{ term, command: null }];
  const args = { term, leaderId, prevLogIndex, prevLogTerm, entries, leaderCommit };
  if (!shadow.call(leaderId, 'appendEntries', args)?.success) return;
  expectSameEntries(shadow, log);
  shadow.reboot();
  const index = prevLogIndex + 1;
  const reply = shadow.call(leaderId, 'requestVote', { term: term + 1, ...candidacy });
  if (reply === undefined) expectAlive(shadow, leaderId, term + 1, 'one more entry and crash');
  const lastLogIndex = shadow.inspect()?.lastLogIndex ?? index;
  if (reply && (reply.voteGranted || lastLogIndex < index))
    shadow.violate(
      clauses.durability,
      `it would have lost what it wrote next: after the boot it confirms index ${index}, and after another crash its log ends at ${lastLogIndex}`,
      {
        hint: 'what does start leave at the end of each file, and what is appended behind that?',
        about: { indices: [index] },
      },
    );
}

/** A node may ignore a candidate, but one that ignores a new leader too has not recovered. */
function expectAlive(shadow: RaftShadow, leaderId: NodeId, term: Term, after: string): void {
  const heartbeat = { leaderId, prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0 };
  const silentSeconds = ELECTION_WITHIN_MS / 1000;
  for (let second = 0; second < silentSeconds; second++)
    if (shadow.call(leaderId, 'appendEntries', { term: term + 1, ...heartbeat })) return;
  shadow.violate(
    clauses.durability,
    `it would not have come back: after ${after} it answers no leader for ${silentSeconds} s`,
    { hint: 'what does start find in its files, and what does it take for damage?' },
  );
}

function expectSameEntries(shadow: RaftShadow, log: KnownLog): void {
  const format = ({ command, term }: LogEntry) => `${formatCommand(command)} (term ${term})`;
  for (const { name, value } of shadow.outputs) {
    if (name !== 'apply') continue;
    const entry = log.applied.get(value.index) ?? value;
    if (entry.term !== value.term || entry.command !== value.command)
      shadow.violate(
        clauses.durability,
        `it would have applied ${format(value)} at index ${value.index}, where ${format(entry)} was committed`,
        { about: { indices: [value.index] } },
      );
  }
}
