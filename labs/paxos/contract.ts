/**
 * What your Paxos and the grader share. This file is given. You do not change it.
 * "§" refers to Lamport, "Paxos Made Simple" (2001).
 */
import type { NodeContext, NodeId } from 'faultlab/node';

/**
 * A proposal number (§2.2). `node` is the proposer, so no two nodes use the same ballot. Rounds
 * begin at 1.
 */
export interface Ballot {
  readonly round: number;
  readonly node: NodeId;
}

/** Below every ballot that is used. */
export const NO_BALLOT: Ballot = { round: 0, node: '' };

/** Compares ballots by round, and breaks ties by node. */
export const isBelow = (a: Ballot, b: Ballot): boolean =>
  a.round === b.round ? a.node < b.node : a.round < b.round;

/** A place in the log, from 0 on. Each is an instance of Paxos (§3). */
export type Slot = number;

/** A command, or `null` for a no-op. */
export type Value = string | null;

export interface Proposal {
  readonly ballot: Ballot;
  readonly slot: Slot;
  readonly value: Value;
}

export interface Prepare {
  readonly ballot: Ballot;
  /** The first slot that the reply has to report on. The promise holds for all slots. */
  readonly from: Slot;
}

export interface Promised {
  readonly ok: true;
  /**
   * The highest-ballot accepted proposal of each slot from `from` on, in any order. Slots without
   * an accepted proposal are left out.
   */
  readonly accepted: readonly Proposal[];
}

export interface Refusal {
  readonly ok: false;
  /** The higher ballot that caused the refusal. */
  readonly promised: Ballot;
}

/**
 * An acceptor refuses a request if and only if it has answered ok to a prepare or an accept with a
 * higher ballot. Whatever an `ok: true` reply states must be durable before the reply is sent.
 */
export interface AcceptorRpcs {
  prepare(args: Prepare): Promised | Refusal;
  accept(args: Proposal): { readonly ok: true } | Refusal;
  /** Part D. Every replica has applied all slots less than `below`, and has them on its disk. */
  forget(args: { readonly below: Slot }): null;
}

export interface Outputs {
  /** A replica emits each slot once per boot, from slot 0 on, in order, no-ops included. */
  apply: { readonly slot: Slot; readonly value: Value };
}

export type Context = NodeContext<AcceptorRpcs, Outputs>;

/**
 * Acceptors are called `a4`, `a7` …, and replicas `r2`, `r5` …. A node is not among its own peers.
 */
export const acceptorsIn = (peers: readonly NodeId[]) => peers.filter((id) => id.startsWith('a'));
export const replicasIn = (peers: readonly NodeId[]) => peers.filter((id) => id.startsWith('r'));

/**
 * One value on the disk of a node, as JSON. A crash leaves the old one or the new one, never a
 * mixture.
 */
export interface StableStorage<Saved> {
  /** The value saved before this boot; undefined if there is none. */
  readonly found: Saved | undefined;
  /** Copies `value` at once. Resolves when it or a later value is durable. Calls may overlap. */
  save(value: Saved): Promise<void>;
  /** Resolves when all that was saved so far is durable. Writes nothing. */
  synced(): Promise<void>;
}

/** Part B. */
export interface ProposerLike {
  /**
   * Tries to get `value` chosen for slot 0, for as long as it takes. Resolves to the value that is
   * chosen, which may be that of another proposer. It is called at most once per boot.
   */
  decide(value: string): Promise<Value>;
}

export interface ReplicaState {
  /** A leader has completed phase 1, and knows of no higher ballot. */
  readonly role: 'follower' | 'candidate' | 'leader';
  /**
   * The ballot of this replica's last campaign. If several replicas claim to lead, the grader uses
   * the one with the highest ballot.
   */
  readonly ballot: Ballot;
}

/** Parts C to E. */
export interface ReplicaLike {
  /** A leader gives the command a slot and returns true at once. Others return false. */
  propose(command: string): boolean;
  /**
   * Part E. Resolves to a number of slots. This replica has applied at least that many, and no
   * replica had applied more when `read` was called. Resolves to null if this replica does not
   * lead, or learns that it no longer does.
   */
  read(): Promise<number | null>;
  /** Changes nothing. Further fields are shown in replays. */
  inspect(): ReplicaState;
}
