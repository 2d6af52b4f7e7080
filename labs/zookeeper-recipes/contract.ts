/** The znodes and types of this lab. Given; the grader uses its own copy. */

/** The znode of your experiment. It begins with the data `0`. */
export const REGISTER = '/register';
/** A znode whose data means nothing. Anybody may set it. */
export const SCRATCH = '/scratch';
/** The parent of the lock's znodes. It may be deleted and recreated while the lock is unused. */
export const LOCK = '/lock';

/** The links between the servers. Clients reach every server all the time. */
export interface Network {
  /** Cuts a server off from the other servers. */
  isolate(name: string): Promise<void>;
  heal(): Promise<void>;
}

/** One acquisition of the lock. The grader passes it back to you unchanged. */
export interface LockHandle {
  /** The znode that represents this acquisition. */
  readonly path: string;
  /** The fencing token: a positive integer, larger than that of every earlier holder. */
  readonly token: number;
}

export interface StoredValue {
  readonly value: string;
  /** The storage only keeps this number, and never compares it. It begins as 0. */
  readonly token: number;
}

/** What the lock protects: one linearizable object outside ZooKeeper. Its calls never fail. */
export interface Storage {
  load(): Promise<StoredValue & { readonly version: number }>;
  /** Replaces the object if it still has this version, and says whether it did. */
  compareAndSet(version: number, next: StoredValue): Promise<boolean>;
}
