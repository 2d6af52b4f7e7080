/**
 * The contract of the clocks lab: what your classes offer, and what they are given. This file is
 * given: the grader uses its own copy. None of your classes uses the network itself. A given
 * program sends, receives and reports. It asks your class for stamps, or gives it a link.
 */
import type { NodeId } from 'faultlab/node';

// ── Part A: Lamport clocks ───────────────────────────────────────────────────────────────────────

/** When an event happened, according to a Lamport clock. */
export interface LamportStamp {
  /** C⟨a⟩ of the paper: a whole number, 0 or more. */
  readonly time: number;
  /** The node on which the event happened. It distinguishes two events with the same time. */
  readonly node: NodeId;
}

/**
 * One node's Lamport clock (Lamport 1978). If an event a happened before an event b, then
 * `a.time < b.time`, whatever the wall clocks say. One instance per node.
 *
 * `lamport.ts` also exports `compareLamport(a, b)`: below 0 if a comes first in the total order,
 * above 0 if b does, 0 only for the same stamp. It depends on nothing but the two stamps.
 */
export interface LamportClockLike {
  /** The stamp of an event on this node: a local one, or the sending of a message. */
  tick(): LamportStamp;
  /**
   * Returns the stamp of a receive event. `sent` is the stamp that the message carries.
   */
  receive(sent: LamportStamp): LamportStamp;
}

/**
 * A node's end of the links to all others. What is sent arrives once, and in the order in which it
 * was sent, as over TCP. But delays are unknown, and there is no ordering across links.
 */
export interface Link<Message> {
  /** The name of this node. */
  readonly id: NodeId;
  /** The other nodes. */
  readonly peers: readonly NodeId[];
  /** Sends plain data, and returns at once. What is sent is copied. */
  send(to: NodeId, message: Message): void;
  /** Sets the handler of all messages. Called once, in the constructor. */
  onMessage(handler: (message: Message, from: NodeId) => void): void;
}

/**
 * Mutual exclusion without a server (Lamport 1978, "Ordering the events"). One instance per node,
 * made with its {@link Link}. Nodes may be silent for a while, but do not crash.
 */
export interface MutexLike {
  /**
   * Resolves when this node holds the mutex. Never called by a node that already waits for it or
   * holds it. Requests are granted in the order in which they were made: one that happened before
   * another is granted first.
   */
  acquire(): Promise<void>;
  /** This node no longer holds the mutex. Called only by its holder. */
  release(): void;
}

// ── Part B: vector clocks ────────────────────────────────────────────────────────────────────────

/** How many events of each node are known. A node that is missing counts as 0. */
export type VectorStamp = Readonly<Record<NodeId, number>>;

/** How one event relates to another. */
export type CausalRelation = 'before' | 'after' | 'concurrent' | 'same';

/**
 * One node's vector clock (Fidge 1988, Mattern 1989).
 *
 * `vector.ts` also exports `compareVectors(a, b)`: `before` exactly if the event of a happened
 * before that of b, `after` exactly if it is the other way round, `same` for one and the same
 * event, and `concurrent` in all other cases.
 */
export interface VectorClockLike {
  /** The stamp of an event on this node. A stamp does not change once it has been given out. */
  tick(): VectorStamp;
  /**
   * Returns the stamp of a receive event. `sent` is the stamp that the message carries.
   */
  receive(sent: VectorStamp): VectorStamp;
}

/**
 * Causal broadcast (Birman, Schiper and Stephenson 1991). One instance per node, made with its
 * {@link Link} and a function `deliver(text, from)` that it calls for each message, in order. That
 * function may itself call `broadcast`: a node may reply to a message while delivering that
 * message.
 */
export interface CausalBroadcastLike {
  /**
   * Sends a text to all nodes. It is delivered here before this returns, and once at each other
   * node. A node delivers a message only after all those that its sender had delivered before
   * broadcasting it, and must not delay it for any other message.
   */
  broadcast(text: string): void;
}

// ── Part C: hybrid logical clocks ────────────────────────────────────────────────────────────────

/**
 * When an event happened, according to a hybrid logical clock (Kulkarni et al. 2014). Compared
 * first by `wallMs`, then by `logical`.
 */
export interface HlcTimestamp {
  /** l of the paper: milliseconds since 1970, a whole number. */
  readonly wallMs: number;
  /** c of the paper: a whole number, 0 … {@link LOGICAL_MAX}. */
  readonly logical: number;
}

/**
 * The logical part has 16 bits. When it would overflow, `wallMs` advances by one millisecond and
 * `logical` restarts at 0.
 */
export const LOGICAL_MAX = 0xffff;

export interface HlcOptions {
  /**
   * pt of the paper: the wall clock of this node, in whole milliseconds. It may jump either way.
   */
  readonly physicalMs: () => number;
  /** How far ahead of this node's wall clock a stamp may be and still be accepted. */
  readonly maxOffsetMs: number;
}

/**
 * One node's hybrid logical clock, made with {@link HlcOptions}.
 *
 * - If an event happened before another, its stamp is smaller.
 * - `wallMs` is the highest wall-clock reading that the event knows of: the current one of its own
 *   node, and that of every event that happened before it. (It is higher only after the logical
 *   part has overflowed.)
 * - `logical` is at most the number of events that happened before it and have the same `wallMs`.
 *
 * `hlc.ts` also exports `compareHlc(a, b)`: below 0, 0 or above 0.
 */
export interface HlcLike {
  /** The stamp of an event on this node. */
  tick(): HlcTimestamp;
  /**
   * Returns the stamp of a receive event. `sent` is the stamp that the message carries. Returns
   * `'refused'` if `sent.wallMs` is more than `maxOffsetMs` ahead of this node's wall clock. A
   * refused message is not an event, and leaves the clock unchanged.
   */
  receive(sent: HlcTimestamp): HlcTimestamp | 'refused';
}

// ── Part D: commit wait ──────────────────────────────────────────────────────────────────────────

/** An interval that contains the true time, bounds included, in milliseconds since 1970. */
export interface Interval {
  readonly earliestMs: number;
  readonly latestMs: number;
}

/** TT of the Spanner paper (Corbett et al. 2012, §3): a clock with a known error bound. */
export interface IntervalClock {
  /**
   * Returns the current interval. Either bound may move backwards between calls, because clocks are
   * adjusted from time to time.
   */
  now(): Interval;
}

export interface Version {
  readonly value: string;
  /** The timestamp of the commit that wrote it. */
  readonly at: number;
}

/**
 * The keys of one node, with all their versions, made with the node's {@link IntervalClock}. Each
 * key lives on one node, and nodes do not talk to each other. A timestamp is a number of
 * milliseconds since 1970, with or without a fraction.
 *
 * **External consistency** (§1 and §4.1.2): if anybody has seen the commit of T1 before T2 began,
 * on whatever nodes, then T2 has a higher timestamp than T1. A commit is seen when `commit` has
 * resolved, or when a read has returned what it wrote.
 */
export interface StoreLike {
  /**
   * Writes a new version and resolves to its timestamp, which no other commit of this node has. It
   * waits as long as external consistency requires, and no longer. Several commits may wait at
   * once.
   */
  commit(key: string, value: string): Promise<number>;
  /** The newest version that may be seen, or null. Resolves at once, even while commits wait. */
  read(key: string): Promise<Version | null>;
  /**
   * Reads as of `at`: resolves to the newest version whose timestamp is at most `at`, or null. The
   * result is final: no later commit gets a timestamp at or below `at`. Waits if `at` is not yet in
   * the past.
   */
  readAt(key: string, at: number): Promise<Version | null>;
}

// ── What the given programs report ───────────────────────────────────────────────────────────────

/** An event of parts A to C. */
export interface StampedEvent<Stamp> {
  /** `l2.7`: the seventh event of l2. */
  readonly id: string;
  readonly kind: 'local' | 'send' | 'receive';
  readonly stamp: Stamp;
  /** The wall clock of the node, at the event. */
  readonly wallMs: number;
  /** For a receive event: the stamp that the message carried. */
  readonly sent?: Stamp;
}
