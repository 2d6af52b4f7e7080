/**
 * The contract of the KV on Raft lab: what passes between clients and servers, and what your
 * classes offer. This file is given: the grader uses its own copy. You may add RPCs, and fields to
 * messages, in your copy, because types are erased at run time.
 */
import type { NodeContext, NodeId } from 'faultlab/node';

/** A position in the replicated log, from 1. */
export type LogIndex = number;

/** What a client wants done to a key. A key that was never written holds the empty string. */
export type Operation =
  | { readonly kind: 'get'; readonly key: string }
  | { readonly kind: 'put'; readonly key: string; readonly value: string }
  | { readonly kind: 'append'; readonly key: string; readonly value: string }
  /** Compare and set: writes `to` if the key holds `from`. */
  | { readonly kind: 'cas'; readonly key: string; readonly from: string; readonly to: string };

/** What an operation yields: `value` for a get, and `done` (whether it wrote) for a cas. */
export interface Result {
  /** @goType string */
  readonly value?: string;
  /** @goType bool */
  readonly done?: boolean;
}

export interface RequestArgs {
  /** The name of the node that asks. */
  readonly client: NodeId;
  /** Increases with each operation of this client, and stays the same across retries. */
  readonly seq: number;
  readonly operation: Operation;
}

/**
 * A server's answer. It is `ok` only when the operation has taken effect exactly once. Otherwise
 * the client retries, possibly on another server.
 */
export type Reply =
  | { readonly ok: true; readonly result: Result }
  | { readonly ok: false; readonly error: 'not-leader' };

/** What clients call on servers. The RPCs of Raft travel beside these. */
export interface KvRpcs {
  request(args: RequestArgs): Reply;
}

/**
 * A server's last applied index, and the key count and digest of its `dump` at that index.
 */
export interface AppliedState {
  readonly index: LogIndex;
  readonly keys: number;
  readonly digest: number;
}

/** What `main.ts` reports: after each entry, and after each snapshot that was restored. */
export interface KvOutputs {
  applied: AppliedState;
  restored: AppliedState;
}

export type KvContext = NodeContext<KvRpcs, KvOutputs>;

/** The answer to `propose`. */
export interface Proposal {
  readonly isLeader: boolean;
  readonly term: number;
  readonly index: LogIndex;
}

/** Your Raft, as the server sees it. The comments in the Raft lab's contract apply. */
export interface Raft {
  /**
   * Returns at once, with the index and term that the command will have if it is ever committed.
   */
  propose(command: string): Proposal;
  /**
   * Hands Raft a snapshot. `data` covers all entries up to and including `index`, which have been
   * applied. Raft may then discard the log up to that index.
   */
  snapshot(index: LogIndex, data: string): void;
  /**
   * The index that must be applied before a read; null if this node is not the leader, or cannot
   * confirm such an index. Writes nothing to the log.
   */
  readIndex(): Promise<LogIndex | null>;
}

/** A committed entry. `command` is null for an entry that Raft has added itself. */
export interface Entry {
  readonly index: LogIndex;
  readonly term: number;
  readonly command: string | null;
}

/** The state of a server that had applied the log up to and including `index`. */
export interface Snapshot {
  readonly index: LogIndex;
  readonly data: string;
}

/** The most entries that a server may apply between two snapshots (part C). */
export const SNAPSHOT_EVERY = 50;

/**
 * A size of state that no scenario builds, but your own store under `lab up` may. After a longer
 * snapshot, SNAPSHOT_EVERY no longer binds: the debriefing says how long a server should wait.
 */
export const LARGE_SNAPSHOT_CHARACTERS = 100_000;

/** Your server: `new Server(node, raft)` on each boot, with nothing in memory. */
export interface StateMachine {
  /**
   * Gets the next entry of the log, in order, each index once per life. Takes no virtual time. It
   * may be called some time after Raft has committed the entry.
   */
  apply(entry: Entry): void;
  /** Part C. Replaces all state by that in a snapshot, which some server gave to its Raft. */
  restore(snapshot: Snapshot): void;
  /** The applied state, without keys whose value is empty. The grader compares servers by it. */
  dump(): Readonly<Record<string, string>>;
}

/**
 * Your client: `new Client(node)`. A program calls one method at a time, and the next only when the
 * one before has returned. Each call returns once a majority of the servers can be reached,
 * however long that takes, and never fails. `node.peers` are the servers.
 */
export interface Kv {
  get(key: string): Promise<string>;
  put(key: string, value: string): Promise<void>;
  append(key: string, value: string): Promise<void>;
  /** True if the key held `from` and now holds `to`. */
  cas(key: string, from: string, to: string): Promise<boolean>;
}
