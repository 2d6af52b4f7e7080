/**
 * The contract of the outage: the RPCs of a Raft-based store, the interface between a member and
 * its election rules, and what a trigger may contain. This file is given: the grader uses its own
 * copy. Names are those of Figure 2 of "In Search of an Understandable Consensus Algorithm
 * (Extended Version)".
 */
import type { NodeContext, NodeId } from 'faultlab/node';

export type Term = number;

/** Where a log ends. Before the first entry both are 0. */
export interface LogEnd {
  readonly lastLogIndex: number;
  readonly lastLogTerm: Term;
}

/** A log entry with one report. `''` is the no-op with which a leader begins its term. */
export interface Entry {
  readonly term: Term;
  readonly report: string;
}

export interface RequestVoteArgs extends LogEnd {
  readonly term: Term;
}

export interface AppendEntriesArgs {
  readonly term: Term;
  readonly prevLogIndex: number;
  readonly prevLogTerm: Term;
  readonly entries: readonly Entry[];
  readonly leaderCommit: number;
}

export interface MemberRpcs {
  requestVote(args: RequestVoteArgs): { readonly term: Term; readonly voteGranted: boolean };
  /**
   * On success, the logs match up to `matchIndex`. On a refusal, it is only a hint: the logs may
   * match up to it, and the leader retries from there.
   */
  appendEntries(args: AppendEntriesArgs): {
    readonly term: Term;
    readonly success: boolean;
    readonly matchIndex: number;
  };
  /** The RPC behind `callPeer`. It carries plain data of your choice. */
  ask(args: { readonly question: unknown }): { readonly answer: unknown };
  /** Called by a database: answered when the report is committed, or refused. */
  write(args: { readonly report: string }): {
    readonly ok: boolean;
    readonly leader: NodeId | null;
  };
}

/** What nodes report to the grader. */
export interface MemberOutputs {
  campaigns: { readonly term: Term };
  leads: { readonly term: Term };
  /**
   * A leader no longer leads. `term` is the higher one that it has seen, or its own when it
   * resigned.
   */
  deposed: { readonly term: Term };
}
export interface DatabaseOutputs {
  reported: { readonly report: string; readonly to: NodeId };
  failed: { readonly report: string };
  /** The replica is the primary now, though the old one was healthy. */
  promoted: { readonly writtenPercent: number };
}

export type MemberContext = NodeContext<MemberRpcs, MemberOutputs>;
export type DatabaseContext = NodeContext<MemberRpcs, DatabaseOutputs>;

/** The member's current state and its actions, as `Election` in `election.ts` sees them. */
export interface MemberHandle {
  readonly id: NodeId;
  readonly peers: readonly NodeId[];
  /** How many members are a majority, this one included. */
  readonly majority: number;
  readonly isLeader: boolean;
  readonly term: Term;
  readonly logEnd: LogEnd;
  /** Whether a log that ends at `other` is at least as up to date as this member's (§5.4.1). */
  isUpToDate(other: LogEnd): boolean;
  /**
   * Time in ms since this member last heard from a leader other than itself; Infinity if never.
   */
  readonly leaderSilentMs: number;
  /**
   * On a leader: the time since this peer last answered, or since the election if it has not
   * answered yet. On any other member: Infinity.
   */
  answeredAgoMs(peer: NodeId): number;
  /**
   * Resolves to what `answer` of a peer's `Election` returns; undefined when nothing comes in 500
   * ms.
   */
  callPeer(peer: NodeId, request: unknown): Promise<unknown>;
  /** Becomes a candidate of the next term, and asks all others for their votes (§5.2). */
  campaign(): void;
  /** A leader becomes a follower, in the same term. */
  resign(): void;
}

/**
 * What a member asks its `Election`. The member itself ensures safety: one vote per term, §5.4.1.
 */
export interface Rules {
  /**
   * The range, in ms, from which each election timeout is drawn. A leader sends heartbeats every
   * 100 ms.
   */
  readonly timeoutMs: readonly [number, number];
  /**
   * Called after an election timeout with no leader heard and no vote granted. The timer has
   * already restarted.
   */
  onTimeout(): void;
  /** Return false to ignore a vote request, including its term. By default all are handled. */
  shouldHandleVoteRequest?(args: RequestVoteArgs, from: NodeId): boolean;
  /** Called on a leader every 100 ms, before it sends heartbeats. */
  onHeartbeat(): void;
  /** Handles a peer's `callPeer`, which resolves to the result. */
  answer(request: unknown, from: NodeId): unknown;
}

/**
 * One thing that happens, from `atMs` until `forMs` later. Virtual time. Members are given by
 * number.
 */
export type FaultEvent =
  /** The switch drops what goes from `n<a>` to `n<b>` and back. */
  | {
      readonly do: 'cut';
      readonly a: number;
      readonly b: number;
      readonly atMs: number;
      readonly forMs: number;
    }
  /** All links of `n<a>` are dead. */
  | { readonly do: 'isolate'; readonly a: number; readonly atMs: number; readonly forMs: number }
  /** `n<a>` hangs, and continues later from where it stopped. */
  | { readonly do: 'hang'; readonly a: number; readonly atMs: number; readonly forMs: number }
  /** Every message between members takes this long. */
  | { readonly do: 'slow'; readonly byMs: number; readonly atMs: number; readonly forMs: number };

/** What `trigger.ts` exports. */
export type Trigger = readonly FaultEvent[];
