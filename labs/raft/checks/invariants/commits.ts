/**
 * Checks each entry when it is first applied on any node. By then it must be safe: a majority holds
 * it, and has accepted an entry of some leader's own term at or after its index (§5.4.2).
 */

import { type Invariant, type InvariantContext, type NodeId, sortNodes } from 'faultlab';
import { formatSeconds } from '../../../kit/format.ts';
import type { LogEntry, LogIndex, RaftOutputs, Term } from '../../contract.ts';
import { clauses } from '../clauses.ts';
import { formatCommand } from '../commands.ts';
import { membersOf } from '../members.ts';
import type { MessageHistory } from '../message-history.ts';
import {
  acknowledgedRequestOf,
  formatPosition,
  isLeaderMessage,
  lastPositionOf,
  type Position,
} from '../messages.ts';
import { receivedStateOf } from '../received-state.ts';
import type { RaftContract } from '../types.ts';

type AppliedEntry = RaftOutputs['apply'];

/** The replication progress of one term's leader. */
class Replication {
  readonly term: Term;
  readonly leader: NodeId;
  /** The lowest index at which the leader has sent an entry of its own term. */
  firstOwnIndex: LogIndex = Number.POSITIVE_INFINITY;
  /** For each follower, the entries that have reached it: the last index of each request, and its `prev`. */
  readonly delivered = new Map<NodeId, Map<LogIndex, Position>>();
  readonly #matchIndex = new Map<NodeId, LogIndex>();

  constructor(term: Term, leader: NodeId) {
    this.term = term;
    this.leader = leader;
  }

  recordMatch(follower: NodeId, index: LogIndex): void {
    if (index > (this.#matchIndex.get(follower) ?? 0)) this.#matchIndex.set(follower, index);
  }

  /** Whether the leader and the followers that have its log up to `index` are a majority. */
  isOnMajority(index: LogIndex, clusterSize: number): boolean {
    return (
      2 * ([...this.#matchIndex.values()].filter((end) => end >= index).length + 1) > clusterSize
    );
  }
}

export function commitsAreSafe(
  history: MessageHistory,
  { hasDisk }: { hasDisk: boolean },
): Invariant<RaftContract> {
  const terms = new Map<Term, Replication>();
  let highestApplied: LogIndex = 0;
  return {
    name: 'commits are safe',
    onSend(m) {
      if (m.kind === 'request' && m.method === 'appendEntries') {
        const { term, prevLogIndex, entries } = m.body;
        const replication = terms.getOrInsertComputed(term, () => new Replication(term, m.from));
        const ownTermOffset = entries.findIndex((entry) => entry.term === term);
        if (ownTermOffset >= 0)
          replication.firstOwnIndex = Math.min(
            replication.firstOwnIndex,
            prevLogIndex + 1 + ownTermOffset,
          );
      }
      const args = acknowledgedRequestOf(m);
      if (args !== undefined) terms.get(args.term)?.recordMatch(m.from, lastPositionOf(args).index);
    },
    onDeliver(m) {
      if (!isLeaderMessage(m) || m.method !== 'appendEntries' || m.body.entries.length === 0)
        return;
      const { term, prevLogIndex, prevLogTerm } = m.body;
      const requests = terms.get(term)?.delivered.getOrInsertComputed(m.to, () => new Map());
      const { index } = lastPositionOf(m.body);
      if (prevLogIndex < (requests?.get(index)?.index ?? Infinity))
        requests?.set(index, { index: prevLogIndex, term: prevLogTerm });
    },
    // A follower may append entries after replying, and acknowledge them in a custom field. But it
    // cannot have appended them behind an entry that it has never had.
    onState(node, state, context) {
      if (state?.role !== 'follower') return;
      const replication = terms.get(state.term);
      const requests = replication?.delivered.get(node);
      for (const [index, prev] of requests ?? []) {
        if (!receivedStateOf(context).mayHaveEntry(node, prev)) continue;
        replication?.recordMatch(node, Math.min(index, state.lastLogIndex));
        if (index <= state.lastLogIndex) requests?.delete(index);
      }
    },
    onEmit(node, name, value, context) {
      if (name !== 'apply' || value.index <= highestApplied) return;
      highestApplied = value.index;
      if (receivedStateOf(context).hasCustomRpcs) return;
      expectCommitted(node, value, [...terms.values()], history, context);
      if (hasDisk) expectDurable(node, value, context);
    },
  };
}

/**
 * The nodes that may hold the entry. `applier` always counts, because in a single-node cluster it
 * can apply before `inspect` has shown it as leader.
 */
const holdersOf = (applier: NodeId, entry: AppliedEntry, context: InvariantContext) =>
  membersOf(context).filter(
    (node) => node === applier || receivedStateOf(context).mayHaveEntry(node, entry),
  );

const describeEntry = ({ command, term }: Partial<LogEntry>) =>
  command === undefined ? 'no command' : `${formatCommand(command)} (term ${term ?? 'missing'})`;

function expectCommitted(
  node: NodeId,
  entry: AppliedEntry,
  terms: readonly Replication[],
  history: MessageHistory,
  context: InvariantContext,
): void {
  const clusterSize = membersOf(context).length;
  const holders = holdersOf(node, entry, context);
  const isSafe = (term: Replication) =>
    term.isOnMajority(Math.max(entry.index, term.firstOwnIndex), clusterSize);
  // §5.4.2 allows committing an entry of any term that every node has.
  if (
    holders.length === clusterSize ||
    (2 * holders.length > clusterSize && terms.findLast(isSafe))
  )
    return;
  history.blameFollowers(entry.index, [node], context);
  const applyText = `${node} applied ${formatPosition(entry)} at ${formatSeconds(context.nowMs)}`;
  const about = { nodes: [node], atMs: context.nowMs, indices: [entry.index] };
  const latest = terms.reduce((a, b) => (b.term > a.term ? b : a), new Replication(0, ''));
  const ownEntry = history.sentEntries.get(latest.term, entry.index)?.entry;
  // That nobody holds what was applied then says nothing about the copies of the real entry.
  if (latest.leader === node && ownEntry !== undefined && ownEntry.term !== entry.term)
    context.violate(
      clauses.wrongEntryApplied,
      `${node} applied ${describeEntry(entry)} at index ${entry.index} at ${formatSeconds(context.nowMs)}; as leader it had sent ${describeEntry(ownEntry)} for that index`,
      { about },
    );
  if (
    2 * holders.length > clusterSize &&
    terms.some((term) => term.isOnMajority(entry.index, clusterSize))
  )
    context.violate(
      clauses.oldTermCommitted,
      `${applyText}; ${sortNodes(holders)} have it, but no majority has an entry of a later leader’s own term after it`,
      { about },
    );
  context.violate(
    clauses.committedWithoutMajority,
    `${applyText}; by then it had reached ${sortNodes(holders)}, and no majority of ${clusterSize} had taken it`,
    { about },
  );
}

function expectDurable(node: NodeId, entry: AppliedEntry, context: InvariantContext): void {
  const receivedState = receivedStateOf(context);
  const holders = holdersOf(node, entry, context);
  const unsyncedNodes = holders.filter(
    (id) =>
      receivedState.isUnsynced(id, entry) ||
      receivedState.isProposalUnsynced(id, entry.term, entry.command),
  );
  if (2 * (holders.length - unsyncedNodes.length) > membersOf(context).length) return;
  context.violate(
    clauses.committedBeforeDurable,
    `${node} applied ${formatPosition(entry)} at ${formatSeconds(context.nowMs)}; it had reached ${sortNodes(holders)}, and no fsync of ${sortNodes(unsyncedNodes)} had covered it yet`,
    { about: { nodes: [node], atMs: context.nowMs, indices: [entry.index] } },
  );
}
