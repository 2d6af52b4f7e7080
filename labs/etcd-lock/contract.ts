/** The lock, and the copy that a mirror keeps. Given; the grader uses its own copy. */
import type { Listing, WatchEvent } from 'faultlab/etcd';

/** This key exists while somebody holds the lock. Its value is up to you. */
export const LOCK_KEY = 'lock';

/** One acquisition of the lock. The grader passes it back to you unchanged. */
export interface LockHandle {
  /** When this lease ends, the lock is free. */
  readonly lease: string;
  /** The fencing token, which is larger than that of every earlier holder. */
  readonly token: number;
}

/** Part B: a copy of all keys with a prefix, such as the cache of a controller. */
export interface Copy {
  /**
   * Replaces the copy's entire contents. Allowed at the start, and when the changes that the copy
   * is missing have been compacted.
   */
  reset(listing: Listing): Promise<void>;
  /** Applies the next change. Each change must be applied once, in etcd's order. */
  apply(event: WatchEvent): Promise<void>;
}
