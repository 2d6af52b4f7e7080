/** What an experiment is, and what it can prove. This file is given. You do not change it. */

/** Every store has three nodes, and each of them takes any operation. */
export type NodeName = 'n1' | 'n2' | 'n3';

/** A client is one session: it does one operation at a time, on whichever nodes you say. */
export type ClientName = 'c1' | 'c2' | 'c3' | 'c4';

/**
 * A key has 1 to 8 letters or digits, and begins with a letter. It holds nothing until it is
 * written.
 */
export type Action =
  | { readonly kind: 'read'; readonly key: string }
  /**
   * The value is an integer from 0 to 9999. No key gets the same value twice, so a read shows which
   * write it saw.
   */
  | { readonly kind: 'write'; readonly key: string; readonly value: number };

export const read = (key: string): Action => ({ kind: 'read', key });
export const write = (key: string, value: number): Action => ({ kind: 'write', key, value });

export interface Operation {
  /**
   * The start time, measured from the start of the experiment. If the client is still busy then,
   * the operation waits its turn.
   */
  readonly atMs: number;
  readonly client: ClientName;
  readonly node: NodeName;
  /**
   * The actions: one write, or an atomic read of up to 8 keys. A store with transactions takes up
   * to 8 reads and writes, and a transaction must read a key before it writes it.
   */
  readonly do: readonly Action[];
}

/**
 * A fault begins at `atMs` and ends `forMs` later. Faults never affect the links between clients
 * and nodes.
 */
export type Fault = { readonly atMs: number; readonly forMs: number; readonly node: NodeName } & (
  | /** All messages between the node and the two others are lost, including those in flight. */
  { readonly do: 'isolate' }
  /** The same for one direction of one link: from `node` to `to`. */
  | { readonly do: 'cut'; readonly to: NodeName }
  /** What the node sends to the two others takes `byMs` longer: 1 to 500. */
  | { readonly do: 'slow'; readonly byMs: number }
  /** The power is off. The node comes back with what it had synced to its disk. */
  | { readonly do: 'crash' }
  /** The wall clock of the node is ahead by `byMs`: -60,000 to 60,000. */
  | { readonly do: 'clock'; readonly byMs: number }
);

/** Each experiment begins with an empty store and new sessions. The lists may be in any order. */
export interface Experiment {
  readonly operations: readonly Operation[];
  readonly faults?: readonly Fault[];
}

/** The guarantees of a store without transactions. The handout defines each. */
export const GUARANTEES = Object.freeze([
  'read-your-writes',
  'monotonic-reads',
  'monotonic-writes',
  'writes-follow-reads',
  'causal',
  'sequential',
  'linearizable',
] as const);
export type Guarantee = (typeof GUARANTEES)[number];

/** The isolation levels of a store with transactions. */
export const ISOLATIONS = Object.freeze([
  'read-committed',
  'read-atomic',
  'no-lost-updates',
  'snapshot-isolation',
  'serializable',
  'strict-serializable',
] as const);
export type Isolation = (typeof ISOLATIONS)[number];

/**
 * Performs an experiment on the unknown store, and resolves to every claim that its history is
 * proven to violate. Calls that overlap are performed one after the other.
 */
export type Run<Claim> = (experiment: Experiment) => Promise<readonly Claim[]>;
