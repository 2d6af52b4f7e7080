/**
 * The messages of the contract, with the fields that pipelining, backtracking and transfers add.
 */
import type { NodeContext } from 'faultlab/node';
import type {
  AppendEntriesArgs,
  AppendEntriesReply,
  LogIndex,
  RaftOutputs,
  RaftRpcs,
  RequestVoteArgs,
  RequestVoteReply,
  Term,
} from '../../contract.ts';

export interface AppendArgs extends AppendEntriesArgs {
  /** Earlier batches are in flight, and this one may overtake them. */
  readonly pipelined?: boolean;
}

export interface AppendReply extends AppendEntriesReply {
  /** Set on a rejection: the last entry of the follower's log that may match the leader's. */
  readonly hint?: { readonly index: LogIndex; readonly term: Term };
}

export interface VoteArgs extends RequestVoteArgs {
  /** The leader has asked for this election, so its lease does not stand in the way (§4.2.3). */
  readonly transfer?: boolean;
}

interface Rpcs extends Omit<RaftRpcs, 'appendEntries' | 'requestVote'> {
  requestVote(args: VoteArgs): RequestVoteReply;
  appendEntries(args: AppendArgs): AppendReply;
}

export type Context = NodeContext<Rpcs, RaftOutputs>;

/** Long, because nothing waits for a timeout: a late reply is still of use. */
export const RPC_OPTIONS = { timeoutMs: 2000 } as const;
