/** Formats messages and outputs for stories and replays. */

import type { MessageFormattersOf, OutputFormattersOf } from 'faultlab';
import { formatAccept, formatBallot, formatPrepare, formatValue } from '../checks/format.ts';
import type { PaxosContract } from '../checks/types.ts';
import type { Promised, Refusal, Slot } from '../contract.ts';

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

export const messageFormatters: MessageFormattersOf<PaxosContract> = {
  prepare: (message) =>
    message.kind === 'reply' ? formatReply(message.body) : formatPrepare(message.body),
  accept: (message) =>
    message.kind === 'reply' ? formatReply(message.body) : formatAccept(message.body),
};

export const outputFormatters: OutputFormattersOf<PaxosContract> = {
  apply: (output) => `applies ${formatValue(output?.value)} in slot ${output?.slot}`,
};
