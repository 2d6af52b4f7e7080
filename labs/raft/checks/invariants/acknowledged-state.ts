/**
 * Compares each node's state with its promises. This detects lost durable state right after a
 * restart, before a second fault can turn it into a lost command.
 */

import type { Invariant, InvariantContext, NodeId } from 'faultlab';
import { formatSeconds } from '../../../kit/format.ts';
import type { LogIndex, RaftState, Term } from '../../contract.ts';
import {
  type AcknowledgedState,
  acknowledgedStateOf,
  clearAcknowledgedState,
} from '../acknowledged-state.ts';
import { clauses } from '../clauses.ts';
import { formatPosition, isCustomRpc, isLeaderMessage, lastPositionOf } from '../messages.ts';
import { receivedStateOf } from '../received-state.ts';
import type { RaftContract } from '../types.ts';

interface CheckedNode {
  readonly node: NodeId;
  readonly state: RaftState;
  readonly acknowledged: AcknowledgedState;
}

/** Without `hasDisk`, a crash releases a node from its promises. */
export function acknowledgedStatePersists({
  hasDisk,
}: {
  hasDisk: boolean;
}): Invariant<RaftContract> {
  /** The highest index that the leader of each term has sent. */
  const lastSentIndex = new Map<Term, LogIndex>();
  /** Nodes that have crashed, and whose recovered state has not been checked yet. */
  const recoveringNodes = new Set<NodeId>();
  return {
    name: 'promises are kept',
    onCrash(node, context) {
      if (!hasDisk) return clearAcknowledgedState(context, node);
      acknowledgedStateOf(context, node).recordCrash(context.nowMs);
      recoveringNodes.add(node);
    },
    onDeliver(m, context) {
      if (!isLeaderMessage(m)) return;
      const acknowledged = acknowledgedStateOf(context, m.to);
      acknowledged.newestLeaderTerm = Math.max(acknowledged.newestLeaderTerm, m.body.term);
    },
    onSend(m, context) {
      if (isCustomRpc(m)) return;
      acknowledgedStateOf(context, m.from).recordSend(m, context.nowMs);
      if (!isLeaderMessage(m)) return;
      const { term } = m.body;
      lastSentIndex.set(term, Math.max(lastSentIndex.get(term) ?? 0, lastPositionOf(m.body).index));
    },
    onState(node, state, context) {
      const acknowledged = acknowledgedStateOf(context, node);
      if (state === undefined || !acknowledged.hasRecovered) return;
      const checkedNode = { node, state, acknowledged };
      if (recoveringNodes.delete(node)) expectRecovered(checkedNode, context);
      expectVoteKept(checkedNode, context);
      expectEntryKept(checkedNode, context);
      expectNoStaleSuffix(checkedNode, lastSentIndex.get(state.term) ?? 0, context);
    },
  };
}

function expectRecovered(
  { node, state, acknowledged }: CheckedNode,
  context: InvariantContext,
): void {
  const { term, storedEntry, crashedAtMs = 0 } = acknowledged;
  const crashText = `it crashed at ${formatSeconds(crashedAtMs)}, and at ${formatSeconds(context.nowMs)}`;
  if (state.term < term.value)
    context.violate(
      clauses.termMonotonic,
      `${node} had sent term ${term.value} at ${formatSeconds(term.atMs)}; ${crashText} it is in term ${state.term}`,
    );
  if (storedEntry !== undefined && state.lastLogIndex < storedEntry.index)
    context.violate(
      clauses.durability,
      `${node} confirmed ${formatPosition(storedEntry)} at ${formatSeconds(storedEntry.atMs)}; ${crashText} its log ends at ${state.lastLogIndex}`,
      { about: { indices: [storedEntry.index] } },
    );
}

function expectVoteKept(
  { node, state, acknowledged }: CheckedNode,
  context: InvariantContext,
): void {
  const { vote, crashedAtMs = -1 } = acknowledged;
  if (vote === undefined || vote.term !== state.term || state.votedFor !== null) return;
  const hasCrashed = crashedAtMs >= vote.atMs;
  context.violate(
    clauses.voteForgotten,
    `${node} had voted for ${vote.candidate} in term ${vote.term} by ${formatSeconds(vote.atMs)}; at ${formatSeconds(context.nowMs)}${hasCrashed ? ', after a crash,' : ''} it is in that term and has voted for nobody`,
    {
      hint: hasCrashed
        ? 'where is votedFor after a crash, and is it in every file that is written anew?'
        : undefined,
    },
  );
}

/** A confirmed entry stays through restarts, and a committed one through later terms too. */
function expectEntryKept(
  { node, state, acknowledged }: CheckedNode,
  context: InvariantContext,
): void {
  const { storedEntry, vote } = acknowledged;
  if (storedEntry === undefined || state.lastLogIndex >= storedEntry.index) return;
  // A leader may send an entry before its own log has it.
  if (vote?.candidate === node && vote.term === storedEntry.leaderTerm) return;
  // The leader of a later term may have replaced it through an RPC of its own.
  if (receivedStateOf(context).hasCustomRpcs && state.term > storedEntry.leaderTerm) return;
  context.violate(
    clauses.confirmedEntryGone,
    `${node} confirmed ${formatPosition(storedEntry)} at ${formatSeconds(storedEntry.atMs)}, and no leader has replaced it; at ${formatSeconds(context.nowMs)} its log ends at ${state.lastLogIndex}`,
    { about: { indices: [storedEntry.index] } },
  );
}

/** Terms never decrease along a log, so no old entries may follow those of the current leader. */
function expectNoStaleSuffix(
  { node, state, acknowledged }: CheckedNode,
  lastSentIndex: LogIndex,
  context: InvariantContext,
): void {
  if (state.lastLogIndex <= lastSentIndex || state.role !== 'follower') return;
  const { storedEntry, vote } = acknowledged;
  const hasLed = vote?.term === state.term && vote.candidate === node;
  if (storedEntry?.term !== state.term || storedEntry.index === 0 || hasLed) return;
  if (receivedStateOf(context).hasCustomRpcs) return;
  context.violate(
    clauses.replacedEntriesKept,
    `${node} has confirmed an entry of term ${state.term}, whose leader has sent none beyond index ${lastSentIndex}; at ${formatSeconds(context.nowMs)} its log ends at ${state.lastLogIndex}`,
    { about: { indices: [lastSentIndex + 1] } },
  );
}
