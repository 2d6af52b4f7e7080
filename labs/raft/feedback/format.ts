/** Formats messages for stories and replays, with the fields that decide what the receiver does. */

import type { MessageFormattersOf, SimulatedLab } from 'faultlab';
import type { RaftContract, RaftMessage } from '../checks/types.ts';

type FormatMessage<Method> = (message: RaftMessage & { method: Method }) => string;

/** `t3, log to 5/t2`: the term, and the last entry with its term. */
const formatVote: FormatMessage<'requestVote' | 'preVote'> = (m) =>
  m.kind === 'request'
    ? `t${m.body.term}, log to ${m.body.lastLogIndex}/t${m.body.lastLogTerm}`
    : `t${m.body.term} ${m.body.voteGranted ? 'yes' : 'no'}`;

/** `t2 prev 5/t2 +1 commit 4` */
const formatAppend: FormatMessage<'appendEntries'> = (m) => {
  if (m.kind === 'reply') return `t${m.body.term} ${m.body.success ? 'ok' : 'refused'}`;
  const { term, prevLogIndex, prevLogTerm, entries, leaderCommit } = m.body;
  return `t${term} prev ${prevLogIndex}/t${prevLogTerm} +${entries.length} commit ${leaderCommit}`;
};

const formatSnapshot: FormatMessage<'installSnapshot'> = (m) =>
  m.kind === 'request'
    ? `t${m.body.term} up to ${m.body.lastIncludedIndex}/t${m.body.lastIncludedTerm}`
    : `t${m.body.term}`;

export const messageFormatters: NonNullable<SimulatedLab['messageFormatters']> = {
  requestVote: formatVote,
  preVote: formatVote,
  appendEntries: formatAppend,
  installSnapshot: formatSnapshot,
} satisfies MessageFormattersOf<RaftContract>;
