/**
 * Checks that nodes learn only chosen values, and that acceptors are told to forget only slots that
 * every replica has.
 */

import { type Invariant, type InvariantContext, type NodeId, sortNodes } from 'faultlab';
import type { Outputs, Slot } from '../contract.ts';
import { clauses } from './clauses.ts';
import { formatValue } from './format.ts';
import { historyOf } from './history.ts';
import type { PaxosContract } from './types.ts';
import { isAcceptorMessage } from './well-formed.ts';

export function expectChosen(
  context: InvariantContext,
  node: NodeId,
  { slot, value }: { readonly slot: Slot; readonly value: unknown },
): void {
  const history = historyOf(context);
  const choice = history.chosen.get(slot);
  if (choice !== undefined && choice.value === value) return;
  const explanation = choice
    ? `${sortNodes(choice.acceptors)} have chosen ${formatValue(choice.value)}`
    : `of ${history.acceptors.length} acceptors, it was accepted by ${history.describeAcceptances(slot, value)}`;
  context.violate(
    clauses.notChosen,
    `${node} took ${formatValue(value)} for the value of slot ${slot}; ${explanation}`,
    { about: { nodes: [node], keys: [formatValue(value)], indices: [slot] } },
  );
}

export const learnerInvariant: Invariant<PaxosContract> = {
  name: 'only choices are learnt',
  onBoot: (node, context) => void historyOf(context).logs.set(node, []),
  onEmit(node, name, output, context) {
    if (name !== 'apply') return;
    const entry = (output ?? {}) as Outputs['apply'];
    const history = historyOf(context);
    const log = history.logOf(node);
    if (entry.slot !== log.length) {
      context.violate(
        clauses.applyInOrder,
        `${node} applied slot ${entry.slot}; slot ${log.length} was due`,
        { about: { indices: [entry.slot, log.length] } },
      );
    }
    expectChosen(context, node, entry);
    log.push(entry.value);
    history.maxApplied.set(node, Math.max(history.maxApplied.get(node) ?? 0, log.length));
  },
  onSend(message, context) {
    if (message.kind !== 'request' || message.method !== 'forget' || !isAcceptorMessage(message))
      return;
    const { below } = message.body;
    const history = historyOf(context);
    history.forgottenBelow = Math.max(history.forgottenBelow, below);
    const maxAppliedBy = (replica: NodeId) => history.maxApplied.get(replica) ?? 0;
    const laggingReplica = history.replicas.find((replica) => maxAppliedBy(replica) < below);
    if (laggingReplica === undefined) return;
    context.violate(
      clauses.forgottenTooSoon,
      `${message.from} told ${message.to} to forget the slots below ${below}; ${laggingReplica} has never applied slot ${maxAppliedBy(laggingReplica)}`,
      { about: { indices: [maxAppliedBy(laggingReplica)] } },
    );
  },
};
