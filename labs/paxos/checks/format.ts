/** Formats ballots, values and requests for evidence and stories. */

import type { Ballot, Prepare, Proposal } from '../contract.ts';
import type { AcceptorRequest } from './types.ts';

/** `3.p7`: round 3 of p7. */
export const formatBallot = ({ round, node }: Ballot) => `${round}.${node}`;

/** Shows only the first word of a command; the rest is padding. */
export const formatValue = (value: unknown) =>
  value === null ? 'no-op' : String(value).replace(/\s.*/s, '') || '""';

/** `lomi1 for slot 0 in ballot 3.p7` */
export const formatProposal = ({ ballot, slot, value }: Proposal) =>
  `${formatValue(value)} for slot ${slot} in ballot ${formatBallot(ballot)}`;

export const formatAccept = ({ ballot, slot, value }: Proposal) =>
  `${formatBallot(ballot)} #${slot} ${formatValue(value)}`;

export const formatPrepare = ({ ballot, from }: Prepare) => `${formatBallot(ballot)} from #${from}`;

/** `accept 3.p7 #0 lomi1` */
export function formatRequest([method, args]: AcceptorRequest): string {
  if (method === 'forget') return `forget below #${args.below}`;
  return `${method} ${method === 'accept' ? formatAccept(args) : formatPrepare(args)}`;
}
