/**
 * Graphs with millions of edges: compressed sparse rows, strongly connected components (Tarjan
 * 1972, iterative), and shortest paths. The kind of an edge is one bit. Every search takes a mask
 * of the kinds that it may follow, so one graph serves all anomalies.
 */

/** Adya's dependencies: write-write, write-read, and read-write (anti-dependency). */
export const WW = 1;
export const WR = 2;
export const RW = 4;
/** Session order, which Elle calls process order: the same client's next transaction. */
export const SESSION = 8;
/** Real-time order: one transaction returned before the other was called. */
export const REALTIME = 16;
/**
 * Continues an edge through an auxiliary node, and inherits the kind of the edge that entered it.
 * Auxiliary nodes express "all of these precede all of those" in linear space. A link has length 0.
 */
export const LINK = 32;
export const ALL_EDGES = 63;

/** A growing edge list. Nodes from `transactionCount` on are auxiliary. */
export class Edges {
  readonly transactionCount: number;
  nodeCount: number;
  length = 0;
  from: Int32Array;
  to: Int32Array;
  kind: Uint8Array;

  constructor(transactionCount: number, expectedLength = transactionCount * 4) {
    this.transactionCount = transactionCount;
    this.nodeCount = transactionCount;
    const capacity = Math.max(64, expectedLength);
    this.from = new Int32Array(capacity);
    this.to = new Int32Array(capacity);
    this.kind = new Uint8Array(capacity);
  }

  addAuxiliaryNode(): number {
    return this.nodeCount++;
  }

  add(from: number, to: number, kind: number): void {
    if (this.length === this.from.length) {
      const capacity = this.length * 2;
      this.from = copyInto(this.from, new Int32Array(capacity));
      this.to = copyInto(this.to, new Int32Array(capacity));
      this.kind = copyInto(this.kind, new Uint8Array(capacity));
    }
    this.from[this.length] = from;
    this.to[this.length] = to;
    this.kind[this.length++] = kind;
  }
}

function copyInto<A extends Int32Array | Uint8Array>(old: A, bigger: A): A {
  bigger.set(old);
  return bigger;
}

/**
 * Returns a function that adds rw edges from a reader to all `writers` except itself. Two chains of
 * auxiliary nodes, one ascending and one descending, keep the space linear. A reader that is not a
 * writer enters the ascending chain at its start. Writer i enters it at i + 1, and the descending
 * chain at i - 1.
 */
export function antiDependencyAdder(
  edges: Edges,
  writers: readonly number[],
): (reader: number) => void {
  if (writers.length === 1)
    return (reader) => {
      if (reader !== writers[0]) edges.add(reader, writers[0]!, RW);
    };
  const index = new Map(writers.map((t, i) => [t, i]));
  const ascendingChain = writers.map(() => edges.addAuxiliaryNode());
  const descendingChain = writers.map(() => edges.addAuxiliaryNode());
  for (let i = 0; i < writers.length; i++) {
    edges.add(ascendingChain[i]!, writers[i]!, LINK);
    edges.add(descendingChain[i]!, writers[i]!, LINK);
    if (i + 1 < writers.length) edges.add(ascendingChain[i]!, ascendingChain[i + 1]!, LINK);
    if (i > 0) edges.add(descendingChain[i]!, descendingChain[i - 1]!, LINK);
  }
  return (reader) => {
    const i = index.get(reader);
    if (i === undefined) edges.add(reader, ascendingChain[0]!, RW);
    else {
      if (i + 1 < writers.length) edges.add(reader, ascendingChain[i + 1]!, RW);
      if (i > 0) edges.add(reader, descendingChain[i - 1]!, RW);
    }
  };
}

/** The edges of node v are offset[v] … offset[v + 1] - 1. */
export interface Graph {
  readonly nodeCount: number;
  readonly offset: Int32Array;
  readonly to: Int32Array;
  readonly kind: Uint8Array;
}

export function graphOf({ nodeCount, length, from, to, kind }: Edges): Graph {
  const offset = new Int32Array(nodeCount + 1);
  for (let e = 0; e < length; e++) offset[from[e]! + 1]!++;
  for (let v = 0; v < nodeCount; v++) offset[v + 1]! += offset[v]!;
  const next = offset.slice(0, nodeCount);
  const sortedTo = new Int32Array(length);
  const sortedKind = new Uint8Array(length);
  for (let e = 0; e < length; e++) {
    const at = next[from[e]!]!++;
    sortedTo[at] = to[e]!;
    sortedKind[at] = kind[e]!;
  }
  return { nodeCount, offset, to: sortedTo, kind: sortedKind };
}

export interface Components {
  readonly count: number;
  /** node → its component; an edge between components leads to a lower number */
  readonly componentOf: Int32Array;
  /** component → how many nodes */
  readonly size: Int32Array;
  /** The number of components that contain a cycle. These graphs have no self-loops. */
  readonly cyclicCount: number;
}

export function findComponents({ nodeCount, offset, to, kind }: Graph, mask: number): Components {
  const componentOf = new Int32Array(nodeCount).fill(-1);
  /** node → its index in depth-first order; 0 until it is visited */
  const preorder = new Int32Array(nodeCount);
  const lowLink = new Int32Array(nodeCount);
  const stack = new Int32Array(nodeCount);
  const path = new Int32Array(nodeCount);
  const edge = new Int32Array(nodeCount);
  const size = new Int32Array(nodeCount);
  let counter = 0;
  let stackSize = 0;
  let count = 0;
  let cyclicCount = 0;
  for (let root = 0; root < nodeCount; root++) {
    if (preorder[root] !== 0) continue;
    let depth = 0;
    let v = root;
    preorder[v] = lowLink[v] = ++counter;
    stack[stackSize++] = v;
    path[0] = v;
    edge[0] = offset[v]!;
    for (;;) {
      const end = offset[v + 1]!;
      let lowest = lowLink[v]!;
      let e = edge[depth]!;
      let child = -1;
      for (; e < end; e++) {
        if ((kind[e]! & mask) === 0) continue;
        const w = to[e]!;
        const at = preorder[w]!;
        if (at === 0) {
          child = w;
          e++;
          break;
        }
        if (at < lowest && componentOf[w] === -1) lowest = at;
      }
      lowLink[v] = lowest;
      if (child >= 0) {
        edge[depth++] = e;
        v = child;
        preorder[v] = lowLink[v] = ++counter;
        stack[stackSize++] = v;
        path[depth] = v;
        edge[depth] = offset[v]!;
        continue;
      }
      if (lowest === preorder[v]) {
        let w: number;
        do {
          w = stack[--stackSize]!;
          componentOf[w] = count;
          size[count]!++;
        } while (w !== v);
        if (size[count]! > 1) cyclicCount++;
        count++;
      }
      if (depth === 0) break;
      v = path[--depth]!;
      if (lowest < lowLink[v]!) lowLink[v] = lowest;
    }
  }
  return { count, componentOf, size, cyclicCount };
}

export interface Subgraph {
  readonly graph: Graph;
  /** node of the subgraph → node of the whole graph */
  readonly original: Int32Array;
}

/** The subgraph of the nodes that lie on cycles, with the edges inside their components. */
export function cyclicSubgraph({ graph, sccs }: { graph: Graph; sccs: Components }): Subgraph {
  const subgraphIndex = new Int32Array(graph.nodeCount).fill(-1);
  const original: number[] = [];
  for (let v = 0; v < graph.nodeCount; v++)
    if (sccs.size[sccs.componentOf[v]!]! > 1) subgraphIndex[v] = original.push(v) - 1;
  const edges = new Edges(original.length);
  for (const v of original)
    for (let e = graph.offset[v]!; e < graph.offset[v + 1]!; e++)
      if (sccs.componentOf[graph.to[e]!] === sccs.componentOf[v])
        edges.add(subgraphIndex[v]!, subgraphIndex[graph.to[e]!]!, graph.kind[e]!);
  return { graph: graphOf(edges), original: Int32Array.from(original) };
}

/**
 * Builds a product graph in which node v becomes 2v + 1 (entered by an rw edge) and 2v (entered
 * otherwise), and no rw edge leaves 2v + 1. Its cycles are those without two adjacent rw edges,
 * which are the ones that snapshot isolation forbids (Cerone and Gotsman 2016, Analysing Snapshot
 * Isolation, Theorem 9). So one call of `findComponents` decides snapshot isolation.
 */
export function withoutAdjacentRw({ nodeCount, offset, to, kind }: Graph, mask: number): Graph {
  const edges = new Edges(nodeCount * 2);
  for (let v = 0; v < nodeCount; v++)
    for (let e = offset[v]!; e < offset[v + 1]!; e++) {
      const [w, k] = [to[e]!, kind[e]!];
      if ((k & mask) === 0) continue;
      if (k === RW) edges.add(2 * v, 2 * w + 1, k);
      else if (k === LINK) {
        edges.add(2 * v, 2 * w, k);
        edges.add(2 * v + 1, 2 * w + 1, k);
      } else {
        edges.add(2 * v, 2 * w, k);
        edges.add(2 * v + 1, 2 * w, k);
      }
    }
  return graphOf(edges);
}

export interface PathQuery {
  readonly from: number;
  readonly to: number;
  readonly mask: number;
  /** The path stays in one component. */
  readonly sccs: Components;
  /** Only paths shorter than this are of interest. */
  readonly lengthLimit: number;
}

/**
 * Finds many shortest paths in one graph. A round stamp avoids clearing arrays between searches.
 */
export class PathFinder {
  readonly #graph: Graph;
  readonly #distance: Int32Array;
  readonly #visitedInRound: Int32Array;
  readonly #parent: Int32Array;
  #round = 0;
  /** The number of edges visited so far. All budgets are measured in this unit. */
  steps = 0;

  constructor(graph: Graph) {
    this.#graph = graph;
    this.#distance = new Int32Array(graph.nodeCount);
    this.#visitedInRound = new Int32Array(graph.nodeCount);
    this.#parent = new Int32Array(graph.nodeCount);
  }

  /** Breadth-first search in which a LINK costs nothing. Returns the nodes of the path, if any. */
  findShortestPath({ from, to, mask, sccs, lengthLimit }: PathQuery): number[] | undefined {
    const { offset, to: heads, kind } = this.#graph;
    const distance = this.#distance;
    const visitedInRound = this.#visitedInRound;
    const parent = this.#parent;
    const round = ++this.#round;
    const component = sccs.componentOf[from];
    visitedInRound[from] = round;
    distance[from] = 0;
    parent[from] = -1;
    let level = [from];
    for (let steps = 0; level.length > 0; steps++) {
      const next: number[] = [];
      for (let i = 0; i < level.length; i++) {
        const v = level[i]!;
        // Skip a node that has since been reached on a shorter path, through a LINK.
        if (distance[v] !== steps) continue;
        if (v === to) return this.#reconstructPath(to);
        for (let e = offset[v]!; e < offset[v + 1]!; e++) {
          this.steps++;
          if ((kind[e]! & mask) === 0) continue;
          const w = heads[e]!;
          if (sccs.componentOf[w] !== component) continue;
          const isLink = kind[e] === LINK;
          const newDistance = isLink ? steps : steps + 1;
          if (newDistance >= lengthLimit) continue;
          if (visitedInRound[w] === round && distance[w]! <= newDistance) continue;
          visitedInRound[w] = round;
          distance[w] = newDistance;
          parent[w] = v;
          (isLink ? level : next).push(w);
        }
      }
      level = next;
    }
    return undefined;
  }

  #reconstructPath(to: number): number[] {
    const path: number[] = [];
    for (let v = to; v >= 0; v = this.#parent[v]!) path.push(v);
    return path.reverse();
  }
}
