/** The product of the state graph and a Büchi automaton. Its edges are computed on demand. */
import type { Search } from '../search/search.ts';
import type { Atom, Automaton } from './automaton.ts';

/** The edge index of the stuttering step, which every state has besides its stored edges. */
export const STUTTER = -1;

/** Caches the truth values of an atom: 0 until evaluated, 1 for false, 2 for true. */
class AtomCache {
  readonly atom: Atom;
  readonly #graph: StateGraph;
  readonly #byState: Uint8Array;
  readonly #byEdge: Uint8Array;

  constructor(atom: Atom, graph: StateGraph) {
    this.atom = atom;
    this.#graph = graph;
    this.#byState = new Uint8Array(graph.size);
    this.#byEdge = new Uint8Array(atom.kind === 'action' ? graph.edges : 0);
  }

  /** Evaluates the atom in a state, or on one of its edges. */
  holds(state: number, edge: number): boolean {
    const isEdge = this.atom.kind === 'action' && edge !== STUTTER;
    const values = isEdge ? this.#byEdge : this.#byState;
    const index = isEdge ? edge : state;
    if (values[index] === 0) values[index] = this.#graph.evaluateAt(this.atom, state, edge) ? 2 : 1;
    return values[index] === 2;
  }
}

export class StateGraph {
  readonly search: Search;
  readonly size: number;
  readonly edges: number;
  readonly #caches = new Map<Atom, AtomCache>();
  readonly #row: Int32Array;
  #loaded = -1;

  constructor(search: Search) {
    this.search = search;
    this.size = search.stateSpace.states.length;
    this.#row = new Int32Array(search.stateSpace.width);
    this.edges = search.stateSpace.edges?.ends.length ?? 0;
  }

  firstEdge(state: number): number {
    return this.search.stateSpace.edges?.starts.get(state) ?? 0;
  }

  endEdge(state: number): number {
    return state + 1 < this.size ? this.firstEdge(state + 1) : this.edges;
  }

  target(state: number, edge: number): number {
    return edge === STUTTER ? state : (this.search.stateSpace.edges?.ends.get(edge) ?? state);
  }

  cacheOf(atom: Atom): AtomCache {
    let cache = this.#caches.get(atom);
    if (cache === undefined) {
      cache = new AtomCache(atom, this);
      this.#caches.set(atom, cache);
    }
    return cache;
  }

  evaluateAt(atom: Atom, state: number, edge: number): boolean {
    const { program } = this.search.evaluator;
    const { stateSpace } = this.search;
    if (this.#loaded !== state) program.load(stateSpace.state(state, this.#row));
    this.#loaded = state;
    if (atom.kind === 'state') return this.search.evaluateAt(atom.holds, state);
    const to = this.target(state, edge);
    program.loadNext(stateSpace.state(to, this.#row));
    const holds = this.search.evaluateAt(atom.holds, state);
    program.clearNext();
    return holds;
  }
}

/** Called for each successor of a node; returns true to stop. */
type Visit = (node: number, edge: number, postponed: ReadonlySet<number>) => boolean | undefined;

interface Literal {
  readonly cache: AtomCache;
  readonly expected: boolean;
}

interface ProductTransition {
  readonly guards: { readonly state: readonly Literal[]; readonly step: readonly Literal[] };
  readonly to: number;
  readonly postponed: ReadonlySet<number>;
}

export class ProductGraph {
  readonly graph: StateGraph;
  readonly automaton: Automaton;
  readonly width: number;
  readonly size: number;
  /** Indexed by automaton state. */
  readonly #transitions: readonly (readonly ProductTransition[])[];
  /** The result of `acceptingComponentsOf`. */
  readonly #components: readonly number[];

  constructor(graph: StateGraph, automaton: Automaton) {
    this.graph = graph;
    this.automaton = automaton;
    this.width = automaton.states.length;
    this.size = graph.size * this.width;
    this.#components = acceptingComponentsOf(automaton);
    this.#transitions = automaton.states.map((transitions) =>
      transitions.map(({ literals, to, postponed }) => {
        const of = (kind: Atom['kind']) =>
          literals
            .filter(({ atom }) => atom.kind === kind)
            .map(({ atom, expected }) => ({ cache: graph.cacheOf(atom), expected }));
        return { guards: { state: of('state'), step: of('action') }, to, postponed };
      }),
    );
  }

  state(node: number): number {
    return Math.floor(node / this.width);
  }

  /** Whether the node's automaton state is in a component with an accepting cycle. */
  canAccept(node: number): boolean {
    return this.#components[node % this.width] !== -1;
  }

  isSameComponent(a: number, b: number): boolean {
    return this.#components[a % this.width] === this.#components[b % this.width];
  }

  successors(node: number, visit: Visit): void {
    const { graph, width } = this;
    const state = this.state(node);
    const end = graph.endEdge(state);
    for (const { guards, to, postponed } of this.#transitions[
      node % width
    ] as readonly ProductTransition[]) {
      if (!allHold(guards.state, state, STUTTER)) continue;
      if (allHold(guards.step, state, STUTTER) && visit(state * width + to, STUTTER, postponed))
        return;
      for (let edge = graph.firstEdge(state); edge < end; edge++)
        if (
          allHold(guards.step, state, edge) &&
          visit(graph.target(state, edge) * width + to, edge, postponed)
        )
          return;
    }
  }
}

function allHold(literals: readonly Literal[], state: number, edge: number): boolean {
  for (const { cache, expected } of literals)
    if (cache.holds(state, edge) !== expected) return false;
  return true;
}

/**
 * For each automaton state, its strongly connected component; -1 if no cycle there is accepting.
 */
function acceptingComponentsOf({ states, eventualities }: Automaton): number[] {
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
