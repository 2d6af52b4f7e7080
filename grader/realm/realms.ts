/**
 * The realms of one submission, which are reused for all its seeds. They are discarded after an
 * endless loop has been interrupted.
 */
import type { NodeRealm } from './realm.ts';

/** A promise rejection that nothing has handled. */
export interface UnhandledRejection {
  /** The last step that was marked before it, or 0. */
  readonly step: number;
  readonly text: string;
  readonly stack: string;
}

/** The first of the rejections that several realms report. */
export const earliestOf = (rejections: readonly (UnhandledRejection | undefined)[]) =>
  rejections.filter((rejection) => rejection !== undefined).sort((a, b) => a.step - b.step)[0];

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
  /** Marks the beginning of a step among the rejections; see `rejection-log.ts`. */
  mark(step: number): void;
  /** Returns the first unhandled rejection of the last run. Call it once after each run. */
  unhandledRejection(): Promise<UnhandledRejection | undefined>;
  /** After that: whether the run is worthless, and must be repeated in lockstep. */
  readonly hasDiverged?: boolean;
  /** Discards the realms, so that the next run gets new ones. */
  discard(): void;
  close(): void;
}
