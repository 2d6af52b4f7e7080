/**
 * Looks for a behaviour that is fair and breaks a temporal property: a path to a cycle on which every
 * fairness condition is met. The graph of the states is combined with an automaton that accepts what the
 * property forbids. Any state may repeat itself, as in TLA.
 */
import type { Formula } from '../compile/program.ts';
import type { Finding, Trace } from '../search/finding.ts';
import type { Search } from '../search/search.ts';
import { type Atom, type Automaton, automatonOf, type Plain, plain } from './automaton.ts';

interface Fairness {
  readonly strong: boolean;
  readonly enabled: Atom;
  readonly taken: Atom;
}

/** The edges of a state: those of the graph, and the one that stays. */
const STAY = -1;

/** Where an atom is true: 1 for false and 2 for true, once it was asked. */
class Truth {
  readonly atom: Atom;
  readonly #graph: Graph;
  readonly #byState: Uint8Array;
  readonly #byEdge: Uint8Array;

  constructor(atom: Atom, graph: Graph) {
    this.atom = atom;
    this.#graph = graph;
    this.#byState = new Uint8Array(graph.size);
    this.#byEdge = new Uint8Array(atom.kind === 'action' ? graph.edges : 0);
  }

  /** In a state, or in one of its steps. */
  holds(state: number, edge: number): boolean {
    const isEdge = this.atom.kind === 'action' && edge !== STAY;
    const values = isEdge ? this.#byEdge : this.#byState;
    const index = isEdge ? edge : state;
    if (values[index] === 0) values[index] = this.#graph.ask(this.atom, state, edge) ? 2 : 1;
    return values[index] === 2;
  }
}

class Graph {
  readonly search: Search;
  readonly size: number;
  readonly edges: number;
  readonly #truths = new Map<Atom, Truth>();
  readonly #row: Int32Array;
  #loaded = -1;

  constructor(search: Search) {
    this.search = search;
    this.size = search.space.states.length;
    this.#row = new Int32Array(search.space.width);
    this.edges = search.space.edges?.ends.length ?? 0;
  }

  firstEdge(state: number): number {
    return this.search.space.edges?.starts.get(state) ?? 0;
  }

  endEdge(state: number): number {
    return state + 1 < this.size ? this.firstEdge(state + 1) : this.edges;
  }

  target(state: number, edge: number): number {
    return edge === STAY ? state : (this.search.space.edges?.ends.get(edge) ?? state);
  }

  truthOf(atom: Atom): Truth {
    let truth = this.#truths.get(atom);
    if (truth === undefined) {
      truth = new Truth(atom, this);
      this.#truths.set(atom, truth);
    }
    return truth;
  }

  ask(atom: Atom, state: number, edge: number): boolean {
    const { program } = this.search.machine;
    const { space } = this.search;
    if (this.#loaded !== state) program.load(space.state(state, this.#row));
    this.#loaded = state;
    if (atom.kind === 'state') return this.search.ask(atom.holds, state);
    const to = this.target(state, edge);
    program.loadNext(space.state(to, this.#row));
    const holds = this.search.ask(atom.holds, state);
    program.clearNext();
    return holds;
  }
}

/** Calls `visit` for each successor, until it returns true. */
type Visit = (node: number, edge: number, postponed: ReadonlySet<number>) => boolean | undefined;

interface Literal {
  readonly truth: Truth;
  readonly is: boolean;
}

interface Move {
  readonly about: { readonly state: readonly Literal[]; readonly step: readonly Literal[] };
  readonly to: number;
  readonly postponed: ReadonlySet<number>;
}

class Product {
  readonly graph: Graph;
  readonly automaton: Automaton;
  readonly width: number;
  readonly size: number;
  /** By the states of the automaton. */
  readonly #moves: readonly (readonly Move[])[];
  /** Of the automaton: states on a common cycle, which is where a behaviour can stay. */
  readonly #parts: readonly number[];

  constructor(graph: Graph, automaton: Automaton) {
    this.graph = graph;
    this.automaton = automaton;
    this.width = automaton.states.length;
    this.size = graph.size * this.width;
    this.#parts = partsOf(automaton);
    this.#moves = automaton.states.map((transitions) =>
      transitions.map(({ literals, to, postponed }) => {
        const of = (kind: Atom['kind']) =>
          literals
            .filter(({ atom }) => atom.kind === kind)
            .map(({ atom, is }) => ({ truth: graph.truthOf(atom), is }));
        return { about: { state: of('state'), step: of('action') }, to, postponed };
      }),
    );
  }

  state(node: number): number {
    return Math.floor(node / this.width);
  }

  /** Whether a behaviour can stay in the automaton's part of a node and still be accepted. */
  canStay(node: number): boolean {
    return this.#parts[node % this.width] !== -1;
  }

  samePart(a: number, b: number): boolean {
    return this.#parts[a % this.width] === this.#parts[b % this.width];
  }

  successors(node: number, visit: Visit): void {
    const { graph, width } = this;
    const state = this.state(node);
    const end = graph.endEdge(state);
    for (const { about, to, postponed } of this.#moves[node % width] as readonly Move[]) {
      if (!allHold(about.state, state, STAY)) continue;
      if (allHold(about.step, state, STAY) && visit(state * width + to, STAY, postponed)) return;
      for (let edge = graph.firstEdge(state); edge < end; edge++)
        if (
          allHold(about.step, state, edge) &&
          visit(graph.target(state, edge) * width + to, edge, postponed)
        )
          return;
    }
  }
}

function allHold(literals: readonly Literal[], state: number, edge: number): boolean {
  for (const { truth, is } of literals) if (truth.holds(state, edge) !== is) return false;
  return true;
}

/** For each state of an automaton the part it is in, or -1 where every cycle puts something off. */
function partsOf({ states, eventualities }: Automaton): number[] {
  const reach = states.map((_, start) => {
    const seen = new Set<number>();
    const todo = [start];
    for (let at = todo.pop(); at !== undefined; at = todo.pop())
      for (const { to } of states[at] ?? [])
        if (!seen.has(to)) {
          seen.add(to);
          todo.push(to);
        }
    return seen;
  });
  return states.map((_, state) => {
    const part = states.flatMap((__, other) =>
      reach[state]?.has(other) && reach[other]?.has(state) ? [other] : [],
    );
    const inner = part.flatMap((from) =>
      (states[from] ?? []).filter(({ to }) => part.includes(to)),
    );
    for (let i = 0; i < eventualities; i++)
      if (inner.every(({ postponed }) => postponed.has(i))) return -1;
    return part[0] ?? -1;
  });
}

/** Something that has to happen on the cycle, again and again. */
interface Need {
  /** Whether a step of the cycle is what is needed. */
  met(node: number, edge: number, postponed: ReadonlySet<number>): boolean;
}

export class Liveness {
  readonly #search: Search;
  readonly #graph: Graph;
  readonly #fairness: Fairness[] = [];
  readonly #assumed: Plain[] = [];

  constructor(search: Search) {
    this.#search = search;
    this.#graph = new Graph(search);
    const formulas = search.machine.program.formulas();
    const assume = (formula: Formula): void => {
      if (formula.kind === 'and') formula.items.forEach(assume);
      else if (formula.kind === 'fair' && isAtom(formula.enabled) && isAtom(formula.taken))
        this.#fairness.push({
          strong: formula.strong,
          enabled: formula.enabled,
          taken: formula.taken,
        });
      else this.#assumed.push(plain(formula));
    };
    for (const node of search.machine.model.assumed) assume(formulas.get(node) as Formula);
  }

  /** The first property that a fair behaviour breaks. */
  check(): Finding | undefined {
    const { model, program } = this.#search.machine;
    const formulas = program.formulas();
    for (const { name, node } of model.temporal) {
      // Each conjunct on its own is a smaller question, and a clearer answer.
      const parts: Formula[] = [];
      const split = (formula: Formula): void => {
        if (formula.kind === 'and') formula.items.forEach(split);
        else parts.push(formula);
      };
      split(formulas.get(node) as Formula);
      for (const part of parts) {
        const trace = this.#counterexample(plain(part, false));
        if (trace !== undefined) return { kind: 'temporal', name, at: node.at, trace };
      }
    }
    return undefined;
  }

  #counterexample(forbidden: Plain): Trace | undefined {
    const automaton = automatonOf([forbidden, ...this.#assumed]);
    const product = new Product(this.#graph, automaton);
    const { parents, order } = this.#reached(product);
    const region = new Int32Array(product.size);
    for (const node of order) if (product.canStay(node)) region[node] = 1;
    let regions = 1;
    const todo = [{ id: 1, nodes: order.filter((node) => region[node] === 1) }];
    for (let part = todo.shift(); part !== undefined; part = todo.shift()) {
      for (const nodes of components(product, part.nodes, region, part.id)) {
        const id = ++regions;
        for (const node of nodes) region[node] = id;
        const judged = this.#judge(product, nodes, region, id);
        if (judged === undefined) continue;
        if ('needs' in judged)
          return this.#lasso(product, parents, nodes, region, id, judged.needs);
        const inner = ++regions;
        const rest = nodes.filter((node) => !judged.without(node));
        for (const node of rest) region[node] = inner;
        if (rest.length > 0) todo.push({ id: inner, nodes: rest });
      }
    }
    return undefined;
  }

  /** All nodes that can be reached, nearest first, with where each was reached from. */
  #reached(product: Product): { parents: Int32Array; order: number[] } {
    const parents = new Int32Array(product.size).fill(-2);
    const order: number[] = [];
    for (let state = 0; state < this.#search.space.initialCount; state++) {
      const node = state * product.width + product.automaton.start;
      parents[node] = -1;
      order.push(node);
    }
    for (let i = 0; i < order.length; i++) {
      const from = order[i] as number;
      product.successors(from, (node) => {
        if (parents[node] !== -2) return undefined;
        parents[node] = from;
        order.push(node);
        return undefined;
      });
    }
    return { parents, order };
  }

  /**
   * What a cycle through a component has to do to be fair and accepted; undefined when there is none.
   * Strong fairness can rule out some states: then the rest has to be looked at again.
   */
  #judge(
    product: Product,
    nodes: readonly number[],
    region: Int32Array,
    id: number,
  ): { needs: Need[] } | { without: (node: number) => boolean } | undefined {
    const graph = this.#graph;
    const needs: Need[] = [];
    for (let i = 0; i < product.automaton.eventualities; i++)
      needs.push({ met: (_, __, postponed) => !postponed.has(i) });
    const holdsIn = (need: Need) =>
      nodes.some((node) => {
        let found = false;
        product.successors(node, (to, edge, postponed) => {
          found ||= region[to] === id && need.met(node, edge, postponed);
          return found;
        });
        return found;
      });
    if (!holdsIn({ met: () => true })) return undefined;
    for (const need of needs) if (!holdsIn(need)) return undefined;
    for (const { strong, enabled, taken } of this.#fairness) {
      const isEnabled = (node: number) => graph.truthOf(enabled).holds(product.state(node), STAY);
      const idle = strong ? !nodes.some(isEnabled) : nodes.some((node) => !isEnabled(node));
      if (strong && idle) continue;
      if (idle) {
        needs.push({ met: (node) => !isEnabled(node) });
        continue;
      }
      const need: Need = {
        met: (node, edge) =>
          edge !== STAY && isEnabled(node) && graph.truthOf(taken).holds(product.state(node), edge),
      };
      if (holdsIn(need)) needs.push(need);
      else return strong ? { without: isEnabled } : undefined;
    }
    return { needs };
  }

  #lasso(
    product: Product,
    parents: Int32Array,
    nodes: readonly number[],
    region: Int32Array,
    id: number,
    needs: readonly Need[],
  ): Trace {
    const entry = nodes.reduce((best, node) =>
      depthOf(parents, node) < depthOf(parents, best) ? node : best,
    );
    const prefix: number[] = [];
    for (let at = entry; at >= 0; at = parents[at] as number) prefix.unshift(at);
    const cycle: number[] = [];
    let at = entry;
    const open = new Set(needs);
    /** Goes to the nearest step that is wanted, and takes it. */
    const go = (
      wanted: (node: number, edge: number, put: ReadonlySet<number>, to: number) => boolean,
    ) => {
      const before = new Map<number, number>([[at, -1]]);
      const queue = [at];
      for (const node of queue) {
        let last: number | undefined;
        product.successors(node, (to, edge, postponed) => {
          if (region[to] !== id) return undefined;
          if (wanted(node, edge, postponed, to)) {
            last = to;
            for (const need of open) if (need.met(node, edge, postponed)) open.delete(need);
            return true;
          }
          if (!before.has(to)) {
            before.set(to, node);
            queue.push(to);
          }
          return undefined;
        });
        if (last === undefined) continue;
        const path: number[] = [last];
        for (let step = node; step !== at; step = before.get(step) as number) path.unshift(step);
        cycle.push(...path);
        at = last;
        return;
      }
    };
    for (const need of needs)
      if (open.has(need)) go((node, edge, put) => need.met(node, edge, put));
    if (cycle.length === 0 || at !== entry) go((_, __, ___, to) => to === entry);
    const states = (path: readonly number[]) => path.map((node) => product.state(node));
    return this.#trace(states(prefix), states(cycle));
  }

  /** Without steps that change nothing. */
  #trace(prefix: readonly number[], cycle: readonly number[]): Trace {
    const path: number[] = [];
    for (const state of prefix) if (path.at(-1) !== state) path.push(state);
    const start = path.length - 1;
    for (const state of cycle) if (path.at(-1) !== state) path.push(state);
    const loops = path.length - 1 > start;
    // The last state is the first of the cycle again.
    if (loops && path.at(-1) === path[start]) path.pop();
    return { steps: this.#search.stepsAlong(path), loopsTo: loops ? start : path.length - 1 };
  }
}

function isAtom(formula: Formula): formula is Atom {
  return formula.kind === 'state' || formula.kind === 'action';
}

function depthOf(parents: Int32Array, node: number): number {
  let depth = 0;
  for (let at = node; at >= 0; at = parents[at] as number) depth++;
  return depth;
}

/** The strongly connected components of a region (Tarjan, without recursion). */
function* components(
  product: Product,
  nodes: readonly number[],
  region: Int32Array,
  id: number,
): Iterable<number[]> {
  // By the place of a node in the list; 0 in `places` for nodes outside.
  const places = new Int32Array(product.size);
  nodes.forEach((node, i) => {
    places[node] = i + 1;
  });
  /** The order of discovery, from 1; what finished components have is out of reach. */
  const found = new Int32Array(nodes.length + 1);
  const low = new Int32Array(nodes.length + 1);
  const DONE = 0x7fffffff;
  const stack: number[] = [];
  let count = 0;
  const open = (node: number) => {
    const place = places[node] as number;
    found[place] = ++count;
    low[place] = count;
    stack.push(node);
    const rest: number[] = [];
    product.successors(node, (to) => {
      if (region[to] === id && to !== node && product.samePart(node, to)) rest.push(to);
      return undefined;
    });
    return { place, rest };
  };
  for (const root of nodes) {
    if (found[places[root] as number] !== 0) continue;
    const path = [open(root)];
    for (let top = path.at(-1); top !== undefined; top = path.at(-1)) {
      const next = top.rest.pop();
      if (next !== undefined) {
        const place = places[next] as number;
        if (found[place] === 0) path.push(open(next));
        else if ((found[place] as number) < (low[top.place] as number))
          low[top.place] = found[place] as number;
        continue;
      }
      path.pop();
      const above = path.at(-1);
      if (above !== undefined && (low[top.place] as number) < (low[above.place] as number))
        low[above.place] = low[top.place] as number;
      if (low[top.place] !== found[top.place]) continue;
      const component: number[] = [];
      for (let place = 0; place !== top.place; ) {
        const node = stack.pop() as number;
        place = places[node] as number;
        component.push(node);
        found[place] = DONE;
      }
      yield component;
    }
  }
}
