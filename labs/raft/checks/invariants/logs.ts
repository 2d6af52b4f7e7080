/** The properties of Figure 3 about logs and state machines. */

import type { Invariant, InvariantContext, NodeId } from 'faultlab';
import { formatSeconds } from '../../../kit/format.ts';
import type { LogEntry, RaftOutputs } from '../../contract.ts';
import { formatCommand } from '../commands.ts';
import type { FirstApply, MessageHistory } from '../message-history.ts';
import { isLeaderMessage } from '../messages.ts';
import { Table } from '../table.ts';
import type { RaftContract, RaftMessage } from '../types.ts';

const formatEntry = (entry: LogEntry) => `${formatCommand(entry.command)} (term ${entry.term})`;

/** §5.3: log matching and leader append-only, as far as the wire shows them. */
export function logMatching(sentByLeaders: MessageHistory['sentEntries']): Invariant<RaftContract> {
  const entries = new Table<
    number,
    number,
    { command: string | null; prevTerm: number; from: NodeId }
  >();
  return {
    name: 'log matching',
    onSend(m, context) {
      if (m.kind !== 'request' || m.method !== 'appendEntries') return;
      const args = m.body;
      let prevTerm = args.prevLogTerm;
      args.entries.forEach((entry, i) => {
        const index = args.prevLogIndex + 1 + i;
        const previous = entries.get(entry.term, index);
        if (previous === undefined)
          entries.set(entry.term, index, { command: entry.command, prevTerm, from: m.from });
        else if (previous.command !== entry.command || previous.prevTerm !== prevTerm) {
          context.fail({
            kind: 'safety',
            ruleId: 'log-matching',
            rule: 'Log matching (Raft §5.3): entries with the same index and term are the same, and so are all before them',
            evidence: `index ${index}, term ${entry.term}: ${previous.from} has ${formatCommand(previous.command)} after term ${previous.prevTerm}, ${m.from} sends ${formatCommand(entry.command)} after term ${prevTerm} at ${formatSeconds(context.nowMs)}`,
            hint:
              previous.command === entry.command
                ? `where does ${m.from} get the term of index ${index - 1} from: an entry, a snapshot, its disk?`
                : 'did a follower accept entries without having the one before them?',
          });
        }
        const sentEntry = sentByLeaders.get(args.term, index);
        if (sentEntry === undefined)
          sentByLeaders.set(args.term, index, { entry, atMs: context.nowMs });
        else if (sentEntry.entry.term !== entry.term) {
          context.fail({
            kind: 'safety',
            ruleId: 'leader-append-only',
            rule: 'Leader append-only (Raft §5.3): a leader never overwrites or deletes entries in its log',
            evidence: `in term ${args.term}, ${m.from} sent index ${index} as ${formatEntry(sentEntry.entry)} at ${formatSeconds(sentEntry.atMs)} and as ${formatEntry(entry)} at ${formatSeconds(context.nowMs)}`,
          });
        }
        prevTerm = entry.term;
      });
    },
  };
}

/** §5.4: what was applied is in the log of every later leader, and is never applied differently. */
export function committedEntriesPersist(history: MessageHistory): Invariant<RaftContract> {
  const firstApplies = new Map<number, FirstApply & { readonly command: string | null }>();
  const nextToApply = new Map<NodeId, number>();
  let highestTerm = 0;
  const expectCompleteness = (
    m: RaftMessage,
    index: number,
    term: number,
    context: InvariantContext,
  ) => {
    const previous = firstApplies.get(index);
    const leaderTerm = m.body.term;
    if (previous === undefined || previous.term === term || leaderTerm <= previous.leaderTerm)
      return;
    const cause =
      history.unjustifiedApply(index, [previous.node]) ??
      history.findInvalidVote(m.from, leaderTerm, previous);
    if (cause !== undefined) context.fail(cause);
    context.fail({
      kind: 'safety',
      ruleId: 'leader-completeness',
      about: { nodes: [previous.node], sinceMs: previous.atMs },
      rule: 'Leader completeness (Raft §5.4): a committed entry is in the logs of all later leaders',
      evidence: `${previous.node} applied ${formatEntry(previous)} at index ${index} at ${formatSeconds(previous.atMs)};  ${m.from} leads term ${leaderTerm} with an entry of term ${term} there`,
      hint: 'on how many nodes was the entry durable when it was called committed, and may any of them vote for this leader? (§5.4.1, §5.4.2)',
    });
  };
  const expectRestorable = (
    node: NodeId,
    { index, term }: RaftOutputs['restore'],
    context: InvariantContext,
  ) => {
    const lastApplied = (nextToApply.get(node) ?? 1) - 1;
    if (index < lastApplied)
      context.fail({
        kind: 'contract',
        ruleId: 'restore-goes-back',
        rule: 'A snapshot is restored only if it is ahead of what was applied (contract, RaftOutputs.restore)',
        evidence: `${node} had applied index ${lastApplied}, and at ${formatSeconds(context.nowMs)} restores a snapshot up to index ${index}`,
        hint: 'with which index is a snapshot compared before it replaces the state machine?',
      });
    const entryTerm = firstApplies.get(index)?.term ?? term;
    if (entryTerm !== term)
      context.fail({
        kind: 'safety',
        ruleId: 'snapshot-content',
        rule: 'A snapshot has the index and the term of the last entry that it covers (Raft §7)',
        evidence: `${node} restores index ${index} with term ${term} at ${formatSeconds(context.nowMs)}; that entry is of term ${entryTerm}`,
        hint: 'where does a snapshot get its term from, and is that written and sent with it?',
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
        expectRestorable(node, value, context);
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
          hint:
            expectedIndex === 1
              ? 'where does applying begin after a start, and who reports the snapshot first?'
              : 'is there one place that applies, and does it await anything in between?',
        });
      }
      nextToApply.set(node, index + 1);
      const previous = firstApplies.get(index);
      if (previous === undefined) {
        firstApplies.set(index, {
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
          hint: 'which majority held the first entry, and how could a leader without it be elected?',
        });
      }
    },
  };
}
