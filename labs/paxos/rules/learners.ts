/** Holds what nodes take for chosen against what is, and what acceptors are told to forget against what replicas have. */
import type { Invariant, InvariantContext, NodeId } from 'faultlab';
import { lastCalls } from '../../kit/calls.ts';
import type { Outputs, Slot } from '../contract.ts';
import { ledgerOf } from '../ledger.ts';
import { valueWords } from '../words.ts';
import { concernsAcceptor } from './form.ts';

export function expectChosen(
  watch: InvariantContext,
  node: NodeId,
  { slot, value }: Outputs['apply'],
): void {
  const ledger = ledgerOf(watch);
  const choice = ledger.chosen.get(slot);
  if (choice !== undefined && choice.value === value) return;
  const truth = choice
    ? `${choice.by} have chosen ${valueWords(choice.value)}`
    : `of ${ledger.acceptors.length} acceptors, it was accepted by ${ledger.support(slot, value)}`;
  watch.fail({
    kind: 'safety',
    ruleId: 'not-chosen',
    rule: 'Only a value that a majority has accepted in one ballot is learnt (Paxos Made Simple §2.3)',
    evidence: `${node} took ${valueWords(value)} for the value of slot ${slot}; ${truth}`,
    lookAt: `which replies or messages made ${node} believe that this value is chosen for this slot?`,
    picture: lastCalls(watch, {
      title: `from and to ${node}`,
      pick: ({ from, to }) => from === node || to === node,
      rowsMax: 3,
    }),
  });
}

export const learners: Invariant = {
  name: 'only choices are learnt',
  onBoot: (node, watch) => void ledgerOf(watch).logs.set(node, []),
  onEmit(node, name, output, watch) {
    if (name !== 'apply') return;
    const applied = (output ?? {}) as Outputs['apply'];
    const ledger = ledgerOf(watch);
    const log = ledger.logOf(node);
    if (applied.slot !== log.length) {
      watch.fail({
        kind: 'contract',
        ruleId: 'apply-in-order',
        rule: 'Each slot is applied once in a life, from slot 0 on, in order (contract, Outputs)',
        evidence: `${node} applied slot ${applied.slot}; slot ${log.length} was due`,
        lookAt: 'what waits while an earlier slot is open, and where does a new life begin?',
      });
    }
    expectChosen(watch, node, applied);
    log.push(applied.value);
    ledger.reached.set(node, Math.max(ledger.reached.get(node) ?? 0, log.length));
  },
  onSend(m, watch) {
    if (m.kind !== 'request' || m.method !== 'forget' || !concernsAcceptor(m)) return;
    const { below } = m.body as { below: Slot };
    const ledger = ledgerOf(watch);
    ledger.forgotten = Math.max(ledger.forgotten, below);
    const reached = (replica: NodeId) => ledger.reached.get(replica) ?? 0;
    const behind = ledger.replicas.find((replica) => reached(replica) < below);
    if (behind === undefined) return;
    watch.fail({
      kind: 'safety',
      ruleId: 'forgotten-too-soon',
      rule: 'Acceptors forget only what every replica has (contract, AcceptorRpcs.forget)',
      evidence: `${m.from} told ${m.to} to forget the slots below ${below}; ${behind} has never applied slot ${reached(behind)}`,
      lookAt: `if ${behind} is the only replica left, where does it get this slot from?`,
    });
  },
};
