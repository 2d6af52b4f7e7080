/**
 * The contract of the membership lab: what your classes offer, what they report, and the bounds
 * that they keep. Given; the grader runs its own copy. What the members of a group send each other
 * is yours to decide.
 */
import type { NodeContext, NodeId, RpcMethods } from 'faultlab/node';

// ── Part A: a detector ───────────────────────────────────────────────────────────────────────────

/** A node counts as dead at this suspicion level or above. The same threshold fits every link. */
export const PHI_THRESHOLD = 8;

/**
 * A failure detector that relies on heartbeats alone, and sends nothing. It measures time with
 * timers and `performance.now()`, because the wall clock may jump at any moment.
 */
export interface DetectorLike {
  /**
   * From now on this node is watched. None of its heartbeats has arrived yet, and perhaps none ever
   * will.
   */
  watch(node: NodeId): void;
  /**
   * Called when a heartbeat arrives from a watched node. The network may lose heartbeats, and may
   * duplicate them.
   */
  heartbeat(from: NodeId): void;
  /**
   * The current suspicion level of a watched node: 0 means no suspicion, and
   * {@link PHI_THRESHOLD} or more means dead. It has no side effects.
   */
  suspicion(node: NodeId): number;
}

// ── Parts B and C: a member of a group ───────────────────────────────────────────────────────────

/** After a change, all members that run agree again within this time on which members are alive. */
export const CONVERGE_MS = 12_000;
/**
 * The time within which the members on each side of a partition agree. It is longer because a few
 * members may have to detect many failures.
 */
export const CONVERGE_PARTITIONED_MS = 24_000;
/** A member that is silent for at most this long must not be declared dead. */
export const TOLERATED_SILENCE_MS = 1200;
/** The most messages (requests and replies) that a member sends per second, averaged over 2 s. */
export const MESSAGES_MAX = 24;
/** `leave` must resolve within this time. */
export const LEAVE_MS = 3000;

/** What one member thinks of another. */
export type MemberState =
  /** It answers, or has not been silent for long. */
  | 'alive'
  /** It does not answer, but can still refute the suspicion. It counts as alive. */
  | 'suspect'
  /** It did not answer, and did not refute the suspicion in time. */
  | 'dead'
  /** It has called {@link MemberLike.leave}. */
  | 'left';

export interface MemberOutputs {
  /**
   * Reports this member's new view of another member. At each boot, all `peers` count as alive
   * without a report. Any other member counts as unknown until it is reported.
   */
  view: { readonly of: NodeId; readonly state: MemberState };
}

/** A member; the grader calls these. */
export interface MemberLike {
  /** Called once per boot, after the constructor. */
  start(): void;
  /**
   * Leaves the group. Resolves when the process may be shut down: by then, enough members know of
   * the departure to tell the rest. The process may also keep running for a while. It rejoins the
   * group after its next boot.
   */
  leave(): Promise<void>;
  /** State for replays and pages, shown after each event that changes it. It is not graded. */
  inspect(): Readonly<Record<string, unknown>>;
}

/**
 * What a member works with. `Rpcs` are the requests that members make of each other, which you
 * define. `peers` are the members that it was configured with at installation, some of which may be
 * gone by now. A newcomer is in nobody's `peers`. A member can call any other member whose name it
 * has learnt.
 */
export type MemberContext<Rpcs extends RpcMethods<Rpcs>> = NodeContext<Rpcs, MemberOutputs>;
