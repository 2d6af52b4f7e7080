/**
 * The contract of the lab on replicated data: what your classes offer, what the given programs
 * report, and the bounds. Given; the grader runs its own copy. *Plain data* is null, booleans,
 * numbers, strings, and arrays and plain objects of these: what can be sent and saved.
 */
import type { NodeContext, NodeId, RpcMethods } from 'faultlab/node';

// ── Part A: values that merge ────────────────────────────────────────────────────────────────────

/**
 * A value of which every replica has a copy. Each replica changes its copy at once and asks nobody.
 * Your class is made with the name of its replica: `new Counter('r4')`. It sends nothing: a given
 * program carries states around.
 *
 * A replica *knows* an operation that was made here, or that was in a state that it has merged.
 * Its value depends only on the operations that it knows and on the causal order among them, not on
 * the way in which they reached it.
 *
 * After a crash there is a new object with the same name. It merges the state that its replica
 * saved last, if it saved one. That state may be old, and others may know operations of this
 * replica that it has forgotten.
 */
export interface Mergeable<State> {
  /** All that this replica knows, as plain data. It is copied before it is sent or saved. */
  state(): State;
  /**
   * Merges the state of another replica, or one that this replica saved. A state may be stale, may
   * arrive twice, and may include this replica's own operations.
   */
  merge(state: State): void;
}

export interface CounterLike<State> extends Mergeable<State> {
  /** Adds a whole number, which may be negative. */
  add(amount: number): void;
  /** The sum of all additions that this replica knows. */
  value(): number;
}

export interface SetLike<State> extends Mergeable<State> {
  add(element: string): void;
  /** Undoes the additions of this element that this replica knows, and no others. */
  remove(element: string): void;
  /** Removes all elements that this replica has. */
  clear(): void;
  /** The elements with an addition that no removal has undone, each once and in any order. */
  value(): readonly string[];
}

export interface RegisterLike<State> extends Mergeable<State> {
  /** Replaces the values that this replica knows, and no others. */
  write(value: string): void;
  /**
   * The values that no write has replaced, in any order. There are several after concurrent writes.
   * If several of these writes have the same value, you may list it once, or once per write.
   */
  all(): readonly string[];
  /**
   * One of the values of `all()`, or null if nothing was written. Replicas that know the same
   * writes choose the same one.
   */
  value(): string | null;
}

export interface MapLike<State> extends Mergeable<State> {
  /** Replaces the values of this key that this replica knows, and no others. */
  set(key: string, value: string): void;
  /** Removes the values of this key that this replica knows, and no others. */
  delete(key: string): void;
  /**
   * One value for each key that has any. Replicas that know the same operations choose the same
   * ones.
   */
  value(): Readonly<Record<string, string>>;
}

// ── Part B: gossip ───────────────────────────────────────────────────────────────────────────────

/**
 * A published operation is delivered within this time by all nodes that are running and can reach
 * each other.
 */
export const PROPAGATION_MS = 5000;
/**
 * Replaces `PROPAGATION_MS` and `SYNC_MS` while several nodes are down or cut off, as most calls to
 * random peers then run into their timeouts.
 */
export const DEGRADED_MS = 60_000;
/** A message, or a duplicate of it, arrives at most this late. */
export const MESSAGE_DELAY_MS_MAX = 5000;
/**
 * The most messages (requests and replies) that a node may send per second, averaged over 2 s, in a
 * cluster of up to 32 nodes.
 */
export const MESSAGES_MAX = 100;
/**
 * The most bytes per second that a node may send on average while nothing is published, in a
 * cluster of up to 8 nodes.
 */
export const QUIET_BYTES_MAX = 20_000;

/**
 * Disseminates operations to all nodes. Your class is constructed at each boot, with its node and a
 * function `deliver(operation)`. It calls that function once per boot for each operation, after all
 * operations that the publisher had delivered before publishing this one. A restarted node has
 * forgotten everything, so every operation is delivered to it again.
 */
export interface GossipLike {
  /**
   * Publishes an operation. Each is a distinct string. It is delivered here before this returns.
   */
  publish(operation: string): void;
}

/**
 * What a gossiping node works with. `Rpcs` are the requests that nodes make of each other, which
 * you define.
 */
export type GossipContext<Rpcs extends RpcMethods<Rpcs>> = NodeContext<Rpcs, Record<never, never>>;

// ── Part C: a collaborative text ─────────────────────────────────────────────────────────────────

/**
 * A text that several people edit at the same time. Each has a replica: `new Text('t4')`.
 * Operations are plain data. A given program delivers them in causal order: an operation arrives
 * after all operations that its author knew when making it.
 *
 * Positions count the characters that this replica shows: 0 is before the first one. A character is
 * what `text[i]` is, so an emoji is two. No edit is empty, and none splits an emoji.
 */
export interface TextLike<Operation> {
  value(): string;
  /**
   * Inserts `text` at position `at`, as a local user typing or pasting. Returns the operation for
   * the other replicas.
   */
  insert(at: number, text: string): Operation;
  /** Deletes `count` characters from position `at` on, and returns the operation. */
  delete(at: number, count: number): Operation;
  /**
   * Applies a remote operation; each arrives once. After a crash, a new object with the same name
   * gets all operations that its replica had saved, including those that it made itself.
   */
  apply(operation: Operation): void;
}

// ── Part D: deltas ───────────────────────────────────────────────────────────────────────────────

/**
 * Replicas that run and can reach each other show the same elements within this time after the last
 * change.
 */
export const SYNC_MS = 5000;
/**
 * The most bytes that four replicas together may send per change, when one of 300 elements changes
 * every 100 ms.
 */
export const CHANGE_BYTES_MAX = 10_000;
/**
 * The most bytes that all replicas may send until a newcomer has the set's 10 elements, after 800
 * other elements were added and removed.
 */
export const NEWCOMER_BYTES_MAX = 15_000;

/**
 * A replicated set with its own protocol: each replica is a node, and you define the messages. For
 * what it shows, see {@link SetLike}. A replica that crashes loses its memory, and restarts empty.
 */
export interface SharedSetLike {
  add(element: string): void;
  /** Undoes the additions of this element that this replica knows, and no others. */
  remove(element: string): void;
  value(): readonly string[];
}

/** `peers` are the initial replicas. A newcomer knows them, but is in nobody's `peers`. */
export type SharedContext<Rpcs extends RpcMethods<Rpcs>> = NodeContext<Rpcs, Record<never, never>>;

// ── Part E: a unique name ────────────────────────────────────────────────────────

/**
 * The names of accounts, kept by several leaders. Each gives out names at once and asks no other
 * leader. So two of them may give the same name to different accounts. Made with
 * `new Names('l4', lost)`. Leaders do not crash, and no account asks for the same name twice.
 */
export interface NamesLike<State> extends Mergeable<State> {
  /**
   * Returns `'taken'` if this leader knows of an owner of the name. Otherwise gives the name to the
   * account, which may still lose it in a merge.
   */
  claim(name: string, account: string): 'given' | 'taken';
  /** The owner of each name. Leaders that know the same claims show the same owners. */
  value(): Readonly<Record<string, string>>;
}

/**
 * Tells an account that it has lost a name for good. The leader that gave out the name calls this
 * once per loss, during the merge in which it learns that another account's claim wins.
 */
export type OnNameLost = (name: string, account: string) => void;

// ── What the given programs report ───────────────────────────────────────────────────────────────

/** The types of parts A and E. */
export type TypeName = 'counter' | 'set' | 'register' | 'map' | 'names';

/** What a replica shows: the result of `value()`, and for a register also that of `all()`. */
export type Shown = unknown;

export interface Reports {
  /** Operation number `id` was made here, when the replica knew those in `known`. */
  did: {
    readonly id: number;
    readonly type: TypeName;
    readonly method: string;
    readonly args: readonly (string | number)[];
    readonly answer: unknown;
    readonly known: readonly number[];
    readonly shows: Shown;
  };
  /**
   * A state was merged here; now the replica knows all operations in `known`. `from` is the replica
   * itself if it merged its own saved state.
   */
  merged: {
    readonly from: NodeId;
    readonly type: TypeName;
    readonly known: readonly number[];
    readonly shows: Shown;
  };
  /** An account was told that it has lost a name. */
  lost: { readonly name: string; readonly account: string };
  /** Part B: this operation was delivered here. */
  delivers: string;
  /** Somebody typed or deleted here; the operation has this number. */
  edits: {
    readonly id: number;
    readonly at: number;
    readonly text?: string;
    readonly count?: number;
    readonly shows: string;
    readonly operation: unknown;
  };
  /** An operation of another replica, or a saved one, was applied here. */
  applies: { readonly id: number; readonly shows: string };
}
