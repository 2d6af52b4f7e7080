/**
 * Invariants about what a node reports: the fields of its messages, and the state that it shows.
 */

import type { Invariant, NodeId } from 'faultlab';
import { formatSeconds } from '../../../kit/format.ts';
import { isCustomRpc, isLeaderMessage } from '../messages.ts';
import type { RaftContract, RaftMessage } from '../types.ts';

const WELL_FORMED = {
  kind: 'contract',
  ruleId: 'well-formed',
  rule: 'Messages carry the fields of Figure 2 (contract.ts)',
} as const;

function findEntriesDefect(entries: unknown): string | undefined {
  if (!Array.isArray(entries))
    return `entries is ${JSON.stringify(entries)}, not an array; a heartbeat has an empty one`;
  const index = entries.findIndex((entry) => entry === undefined || entry === null);
  return index < 0 ? undefined : `entries[${index}] is ${entries[index]}, not a log entry`;
}

/** Checks that each message has the integers and the entries of Figure 2. */
export function wellFormed(): Invariant {
  const fieldsByMethod: Record<string, readonly string[]> = {
    requestVote: ['term', 'lastLogIndex', 'lastLogTerm'],
    preVote: ['term', 'lastLogIndex', 'lastLogTerm'],
    appendEntries: ['term', 'prevLogIndex', 'prevLogTerm', 'leaderCommit'],
    installSnapshot: ['term', 'lastIncludedIndex', 'lastIncludedTerm'],
  };
  return {
    name: 'well-formed messages',
    onSend(m, context) {
      const fields = fieldsByMethod[m.method];
      if (fields === undefined) return;
      const body = (m.body ?? {}) as Record<string, unknown>;
      for (const field of m.kind === 'request' ? fields : ['term']) {
        const value = body[field];
        if (Number.isInteger(value) && (value as number) >= 0) continue;
        context.fail({
          ...WELL_FORMED,
          evidence: `${m.from} sent a ${m.kind} of ${m.method} whose ${field} is ${JSON.stringify(value)}, not a whole number`,
        });
      }
      if (m.kind !== 'request' || m.method !== 'appendEntries') return;
      const defect = findEntriesDefect(body.entries);
      if (defect !== undefined)
        context.fail({
          ...WELL_FORMED,
          evidence: `${m.from} sent a request of appendEntries whose ${defect}`,
        });
    },
  };
}

/**
 * `inspect` returns the current state (contract.ts), so it is never behind the messages that the
 * node has sent since it booted. Entries that a follower has confirmed stay in its log for the rest
 * of that leader's term.
 */
export function statesMatchMessages(): Invariant<RaftContract> {
  const lastSent = new Map<
    NodeId,
    { term: number; ackedIndex: number; to: NodeId; atMs: number }
  >();
  return {
    name: 'states match messages',
    onBoot(node) {
      lastSent.delete(node);
    },
    onSend(m, context) {
      if (isCustomRpc(m)) return;
      // A candidate may ask for votes while its own term is still on the way to its disk.
      if (m.kind === 'request' && !isLeaderMessage(m)) return;
      const { term } = m.body;
      const previous = lastSent.get(m.from);
      if (previous !== undefined && previous.term > term) return;
      const previousAckedIndex = previous?.term === term ? previous.ackedIndex : 0;
      const ackedIndex = Math.max(confirmedIndexOf(m), previousAckedIndex);
      if (previous?.term === term && ackedIndex === previousAckedIndex) return;
      lastSent.set(m.from, { term, ackedIndex, to: m.to, atMs: context.nowMs });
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
          hint: 'does inspect read the same fields as the code that answers other nodes?',
        });
      }
      if (lastLogIndex >= previous.ackedIndex) return;
      context.fail({
        kind: 'safety',
        ruleId: 'confirmed-entry-gone',
        rule: 'A follower deletes only entries that conflict with those of its leader (Raft Figure 2, AppendEntries, 3)',
        evidence: `${node} told ${previous.to} at ${formatSeconds(previous.atMs)} that it has the log of term ${term} up to index ${previous.ackedIndex}; at ${formatSeconds(context.nowMs)}, in the same term, its log ends at ${lastLogIndex}`,
        hint: 'what has just cut the log, and what did it conflict with?',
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
