/** What a runbook knows about the shop and its ring. Given; the grader uses its own copy. */

/** The keyspace has `orders`, and maybe other tables. Each is `(id int PRIMARY KEY, item text)`. */
export const KEYSPACE = 'shop';

export interface Order {
  readonly id: number;
  readonly item: string;
}

/**
 * `saved`: every later `load` finds the order, or returns `unavailable`. `refused`: no replica has
 * the order. `unknown`: some replicas may have it.
 */
export type SaveOutcome = 'saved' | 'refused' | 'unknown';

export type LoadResult = Order | 'absent' | 'unavailable';

/** The file in `cluster.archiveDir` that holds a {@link Ticket} as JSON. */
export const TICKET_FILE = 'ticket.json';

/** The task for a node. `awaySince` is a time for `Date.parse`. */
export type Ticket =
  | { readonly task: 'return'; readonly node: string; readonly awaySince: string }
  | { readonly task: 'retire'; readonly node: string; readonly newcomer: string };
