/** The product of the state graph and a Büchi automaton. Its edges are computed on demand. */
import type { Proposition } from './acceptance.ts';
import type { Automaton } from './automaton.ts';
import { STUTTER, type StateGraph } from './state-graph.ts';

/** Called for each step from a node; returns true to stop. */
export type Visit = (to: number, edge: number, postponed: ReadonlySet<number>) => boolean;

interface ProductTransition {
  readonly stateGuard: Proposition;
  readonly stepGuard: Proposition;
  readonly to: number;
  readonly postponed: ReadonlySet<number>;
}

export class ProductGraph {
  readonly graph: StateGraph;
  readonly automaton: Automaton;
  readonly size: number;
  /** For each node, the id of the latest subgraph that has it, and its position there. */
  readonly owners: Int32Array;
  readonly positions: Int32Array;
  subgraphs = 0;
  readonly #width: number;
  /** Indexed by automaton state. */
  readonly #transitions: readonly (readonly ProductTransition[])[];
  readonly #canAccept: readonly boolean[];

  constructor(graph: StateGraph, automaton: Automaton) {
    this.graph = graph;
    this.automaton = automaton;
    this.#width = automaton.states.length;
    this.size = graph.size * this.#width;
    this.owners = new Int32Array(this.size);
    this.positions = new Int32Array(this.size);
    this.#canAccept = acceptingStatesOf(automaton);
    this.#transitions = automaton.states.map((transitions) =>
      transitions.map(({ literals, to, postponed }) => {
        const guard = (kind: 'state' | 'action'): Proposition => ({
          kind: 'and',
          items: literals.filter(({ atom }) => atom.kind === kind),
        });
        return { stateGuard: guard('state'), stepGuard: guard('action'), to, postponed };
      }),
    );
  }

  initialNodes(): number[] {
    const { graph, automaton } = this;
    return Array.from({ length: graph.initialCount }, (_, i) => i * this.#width + automaton.start);
  }

  state(node: number): number {
    return Math.floor(node / this.#width);
  }

  /** Whether the node's automaton state lies on an accepting cycle of the automaton. */
  canAccept(node: number): boolean {
    return this.#canAccept[node % this.#width] === true;
  }

  /** Visits the steps from a node, and returns whether `visit` has stopped at one. */
  someStep(node: number, visit: Visit): boolean {
    const { graph } = this;
    const width = this.#width;
    const state = this.state(node);
    const end = graph.endEdge(state);
    for (const { stateGuard, stepGuard, to, postponed } of this.#transitions[node % width] ?? []) {
      if (!graph.satisfies(stateGuard, state, STUTTER)) continue;
      if (
        graph.satisfies(stepGuard, state, STUTTER) &&
        visit(state * width + to, STUTTER, postponed)
      )
        return true;
      for (let edge = graph.firstEdge(state); edge < end; edge++)
        if (
          graph.satisfies(stepGuard, state, edge) &&
          visit(graph.target(edge) * width + to, edge, postponed)
        )
          return true;
    }
    return false;
  }
}

/** An induced subgraph. A node belongs only to the latest subgraph that was created with it. */
export class Subgraph {
  readonly product: ProductGraph;
  readonly nodes: readonly number[];
  readonly #id: number;
  readonly #avoided: Proposition;

  /** @param avoided steps that satisfy one of these are left out */
  constructor(product: ProductGraph, nodes: readonly number[], avoided: readonly Proposition[]) {
    this.product = product;
    this.nodes = nodes;
    this.#id = ++product.subgraphs;
    this.#avoided = { kind: 'or', items: avoided };
    nodes.forEach((node, i) => {
      product.owners[node] = this.#id;
      product.positions[node] = i;
    });
  }

  someStep(node: number, visit: Visit): boolean {
    const { product } = this;
    const state = product.state(node);
    return product.someStep(
      node,
      (to, edge, postponed) =>
        product.owners[to] === this.#id &&
        !product.graph.satisfies(this.#avoided, state, edge) &&
        visit(to, edge, postponed),
    );
  }
}

/** For each automaton state, whether its strongly connected component has an accepting cycle. */
function acceptingStatesOf({ states, eventualities }: Automaton): boolean[] {
  const reach = states.map((transitions) => {
    const seen = new Set(transitions.map(({ to }) => to));
    for (const state of seen) for (const { to } of states[state] ?? []) seen.add(to);
    return seen;
  });
  const canAccept: boolean[] = [];
  reach.forEach((reached, state) => {
    if (canAccept[state] !== undefined) return;
    const component = new Set([...reached].filter((other) => reach[other]?.has(state)));
    const inner = [...component].flatMap((from) =>
      (states[from] ?? []).filter(({ to }) => component.has(to)),
    );
    let accepts = inner.length > 0;
    for (let i = 0; i < eventualities; i++)
      accepts &&= inner.some(({ postponed }) => !postponed.has(i));
    for (const member of [state, ...component]) canAccept[member] = accepts;
  });
  return canAccept;
}
