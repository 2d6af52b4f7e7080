/**
 * `faultlab/etcd`: everything that a submission may use.
 *
 * Each method of a node is one request to one member of a real etcd cluster. Nothing is retried or
 * sent to another member: that is for you to decide. Keys and values are strings.
 */
import { ClientError, type ToolResult } from '../../common.ts';

// These exports, such as `sleep(ms)` and `until(what, poll)`, are the same for all systems.
export {
  ServerError,
  sleep,
  TimeoutError,
  type ToolResult,
  type UntilOptions,
  until,
} from '../../common.ts';

/** A key-value pair. Revisions count the changes of the whole store, so they order all writes. */
export interface Entry {
  readonly key: string;
  readonly value: string;
  /** The revision at which the key was created, after its last deletion. */
  readonly createRevision: number;
  /** The revision of its last write. */
  readonly modRevision: number;
  /** The key is deleted when this lease ends. */
  readonly lease: string | undefined;
}

export interface CallOptions {
  /** How long to wait for an answer. @default 5000 */
  readonly withinMs?: number;
}

export interface ReadOptions extends CallOptions {
  /**
   * The member answers from its own copy, without asking the others.
   * @default false: linearizable
   */
  readonly serializable?: boolean;
  /** Reads the store as it was at this revision. */
  readonly revision?: number;
}

export interface PutOptions extends CallOptions {
  readonly lease?: string;
}

export interface Listing {
  /** The revision of the whole store when the member answered. */
  readonly revision: number;
  /** Sorted by key. */
  readonly entries: readonly Entry[];
}

/** True if the field equals this value. A missing key has no value, and both revisions are 0. */
export type Comparison =
  | { readonly key: string; readonly value: string }
  | { readonly key: string; readonly createRevision: number }
  | { readonly key: string; readonly modRevision: number };

export type Change =
  | { readonly put: string; readonly value: string; readonly lease?: string }
  | { readonly delete: string };

/** All changes happen at one revision if all comparisons hold. Otherwise nothing happens. */
export interface Transaction {
  readonly compare: readonly Comparison[];
  readonly success: readonly Change[];
}

export interface TransactionResult {
  readonly succeeded: boolean;
  /** The revision of its changes, if it made any. */
  readonly revision: number;
}

export interface WatchEvent {
  readonly type: 'put' | 'delete';
  readonly key: string;
  /** Empty for a deletion. */
  readonly value: string;
  readonly revision: number;
}

export interface WatchOptions extends CallOptions {
  /** The first revision to report. @default the next revision */
  readonly fromRevision?: number;
  /**
   * Fail with `unavailable` when the member has had no leader for a while.
   * @default false: stay silent
   */
  readonly requireLeader?: boolean;
}

export interface Watch {
  /**
   * The next events in order. Those of one revision arrive together. Empty if none arrive in time.
   * @throws {EtcdError} when the watch is over: `compacted`, `unavailable`, `no-answer`
   */
  next(options?: CallOptions): Promise<readonly WatchEvent[]>;
  close(): Promise<void>;
}

/** The requests of an application. Each method throws {@link EtcdError}. */
export interface EtcdClient {
  get(key: string, options?: ReadOptions): Promise<Entry | undefined>;
  /** All keys that begin with the prefix, at one revision. */
  range(prefix: string, options?: ReadOptions): Promise<Listing>;
  /** Resolves to the revision of the write. */
  put(key: string, value: string, options?: PutOptions): Promise<number>;
  /** Resolves to whether the key existed. */
  delete(key: string, options?: CallOptions): Promise<boolean>;
  txn(transaction: Transaction, options?: CallOptions): Promise<TransactionResult>;
  /** Reports the changes of all keys that begin with the prefix. */
  watch(prefix: string, options?: WatchOptions): Promise<Watch>;
  /** Creates a lease. It expires unless it is renewed within this many whole seconds. */
  grant(ttlSeconds: number, options?: CallOptions): Promise<string>;
  /** Renews a lease and resolves to its TTL in seconds. An expired lease gives 0, not an error. */
  keepAlive(lease: string, options?: CallOptions): Promise<number>;
  /** Ends a lease, and deletes its keys. */
  revoke(lease: string, options?: CallOptions): Promise<void>;
}

/** The status that a member reports about itself. Reading it needs no quorum. */
export interface Status {
  /** Hexadecimal, as etcdctl prints it. */
  readonly id: string;
  /** The id of the member that it believes to be the leader. */
  readonly leader: string | undefined;
  readonly isLearner: boolean;
  readonly term: number;
  /** Its commit index. */
  readonly raftIndex: number;
  readonly revision: number;
  /** The size of its database file, which is what the quota limits. */
  readonly dbBytes: number;
  readonly dbBytesInUse: number;
  /** The cluster's alarms that this member knows of: `NOSPACE`, `CORRUPT`. */
  readonly alarms: readonly string[];
}

export interface Member {
  readonly id: string;
  /** Empty until it has started for the first time. */
  readonly name: string;
  readonly peerUrl: string;
  /** A learner receives the log, but does not vote. */
  readonly isLearner: boolean;
}

/** The requests that an operator makes with etcdctl. Each method throws {@link EtcdError}. */
export interface EtcdAdmin {
  status(options?: CallOptions): Promise<Status>;
  /** The membership, as far as this member knows it. */
  members(): Promise<readonly Member[]>;
  /** Adds a member to the cluster's membership. Call it before starting that member. */
  addMember(peerUrl: string, options?: { readonly isLearner?: boolean }): Promise<Member>;
  /** Makes a learner a voting member. */
  promoteMember(id: string): Promise<void>;
  removeMember(id: string): Promise<void>;
  /**
   * Discards, on all members, the versions that were superseded before this revision. Waits until
   * this member has done so.
   */
  compact(revision: number): Promise<void>;
  /** Rewrites this member's database file without its free pages. */
  defragment(): Promise<void>;
  /** Clears all alarms of the cluster. */
  disarm(): Promise<void>;
}

/** The flags of `etcd` that you may set. */
export type Flag =
  | 'initial-cluster'
  | 'initial-cluster-state'
  | 'initial-cluster-token'
  | 'force-new-cluster'
  | 'auto-compaction-retention';

/** A machine with one etcd member, its data directory and its tools. */
export interface EtcdNode extends EtcdClient, EtcdAdmin {
  /** `n1`, `n2` … */
  readonly name: string;
  /** The client port, as in `etcdctl --endpoints 127.0.0.1:PORT`. */
  readonly port: number;
  /** The URL at which the other members reach it. */
  readonly peerUrl: string;
  /** An absolute path. */
  readonly dataDir: string;

  isRunning(): Promise<boolean>;
  /**
   * Resolves when the member is listening for peer connections. It serves clients only after it has
   * been part of a quorum.
   * @throws {ServerError} with the end of its log
   */
  start(): Promise<void>;
  /** Stops it with SIGTERM. @throws {ServerError} when it is not running */
  stop(): Promise<void>;
  restart(): Promise<void>;
  /**
   * Changes flags for every later start, as an edit of its unit file would. `null` removes a flag.
   */
  configure(flags: Readonly<Partial<Record<Flag, string | null>>>): Promise<void>;
  flags(): Promise<Partial<Record<Flag, string>>>;
  /**
   * Creates the data directory, which must not exist, from a snapshot. Runs `etcdutl snapshot
   * restore` with this node's name, URL, `initial-cluster` and `initial-cluster-token`. Does not
   * start the member.
   */
  restore(snapshotFile: string): Promise<void>;
  /**
   * A checksum of this member's copy of all versions up to a revision: `etcdctl endpoint hashkv`.
   * @throws {ServerError} when etcdctl fails
   * @throws {EtcdError} when the reply is lost
   */
  hash(revision: number): Promise<number>;

  /**
   * Runs `etcdctl` (against this member), `etcdutl` (since etcd 3.5), `cp`, `mv`, `rm`, `ls`,
   * `cat`, `mkdir`, `touch`, `chmod`, `du` or `df`, in the parent of the data directory. If the
   * tool fails, this returns its `exitCode` and does not throw.
   * @throws {ServerError} when an argument names a file outside of the cluster
   */
  run(program: string, ...args: readonly string[]): Promise<ToolResult>;
  /**
   * The file names in a directory, by default the data directory.
   * @throws {ServerError} when it does not exist
   */
  list(path?: string): Promise<string[]>;
  /** `rm -rf`. @default the whole data directory */
  remove(path?: string): Promise<void>;
  /** The last lines of the member's log. @default 20 */
  logTail(lines?: number): Promise<string>;
}

/** The machines of a lab. */
export interface EtcdCluster {
  readonly nodes: readonly EtcdNode[];
  /** @throws {ServerError} when there is no node of this name */
  node(name: string): EtcdNode;
  /** A folder that all nodes reach, for snapshots. */
  readonly archiveDir: string;
  /** Adds a line to the record of the run. `console.log` does the same. */
  log(...values: readonly unknown[]): void;
}

/**
 * - `unreachable`: there was no connection, so nothing was sent.
 * - `no-answer`: the request was sent; then time ran out, or the connection broke.
 * - `unavailable`: the member has no leader, the leader changed, or the member itself timed out.
 * - `compacted`: the requested revision has been compacted.
 * - `no-space`: the database has reached its quota. The write may have been applied nevertheless.
 * - `refused`: the member rejected the request, for example for an unknown lease or a value that is
 *   too large.
 */
export type EtcdErrorCode =
  'unreachable' | 'no-answer' | 'unavailable' | 'compacted' | 'no-space' | 'refused';

/** A failed request to etcd. */
export class EtcdError extends ClientError {
  override readonly name = 'EtcdError';
  readonly code: EtcdErrorCode;

  constructor({ code, message }: { readonly code: EtcdErrorCode; readonly message: string }) {
    super(message);
    this.code = code;
  }
}
