/**
 * The contract of the outage: databases in two regions, what the failover sees and can do, and what
 * a trigger may contain. This file is given: the grader uses its own copy.
 */
import type { NodeContext, NodeId } from 'faultlab/node';

export type Region = 'east' | 'west';

/** Identifies the primary under which a write was made. Each promotion begins a higher epoch. */
export type Epoch = number;

/** A write as it is in the log of a database. */
export interface Entry {
  readonly id: string;
  readonly epoch: Epoch;
}

/** The position at which each epoch of a log begins, and where the log ends. */
export interface EpochHistory {
  readonly epochs: readonly { readonly epoch: Epoch; readonly from: number }[];
  readonly end: number;
}

export interface Status {
  readonly isPrimary: boolean;
  readonly epoch: Epoch;
  /** How many writes it has. */
  readonly position: number;
  /** For a replica: time since the database that it follows last answered. */
  readonly sourceSilentMs: number;
  /**
   * Whether it has writes that its source lacks, and so cannot follow it. It learns this from the
   * source, so a database that has just come back does not know it yet.
   */
  readonly isDiverged: boolean;
}

export interface DatabaseRpcs {
  /**
   * Called by an application. Refused unless the database is the primary and its lease is valid.
   */
  write(args: { readonly id: string }): { readonly ok: boolean; readonly epoch: Epoch };
  /** The entries after position `after`, provided that this log's entry there matches `last`. */
  entries(args: {
    readonly after: number;
    readonly last: Entry | null;
  }): { readonly entries: readonly Entry[] } | { readonly diverged: true };
  history(args: Record<string, never>): EpochHistory;
  /**
   * Called by the controller, like the next four. A primary that has not been polled for `leaseMs`
   * refuses writes.
   */
  status(args: { readonly leaseMs: number | null }): Status;
  promote(args: { readonly epoch: Epoch }): boolean;
  follow(args: { readonly source: NodeId; readonly epoch: Epoch }): boolean;
  setAside(args: Record<string, never>): number;
  rejoin(args: Record<string, never>): number;
  /** Served by the controller. Tells an application which database to write to. */
  primary(args: Record<string, never>): { readonly primary: NodeId; readonly epoch: Epoch };
}

/** What nodes report to the grader. */
export interface DatabaseOutputs {
  promoted: { readonly epoch: Epoch };
  diverged: { readonly from: NodeId };
  'set-aside': { readonly writes: readonly string[] };
  discarded: { readonly writes: readonly string[] };
}
export interface AppOutputs {
  written: {
    readonly write: string;
    readonly by: NodeId;
    readonly epoch: Epoch;
    readonly tookMs: number;
  };
  failed: { readonly write: string };
}

export type DatabaseContext = NodeContext<DatabaseRpcs, DatabaseOutputs>;
export type AppContext = NodeContext<DatabaseRpcs, AppOutputs>;
export type ControllerContext = NodeContext<DatabaseRpcs, Record<string, never>>;

/** A database as the controller last saw it. */
export interface DatabaseView extends Status {
  readonly name: NodeId;
  readonly region: Region;
  /** Time since it last answered a poll (one per second). The other fields date from then. */
  readonly silentMs: number;
}

export interface View {
  /** The one that was promoted last, whether it can be reached or not. */
  readonly primary: DatabaseView;
  readonly replicas: readonly DatabaseView[];
}

/** What `Failover` in `failover.ts` can do. */
export interface Fleet {
  /**
   * Makes a database the primary. If the old primary answers, it first stops taking writes, and the
   * new one gets up to 5 s to fetch what it lacks; otherwise the new one takes writes at once, with
   * the writes that it has. All databases that can be reached follow it, now or later, and
   * applications are told. Resolves to false if `name` did not answer.
   */
  promote(name: NodeId): Promise<boolean>;
  /**
   * Saves the writes that a diverged database has and the primary lacks, for operators to
   * reconcile. Resolves to the number of writes, or to undefined when a database did not answer.
   */
  setAside(name: NodeId): Promise<number | undefined>;
  /**
   * Removes from a diverged database the writes that the primary lacks, so that it can follow the
   * primary. They are lost unless they were set aside. Resolves to the number of writes removed, or
   * to undefined when a database did not answer.
   */
  rejoin(name: NodeId): Promise<number | undefined>;
}

/** One thing that happens, from `atMs` until `forMs` later. Virtual time. */
export type FaultEvent =
  /** The data centre in the East cannot be reached from outside; within it everything works. */
  | { readonly do: 'cut-east'; readonly atMs: number; readonly forMs: number }
  /** Everything in the East hangs, and continues later from where it stopped. */
  | { readonly do: 'hang-east'; readonly atMs: number; readonly forMs: number }
  /** The primary hangs. */
  | { readonly do: 'hang-primary'; readonly atMs: number; readonly forMs: number }
  /** The controller cannot be reached. */
  | { readonly do: 'cut-controller'; readonly atMs: number; readonly forMs: number };

/** What `trigger.ts` exports. */
export type Trigger = readonly FaultEvent[];
