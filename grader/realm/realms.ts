/**
 * The realms of one submission, which are reused for all its seeds. They are discarded after an
 * endless loop has been interrupted.
 */
import type { NodeRealm } from './realm.ts';

/** A promise rejection that nothing has handled. */
export interface UnhandledRejection {
  /** The slot of the node that caused it, if that is known. */
  readonly slot: number | undefined;
  readonly text: string;
  readonly stack: string;
}

/**
 * A larger cluster always shares one realm, because each realm costs megabytes and must warm up.
 */
export const REALMS_MAX = 8;

export interface RealmSharing {
  /** All nodes run in one realm. */
  readonly sharedRealm: boolean;
  /** Nodes in other processes wait for the simulation at each effect; see `remote.ts`. */
  readonly isInLockstep?: boolean;
}

export interface Realms {
  /** Returns the realm for each of `count` slots, creating realms as needed. */
  acquire(count: number, sharing: RealmSharing): readonly NodeRealm[];
  /** Returns the first unhandled rejection of the last run. Call it once after each run. */
  unhandledRejection(): Promise<UnhandledRejection | undefined>;
  /** After that: whether the run is worthless, and must be repeated in lockstep. */
  readonly hasDiverged?: boolean;
  /** Discards the realms, so that the next run gets new ones. */
  discard(): void;
  close(): void;
}
