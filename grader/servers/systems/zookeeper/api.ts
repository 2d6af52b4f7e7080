/** `faultlab/zookeeper`: what a submission can do with a ZooKeeper ensemble. */
import { ClientError } from '../../common.ts';

export { ServerError, sleep, TimeoutError, until } from '../../common.ts';

/** A znode's data and metadata. A zxid is the position of a write in the order of all writes. */
export interface Znode {
  readonly data: string;
  /** The number of times that its data has been set. */
  readonly version: number;
  /** The zxid of the write that created it. */
  readonly czxid: number;
  /** The zxid of the write that last set its data. */
  readonly mzxid: number;
  /** The id of the session that owns it. Undefined unless it is ephemeral. */
  readonly ephemeralOwner: string | undefined;
}

export interface CreateOptions {
  /** The znode is deleted when this session ends. */
  readonly ephemeral?: boolean;
  /** Ten digits are appended to its name: a counter that belongs to the parent znode. */
  readonly sequential?: boolean;
}

export interface VersionOptions {
  /** The write fails with `bad-version` unless the znode has this version. */
  readonly version?: number;
}

/**
 * A session on one server, which performs its requests in order. That server answers reads from its
 * own copy, and forwards writes to the leader. Requests reject with {@link ZooKeeperError}.
 */
export interface Session {
  /** Its id, such as `0x100003a2f1c0001`. This sends no request. */
  id(): Promise<string>;
  get(path: string): Promise<Znode>;
  /** The names of a znode's children, in no particular order. */
  children(path: string): Promise<string[]>;
  /** Resolves to the path of the new znode. */
  create(path: string, data?: string, options?: CreateOptions): Promise<string>;
  set(path: string, data: string, options?: VersionOptions): Promise<void>;
  delete(path: string, options?: VersionOptions): Promise<void>;
  /** Waits until this server has caught up with the server that it believes is the leader. */
  sync(path: string): Promise<void>;
}

/** A server that is `looking` for a leader serves no client. */
export type Role = 'leader' | 'follower' | 'looking';

export interface ZooKeeperNode {
  readonly name: string;
  /** The role that this server reports. */
  role(): Promise<Role>;
  /** Opens a session. Creating a session is a write, so it needs a quorum. */
  connect(): Promise<Session>;
}

export interface ZooKeeperCluster {
  readonly nodes: readonly ZooKeeperNode[];
  node(name: string): ZooKeeperNode;
  /** Adds a line to the record of the run, as `console.log` does. */
  log(...values: readonly unknown[]): void;
}

/**
 * After `connection-loss` the request may or may not have taken effect, and the session may live
 * on. After `session-expired` the session and its ephemeral znodes are gone.
 */
export type ErrorCode =
  | 'connection-loss'
  | 'session-expired'
  | 'no-node'
  | 'node-exists'
  | 'bad-version'
  | 'not-empty'
  | 'no-children-for-ephemerals'
  | 'bad-arguments'
  | 'other';

/** A failed request to ZooKeeper. */
export class ZooKeeperError extends ClientError {
  override readonly name = 'ZooKeeperError';
  readonly code: ErrorCode;

  constructor({ code, message }: { readonly code: ErrorCode; readonly message: string }) {
    super(message);
    this.code = code;
  }
}
