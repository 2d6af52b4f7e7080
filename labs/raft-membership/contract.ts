/**
 * The contract of the lab on membership changes. It is that of the Raft lab without reads, plus
 * configurations and the transfer of leadership. "§" cites Ongaro's thesis, "Consensus: Bridging
 * Theory and Practice" (2014).
 *
 * This file is given: the grader uses its own copy. You may add RPCs, and fields to messages. The
 * fields that are listed here must mean what they say, because the grader reads the messages.
 */
import type { NodeContext, NodeId } from 'faultlab/node';

export type Term = number;
export type LogIndex = number;
export type Command = string;
export type Role = 'follower' | 'candidate' | 'leader';

/** What an operator asks for. There is at least one voter, and no server is in both lists. */
export interface Members {
  readonly voters: readonly NodeId[];
  /** Learners receive the log, but do not count towards any quorum (§4.2.1). */
  readonly learners: readonly NodeId[];
}

/**
 * The members of a cluster. A server acts on the last configuration in its log, whether or not that
 * is committed (§4.1). The order within a list means nothing.
 */
export interface Configuration extends Members {
  /**
   * Empty, except in joint consensus (§4.3), where a quorum is a majority of `voters` and a
   * majority of `oldVoters`. A voter that is being demoted is already in `learners`, but still
   * counts in `oldVoters`.
   */
  readonly oldVoters: readonly NodeId[];
}

/**
 * The configuration of an empty log, which is the same on all servers: three of them vote. The
 * other `peers` are spare servers, which wait until a leader adds them.
 */
export function initialConfiguration({
  id,
  peers,
}: Pick<RaftContext, 'id' | 'peers'>): Configuration {
  return { voters: [id, ...peers].sort().slice(0, 3), oldVoters: [], learners: [] };
}

/** A learner that lacks more committed entries than this must not become a voter. */
export const LAG_MAX = 20;

export interface LogEntry {
  readonly term: Term;
  /** Null in a no-op, and in an entry with a configuration. */
  readonly command: Command | null;
  readonly configuration?: Configuration;
}

export interface RequestVoteArgs {
  readonly term: Term;
  readonly candidateId: NodeId;
  readonly lastLogIndex: LogIndex;
  readonly lastLogTerm: Term;
}

export interface RequestVoteReply {
  readonly term: Term;
  readonly voteGranted: boolean;
}

export interface AppendEntriesArgs {
  readonly term: Term;
  readonly leaderId: NodeId;
  readonly prevLogIndex: LogIndex;
  readonly prevLogTerm: Term;
  readonly entries: readonly LogEntry[];
  readonly leaderCommit: LogIndex;
}

export interface AppendEntriesReply {
  readonly term: Term;
  /** True when the log now agrees with the leader's up to prevLogIndex + entries.length. */
  readonly success: boolean;
}

export interface InstallSnapshotArgs {
  readonly term: Term;
  readonly leaderId: NodeId;
  readonly lastIncludedIndex: LogIndex;
  readonly lastIncludedTerm: Term;
  readonly data: string;
  /** Part D. The last configuration at or before `lastIncludedIndex`. */
  readonly configuration: Configuration;
}

export interface InstallSnapshotReply {
  readonly term: Term;
}

export interface TimeoutNowArgs {
  readonly term: Term;
  readonly leaderId: NodeId;
}

export interface RaftRpcs {
  requestVote(args: RequestVoteArgs): RequestVoteReply;
  appendEntries(args: AppendEntriesArgs): AppendEntriesReply;
  installSnapshot(args: InstallSnapshotArgs): InstallSnapshotReply;
  /** Optional (§9.6). `term` is the term in which the candidate would campaign. */
  preVote(args: RequestVoteArgs): RequestVoteReply;
  /** Part E (§3.10). The leader of `term` tells the receiver to begin an election at once. */
  timeoutNow(args: TimeoutNowArgs): { readonly term: Term };
}

/** What a server reports to the grader, which plays the state machine. */
export interface RaftOutputs {
  /**
   * Apply this committed entry, with its configuration if it has one. Each index is reported once
   * per life of the server, in order. After a restart, applying starts over, from a `restore` or
   * from index 1.
   */
  apply: LogEntry & { readonly index: LogIndex };
  /** Replace the state machine by this snapshot. `configuration` is the last one up to `index`. */
  restore: {
    readonly index: LogIndex;
    readonly term: Term;
    readonly data: string;
    readonly configuration: Configuration;
  };
}

export type RaftContext = NodeContext<RaftRpcs, RaftOutputs>;

/** The grader reads this after every event, so `inspect` must have no effect. */
export interface RaftState {
  /** There is no role for a learner or a spare server: it is a follower. */
  readonly role: Role;
  readonly term: Term;
  readonly votedFor: NodeId | null;
  readonly commitIndex: LogIndex;
  readonly lastApplied: LogIndex;
  /** The last entry, even if a snapshot has replaced it. Both are 0 for an empty log. */
  readonly lastLogIndex: LogIndex;
  readonly lastLogTerm: Term;
  /** The last configuration at or before `lastLogIndex`. */
  readonly configuration: Configuration;
}

export interface Proposal {
  /** False on a non-leader, and on a leader that refuses commands during a leadership transfer. */
  readonly isLeader: boolean;
  readonly term: Term;
  /** The index that the command will have if it is ever committed. */
  readonly index: LogIndex;
}

/** What your class offers. `new Raft(context)` is followed at once by `start()`. */
export interface RaftNode {
  start(): Promise<void>;
  propose(command: Command): Proposal;
  inspect(): RaftState;

  /** Part D. The state machine has put everything up to `index`, which is applied, into `data`. */
  snapshot(index: LogIndex, data: string): void;

  /**
   * Requests a change to a different membership. Returns true if this server leads and has put a
   * configuration with these voters and learners into its log. If that configuration is joint,
   * whoever leads once it is committed appends the final configuration, without another call.
   * Returns false, and changes nothing, if the handout's rules forbid the change for now. It may
   * also return false during a leadership transfer. The operator retries, and names only servers
   * that exist, each once.
   */
  changeMembers(members: Members): boolean;

  /**
   * Part E (§3.10). Starts a leadership transfer to `to`, and returns true. Returns false if this
   * server does not lead, or if `to` is not another voter. It may also return false while a change
   * or another transfer is under way.
   */
  transferLeadership(to: NodeId): boolean;
}
