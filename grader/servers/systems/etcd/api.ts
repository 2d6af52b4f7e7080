/**
 * What a submission may use: the whole of `faultlab/etcd`.
 *
 * Each method of a node is one request to one member of a real etcd cluster. Nothing is tried again, and no other
 * member stands in: that is for you to decide. Keys and values are texts.
 */
import { ClientError, type ToolResult } from '../../common.ts';

// `sleep(ms)` and `until(what, ask)` wait. These are the same for all systems.
export {
  ServerError,
  sleep,
  TimeoutError,
  type ToolResult,
  type UntilOptions,
  until,
} from '../../common.ts';

/** A revision counts the changes of the whole store, so it orders all writes. */
export interface Entry {
  readonly key: string;
  readonly value: string;
  /** When the key was created, after its last deletion. */
  readonly createRevision: number;
  /** When it was last written. */
  readonly modRevision: number;
  /** The key is deleted when this lease ends. */
  readonly lease: string | undefined;
}

export interface CallOptions {
  /** How long to wait for an answer. @default 5000 */
  readonly withinMs?: number;
}

export interface ReadOptions extends CallOptions {
  /** The member answers from its own copy, without asking the others. @default false: linearizable */
  readonly serializable?: boolean;
  /** Read the store as it was then. */
  readonly revision?: number;
}

export interface PutOptions extends CallOptions {
  readonly lease?: string;
}

export interface Listing {
  /** Of the whole store, when the member answered. */
  readonly revision: number;
  /** Sorted by key. */
  readonly entries: readonly Entry[];
}

/** Holds when the key has exactly this. Both revisions of a missing key are 0, and it has no value at all. */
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
  /** That of its changes, if it made any. */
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
  /** The first revision to report. @default whatever happens next */
  readonly fromRevision?: number;
  /** Fail with `unavailable` when the member has had no leader for a while. @default false: stay silent */
  readonly requireLeader?: boolean;
}

export interface Watch {
  /**
   * The next events, in order; those of one revision come together. Empty when none came in time.
   * @throws {EtcdError} when the watch is over: `compacted`, `unavailable`, `no-answer`
   */
  next(options?: CallOptions): Promise<readonly WatchEvent[]>;
  close(): Promise<void>;
}

/** What an application does. Each method throws {@link EtcdError}. */
export interface EtcdClient {
  get(key: string, options?: ReadOptions): Promise<Entry | undefined>;
  /** All keys that begin with the prefix, at one revision. */
  range(prefix: string, options?: ReadOptions): Promise<Listing>;
  /** Resolves to the revision of the write. */
  put(key: string, value: string, options?: PutOptions): Promise<number>;
  /** Resolves to whether the key was there. */
  delete(key: string, options?: CallOptions): Promise<boolean>;
  txn(transaction: Transaction, options?: CallOptions): Promise<TransactionResult>;
  /** Reports the changes of all keys that begin with the prefix. */
  watch(prefix: string, options?: WatchOptions): Promise<Watch>;
  /** A new lease. It ends unless it is kept alive within this many whole seconds. */
  grant(ttlSeconds: number, options?: CallOptions): Promise<string>;
  /** Renews a lease, and resolves to the seconds that it has now. A lease that has ended has 0: that is no error. */
  keepAlive(lease: string, options?: CallOptions): Promise<number>;
  /** Ends a lease, and deletes its keys. */
  revoke(lease: string, options?: CallOptions): Promise<void>;
}

/** What one member says about itself. It needs no quorum for that. */
export interface Status {
  /** Hexadecimal, as etcdctl prints it. */
  readonly id: string;
  /** The id of the member that it takes for the leader. */
  readonly leader: string | undefined;
  readonly isLearner: boolean;
  readonly term: number;
  /** The last entry of its log that it knows to be committed. */
  readonly raftIndex: number;
  readonly revision: number;
  /** The size of its database file, which is what the quota limits. */
  readonly dbBytes: number;
  readonly dbBytesInUse: number;
  /** `NOSPACE`, `CORRUPT`: those of the whole cluster, as far as it knows. */
  readonly alarms: readonly string[];
}

export interface Member {
  readonly id: string;
  /** Empty until it has started for the first time. */
  readonly name: string;
  readonly peerUrl: string;
  /** It gets the log, and has no vote. */
  readonly isLearner: boolean;
}

/** What an operator does with etcdctl. Each method throws {@link EtcdError}. */
export interface EtcdAdmin {
  status(options?: CallOptions): Promise<Status>;
  /** As far as this member knows. */
  members(): Promise<readonly Member[]>;
  /** Announces a member that is to be started next. */
  addMember(peerUrl: string, options?: { readonly isLearner?: boolean }): Promise<Member>;
  /** Gives a learner its vote. */
  promoteMember(id: string): Promise<void>;
  removeMember(id: string): Promise<void>;
  /** All members forget the versions that were replaced before this revision. Waits until this member has. */
  compact(revision: number): Promise<void>;
  /** This member writes its database file anew, without the free pages. */
  defragment(): Promise<void>;
  /** Clears all alarms of the cluster. */
  disarm(): Promise<void>;
}

/** The flags of `etcd` that are yours to set. */
export type Flag =
  | 'initial-cluster'
  | 'initial-cluster-state'
  | 'initial-cluster-token'
  | 'force-new-cluster';

/** A machine with one etcd member, its data directory and its tools. */
export interface EtcdNode extends EtcdClient, EtcdAdmin {
  /** `n1`, `n2` … */
  readonly name: string;
  /** Where `etcdctl --endpoints 127.0.0.1:PORT` finds it. */
  readonly port: number;
  /** Where the other members find it. */
  readonly peerUrl: string;
  /** A full path. */
  readonly dataDir: string;

  isRunning(): Promise<boolean>;
  /**
   * Resolves when the member listens to its peers. It serves clients only once it has been part of a quorum.
   * @throws {ServerError} with the end of its log
   */
  start(): Promise<void>;
  /** By SIGTERM. @throws {ServerError} when it is not running */
  stop(): Promise<void>;
  restart(): Promise<void>;
  /** Changes flags for every later start, as an edit of its unit file would. `null` removes a flag. */
  configure(flags: Readonly<Partial<Record<Flag, string | null>>>): Promise<void>;
  flags(): Promise<Partial<Record<Flag, string>>>;
  /**
   * Makes the data directory, which must not be there, from a snapshot: `etcdutl snapshot restore`, with this node's
   * name, URL, `initial-cluster` and `initial-cluster-token`. Does not start the member.
   */
  restore(snapshotFile: string): Promise<void>;
  /** A checksum of this member's copy of all versions up to a revision: `etcdctl endpoint hashkv`. */
  hash(revision: number): Promise<number>;

  /**
   * Runs `etcdctl` (which asks this member), `etcdutl` (since etcd 3.5), `cp`, `mv`, `rm`, `ls`, `cat`, `mkdir`, `touch`,
   * `chmod`, `du` or `df`, in the folder above the data directory. A tool that fails is an `exitCode`, not an error.
   * @throws {ServerError} when an argument names a file outside of the cluster
   */
  run(program: string, ...args: readonly string[]): Promise<ToolResult>;
  /** File names in a directory; of the data directory by default. @throws {ServerError} when it is not there */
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
 * - `unavailable`: the member says that it has no leader, that the leader changed, or that its own wait ran out.
 * - `compacted`: the revision that was asked for is forgotten.
 * - `no-space`: the database has reached its quota. A write can be applied and get this answer all the same.
 * - `refused`: the member looked at the request and said no: an unknown lease, a value that is too large …
 */
export type EtcdErrorCode =
  | 'unreachable'
  | 'no-answer'
  | 'unavailable'
  | 'compacted'
  | 'no-space'
  | 'refused';

export class EtcdError extends ClientError {
  override readonly name = 'EtcdError';
  readonly code: EtcdErrorCode;

  constructor({ code, message }: { readonly code: EtcdErrorCode; readonly message: string }) {
    super(message);
    this.code = code;
  }
}
