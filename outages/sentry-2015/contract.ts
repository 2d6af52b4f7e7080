/**
 * The types that your runbook and the grader share. This file is given: the grader uses its own
 * copy.
 */

/** Part R: what has happened to the database, in order. */
export type Trigger = readonly Event[];

export type Event =
  /** This many million write transactions. They advance the transaction id counter. */
  | { readonly do: 'writes'; readonly millions: number }
  /** Somebody follows bad advice, and turns autovacuum off. */
  | { readonly do: 'autovacuum-off' }
  /** A consumer of changes is set up (a logical slot), and forgotten. */
  | { readonly do: 'forgotten-slot' }
  /** The server is restarted. */
  | { readonly do: 'restart' };

/** What keeps old transactions from being frozen. */
export type Holder =
  /** A replication slot, by its name. */
  | { readonly kind: 'slot'; readonly name: string }
  /** A session that blocks the vacuum of a table. */
  | { readonly kind: 'session'; readonly pid: number };

/**
 * Raised once the oldest unfrozen transaction id is 2^30 old: halfway to wraparound.
 */
export interface Alarm {
  /** What holds freezing back; empty when vacuum alone is enough. */
  readonly holders: readonly Holder[];
}
