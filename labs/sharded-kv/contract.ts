/**
 * The contract of the sharded KV lab: what passes between clients, controllers and groups, and what
 * your classes offer. This file is given: the grader uses its own copy. You may add RPCs, and
 * fields to messages, in your copy, because types are gone when your code runs. You may also add
 * files of your own.
 *
 * The names of nodes: `k1` … are the controllers, and `c…` the clients. Every other letter is a
 * group of replicas: `p1`, `p2`, `p3` are group `p`.
 */
import type { NodeContext, NodeId } from 'faultlab/node';

// ── Shards and configurations ───────────────────────────────────────────────────────────────────

/** The number of a shard, from 0. A shard is a subset of the keys, and moves as a whole. */
export type Shard = number;
export type GroupId = string;
/** Maps groups to their replicas. */
export type Groups = Readonly<Record<GroupId, readonly NodeId[]>>;

export const SHARDS = 10;

/**
 * The first character of a key decides its shard: `d` is in shard 0, `e` in 1 … `m` in 9. This
 * holds until a shard is split, in part G. From then on see {@link shardIn}.
 * @byHand
 */
export function shardOf(key: string): Shard {
  return key.charCodeAt(0) % SHARDS;
}

/** Says which group owns which shard. Configurations are numbered, and none ever changes. */
export interface Config {
  /** Starts at 0, the configuration in which there are no groups, and no shard has an owner. */
  readonly num: number;
  /** The owner of each shard. Splits add shards at the end. */
  readonly shards: readonly (GroupId | null)[];
  /** Lists the replicas of each group. */
  readonly groups: Groups;
  /** Part G: all splits so far, in order. */
  readonly splits?: readonly Split[];
}

/** Part G. The keys of shard `of` that are ≥ `at` in string order now belong to `shard`. */
export interface Split {
  readonly of: Shard;
  readonly at: string;
  readonly shard: Shard;
}

/** Part G: the shard of a key in a configuration. A shard that was split can be split again. */
export function shardIn({ splits = [] }: Config, key: string): Shard {
  const applySplit = (shard: Shard, split: Split) =>
    split.of === shard && key >= split.at ? split.shard : shard;
  return splits.reduce(applySplit, shardOf(key));
}

/** @byHand */
export const NO_CONFIG: Config = { num: 0, shards: Array(SHARDS).fill(null), groups: {} };

/**
 * A change that an operator requests. It creates the next configuration, unless it is impossible.
 * These changes are impossible:
 *
 * - a join or a leave that names no group
 * - a join that names a group which is already a member
 * - a leave that names a group which is not a member, or that names all members
 * - a move of a shard that does not exist, or to a non-member, or to the shard's current owner
 * - a split at a key that does not belong to the shard, or at the key where the shard was itself
 *   split off
 */
export type Change =
  | { readonly kind: 'join'; readonly groups: Groups }
  | {
      readonly kind: 'leave';
      /** @goField leaving */
      readonly groups: readonly GroupId[];
    }
  /** Holds until the next `join` or `leave`, which distributes the shards evenly again. */
  | { readonly kind: 'move'; readonly shard: Shard; readonly group: GroupId }
  /**
   * Part G. The keys of the shard from `at` on become a shard with the next number and the same
   * owner.
   */
  | { readonly kind: 'split'; readonly shard: Shard; readonly at: string };

/**
 * Asks for the configuration with that number. For a number that does not exist (for example −1),
 * the answer is the latest.
 */
export interface Query {
  readonly kind: 'query';
  readonly num: number;
}

// ── Keys ────────────────────────────────────────────────────────────────────────────────────────

/** What a client wants done to a key. A key that was never written holds the empty string. */
export type Operation =
  | { readonly kind: 'get'; readonly key: string }
  | { readonly kind: 'put'; readonly key: string; readonly value: string }
  | { readonly kind: 'append'; readonly key: string; readonly value: string }
  /** Compare and set: writes `to` if the key holds `from`. */
  | { readonly kind: 'cas'; readonly key: string; readonly from: string; readonly to: string }
  /**
   * Part E. Reads keys of one shard as of time `at`. If `until` is given and any of the keys has a
   * version in the interval (`at`, `until`], the result's `uncertain` is the time of the latest
   * such version.
   */
  | {
      readonly kind: 'read';
      readonly keys: readonly string[];
      readonly at: Timestamp;
      readonly until?: Timestamp;
    }
  /** Part F. */
  | TransactionOperation;

/**
 * What an operation yields: `value` for a get, and `done` (whether it wrote) for a cas. Parts E and
 * F add further fields.
 */
export interface Result {
  /** @goType string */
  readonly value?: string;
  /** @goType bool */
  readonly done?: boolean;
  /** Part E. For a write, its time. For a get or a cas, the time of the version that it saw. */
  readonly at?: Timestamp;
  /** Part E. For a read, the values of the keys, in their order. */
  readonly values?: readonly string[];
  /**
   * Part E. For a read, the time of a version that may have been written before or after the read
   * was requested.
   */
  readonly uncertain?: Timestamp;
  /**
   * Part F. For a read, the time of each version that was read, 0 for a key that was never written.
   */
  readonly versions?: readonly Timestamp[];
}

// ── Part E: times ───────────────────────────────────────────────────────────────────────────────

/**
 * Part E. A time of a hybrid logical clock (Kulkarni and others, 2014): milliseconds since 1970
 * × TICKS, plus a counter that is less than TICKS. So times compare as numbers.
 */
export type Timestamp = number;
/** Part E. */
export const TICKS = 4096;

/**
 * Part E. The most by which the wall clocks of two nodes may differ. Requests from a node whose
 * clock is further off must be refused. The grader leaves room for late messages: two clocks differ
 * either by at most four fifths of this bound, or by at least four times the bound. They may jump
 * at any time, even while an operation is waiting on a clock.
 *
 * A timestamp from such a clock must be refused too, whichever node passes it on. No write gets a
 * timestamp that is more than twice this bound in the future.
 */
export const MAX_OFFSET_MS = 500;

/**
 * Part E. A version that was overwritten this long ago may be gone, and a read as of a time at
 * least this old may be refused.
 */
export const HISTORY_MS = 10_000;

// ── Part F: transactions ────────────────────────────────────────────────────────────────────────

/** Part F. A step of a transaction: it reads a key, or appends to a key's value. */
export type Step =
  | { readonly kind: 'get'; readonly key: string }
  | { readonly kind: 'append'; readonly key: string; readonly value: string };

/** Part F. What a transaction does in one shard. */
export interface TransactionPart {
  /** Keys that it has read, and the times of the versions that it saw. */
  readonly reads: readonly (readonly [key: string, version: Timestamp])[];
  /** Keys and their new values. */
  readonly writes: readonly (readonly [key: string, value: string])[];
}

/** Part F. One attempt at a transaction. `anchor` is the shard that holds its record. */
export interface Attempt {
  readonly id: string;
  readonly anchor: Shard;
}

/** Part F. Suggested operations for two-phase commit. The grader does not inspect them. */
export type TransactionOperation =
  /**
   * To the anchor: keep a record of the transaction, and complete it. Result: `done`, and the time
   * `at`; `{}` while the transaction is undecided.
   */
  | {
      readonly kind: 'begin';
      readonly attempt: Attempt;
      readonly parts: readonly TransactionPart[];
    }
  /**
   * To each part: lock the keys, and vote. Result: `at`, the earliest possible commit time, for
   * yes; `done: false` for no.
   */
  | { readonly kind: 'prepare'; readonly attempt: Attempt; readonly part: TransactionPart }
  /**
   * To each part, addressed by its keys: the transaction is committed at this time. Null: it is
   * aborted.
   */
  | {
      readonly kind: 'decide';
      readonly attempt: Attempt;
      readonly keys: readonly string[];
      readonly at: Timestamp | null;
    }
  /**
   * To the anchor, from a part that has waited for a long time. Result: `done`, and for a commit its
   * time `at`; `{}` while the transaction is undecided. The answer must be current, like a get's.
   */
  | { readonly kind: 'inquire'; readonly attempt: Attempt };

// ── Messages ────────────────────────────────────────────────────────────────────────────────────

/**
 * The client, and a sequence number that increases with each of its operations. All attempts at one
 * operation use the same number.
 */
export interface RequestId {
  readonly client: NodeId;
  readonly seq: number;
}

export interface ControlArgs extends RequestId {
  readonly operation: Change | Query;
}

export interface RequestArgs extends RequestId {
  readonly operation: Operation;
  /** Part E. The wall clock of the client when it sent this attempt, in milliseconds since 1970. */
  readonly nowMs?: number;
  /** Part E. A time that the client has seen. What is written now gets a later time. */
  readonly after?: Timestamp;
}

/** A moving shard, and the configuration that gives it to another group. */
export interface MoveArgs {
  readonly num: number;
  readonly shard: Shard;
}

/** The answer to a request that was not carried out. */
export type Refusal = {
  readonly ok: false;
  readonly error: RefusalError;
};

export type RefusalError =
  /** Ask another replica. */
  | 'not-leader'
  /** Ask the owner. */
  | 'wrong-group'
  /** Ask again later. */
  | 'not-ready'
  /** Part E. The sender's and the receiver's clocks are too far apart. */
  | 'clock-skew'
  /** Part E. The versions are gone. */
  | 'too-old'
  /** Part F. An undecided transaction holds the key. */
  | 'locked';

export interface ShardRpcs {
  /**
   * To a controller. For a change, returns the configuration that the change created. For an
   * impossible change, returns the latest configuration.
   */
  control(args: ControlArgs): { readonly ok: true; readonly config: Config } | Refusal;
  /**
   * To a replica. `ok` only when the operation has taken effect exactly once, in the group that
   * owns the key.
   */
  request(args: RequestArgs): { readonly ok: true; readonly result: Result } | Refusal;
  /**
   * From the new owner's group to the old one's. Returns the shard, which the old group has stopped
   * serving.
   */
  fetchShard(args: MoveArgs): { readonly ok: true; readonly state: string } | Refusal;
  /** From the new owner's group, once it has the shard durably. The old group may delete it. */
  deleteShard(args: MoveArgs): { readonly ok: true } | Refusal;
}

/** What `main.ts` reports after each entry that a node applies, in the order of the log. */
export interface ShardOutputs {
  /**
   * For a replica: its configuration, the shards it serves, and a digest of everything that `dump`
   * returns.
   */
  applied: {
    readonly index: number;
    readonly num: number;
    readonly serving: readonly Shard[];
    readonly digest: number;
  };
  /** For a controller: its latest configuration. `owners` is by shard, for example `pppppqqqqq`. */
  configured: {
    readonly index: number;
    readonly num: number;
    readonly owners: string;
    readonly groups: string;
    /** Part G. */
    readonly splits: readonly Split[];
  };
}

export type ShardContext = NodeContext<ShardRpcs, ShardOutputs>;

// ── What is given, and what you write ───────────────────────────────────────────────────────────

/**
 * A replicated state machine under your class: your Raft, with the layer that you built on it in
 * the previous lab. Entries are applied in one order on all nodes of the group. The layer calls
 * your `save` for a snapshot every SNAPSHOT_EVERY entries. Whoever submitted a command gets its
 * result.
 */
export interface Replicated {
  /** Whether this node believes that it leads its group. */
  readonly isLeader: boolean;
  /**
   * Puts a command (plain data) into the log. Returns what `apply` returned for it on this
   * node. Returns null if this node does not lead, or has lost the lead meanwhile. After null,
   * the command may still be applied later, or may already have been applied. A leader that is cut
   * off learns that it was deposed only when it hears from other nodes again, so nothing urgent
   * should wait for this call.
   * @goType (result any, ok bool)
   */
  submit(command: unknown): Promise<unknown>;
  /**
   * Returns true when this node leads and has applied everything that was committed before the
   * call (ReadIndex). Returns false if it cannot confirm this, which may take as long as
   * `submit`. Writes nothing to the log.
   */
  sync(): Promise<boolean>;
}

/** The number of entries after which a snapshot is taken, unless the state is very large. */
export const SNAPSHOT_EVERY = 50;

/**
 * What controllers and replicas have in common. With the same log, all must reach the same state.
 */
export interface StateMachine {
  /**
   * Executes a command of the log. Takes no virtual time, and depends only on the state and the
   * command.
   */
  apply(/** @goType json.RawMessage */ command: unknown): unknown;
  /** All state, as a string. `restore` restores it, on another node or after a crash. */
  save(): string;
  restore(state: string): void;
}

/** Part A. Your controller: `new Controller(node, log)` on each boot, with nothing in memory. */
export interface ShardController extends StateMachine {
  /** The latest configuration, as applied. */
  latest(): Config;
}

/** The number of a configuration, and the shards that are served in it, ascending. */
export interface Status {
  readonly num: number;
  readonly serving: readonly Shard[];
}

/** Parts B, C, D. Your replica: `new Server(node, log, options)` on each boot. */
export interface ShardServer extends StateMachine {
  /** What this replica serves, as applied. */
  status(): Status;
  /**
   * Every key with a non-empty value that this replica stores, even in shards that it does not
   * serve. A shard that it serves overrides any older copy of that shard.
   */
  dump(): Readonly<Record<string, string>>;
}

export interface ServerOptions {
  /** The group that this replica belongs to. */
  readonly group: GroupId;
  readonly controllers: readonly NodeId[];
}

/**
 * Your client: `new Client(node, controllers)`. A program calls one method at a time. Each call
 * returns once the nodes that it needs can be reached, however long that takes, and never fails.
 * In part E it also waits while clocks are too far apart.
 */
export interface Kv {
  get(key: string): Promise<string>;
  put(key: string, value: string): Promise<void>;
  append(key: string, value: string): Promise<void>;
  /** True if the key held `from` and now holds `to`. */
  cas(key: string, from: string, to: string): Promise<boolean>;
}

/**
 * Parts A and G: what an operator does, with the same client. Each method returns what
 * `control` does.
 */
export interface Operator {
  join(groups: Groups): Promise<Config>;
  leave(groups: readonly GroupId[]): Promise<Config>;
  move(shard: Shard, group: GroupId): Promise<Config>;
  /** Part G. */
  split(shard: Shard, at: string): Promise<Config>;
  query(num: number): Promise<Config>;
}

/**
 * Part E. What was read at one time. `values` are in the order of the keys. The value of a key that
 * was never written is empty.
 */
export interface Snapshot {
  readonly at: Timestamp;
  readonly values: readonly string[];
}

/**
 * Part E, on the same client. Unlike those of `Kv`, these methods reject with an Error when clocks
 * are further apart than MAX_OFFSET_MS, or when the requested time is too old. A rejected write may
 * have taken effect.
 */
export interface TimedKv {
  /**
   * Resolves to the timestamp of the write, which is later than every timestamp that this client
   * has seen through `putAt`, a snapshot or a transaction. A `get` gives no time, so the contract
   * does not say whether its version counts as seen.
   */
  putAt(key: string, value: string): Promise<Timestamp>;
  /**
   * Reads the given keys as of a single timestamp. The result reflects every write that was
   * acknowledged, to any client, before the call.
   */
  snapshot(keys: readonly string[]): Promise<Snapshot>;
  /** Reads the given keys as of a timestamp that `putAt` or `snapshot` returned to any client. */
  snapshotAt(at: Timestamp, keys: readonly string[]): Promise<readonly string[]>;
}

/**
 * Part F. For a transaction that took effect: the time of all its writes, and what each step read
 * (null for an append).
 */
export interface Committed {
  readonly at: Timestamp;
  readonly values: readonly (string | null)[];
}

/** Part F, with the same client. */
export interface TransactionalKv {
  /**
   * Runs the steps in order as one serializable transaction. A get sees the appends before it. The
   * client retries an aborted transaction until it has taken effect exactly once. It rejects in the
   * same cases as {@link TimedKv}.
   *
   * A client's own operations, including gets, keep their order whatever the clocks say. But a
   * read-only transaction may miss writes that were acknowledged to other clients less than
   * 2 × MAX_OFFSET_MS earlier. `snapshot` must not miss them.
   */
  transact(steps: readonly Step[]): Promise<Committed>;
}
