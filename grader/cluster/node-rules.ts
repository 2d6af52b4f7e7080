import type { Formatter } from './contract.ts';

/** What a lab declares about its nodes, as far as a cluster has to know it. */
export interface NodeRules {
  /**
   * Methods that every node must have, checked when it boots; by kind, when there are several:
   * `{ n: ['start'], c: ['get', 'put'] }`.
   */
  readonly methods: readonly string[] | Readonly<Record<string, readonly string[]>>;
  /**
   * How outputs read in traces and stories, by name: `{ enters: () => 'enters' }` for "n1 enters".
   * A submission may emit anything, so expect any value. By default, the name and the value as JSON.
   */
  readonly outputFormatters?: Readonly<Record<string, Formatter<unknown>>>;
  /**
   * Whom nodes of a kind know as `peers`, by kinds: `{ s: ['m'] }`. @default everybody but clients
   */
  readonly peers?: Readonly<Record<string, readonly string[]>>;
  /**
   * What no program can know in advance, because the seed decides it. Then the date and the uptimes of
   * the nodes are drawn as well. @default nothing
   */
  readonly randomize?: Randomization;
  /** Turns of the simulation that one run may take before it counts as a storm. @default 200,000 */
  readonly eventsMax?: number;
}

export interface Randomization {
  /**
   * Kinds of nodes whose numbers are drawn: `n4`, `n7`, `n2`. Scenarios then call them by their places:
   * `cluster.ids.n1`.
   */
  readonly names: readonly string[];
  /**
   * How far apart the wall clocks of two nodes may be from the start; by kind, when only some kinds must
   * do without the date: `{ m: 60_000 }`.
   */
  readonly clocksApartMs: number | Readonly<Record<string, number>>;
}
