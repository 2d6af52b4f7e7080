/**
 * All state machines apply the same entries in order, and restore only snapshots of those entries.
 */
import type { InvariantContext, NodeId } from 'faultlab';
import type { LogEntry, LogIndex, RaftOutputs } from '../../contract.ts';
import { formatConfiguration, isSameConfiguration } from '../configurations.ts';
import { observationsOf, snapshotDataAt } from '../observations.ts';
import { SNAPSHOT_LOST } from '../stability.ts';
import type { RaftInvariant } from '../types.ts';

const formatEntry = ({ term, command, configuration }: LogEntry) =>
  `${configuration ? formatConfiguration(configuration) : (command ?? 'a no-op')} (term ${term})`;

const isSameEntry = (a: LogEntry, b: LogEntry) =>
  a.term === b.term &&
  (a.configuration && b.configuration
    ? isSameConfiguration(a.configuration, b.configuration)
    : formatEntry(a) === formatEntry(b));

/**
 * `index` is that of the snapshot which a server restores, or 0 if it applies the log from its
 * start.
 */
function checkRestart(node: NodeId, index: LogIndex, context: InvariantContext): void {
  const durableIndex = observationsOf(context).durableSnapshotIndex.get(node) ?? 0;
  if (index >= durableIndex) return;
  context.fail({
    kind: 'safety',
    ...SNAPSHOT_LOST,
    evidence: `${node} had a snapshot of index ${durableIndex} before a restart, and begins with ${index > 0 ? `one of index ${index}` : 'none'}`,
  });
}

function checkApply(node: NodeId, entry: RaftOutputs['apply'], context: InvariantContext): void {
  const { entries, appliedIndex } = observationsOf(context);
  const { index } = entry;
  const lastApplied = appliedIndex.get(node) ?? 0;
  if (index !== lastApplied + 1)
    context.fail({
      kind: 'safety',
      ruleId: 'in-order',
      rule: 'A server applies each index once, in order, those of configurations too (contract, apply)',
      evidence: `${node} applied index ${index} after index ${lastApplied}`,
      hint: 'which entries does the state machine not get to see?',
    });
  if (index === 1) checkRestart(node, 0, context);
  appliedIndex.set(node, index);
  const proposedIndex = observationsOf(context).proposedIndex.get(entry.command) ?? index;
  if (proposedIndex !== index)
    context.fail({
      kind: 'contract',
      ruleId: 'wrong-answer',
      rule: 'A command is committed at the index that propose has returned (contract, Proposal)',
      evidence: `propose returned index ${proposedIndex} for ${entry.command}, and ${node} applied it at index ${index}`,
      hint: 'does that index count no-ops, configurations and the entries of a snapshot?',
    });
  const firstAppliedEntry = entries.appliedEntryAt(index);
  if (firstAppliedEntry === undefined) entries.addApplied(entry);
  else if (!isSameEntry(firstAppliedEntry, entry))
    context.fail({
      kind: 'safety',
      ruleId: 'agreement',
      rule: 'No two servers apply different entries at one index (Raft §5.4.3)',
      evidence: `at index ${index}, ${node} applied ${formatEntry(entry)}, and an earlier apply had ${formatEntry(firstAppliedEntry)}`,
      hint: 'which two quorums had no server in common, or what has changed this entry?',
    });
}

function checkSnapshot(
  evidencePrefix: string,
  { index, term, data, configuration }: RaftOutputs['restore'],
  context: InvariantContext,
): void {
  const { entries } = observationsOf(context);
  const expected =
    index >= 0 && index <= entries.appliedIndex && entries.committedConfigurationAt(index);
  const isKnownSnapshot = expected && data === snapshotDataAt(index);
  const entryTerm = entries.appliedEntryAt(index)?.term;
  if (isKnownSnapshot && term !== entryTerm)
    context.fail({
      kind: 'safety',
      ruleId: 'wrong-snapshot',
      rule: 'A snapshot has the term of the last entry that it covers (Raft §7)',
      evidence: `${evidencePrefix} a snapshot of index ${index} with term ${term}; that entry is of term ${entryTerm}`,
      hint: 'where does a snapshot get its term from?',
    });
  if (isKnownSnapshot && isSameConfiguration(expected.configuration, configuration)) return;
  context.fail({
    kind: 'safety',
    ruleId: 'wrong-snapshot',
    rule: 'A snapshot has the state and the last configuration up to its index (thesis §5.1)',
    evidence: isKnownSnapshot
      ? `${evidencePrefix} a snapshot of index ${index} with ${formatConfiguration(configuration)}; up to there the last configuration is ${formatConfiguration(expected.configuration)}`
      : `${evidencePrefix} a snapshot of index ${index} whose data no state machine has made for that index`,
    hint: 'is the configuration of a snapshot the latest one, or the one at its index?',
  });
}

export const stateMachines: RaftInvariant = {
  name: 'state machines',
  onBoot(node, context) {
    observationsOf(context).appliedIndex.delete(node);
    observationsOf(context).restoredIndex.delete(node);
    observationsOf(context).snapshotIndex.delete(node);
  },
  onEmit(node, name, value, context) {
    if (name === 'apply') checkApply(node, value, context);
    if (name !== 'restore') return;
    checkSnapshot(`${node} restored`, value, context);
    const lastApplied = observationsOf(context).appliedIndex.get(node) ?? 0;
    if (value.index < lastApplied)
      context.fail({
        kind: 'safety',
        ruleId: 'in-order',
        rule: 'A server applies each index once, so a restore never goes back (contract, apply)',
        evidence: `${node} had applied index ${lastApplied}, and restored a snapshot of index ${value.index}`,
        hint: 'with which index is a late snapshot compared?',
      });
    checkRestart(node, value.index, context);
    observationsOf(context).appliedIndex.set(node, value.index);
    observationsOf(context).restoredIndex.set(node, value.index);
  },
  onSend(m, context) {
    if (m.kind === 'request' && m.method === 'installSnapshot')
      checkSnapshot(
        `${m.from} sent`,
        { ...m.body, index: m.body.lastIncludedIndex, term: m.body.lastIncludedTerm },
        context,
      );
  },
};
