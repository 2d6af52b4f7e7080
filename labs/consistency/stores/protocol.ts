/** The design options of the stores, and their RPC types. All files of this folder are given. */
import type { Action, Guarantee, NodeName } from '../contract.ts';

export type SessionGuarantee = Exclude<Guarantee, 'causal' | 'sequential' | 'linearizable'>;

/** Each kind is implemented in the file of the same name. */
export type StoreConfig =
  | {
      readonly kind: 'sessions';
      readonly guarantees: readonly SessionGuarantee[];
      readonly hasTotalOrder?: true;
    }
  | { readonly kind: 'quorum'; readonly flaw?: 'sloppy' | 'wall-clock' | 'no-write-back' }
  | {
      readonly kind: 'leader';
      readonly flaw?: 'local-reads' | 'early-ack' | 'late-fsync' | 'blind-retry';
    }
  | {
      readonly kind: 'transactions';
      /**
       * `leader`: all run on one node. Otherwise each node has a copy, and applies commits in this
       * order.
       */
      readonly replication: 'leader' | 'causal-order' | 'commit-order';
      readonly readVisibility: 'uncommitted' | 'committed' | 'snapshot';
      /** A transaction is aborted when another has changed one of these keys since its snapshot. */
      readonly conflictCheck: 'nothing' | 'written' | 'read';
    };

export type StoreConfigOf<Kind> = Extract<StoreConfig, { kind: Kind }>;

/** What the grader tells each node before an experiment, and again after a crash. */
export interface Setup {
  /** Counts the experiments of a run. */
  readonly experimentNumber: number;
  readonly config: StoreConfig;
  /** The initial leader, in stores that have one. */
  readonly leader: NodeName;
  /** The replication lag, in stores that replicate asynchronously. */
  readonly lagMs: number;
}

/**
 * The writes that a client has made and seen, by their ids. It travels with each request, as a
 * cookie does.
 */
export interface Session {
  readonly writeSet: readonly number[];
  readonly readSet: readonly number[];
}

export interface Request {
  /** The number of the operation in its experiment, from 1. */
  readonly id: number;
  readonly actions: readonly Action[];
  readonly session: Session;
}

/** `values` has one for each action: what was read, or written. */
export type Answer =
  | {
      readonly outcome: 'ok';
      readonly values: readonly (number | null)[];
      readonly session?: Session;
    }
  | { readonly outcome: 'fail' | 'unknown' };

/** One value of a key. The version with the higher stamp is newer; ids break ties. */
export interface Version {
  readonly key: string;
  readonly value: number;
  readonly stamp: number;
  readonly id: number;
}

/** Writes that become visible together, on a node that has all entries in `dependencies`. */
export interface Entry {
  readonly id: number;
  readonly versions: readonly Version[];
  readonly dependencies: readonly number[];
}

/** The complete write log, as held by the leader of `term`. */
export interface Log {
  readonly term: number;
  readonly versions: readonly Version[];
}

export interface CommitRequest {
  readonly actions: readonly Action[];
  /** The entries of its snapshot. */
  readonly snapshotIds: readonly number[];
}

export interface Rpcs {
  ask(request: Request): Answer;
  /** To the leader. A node that does not lead answers with its term. */
  forward(request: Request): Answer | { readonly term: number };
  spread(entry: Entry): true;
  /** Null when the transaction is aborted. */
  commit(commit: CommitRequest): Entry | null;
  merge(versions: readonly Version[]): readonly Version[];
  /** The reply has the log if the vote is granted. */
  vote(term: number): { readonly term: number; readonly log?: Log };
  copy(log: Log): { readonly term: number };
}
