/** Ballots, values and messages in a few words. */
import type { SimulatedLab } from 'faultlab';
import type { Ballot, Outputs, Prepare, Promised, Proposal, Refusal, Value } from './contract.ts';

/** `3.p7`: round 3 of p7. */
export const ballotWords = ({ round, node }: Ballot) => `${round}.${node}`;

/** Only the first word of a command: the rest is there to be large. */
export const valueWords = (value: Value) =>
  value === null ? 'no-op' : String(value).replace(/ .*/, '');

/** `lomi1 for slot 0 in ballot 3.p7` */
export const proposalWords = ({ ballot, slot, value }: Proposal) =>
  `${valueWords(value)} for slot ${slot} in ballot ${ballotWords(ballot)}`;

const brief = ({ ballot, slot, value }: Proposal) =>
  `${ballotWords(ballot)} #${slot} ${valueWords(value)}`;

function replyWords(body: unknown): string {
  const reply = body as Refusal | ({ ok: true } & Partial<Promised>);
  if (!reply.ok) return `refused for ${ballotWords(reply.promised)}`;
  return ['ok', ...(reply.accepted ?? []).map(brief)].join(', ');
}

const prepareWords = ({ ballot, from }: Prepare) => `${ballotWords(ballot)} from #${from}`;

export const messageFormatters: NonNullable<SimulatedLab['messageFormatters']> = {
  prepare: ({ kind, body }) =>
    kind === 'reply' ? replyWords(body) : prepareWords(body as Prepare),
  accept: ({ kind, body }) => (kind === 'reply' ? replyWords(body) : brief(body as Proposal)),
};

export const outputFormatters = {
  apply(output: unknown) {
    const { slot, value } = (output ?? {}) as Outputs['apply'];
    return `applies ${valueWords(value)} in slot ${slot}`;
  },
};
