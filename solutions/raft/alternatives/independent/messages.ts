/** The messages of the contract, with the fields that pipelining and fast backtracking add. */
import type { NodeContext } from 'faultlab/node';
import type {
  AppendEntriesArgs,
  AppendEntriesReply,
  LogIndex,
  RaftOutputs,
  RaftRpcs,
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

interface Rpcs extends Omit<RaftRpcs, 'appendEntries'> {
  appendEntries(args: AppendArgs): AppendReply;
}

export type Context = NodeContext<Rpcs, RaftOutputs>;

/** Long, because nothing waits for a timeout: a late reply is still of use. */
export const RPC_OPTIONS = { timeoutMs: 2000 } as const;

/** The highest value that a majority of `values` has reached. */
export function quorumValue(values: readonly number[]): number {
  return values.toSorted((a, b) => b - a)[Math.floor(values.length / 2)] ?? 0;
}
