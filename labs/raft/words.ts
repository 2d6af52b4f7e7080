/** Messages in a few words: the fields that decide what their receiver does. */
import type { SimulatedLab, WireMessage } from 'faultlab';
import type {
  AppendEntriesArgs,
  AppendEntriesReply,
  InstallSnapshotArgs,
  RequestVoteArgs,
  RequestVoteReply,
} from './contract.ts';

type Tell = (message: WireMessage) => string;

/** `t3, log to 5/t2`: the term, and the last entry with its term. */
const vote: Tell = ({ kind, body }) => {
  const { term, lastLogIndex, lastLogTerm } = body as RequestVoteArgs;
  if (kind === 'request') return `t${term}, log to ${lastLogIndex}/t${lastLogTerm}`;
  return `t${term} ${(body as RequestVoteReply).voteGranted ? 'yes' : 'no'}`;
};

/** `t2 prev 5/t2 +1 commit 4` */
const append: Tell = ({ kind, body }) => {
  const { term, prevLogIndex, prevLogTerm, entries, leaderCommit } = body as AppendEntriesArgs;
  if (kind === 'request')
    return `t${term} prev ${prevLogIndex}/t${prevLogTerm} +${entries.length} commit ${leaderCommit}`;
  return `t${term} ${(body as AppendEntriesReply).success ? 'ok' : 'refused'}`;
};

const install: Tell = ({ kind, body }) => {
  const { term, lastIncludedIndex, lastIncludedTerm } = body as InstallSnapshotArgs;
  return kind === 'request'
    ? `t${term} up to ${lastIncludedIndex}/t${lastIncludedTerm}`
    : `t${term}`;
};

export const messageFormatters: NonNullable<SimulatedLab['messageFormatters']> = {
  requestVote: vote,
  preVote: vote,
  appendEntries: append,
  installSnapshot: install,
};
