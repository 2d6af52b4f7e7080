/**
 * Finds cycles in the dependency graph of the transactions (Adya's serialization graph).
 *
 * Strongly connected components alone decide whether a forbidden cycle exists, in linear time, even
 * for snapshot isolation (see `withoutAdjacentRw`). Only the search for a short example has a step
 * limit. When it is reached, the shortest cycle so far is reported. No verdict depends on it.
 */
import type { AnomalyLog, EdgeName, ExplainEdge, TransactionDependencies } from './anomaly-log.ts';
import {
  type Components,
  cyclicSubgraph,
  findComponents,
  type Graph,
  LINK,
  PathFinder,
  REALTIME,
  RW,
  SESSION,
  type Subgraph,
  WR,
  WW,
  withoutAdjacentRw,
} from './graph.ts';
import {
  type AnomalyName,
  anomaliesForbiddenBy,
  CLIENT_ORDERS,
  type ClientOrder,
  type CycleName,
  LEVELS,
  withOrderSuffix,
} from './levels.ts';

/** The edge kinds that each client order adds. Strict serializability includes session order. */
export const CLIENT_EDGES = { none: 0, session: SESSION, realtime: SESSION | REALTIME } as const;
export const DATA_EDGES = WW | WR | RW | LINK;

/** One transaction of a cycle, and the kind of its edge to the next. */
export interface CycleEdge {
  readonly from: number;
  readonly kind: number;
}

interface CycleSearchInput {
  readonly graph: Graph;
  readonly transactions: number;
  readonly dependencies: TransactionDependencies;
  readonly anomalyLog: AnomalyLog;
  /** How many edges to visit in search of short cycles. */
  readonly stepsMax: number;
  readonly explain: ExplainEdge;
}

/** Logs cycles by kind. Session and real-time cycles are sought only to rule out more levels. */
export function findCycles(input: CycleSearchInput): void {
  const sccs = findComponents(input.graph, DATA_EDGES | SESSION | REALTIME);
  if (sccs.cyclicCount === 0) return;
  const search = new CycleSearch(input, cyclicSubgraph({ graph: input.graph, sccs: sccs }));
  for (const order of CLIENT_ORDERS) search.run(order);
}

class CycleSearch {
  readonly #input: CycleSearchInput;
  readonly #graph: Graph;
  readonly #originalNodes: Int32Array;
  readonly #paths: PathFinder;
  /** The steps spent in product graphs. */
  #productGraphSteps = 0;

  constructor(input: CycleSearchInput, { graph, original }: Subgraph) {
    this.#input = input;
    this.#graph = graph;
    this.#originalNodes = original;
    this.#paths = new PathFinder(graph);
  }

  run(order: ClientOrder): void {
    const clientEdgeMask = CLIENT_EDGES[order] | LINK;
    const allSccs = findComponents(this.#graph, DATA_EDGES | clientEdgeMask);
    if (allSccs.cyclicCount === 0) return;
    if (order === 'none') this.#logAnomaliesOnCycles(allSccs);
    if (this.#isWorthSearching('G0', order)) this.#findG0OrG1c(WW, WW | clientEdgeMask);
    if (this.#isWorthSearching('G1c', order)) this.#findG0OrG1c(WR, WW | WR | clientEdgeMask);
    const forbiddenBySi = this.#findSnapshotCycles(order, allSccs);
    if (this.#isWorthSearching('G2-item', order))
      this.#findG2Item(allSccs, forbiddenBySi, DATA_EDGES | clientEdgeMask);
  }

  /** A client order matters only while a level that requires it may still hold. */
  #isWorthSearching(name: CycleName, order: ClientOrder): boolean {
    if (order === 'none') return true;
    const anomalyName: AnomalyName = withOrderSuffix(name, order);
    const anomalies = this.#input.anomalyLog.all();
    return LEVELS.some((level) => {
      const forbiddenAnomalies = anomaliesForbiddenBy(level);
      return (
        forbiddenAnomalies.includes(anomalyName) &&
        !anomalies.some((anomaly) => forbiddenAnomalies.includes(anomaly.name))
      );
    });
  }

  #logAnomaliesOnCycles(allSccs: Components): void {
    for (let v = 0; v < this.#graph.nodeCount; v++) {
      const t = this.#originalNodes[v]!;
      if (allSccs.size[allSccs.componentOf[v]!]! > 1 && t < this.#input.transactions)
        this.#input.dependencies.logLostUpdatesAndFracturedReads(t, this.#input.anomalyLog);
    }
  }

  /** Finds cycles of edges in `mask` that have at least one edge of kind `closingKind`. */
  #findG0OrG1c(closingKind: number, mask: number): void {
    const sccs = findComponents(this.#graph, mask);
    if (sccs.cyclicCount === 0) return;
    const groups = edgesByComponent(this.#graph, closingKind, sccs);
    for (const edges of groups.values()) {
      const path = this.#findShortestCycle(this.#paths, edges, mask, sccs);
      if (path) this.#logCycle(this.#toCycle(path, closingKind, mask));
    }
  }

  /**
   * Finds G-single and G-nonadjacent: cycles with rw edges of which no two are adjacent. Returns a
   * flag for each node that lies on such a cycle, or on one without rw edges.
   */
  #findSnapshotCycles(order: ClientOrder, allSccs: Components): Uint8Array {
    const mask = DATA_EDGES | CLIENT_EDGES[order];
    const product = withoutAdjacentRw(this.#graph, mask);
    const sccs = findComponents(product, mask);
    const onCycle = new Uint8Array(this.#graph.nodeCount);
    for (let p = 0; p < product.nodeCount; p++)
      if (sccs.size[sccs.componentOf[p]!]! > 1) onCycle[p >> 1] = 1;
    if (sccs.cyclicCount === 0 || !this.#isWorthSearching('G-nonadjacent', order)) return onCycle;

    const paths = new PathFinder(product);
    for (const edges of edgesByComponent(product, RW, sccs).values()) {
      // G-single has exactly one rw edge, so look for a way back without any, in the original
      // graph.
      const originalEdges = edges.map(([u, v]): EdgeEndpoints => [u >> 1, v >> 1]);
      const singleRwCycle = this.#findShortestCycle(
        this.#paths,
        originalEdges,
        mask & ~RW,
        allSccs,
        'may be none',
      );
      if (singleRwCycle) {
        this.#logCycle(this.#toCycle(singleRwCycle, RW, mask & ~RW));
        continue;
      }
      const stepsBefore = paths.steps;
      const walk = this.#findShortestCycle(paths, edges, mask, sccs);
      this.#productGraphSteps += paths.steps - stepsBefore;
      if (walk) this.#logCycle(toSimpleCycle(this.#productToCycle(walk, mask)));
    }
    return onCycle;
  }

  /** Reports the components in which every cycle has two adjacent rw edges, as in write skew. */
  #findG2Item(allSccs: Components, onSnapshotCycle: Uint8Array, mask: number): void {
    const alreadyReported = new Set<number>();
    for (let v = 0; v < this.#graph.nodeCount; v++)
      if (onSnapshotCycle[v] === 1) alreadyReported.add(allSccs.componentOf[v]!);
    for (const [component, edges] of edgesByComponent(this.#graph, RW, allSccs)) {
      if (alreadyReported.has(component)) continue;
      const path = this.#findShortestCycle(this.#paths, edges, mask, allSccs);
      if (path) this.#logCycle(this.#toCycle(path, RW, mask));
    }
  }

  /**
   * The shortest cycle that closes one of `edges` (u → v) with a path v → u. If such a path is
   * known to exist, the first is found regardless of the step limit. All other searches respect the
   * limit.
   */
  #findShortestCycle(
    paths: PathFinder,
    edges: readonly EdgeEndpoints[],
    mask: number,
    sccs: Components,
    pathExistence?: 'may be none',
  ): readonly number[] | undefined {
    let best: readonly number[] | undefined;
    let lengthLimit = Number.POSITIVE_INFINITY;
    for (const [u, v] of edges) {
      const stepsUsed =
        this.#paths.steps + this.#productGraphSteps + (paths === this.#paths ? 0 : paths.steps);
      if (stepsUsed > this.#input.stepsMax && (best !== undefined || pathExistence !== undefined))
        break;
      const path = paths.findShortestPath({ from: v, to: u, mask, sccs, lengthLimit });
      if (path === undefined) continue;
      best = [u, ...path];
      lengthLimit = this.#lengthOf(paths === this.#paths ? path : path.map((p) => p >> 1));
      // The way back takes at least one step.
      if (lengthLimit <= 1) break;
    }
    return best;
  }

  /** The length of a path in edges between transactions. Auxiliary nodes do not count. */
  #lengthOf(path: readonly number[]): number {
    let steps = 0;
    for (let i = 1; i < path.length; i++)
      if (this.#originalNodes[path[i - 1]!]! < this.#input.transactions) steps++;
    return steps;
  }

  /** Converts the nodes u, v, …, u into edges between transactions. */
  #toCycle(cycle: readonly number[], closingKind: number, mask: number): CycleEdge[] {
    return this.#toCycleEdges(cycle, (i) => (i === 0 ? closingKind : mask));
  }

  #productToCycle(cycle: readonly number[], mask: number): CycleEdge[] {
    return this.#toCycleEdges(
      cycle.map((p) => p >> 1),
      (i) => ((cycle[i + 1]! & 1) === 1 ? RW : mask & ~RW),
    );
  }

  #toCycleEdges(cycle: readonly number[], maskOf: (i: number) => number): CycleEdge[] {
    const steps: CycleEdge[] = [];
    for (let i = 0; i + 1 < cycle.length; i++) {
      const from = this.#originalNodes[cycle[i]!]!;
      if (from >= this.#input.transactions) continue;
      steps.push({ from, kind: this.#strongestKind(cycle[i]!, cycle[i + 1]!, maskOf(i)) });
    }
    return steps;
  }

  /** Among parallel edges, picks the kind that says most about the data. */
  #strongestKind(from: number, to: number, mask: number): number {
    const { offset, to: heads, kind } = this.#graph;
    let kinds = 0;
    for (let e = offset[from]!; e < offset[from + 1]!; e++)
      if (heads[e] === to) kinds |= kind[e]! & mask;
    return [WW, WR, SESSION, REALTIME, RW].find((k) => (kinds & k) !== 0) ?? 0;
  }

  #logCycle(cycle: readonly CycleEdge[]): void {
    const { explain, anomalyLog } = this.#input;
    const next = (i: number) => cycle[(i + 1) % cycle.length]!.from;
    anomalyLog.add({
      name: withOrderSuffix(classify(cycle), clientOrderOf(cycle)),
      edges: cycle.map(({ kind }) => edgeNameOf(kind)),
      transactions: cycle.map((step) => step.from),
      argument: (name) => cycle.map(({ from, kind }, i) => explain(from, next(i), kind, name)),
    });
  }
}

type EdgeEndpoints = readonly [from: number, to: number];

/** component → the edges of `kind` within it */
function edgesByComponent(
  graph: Graph,
  kind: number,
  sccs: Components,
): ReadonlyMap<number, EdgeEndpoints[]> {
  const groups = new Map<number, EdgeEndpoints[]>();
  for (let v = 0; v < graph.nodeCount; v++)
    for (let e = graph.offset[v]!; e < graph.offset[v + 1]!; e++) {
      const component = sccs.componentOf[v]!;
      if (graph.kind[e] !== kind || sccs.componentOf[graph.to[e]!] !== component) continue;
      const group = groups.get(component);
      if (group === undefined) groups.set(component, [[v, graph.to[e]!]]);
      else group.push([v, graph.to[e]!]);
    }
  return groups;
}

const EDGE_NAMES: Readonly<Record<number, EdgeName>> = {
  [WW]: 'ww',
  [WR]: 'wr',
  [RW]: 'rw',
  [SESSION]: 'process',
  [REALTIME]: 'realtime',
};

export const edgeNameOf = (kind: number) => EDGE_NAMES[kind]!;

const hasEdge = (cycle: readonly CycleEdge[], kind: number) =>
  cycle.some((step) => step.kind === kind);

function clientOrderOf(cycle: readonly CycleEdge[]): ClientOrder {
  if (hasEdge(cycle, REALTIME)) return 'realtime';
  return hasEdge(cycle, SESSION) ? 'session' : 'none';
}

export function classify(cycle: readonly CycleEdge[]): CycleName {
  const rw = cycle.filter((step) => step.kind === RW).length;
  if (rw === 0) return hasEdge(cycle, WR) ? 'G1c' : 'G0';
  if (rw === 1) return 'G-single';
  return hasAdjacentRw(cycle) ? 'G2-item' : 'G-nonadjacent';
}

function hasAdjacentRw(cycle: readonly CycleEdge[]): boolean {
  return cycle.some((step, i) => step.kind === RW && cycle[(i + 1) % cycle.length]!.kind === RW);
}

/**
 * Reduces a closed walk without adjacent rw edges to a simple cycle with the same property. A walk
 * that visits a transaction twice splits there into two cycles. On each visit at most one of the
 * two edges is rw, so at least one of the cycles has no adjacent rw edges.
 */
function toSimpleCycle(walk: readonly CycleEdge[]): readonly CycleEdge[] {
  const firstIndex = new Map<number, number>();
  for (const [i, { from }] of walk.entries()) {
    const firstVisit = firstIndex.get(from);
    firstIndex.set(from, i);
    if (firstVisit === undefined) continue;
    const inner = walk.slice(firstVisit, i);
    const outer = [...walk.slice(i), ...walk.slice(0, firstVisit)];
    return toSimpleCycle(hasAdjacentRw(inner) ? outer : inner);
  }
  return walk;
}
