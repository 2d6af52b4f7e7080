import type { NodeId } from '../node.ts';
import { kindOf } from '../sim/names.ts';
import type { Formatter } from '../trace/contract.ts';

/** The part of a lab's definition that a cluster needs in order to run its nodes. */
export interface LabNodeConfig {
  /**
   * The methods that every node must have, checked at boot. With several kinds of nodes, list them
   * by kind: `{ n: ['start'], c: ['get', 'put'] }`.
   */
  readonly methods: readonly string[] | Readonly<Record<string, readonly string[]>>;
  /**
   * Formats outputs for traces and stories, by name: `{ enters: () => 'enters' }` gives "n1
   * enters". A submission may emit anything, so a formatter must accept any value.
   * @default the name, and the value as JSON
   */
  readonly outputFormatters?: Readonly<Record<string, Formatter<unknown>>>;
  /**
   * The kinds of nodes that each kind has as `peers`: `{ s: ['m'] }`.
   * @default all other nodes except clients
   */
  readonly peers?: Readonly<Record<string, readonly string[]>>;
  /**
   * Derives node ids and clock offsets from the seed, so that a submission cannot hard-code them.
   * If this is set, the date and the uptimes of the nodes are random, too.
   * @default nothing is randomized
   */
  readonly randomize?: Randomization;
  /** The number of simulation events after which a run fails as an event storm. @default 200,000 */
  readonly eventsMax?: number;
}

/** What the seed decides about the nodes of a run. */
export interface Randomization {
  /**
   * The kinds of nodes that get random ids, such as `n4`, `n7`, `n2`. Scenarios then refer to them
   * by position: `cluster.ids.n1`.
   */
  readonly names: readonly string[];
  /**
   * The largest initial skew between the wall clocks of two nodes. Give it by kind if only some
   * kinds must tolerate skew: `{ m: 60_000 }`.
   * @default 0
   */
  readonly clockSkewMs?: number | Readonly<Record<string, number>>;
}

const isList = (methods: LabNodeConfig['methods']): methods is readonly string[] =>
  Array.isArray(methods);

/** The methods that one node must have. */
export function methodsFor(methods: LabNodeConfig['methods'], node: NodeId): readonly string[] {
  return (isList(methods) ? methods : methods[kindOf(node)]) ?? [];
}
