/**
 * A directed acyclic graph that keeps a topological order while arcs are added and removed. An arc
 * that points backwards moves the ancestors of its source in front of its target, and leaves
 * everything outside that window in place (Marchetti-Spaccamela, Nanni and Rohnert 1996). In a
 * history these windows are short, as only concurrent transactions change places.
 */
import { type Graph, LINK } from './graph.ts';

export interface Arc<Label> {
  readonly from: number;
  readonly to: number;
  readonly kind: number;
  /** Only arcs that were added have one. */
  readonly label?: Label;
}

export class OrderedGraph<Label> {
  /** node → its place in the order */
  readonly position: Int32Array;
  /** The number of arcs and places visited so far. */
  work = 0;

  readonly #predecessors: Graph;
  /** node → the added arcs that lead to it */
  readonly #added = new Map<number, Set<Arc<Label>>>();
  readonly #nodeAt: Int32Array;
  /** node → the last search that reached it */
  readonly #stamp: Int32Array;
  #round = 0;

  /**
   * @param predecessors an acyclic graph, with its edges reversed
   * @param preferred nodes in the order in which they should come; the others come as late as
   *   their successors allow
   */
  constructor(predecessors: Graph, preferred: Iterable<number>) {
    this.#predecessors = predecessors;
    this.position = new Int32Array(predecessors.nodes);
    this.#nodeAt = ancestorsFirst(predecessors, preferred);
    for (let at = 0; at < this.#nodeAt.length; at++) this.position[this.#nodeAt[at]!] = at;
    this.#stamp = new Int32Array(predecessors.nodes);
  }

  /** A shortest cycle that one of these arcs would close, starting with it. They share a target. */
  cycleThrough(arcs: readonly Arc<Label>[]): Arc<Label>[] | undefined {
    const backward = this.#backward(arcs);
    if (backward.length === 0) return undefined;
    const { to } = backward[0]!;
    const next = this.#ancestors(backward);
    if (!next.has(to)) return undefined;
    const path: Arc<Label>[] = [];
    do path.push(next.get(path.at(-1)?.to ?? to)!);
    while (path.at(-1)!.to !== to);
    return [path.pop()!, ...path];
  }

  /** Adds arcs that share a target, and close no cycle. */
  add(arcs: readonly Arc<Label>[]): void {
    const backward = this.#backward(arcs);
    if (backward.length > 0) {
      this.#ancestors(backward);
      const start = this.position[backward[0]!.to]!;
      const end = backward.reduce((last, { from }) => Math.max(last, this.position[from]!), start);
      this.#moveMarkedToFront(start, end + 1);
    }
    for (const arc of arcs) {
      const incoming = this.#added.get(arc.to);
      if (incoming) incoming.add(arc);
      else this.#added.set(arc.to, new Set([arc]));
    }
  }

  remove(arcs: readonly Arc<Label>[]): void {
    for (const arc of arcs) this.#added.get(arc.to)?.delete(arc);
  }

  #backward(arcs: readonly Arc<Label>[]): Arc<Label>[] {
    this.work += arcs.length;
    return arcs.filter(({ from, to }) => this.position[from]! > this.position[to]!);
  }

  /**
   * Marks the nodes from the target of `arcs` on that reach one of their sources, and maps each to
   * the next arc on its way. The search is breadth first, and a LINK has no length.
   */
  #ancestors(arcs: readonly Arc<Label>[]): Map<number, Arc<Label>> {
    const { offset, to: sources, kind } = this.#predecessors;
    const { position } = this;
    const stamp = this.#stamp;
    const round = ++this.#round;
    const target = arcs[0]!.to;
    const start = position[target]!;
    const next = new Map<number, Arc<Label>>();
    for (let level = [...arcs]; level.length > 0; ) {
      const further: Arc<Label>[] = [];
      for (const arc of level) {
        const v = arc.from;
        if (stamp[v] === round) continue;
        stamp[v] = round;
        next.set(v, arc);
        if (v === target) return next;
        this.work += 1 + offset[v + 1]! - offset[v]!;
        for (let e = offset[v]!; e < offset[v + 1]!; e++) {
          const from = sources[e]!;
          if (position[from]! < start || stamp[from] === round) continue;
          (kind[e] === LINK ? level : further).push({ from, to: v, kind: kind[e]! });
        }
        for (const added of this.#added.get(v) ?? []) {
          this.work++;
          if (position[added.from]! >= start) further.push(added);
        }
      }
      level = further;
    }
    return next;
  }

  #moveMarkedToFront(start: number, end: number): void {
    const nodeAt = this.#nodeAt;
    const others: number[] = [];
    let free = start;
    for (let at = start; at < end; at++) {
      const v = nodeAt[at]!;
      if (this.#stamp[v] === this.#round) nodeAt[free++] = v;
      else others.push(v);
    }
    nodeAt.set(others, free);
    for (let at = start; at < end; at++) this.position[nodeAt[at]!] = at;
    this.work += end - start;
  }
}

/** A topological order: each of `preferred` in turn, after those of its ancestors that are left. */
function ancestorsFirst({ nodes, offset, to }: Graph, preferred: Iterable<number>): Int32Array {
  const [UNSEEN, OPEN, PLACED] = [0, 1, 2];
  const order = new Int32Array(nodes);
  const status = new Uint8Array(nodes);
  const nextEdge = offset.slice(0, nodes);
  let placed = 0;
  const place = (root: number) => {
    if (status[root] !== UNSEEN) return;
    status[root] = OPEN;
    for (const path = [root]; path.length > 0; ) {
      const v = path.at(-1)!;
      if (nextEdge[v] === offset[v + 1]) {
        status[v] = PLACED;
        order[placed++] = path.pop()!;
        continue;
      }
      const ancestor = to[nextEdge[v]!++]!;
      if (status[ancestor] === OPEN) throw new Error('a graph with a cycle has no order');
      if (status[ancestor] === PLACED) continue;
      status[ancestor] = OPEN;
      path.push(ancestor);
    }
  };
  for (const v of preferred) place(v);
  for (let v = 0; v < nodes; v++) place(v);
  return order;
}
