/**
 * Node ids. An id is a letter or a word for the kind of program that the node runs, followed by a
 * number. `n1`, `n2` … are the nodes that a lab is about, and the kind `c` or `client` is for
 * clients that the student writes.
 */
import type { NodeId } from '../node.ts';
import { ChoiceKind, keyedBits, SeededRandom } from './prng.ts';

/** How many processes of each kind: `3` for three nodes, or `{ n: 3, c: 2 }`. */
export type NodeCounts = number | Readonly<Record<string, number>>;

const NODE_KIND = 'n';

/** Returns the default ids: `{ n: 2, c: 1 }` gives n1, n2, c1. */
export function defaultNodeIdsOf(counts: NodeCounts): NodeId[] {
  const byKind = typeof counts === 'number' ? { [NODE_KIND]: counts } : counts;
  return Object.entries(byKind).flatMap(([kind, count]) =>
    Array.from({ length: count }, (_, i) => `${kind}${i + 1}`),
  );
}

/** The node ids of a run by position: `ids.n1` is the id of the first node of kind `n`. */
export interface NodeIds extends Readonly<Record<`${Letter}${Digit}`, NodeId>> {}

type Letter =
  | ('a' | 'b' | 'c' | 'd' | 'e' | 'f' | 'g' | 'h' | 'i' | 'j' | 'k' | 'l' | 'm')
  | ('n' | 'o' | 'p' | 'q' | 'r' | 's' | 't' | 'u' | 'v' | 'w' | 'x' | 'y' | 'z');
type Digit = 1 | 2 | 3 | 4 | 5 | 6 | 7 | 8 | 9;

/** The seed whose nodes are n1, n2, n3, as in the figures. It is the first that a test runs. */
export const PLAIN_IDS_SEED = 1;

/**
 * The random node ids for a seed. The kinds in `randomKinds` get numbers that no program can know in
 * advance: `n4`, `n7`, `n2`. A larger cluster starts with the same ids.
 */
export function nodeIdsForSeed(
  counts: NodeCounts,
  seed: number,
  randomKinds: readonly string[] = [],
): NodeId[] {
  const positions = defaultNodeIdsOf(counts);
  const numbers = new Map(randomKinds.map((kind) => [kind, drawIdNumbers(kind, positions, seed)]));
  return positions.map((position) => {
    const kind = kindOf(position);
    const number = numbers.get(kind)?.[Number(position.slice(kind.length)) - 1];
    return intern(number === undefined ? position : `${kind}${number}`);
  });
}

/**
 * Ids are compared and looked up on hot paths. V8 interns property keys and compares them by
 * address.
 */
const intern = (id: NodeId): NodeId => Object.keys({ [id]: true })[0] ?? id;

/** Draws the numbers for one kind. They have as few digits as possible, to keep ids readable. */
function drawIdNumbers(kind: string, positions: readonly NodeId[], seed: number): number[] {
  const count = positions.filter((position) => kindOf(position) === kind).length;
  const maxNumber = count < 10 ? 9 : 10 ** String(count).length - 1;
  const rng = new SeededRandom(keyedBits(seed, ChoiceKind.names, kind.charCodeAt(0), maxNumber, 0));
  return rng.shuffle(Array.from({ length: maxNumber }, (_, i) => i + 1));
}

/** Maps each position to its id. `names` must be in the order of {@link defaultNodeIdsOf}. */
export function nodeIdsOf(counts: NodeCounts, names: readonly NodeId[]): NodeIds {
  return Object.fromEntries(
    defaultNodeIdsOf(counts).map((position, i) => [position, names[i]]),
  ) as NodeIds;
}

/** A cluster with more nodes than this counts as large, and is summarized in stories and views. */
export const LARGE_CLUSTER_NODES = 64;

export const isLargeCluster = (counts: NodeCounts): boolean =>
  defaultNodeIdsOf(counts).length > LARGE_CLUSTER_NODES;

/**
 * The kind of a node: `n` for `n12`. It runs for every message, so it avoids a regular expression.
 */
export function kindOf(id: NodeId): string {
  let end = id.length;
  while (end > 0 && isDigit(id.charCodeAt(end - 1))) end--;
  return id.slice(0, end);
}

const isDigit = (code: number) => code >= 0x30 && code <= 0x39;

export function isClient(id: NodeId): boolean {
  const kind = kindOf(id);
  return kind === 'c' || kind === 'client';
}

/** Created on first use, as that is slow. `localeCompare` would create one for each comparison. */
let collator: Intl.Collator | undefined;

/** Sorts ids for a reader, by kind and number: `c1`, `n2`, `n10`. */
export function sortNodes(ids: Iterable<NodeId>): NodeId[] {
  collator ??= new Intl.Collator('en', { numeric: true });
  return [...ids].sort(collator.compare);
}

/** Returns the ids of all clients, for use in a plan. */
export const clientsOf = (ids: NodeIds): NodeId[] =>
  Object.entries<NodeId>(ids).flatMap(([position, name]) => (isClient(position) ? [name] : []));

/** For each kind of node, the kinds that it has as peers. */
export type PeerKinds = Readonly<Record<string, readonly string[]>>;

/**
 * The peers of a node: all other nodes except clients, which cannot be called. If `peerKinds` has
 * an entry for the node's kind, they are the other nodes of the kinds listed there.
 */
export function peersOf(
  id: NodeId,
  allNodes: readonly NodeId[],
  peerKinds: PeerKinds = {},
): NodeId[] {
  const kinds = peerKinds[kindOf(id)];
  return allNodes.filter((other) => {
    return other !== id && (kinds === undefined ? !isClient(other) : kinds.includes(kindOf(other)));
  });
}

/**
 * Version 1.0.0 had random ids with the first seed too. A plan that it has saved names them, and so
 * needs this step, which asks for them and does nothing else.
 */
export const RANDOM_IDS_STEP = { atMs: 0, do: 'randomIds' } as const;
