/**
 * Searches for the version order that reads leave open: that of blind writes, or of appends that
 * nobody read. The problem is NP-complete (Papadimitriou 1979), but nearly all of its choices are
 * forced or harmless, so the search takes about linear time on recorded histories.
 *
 * The search keeps one schedule that respects all known dependencies, starting from return order.
 * Where two segments of a key overlap in the schedule, it orders them by adding arcs to the graph.
 * An order is forced if the opposite one would close a cycle. If both would, the latest choice on
 * those cycles is reversed, and unrelated ones stay (dynamic backtracking: Ginsberg 1993). A
 * schedule without overlaps proves the level, and a conflict that rests on no choice refutes it.
 *
 * Under snapshot isolation a transaction is two nodes, its start and its commit.
 */
import type { VersionSegment } from './anomaly-log.ts';
import type { TransactionHistory } from './columns.ts';
import { CLIENT_EDGES, DATA_EDGES } from './cycles.ts';
import { Edges, graphOf, LINK, RW, WW } from './graph.ts';
import type { ClientOrder } from './levels.ts';
import { type Arc, OrderedGraph } from './ordered-graph.ts';

/** Arc and node visits per step, so that a step takes about as long as in the other searches. */
const VISITS_PER_STEP = 50;

export interface VersionOrderQuery {
  readonly history: TransactionHistory;
  /** The known dependencies. They must have no cycle that the level forbids. */
  readonly edges: Edges;
  /** For each key whose version order is open, its segments. */
  readonly segments: readonly (readonly VersionSegment[])[];
  readonly isolation: 'snapshot' | 'serial';
  readonly order: ClientOrder;
  readonly stepsMax: number;
}

/** A constraint that one segment precedes another. */
export interface Ordering {
  readonly earlier: VersionSegment;
  readonly later: VersionSegment;
  /** The cycle that the opposite order would close, if a single one rules it out. */
  readonly cycleIfReversed?: readonly Dependency[];
}

/** One transaction of a cycle, and its edge to the next. */
export interface Dependency {
  readonly from: number;
  readonly kind: number;
  /** The ordering that implies this edge; absent for a known dependency. */
  readonly ordering?: Ordering;
}

export type VersionOrderResult =
  | { readonly type: 'found' }
  | { readonly type: 'limit' }
  /** The first edge of the cycle follows from an ordering. */
  | { readonly type: 'conflict'; readonly cycle: readonly Dependency[] };

interface Assignment extends Ordering {
  /** Groups of arcs with one target: the ww edge, then the rw edges. */
  readonly arcs: readonly (readonly Arc<Assignment>[])[];
  cycleIfReversed?: readonly Dependency[];
  /** The choices that this assignment depends on. A free choice depends only on itself. */
  choices: ReadonlySet<Choice>;
}

interface Choice {
  readonly number: number;
  readonly assignment: Assignment;
  /** The assignments that rest on this choice. */
  readonly dependents: Assignment[];
}

type Cycle = readonly Arc<Assignment>[];

export function searchVersionOrder(query: VersionOrderQuery): VersionOrderResult {
  return new VersionOrderSearch(query).run();
}

class VersionOrderSearch {
  readonly #query: VersionOrderQuery;
  /** The number of graph nodes per transaction: 2 under snapshot isolation, otherwise 1. */
  readonly #nodesPerTxn: number;
  readonly #graph: OrderedGraph<Assignment>;
  #choiceCount = 0;

  constructor(query: VersionOrderQuery) {
    const { history, isolation } = query;
    this.#query = query;
    this.#nodesPerTxn = isolation === 'snapshot' ? 2 : 1;
    const byReturn = [...history.keys()]
      .filter((t) => history[t]!.outcome === 'ok')
      .sort((a, b) => history[a]!.returnAt - history[b]!.returnAt);
    this.#graph = new OrderedGraph(
      graphOf(this.#reversedEdges()),
      byReturn.map((t) => this.#commitNode(t)),
    );
  }

  run(): VersionOrderResult {
    for (let overlaps = this.#overlaps(); overlaps.length > 0; overlaps = this.#overlaps()) {
      for (const [a, b] of overlaps) {
        if (this.#isAtLimit()) return { type: 'limit' };
        const result = this.#orderSegments(a, b);
        if (result !== undefined) return result;
      }
    }
    return { type: 'found' };
  }

  #isAtLimit(): boolean {
    return this.#graph.visitCount >= this.#query.stepsMax * VISITS_PER_STEP;
  }

  #startNode(transaction: number): number {
    return transaction * this.#nodesPerTxn;
  }

  #commitNode(transaction: number): number {
    return transaction * this.#nodesPerTxn + this.#nodesPerTxn - 1;
  }

  /** An rw edge leads from a start to a commit, and every other from a commit to a start. */
  #reversedEdges(): Edges {
    const { edges, order, isolation } = this.#query;
    const mask = DATA_EDGES | CLIENT_EDGES[order];
    const isSplit = isolation === 'snapshot';
    const reversed = new Edges(
      edges.nodeCount * this.#nodesPerTxn,
      (edges.length + edges.nodeCount) * this.#nodesPerTxn,
    );
    for (let e = 0; e < edges.length; e++) {
      const [from, to, kind] = [edges.from[e]!, edges.to[e]!, edges.kind[e]!];
      if ((kind & mask) === 0) continue;
      if (kind === RW) reversed.add(this.#commitNode(to), this.#startNode(from), kind);
      else if (kind !== LINK) reversed.add(this.#startNode(to), this.#commitNode(from), kind);
      else {
        // A link continues whichever edge has entered its auxiliary node.
        reversed.add(this.#startNode(to), this.#startNode(from), kind);
        if (isSplit) reversed.add(this.#commitNode(to), this.#commitNode(from), kind);
      }
    }
    for (let t = 0; isSplit && t < edges.transactionCount; t++)
      reversed.add(this.#commitNode(t), this.#startNode(t), LINK);
    return reversed;
  }

  /** The neighbouring segments that overlap in the schedule, earliest first. */
  #overlaps(): [VersionSegment, VersionSegment][] {
    const positionOf = ({ first }: VersionSegment) =>
      this.#graph.position[this.#commitNode(first)]!;
    const overlaps: [VersionSegment, VersionSegment][] = [];
    for (const segments of this.#query.segments) {
      const sorted = segments.toSorted((a, b) => positionOf(a) - positionOf(b));
      for (let i = 1; i < sorted.length; i++)
        if (this.#overlapOf(sorted[i - 1]!, sorted[i]!) > 0)
          overlaps.push([sorted[i - 1]!, sorted[i]!]);
      this.#graph.visitCount += sorted.length;
    }
    return overlaps.sort(([a], [b]) => positionOf(a) - positionOf(b));
  }

  /**
   * How far `earlier` reaches past the start of `later` in the schedule; at most 0 if it precedes
   * it.
   */
  #overlapOf(earlier: VersionSegment, later: VersionSegment): number {
    const { position } = this.#graph;
    let overlap =
      position[this.#commitNode(earlier.last)]! - position[this.#startNode(later.first)]!;
    const overwrite = position[this.#commitNode(later.first)]!;
    for (const reader of earlier.readers)
      overlap = Math.max(overlap, position[this.#startNode(reader)]! - overwrite);
    return overlap;
  }

  /** Orders two segments. Returns a result if that ends the search. */
  #orderSegments(a: VersionSegment, b: VersionSegment): VersionOrderResult | undefined {
    const [forward, backward] = [this.#overlapOf(a, b), this.#overlapOf(b, a)];
    if (Math.min(forward, backward) <= 0) return undefined;
    const preferredOrder = forward <= backward ? this.#assignment(a, b) : this.#assignment(b, a);
    const reverseOrder = this.#opposite(preferredOrder);
    const [preferredCycle, reverseCycle] = [
      this.#cycleOf(preferredOrder),
      this.#cycleOf(reverseOrder),
    ];
    // If both orders close a cycle, one closed by the ww edge makes the simpler premise.
    if (preferredCycle && (!reverseCycle || preferredCycle[0]!.kind === WW))
      return this.#forceAssignment(reverseOrder, preferredCycle);
    if (reverseCycle) return this.#forceAssignment(preferredOrder, reverseCycle);
    preferredOrder.choices = new Set([
      { number: ++this.#choiceCount, assignment: preferredOrder, dependents: [] },
    ]);
    this.#assign(preferredOrder);
    return undefined;
  }

  /** Makes an assignment whose opposite closes a cycle, and backtracks if it closes one as well. */
  #forceAssignment(first: Assignment, oppositeCycle: Cycle): VersionOrderResult | undefined {
    first.choices = choicesOn(oppositeCycle);
    first.cycleIfReversed = this.#dependenciesOf(oppositeCycle);
    let assignment = first;
    for (let cycle = this.#cycleOf(first); cycle; cycle = this.#cycleOf(assignment)) {
      const choices = choicesOn(cycle);
      if (choices.size === 0) return { type: 'conflict', cycle: this.#dependenciesOf(cycle) };
      if (this.#isAtLimit()) return { type: 'limit' };
      const latest = [...choices].reduce((a, b) => (a.number > b.number ? a : b));
      for (const { arcs } of latest.dependents) this.#graph.remove(arcs.flat());
      choices.delete(latest);
      assignment = this.#opposite(latest.assignment);
      assignment.choices = choices;
    }
    this.#assign(assignment);
    return undefined;
  }

  #assignment(earlier: VersionSegment, later: VersionSegment): Assignment {
    const arcs: Arc<Assignment>[][] = [];
    const label: Assignment = { earlier, later, arcs, choices: new Set() };
    const overwrite = this.#commitNode(later.first);
    arcs.push(
      [{ from: this.#commitNode(earlier.last), to: this.#startNode(later.first), kind: WW, label }],
      earlier.readers.map((t) => ({ from: this.#startNode(t), to: overwrite, kind: RW, label })),
    );
    return label;
  }

  #opposite({ earlier, later }: Assignment): Assignment {
    return this.#assignment(later, earlier);
  }

  #cycleOf({ arcs: [ww = [], rw = []] }: Assignment): Cycle | undefined {
    return this.#graph.cycleThrough(ww) ?? this.#graph.cycleThrough(rw);
  }

  #assign(assignment: Assignment): void {
    for (const group of assignment.arcs) this.#graph.add(group);
    for (const { dependents } of assignment.choices) dependents.push(assignment);
    this.#graph.visitCount += assignment.choices.size;
  }

  #dependenciesOf(cycle: Cycle): Dependency[] {
    return cycle
      .filter(({ kind }) => kind !== LINK)
      .map(({ from, kind, label }) => ({
        from: Math.floor(from / this.#nodesPerTxn),
        kind,
        ordering: label,
      }));
  }
}

const choicesOn = (cycle: Cycle) =>
  new Set(cycle.flatMap(({ label }) => [...(label?.choices ?? [])]));
