/** Formats ballots, values and messages for evidence, stories and replays. */

import type { MessageFormattersOf, OutputFormattersOf } from 'faultlab';
import type { AcceptorRequest, PaxosContract } from '../checks/types.ts';
import type { Ballot, Prepare, Promised, Proposal, Refusal, Slot } from '../contract.ts';

/** `3.p7`: round 3 of p7. */
export const formatBallot = ({ round, node }: Ballot) => `${round}.${node}`;

/** Shows only the first word of a command; the rest is padding. */
export const formatValue = (value: unknown) =>
  value === null ? 'no-op' : String(value).replace(/\s.*/s, '') || '""';

/** `lomi1 for slot 0 in ballot 3.p7` */
export const formatProposal = ({ ballot, slot, value }: Proposal) =>
  `${formatValue(value)} for slot ${slot} in ballot ${formatBallot(ballot)}`;

const formatAccept = ({ ballot, slot, value }: Proposal) =>
  `${formatBallot(ballot)} #${slot} ${formatValue(value)}`;

function formatReply(reply: Refusal | ({ ok: true } & Partial<Promised>)): string {
  if (!reply.ok) return `refused for ${formatBallot(reply.promised)}`;
  return ['ok', ...(reply.accepted ?? []).map(formatAccept)].join(', ');
}

/** A reply without its reports for other slots: `ok (reports nothing for #2)`. */
export function formatReplyAbout(reply: Partial<Promised> | Refusal, slot?: Slot): string {
  if (reply.ok === false) return formatReply(reply);
  if (slot === undefined || !Array.isArray(reply.accepted)) return 'ok';
  const report = reply.accepted.find((proposal) => proposal?.slot === slot);
  return `ok (reports ${report ? formatAccept(report) : `nothing for #${slot}`})`;
}

const formatPrepare = ({ ballot, from }: Prepare) => `${formatBallot(ballot)} from #${from}`;

/** `accept 3.p7 #0 lomi1` */
export function formatRequest([method, args]: AcceptorRequest): string {
  if (method === 'forget') return `forget below #${args.below}`;
  return `${method} ${method === 'accept' ? formatAccept(args) : formatPrepare(args)}`;
}

export const messageFormatters: MessageFormattersOf<PaxosContract> = {
  prepare: (message) =>
    message.kind === 'reply' ? formatReply(message.body) : formatPrepare(message.body),
  accept: (message) =>
    message.kind === 'reply' ? formatReply(message.body) : formatAccept(message.body),
};

export const outputFormatters: OutputFormattersOf<PaxosContract> = {
  apply: (output) => `applies ${formatValue(output?.value)} in slot ${output?.slot}`,
};
