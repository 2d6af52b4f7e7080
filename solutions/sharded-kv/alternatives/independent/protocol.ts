/**
 * What groups send to each other, in place of the messages that the contract proposes. The old
 * owner pushes a shard, and a coordinator talks to the parts of a transaction by their keys.
 */
import type { NodeContext, NodeId } from 'faultlab/node';
import type {
  MoveArgs,
  Refusal,
  RequestId,
  Result,
  ShardOutputs,
  ShardRpcs,
  Timestamp,
} from '../../contract.ts';

export type OkReply = { readonly ok: true; readonly result: Result };
export type Reply = OkReply | Refusal;

/** A key of a transaction: the version that it read, and the new value if it writes one. */
export interface Access {
  readonly key: string;
  readonly version: Timestamp;
  readonly value?: string;
}

/** Locks keys of one shard. Result: the earliest time of the commit as `at`, or `done: false`. */
export interface Prepare {
  readonly kind: 'prepare';
  readonly attempt: RequestId;
  readonly accesses: readonly Access[];
}

/** Unlocks keys of one shard. The attempt is committed at `at`, or aborted if that is null. */
export interface Decide {
  readonly kind: 'decide';
  readonly attempt: RequestId;
  readonly keys: readonly string[];
  readonly at: Timestamp | null;
}

/** Asks the new owner whether it has the shard (`done`), so that the state is sent only once. */
export interface Offer extends MoveArgs {
  readonly kind: 'offer';
}

export interface Install extends MoveArgs {
  readonly kind: 'install';
  readonly state: string;
}

export type PeerMessage = Prepare | Decide | Offer | Install;

interface Rpcs extends ShardRpcs {
  peer(message: PeerMessage): Reply;
}

export type Context = NodeContext<Rpcs, ShardOutputs>;

/** One try at a replica. It never rejects: no reply counts as `not-leader`. */
export type Send<Success = OkReply> = (replica: NodeId) => Promise<Success | Refusal>;

/** The timeout of RPCs and of local proposals. */
export const RPC_TIMEOUT_MS = 400;

export const refuse = (error: Refusal['error']): Refusal => ({ ok: false, error });
export const okReply = (result: Result): Reply => ({ ok: true, result });

export const isSameAttempt = (a: RequestId, b: RequestId) =>
  a.client === b.client && a.seq === b.seq;

/** One RPC, for a {@link Send}. */
export function call<Method extends keyof Rpcs>(
  node: Context,
  replica: NodeId,
  method: Method,
  args: Parameters<Rpcs[Method]>[0],
) {
  return node
    .call(replica, method, args, { timeoutMs: RPC_TIMEOUT_MS })
    .catch(() => refuse('not-leader'));
}

/**
 * What `promise` resolves to, or `not-leader` after RPC_TIMEOUT_MS: a deposed leader may wait
 * forever.
 */
export function withTimeout(promise: Promise<Reply>): Promise<Reply> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve(refuse('not-leader')), RPC_TIMEOUT_MS);
    void promise.then(resolve).then(() => clearTimeout(timer));
  });
}
