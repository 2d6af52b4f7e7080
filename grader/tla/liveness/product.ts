/** The product of the state graph and a Büchi automaton. Its edges are computed on demand. */
import type { Proposition } from './acceptance.ts';
import type { Automaton } from './automaton.ts';
import { STUTTER, type StateGraph } from './state-graph.ts';

/** Called for each step from a node; returns true to stop. */
export type StepVisitor = (to: number, edge: number, postponed: ReadonlySet<number>) => boolean;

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
  readonly subgraphIds: Int32Array;
  readonly positions: Int32Array;
  subgraphCount = 0;
  readonly #automatonSize: number;
  /** Indexed by automaton state. */
  readonly #transitions: readonly (readonly ProductTransition[])[];
  readonly #canAccept: readonly boolean[];

  constructor(graph: StateGraph, automaton: Automaton) {
    this.graph = graph;
    this.automaton = automaton;
    this.#automatonSize = automaton.states.length;
    this.size = graph.size * this.#automatonSize;
    this.subgraphIds = new Int32Array(this.size);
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
    return Array.from(
      { length: graph.initialCount },
      (_, i) => i * this.#automatonSize + automaton.start,
    );
  }

  state(node: number): number {
    return Math.floor(node / this.#automatonSize);
  }

  /** Whether the node's automaton state lies on an accepting cycle of the automaton. */
  canAccept(node: number): boolean {
    return this.#canAccept[node % this.#automatonSize] === true;
  }

  /** Visits the steps from a node, and returns true as soon as `visit` does. */
  someStep(node: number, visit: StepVisitor): boolean {
    const { graph } = this;
    const automatonSize = this.#automatonSize;
    const state = this.state(node);
    const end = graph.endEdge(state);
    for (const { stateGuard, stepGuard, to, postponed } of this.#transitions[
      node % automatonSize
    ] ?? []) {
      if (!graph.satisfies(stateGuard, state, STUTTER)) continue;
      if (
        graph.satisfies(stepGuard, state, STUTTER) &&
        visit(state * automatonSize + to, STUTTER, postponed)
      )
        return true;
      for (let edge = graph.firstEdge(state); edge < end; edge++)
        if (
          graph.satisfies(stepGuard, state, edge) &&
          visit(graph.target(edge) * automatonSize + to, edge, postponed)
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
  readonly #excludedSteps: Proposition;

  /** @param avoided steps that satisfy one of these are left out */
  constructor(product: ProductGraph, nodes: readonly number[], avoided: readonly Proposition[]) {
    this.product = product;
    this.nodes = nodes;
    this.#id = ++product.subgraphCount;
    this.#excludedSteps = { kind: 'or', items: avoided };
    nodes.forEach((node, i) => {
      product.subgraphIds[node] = this.#id;
      product.positions[node] = i;
    });
  }

  someStep(node: number, visit: StepVisitor): boolean {
    const { product } = this;
    const state = product.state(node);
    return product.someStep(
      node,
      (to, edge, postponed) =>
        product.subgraphIds[to] === this.#id &&
        !product.graph.satisfies(this.#excludedSteps, state, edge) &&
        visit(to, edge, postponed),
    );
  }
}

/** For each automaton state, whether its strongly connected component has an accepting cycle. */
function acceptingStatesOf({ states, eventualities }: Automaton): boolean[] {
  const reachableSets = states.map((transitions) => {
    const reachable = new Set(transitions.map(({ to }) => to));
    for (const state of reachable) for (const { to } of states[state] ?? []) reachable.add(to);
    return reachable;
  });
  const canAccept: boolean[] = [];
  reachableSets.forEach((reached, state) => {
    if (canAccept[state] !== undefined) return;
    const component = new Set([...reached].filter((other) => reachableSets[other]?.has(state)));
    const internalTransitions = [...component].flatMap((from) =>
      (states[from] ?? []).filter(({ to }) => component.has(to)),
    );
    let accepts = internalTransitions.length > 0;
    for (let i = 0; i < eventualities; i++)
      accepts &&= internalTransitions.some(({ postponed }) => !postponed.has(i));
    for (const member of [state, ...component]) canAccept[member] = accepts;
  });
  return canAccept;
}
