/**
 * Checks each proposal against the promises that its proposer had received. This finds a mistake
 * when it is made, and not only in the rare run in which two values get chosen.
 */

import { type Invariant, type InvariantContext, type NodeId, sortNodes } from 'faultlab';
import { callsOf, lastCalls } from '../../kit/calls.ts';
import { formatSeconds } from '../../kit/format.ts';
import { type Ballot, isBelow, NO_BALLOT, type Proposal, type Value } from '../contract.ts';
import { formatBallot, formatProposal, formatValue } from '../feedback/format.ts';
import { describeTakeover } from '../feedback/takeover.ts';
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

/** Names the first node that asked to forget a slot, if that call is still on record. */
function describeForget(context: InvariantContext, slot: number): string {
  const call = callsOf(context).find(
    ({ method, args }) =>
      method === 'forget' && ((args as { below?: number } | null)?.below ?? 0) > slot,
  );
  return call === undefined ? '' : ` by ${call.from} at ${formatSeconds(call.atMs)}`;
}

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
    context.fail({
      kind: 'safety',
      ruleId: 'proposed-without-majority',
      rule: 'A proposal needs promises of a majority, for its ballot and slot (Paxos Made Simple §2.2)',
      evidence: `${summary}; of ${acceptors.length} acceptors, it had such a promise from ${sortNodes(sendersOf(reports)).join(',') || 'none'}`,
      hint: 'which replies count as promises: of which ballot, from which slot on, and how often each?',
      diagram: lastCalls(context, {
        title: `of ${ballot.node} in phase 1`,
        pick: ({ from, method }) => from === ballot.node && method === 'prepare',
        rowsMax: 3,
      }),
    });
  }
  if (!isJustified(value, reports, majority)) {
    context.fail({
      kind: 'safety',
      ruleId: 'wrong-value',
      rule: 'A proposal has the value of the highest proposal that a majority reports (Paxos Made Simple §2.2, P2c)',
      evidence: `${summary}; the promises had reported: ${[...new Set(reports.map(formatReport))].join(', ')}`,
      hint: 'which of the reported values may be chosen already?',
      diagram: replicas.length > 0 ? describeTakeover(context, ballot, slot) : [],
    });
  }
  if (choice !== undefined && isBelow(choice.ballot, ballot)) {
    const appliedCount = historyOf(context).logOf(ballot.node).length;
    context.fail({
      kind: 'safety',
      ruleId: 'choice-overruled',
      rule: 'Once a value is chosen, every higher proposal has that value (Paxos Made Simple §2.2, P2b)',
      evidence: `${summary}; ${sortNodes(choice.acceptors)} had chosen ${formatValue(choice.value)} there at ${formatSeconds(choice.atMs)}, and were told to forget it${describeForget(context, slot)}; ${ballot.node} has applied ${appliedCount} slots in this life`,
      hint:
        appliedCount > slot
          ? `${ballot.node} has this slot: did it look at its log again after phase 1?`
          : `${ballot.node} has lost this slot in a crash: who took it for durable there, and is it in each save, and read again?`,
      ...(appliedCount > slot
        ? { diagram: describeTakeover(context, ballot, slot) }
        : { about: { nodes: [ballot.node], keys: [`${slot}`] } }),
    });
  }
  if (value === null ? replicas.length > 0 : proposedValues.has(value)) return;
  context.fail({
    kind: 'safety',
    ruleId: 'value-invented',
    rule: 'Only a value that somebody asked for is proposed, or a no-op in a log (Paxos Made Simple §2.1)',
    evidence: `${summary}; nobody has asked for that`,
    hint: 'what is proposed when the promises report nothing?',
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
        context.fail({
          kind: 'contract',
          ruleId: 'foreign-ballot',
          rule: 'No two nodes use the same ballot (Paxos Made Simple §2.5)',
          evidence: `${message.from} sent ${message.method} with the ballot ${JSON.stringify(ballot)}`,
          hint: 'whose name belongs into a ballot, also when its value comes from another?',
        });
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
        context.fail({
          kind: 'safety',
          ruleId: 'ballot-used-twice',
          rule: 'A ballot has one value for each slot (Paxos Made Simple §2.2, §2.5)',
          evidence: `${message.from} proposed ${formatProposal(proposal)} at ${formatSeconds(context.nowMs)}, and ${formatValue(earlierProposal.value)} in the same slot and ballot at ${formatSeconds(earlierProposal.atMs)}`,
          hint: 'how does a node know which slots it has used, and after a crash, which rounds?',
        });
      }
    },
  };
}
