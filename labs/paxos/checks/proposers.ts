/**
 * Checks each proposal against the promises that its proposer had received. This finds a mistake
 * when it is made, and not only in the rare run in which two values get chosen.
 */

import { type Invariant, type InvariantContext, type NodeId, sortNodes } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { type Ballot, isBelow, NO_BALLOT, type Proposal, type Value } from '../contract.ts';
import { clauses } from './clauses.ts';
import { formatBallot, formatProposal, formatValue } from './format.ts';
import { historyOf, keyOf } from './history.ts';
import type { PaxosContract } from './types.ts';
import { isAcceptorMessage } from './well-formed.ts';

/** What one promise says about one slot. */
interface SlotReport {
  readonly acceptor: NodeId;
  readonly proposal: Proposal | undefined;
}

const sendersOf = (reports: readonly SlotReport[]) => [
  ...new Set(reports.map(({ acceptor }) => acceptor)),
];

/** Whether some majority of the reports allows `value`. A proposer may ignore later promises. */
function isJustified(value: Value, reports: readonly SlotReport[], majority: number): boolean {
  const isHighest = (ballot: Ballot) =>
    sendersOf(reports.filter(({ proposal }) => !proposal || !isBelow(ballot, proposal.ballot)))
      .length >= majority;
  return (
    isHighest(NO_BALLOT) ||
    reports.some(({ proposal }) => proposal?.value === value && isHighest(proposal.ballot))
  );
}

const formatReport = ({ acceptor, proposal }: SlotReport) =>
  `${acceptor} ${proposal ? `${formatValue(proposal.value)} in ${formatBallot(proposal.ballot)}` : 'nothing'}`;

const reportsFor = ({ ballot, slot }: Proposal, context: InvariantContext): SlotReport[] =>
  historyOf(context)
    .promisesFor(ballot)
    .filter(({ from }) => from <= slot)
    .map(({ acceptor, accepted }) => ({
      acceptor,
      proposal: accepted.find((report) => report.slot === slot),
    }));

function expectSafe(proposal: Proposal, context: InvariantContext): void {
  const { ballot, slot, value } = proposal;
  const { majority, acceptors, replicas, chosen, proposedValues } = historyOf(context);
  const choice = chosen.get(slot);
  if (choice?.value === value) return;
  const reports = reportsFor(proposal, context);
  const summary = `${ballot.node} proposed ${formatProposal(proposal)} at ${formatSeconds(context.nowMs)}`;
  if (sendersOf(reports).length < majority) {
    context.violate(
      clauses.proposedWithoutMajority,
      `${summary}; of ${acceptors.length} acceptors, it had such a promise from ${sortNodes(sendersOf(reports)).join(',') || 'none'}`,
      { about: { indices: [slot] } },
    );
  }
  if (!isJustified(value, reports, majority)) {
    context.violate(
      clauses.wrongValue,
      `${summary}; the promises had reported: ${[...new Set(reports.map(formatReport))].join(', ')}`,
      { about: { indices: [slot] } },
    );
  }
  if (choice !== undefined && isBelow(choice.ballot, ballot)) {
    // The reports allow the value, so the acceptors have forgotten a slot that every replica once had.
    const appliedCount = historyOf(context).logOf(ballot.node).length;
    context.violate(
      clauses.choiceOverruled,
      `${summary}; ${sortNodes(choice.acceptors)} had chosen ${formatValue(choice.value)} there at ${formatSeconds(choice.atMs)}, and were told to forget it; ${ballot.node} has applied ${appliedCount} slots in this life`,
      {
        hint:
          appliedCount > slot
            ? `${ballot.node} has this slot: did it look at its log again after phase 1?`
            : `${ballot.node} had this slot before it crashed: who took it for durable there, and is it in each save, and read again?`,
        about: { nodes: [ballot.node], keys: [formatValue(choice.value)], indices: [slot] },
      },
    );
  }
  if (value === null ? replicas.length > 0 : proposedValues.has(value)) return;
  context.violate(clauses.valueInvented, `${summary}; nobody has asked for that`, {
    about: { indices: [slot] },
  });
}

/** Without the lab's workload, requested values are not recorded, so every value is allowed. */
export const anyValueIsAllowed: Invariant<PaxosContract> = {
  name: 'any value may be proposed',
  onSend(message, context) {
    if (message.kind === 'request' && message.method === 'accept' && isAcceptorMessage(message))
      historyOf(context).proposedValues.add(message.body.value);
  },
};

export function proposerInvariant(): Invariant<PaxosContract> {
  const proposals = new Map<string, { value: Value; atMs: number }>();
  return {
    name: 'proposals are justified',
    onDeliver(message, context) {
      if (message.kind !== 'reply' || message.method !== 'prepare' || !isAcceptorMessage(message))
        return;
      if (message.body.ok)
        historyOf(context).recordPromise({
          ...message.body,
          ...message.args,
          acceptor: message.from,
        });
    },
    onSend(message, context) {
      if (
        message.kind !== 'request' ||
        message.method === 'forget' ||
        message.from === 't1' ||
        !isAcceptorMessage(message)
      )
        return;
      const { ballot } = message.body;
      if (ballot.node !== message.from) {
        context.violate(
          clauses.foreignBallot,
          `${message.from} sent ${message.method} with the ballot ${JSON.stringify(ballot)}`,
        );
      }
      if (message.method !== 'accept') return;
      const proposal = message.body;
      const earlierProposal = proposals.get(keyOf(proposal));
      if (earlierProposal === undefined) {
        proposals.set(keyOf(proposal), { value: proposal.value, atMs: context.nowMs });
        const history = historyOf(context);
        if (proposal.value !== null)
          history.lastCommandSlot = Math.max(history.lastCommandSlot, proposal.slot);
        expectSafe(proposal, context);
      } else if (earlierProposal.value !== proposal.value) {
        context.violate(
          clauses.ballotUsedTwice,
          `${message.from} proposed ${formatProposal(proposal)} at ${formatSeconds(context.nowMs)}, and ${formatValue(earlierProposal.value)} in the same slot and ballot at ${formatSeconds(earlierProposal.atMs)}`,
          { about: { indices: [proposal.slot] } },
        );
      }
    },
  };
}
