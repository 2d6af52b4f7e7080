/** The state machines: all apply the same entries in order, and restore the snapshots of those. */
import type { InvariantContext, NodeId } from 'faultlab';
import type { LogEntry, RaftOutputs } from '../../contract.ts';
import { formatConfiguration, isSame } from '../configurations.ts';
import { observedOf, snapshotDataAt } from '../observed.ts';
import type { RaftInvariant } from '../types.ts';

const formatEntry = ({ term, command, configuration }: LogEntry) =>
  `${configuration ? formatConfiguration(configuration) : (command ?? 'a no-op')} (term ${term})`;

function apply(node: NodeId, applied: RaftOutputs['apply'], context: InvariantContext): void {
  const { entries, appliedIndex } = observedOf(context);
  const { index } = applied;
  const before = appliedIndex.get(node) ?? 0;
  if (index !== before + 1)
    context.fail({
      kind: 'safety',
      ruleId: 'in-order',
      rule: 'A server applies each index once, in order, those of configurations too (contract, apply)',
      evidence: `${node} applied index ${index} after index ${before}`,
      lookAt: 'which entries does the state machine not get to see?',
    });
  appliedIndex.set(node, index);
  const first = entries.appliedAt(index);
  if (first === undefined) entries.addApplied(applied);
  else if (formatEntry(first) !== formatEntry(applied))
    context.fail({
      kind: 'safety',
      ruleId: 'agreement',
      rule: 'No two servers apply different entries at one index (Raft §5.4.3)',
      evidence: `at index ${index}, ${node} applied ${formatEntry(applied)}, and an earlier apply had ${formatEntry(first)}`,
      lookAt: 'which two quorums had no server in common, or what has changed this entry?',
    });
}

function checkSnapshot(
  what: string,
  { index, data, configuration }: Omit<RaftOutputs['restore'], 'term'>,
  context: InvariantContext,
): void {
  const { entries } = observedOf(context);
  const expected = index >= 0 && index <= entries.appliedIndex && entries.committedAt(index);
  const isTaken = expected && data === snapshotDataAt(index);
  if (isTaken && isSame(expected.configuration, configuration)) return;
  context.fail({
    kind: 'safety',
    ruleId: 'wrong-snapshot',
    rule: 'A snapshot has the state and the last configuration up to its index (thesis §5.1)',
    evidence: isTaken
      ? `${what} a snapshot of index ${index} with ${formatConfiguration(configuration)}; up to there the last configuration is ${formatConfiguration(expected.configuration)}`
      : `${what} a snapshot of index ${index} whose data no state machine has made for that index`,
    lookAt: 'is the configuration of a snapshot the latest one, or the one at its index?',
  });
}

export const stateMachines: RaftInvariant = {
  name: 'state machines',
  onBoot(node, context) {
    observedOf(context).appliedIndex.delete(node);
    observedOf(context).restoredIndex.delete(node);
  },
  onEmit(node, name, value, context) {
    if (name === 'apply') apply(node, value, context);
    if (name !== 'restore') return;
    checkSnapshot(`${node} restored`, value, context);
    const applied = observedOf(context).appliedIndex.get(node) ?? 0;
    if (value.index < applied)
      context.fail({
        kind: 'safety',
        ruleId: 'in-order',
        rule: 'A server applies each index once, so a restore never goes back (contract, apply)',
        evidence: `${node} had applied index ${applied}, and restored a snapshot of index ${value.index}`,
        lookAt: 'with which index is a late snapshot compared?',
      });
    observedOf(context).appliedIndex.set(node, value.index);
    observedOf(context).restoredIndex.set(node, value.index);
  },
  onSend(m, context) {
    if (m.kind === 'request' && m.method === 'installSnapshot')
      checkSnapshot(`${m.from} sent`, { ...m.body, index: m.body.lastIncludedIndex }, context);
  },
};
