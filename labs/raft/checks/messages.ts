/** Helpers that classify Raft messages and extract log positions from them. */

import type { WireMessage } from 'faultlab';
import { hasOnlyFields } from '../../kit/fields.ts';
import type { AppendEntriesArgs, InstallSnapshotArgs, LogIndex, Term } from '../contract.ts';
import type { RaftMessage } from './types.ts';

/** An index and a term identify an entry, and all entries before it (§5.3). */
export interface Position {
  readonly index: LogIndex;
  readonly term: Term;
}

export type LeaderMessage = Extract<
  RaftMessage,
  { kind: 'request'; method: 'appendEntries' | 'installSnapshot' }
>;

export const isLeaderMessage = (m: RaftMessage): m is LeaderMessage =>
  m.kind === 'request' && (m.method === 'appendEntries' || m.method === 'installSnapshot');

const CONTRACT_METHODS = new Set(['requestVote', 'preVote', 'appendEntries', 'installSnapshot']);

/** Whether the message belongs to an RPC that the submission has added. */
export const isCustomRpc = ({ method }: RaftMessage) => !CONTRACT_METHODS.has(method);

/** Whether a reply turns down a request of an older term, or a candidate. It promises nothing. */
export const isRefusal = (m: RaftMessage) =>
  m.kind === 'reply' &&
  !isCustomRpc(m) &&
  (m.body.term > m.args.term || (m.method === 'requestVote' && !m.body.voteGranted));

const REQUEST_FIELDS: Readonly<Record<string, readonly string[]>> = {
  requestVote: ['term', 'candidateId', 'lastLogIndex', 'lastLogTerm'],
  appendEntries: ['term', 'leaderId', 'prevLogIndex', 'prevLogTerm', 'entries', 'leaderCommit'],
};

/** Whether a request for a vote or with entries has fields that Figure 2 lacks. */
export function hasCustomFields({ kind, method, body }: WireMessage): boolean {
  const fields = REQUEST_FIELDS[method];
  return kind === 'request' && fields !== undefined && !hasOnlyFields(body as object, fields);
}

/** The last entry that a leader's message refers to. */
export function lastPositionOf(args: AppendEntriesArgs | InstallSnapshotArgs): Position {
  if (!('prevLogIndex' in args))
    return { index: args.lastIncludedIndex, term: args.lastIncludedTerm };
  const { prevLogIndex, prevLogTerm, entries } = args;
  return { index: prevLogIndex + entries.length, term: entries.at(-1)?.term ?? prevLogTerm };
}

/**
 * The request that a reply confirms. Any `false` field in an installSnapshot reply counts as a
 * refusal.
 */
export function acknowledgedRequestOf(
  m: RaftMessage,
): AppendEntriesArgs | InstallSnapshotArgs | undefined {
  if (m.kind !== 'reply') return undefined;
  if (m.method === 'appendEntries') return m.body.success ? m.args : undefined;
  if (m.method !== 'installSnapshot' || m.body.term !== m.args.term) return undefined;
  return Object.values(m.body).includes(false) ? undefined : m.args;
}

/** §5.4.1: whether a log that ends at `a` is less up to date than one that ends at `b`. */
export const isBehind = (a: Position, b: Position) => (a.term - b.term || a.index - b.index) < 0;

export const formatPosition = ({ index, term }: Position) => `index ${index} (term ${term})`;
