/**
 * Liveness checking: looks for a fair behaviour that violates a temporal property. Such a behaviour
 * is a lasso in the product of the state graph and an automaton for the negated property, whose
 * cycle meets every fairness condition. As always in TLA, any state may stutter.
 */
import type { Formula } from '../compile/program.ts';
import type { Finding, Trace } from '../search/finding.ts';
import type { Search } from '../search/search.ts';
import { type Atom, automatonOf, type NnfFormula, toNnf } from './automaton.ts';
import { ProductGraph, STUTTER, StateGraph } from './product.ts';
import { stronglyConnectedComponents } from './tarjan.ts';

interface Fairness {
  readonly strong: boolean;
  readonly enabled: Atom;
  readonly taken: Atom;
}

/** Something that must happen infinitely often, and so somewhere on the cycle. */
interface Obligation {
  isMetBy(node: number, edge: number, postponed: ReadonlySet<number>): boolean;
}

export class Liveness {
  readonly #search: Search;
  readonly #graph: StateGraph;
  readonly #fairness: Fairness[] = [];
  readonly #assumed: NnfFormula[] = [];

  constructor(search: Search) {
    this.#search = search;
    this.#graph = new StateGraph(search);
    const formulas = search.evaluator.program.formulas();
    const assume = (formula: Formula): void => {
      if (formula.kind === 'and') formula.items.forEach(assume);
      else if (formula.kind === 'fair' && isAtom(formula.enabled) && isAtom(formula.taken))
        this.#fairness.push({
          strong: formula.strong,
          enabled: formula.enabled,
          taken: formula.taken,
        });
      else this.#assumed.push(toNnf(formula));
    };
    for (const node of search.evaluator.model.assumed) assume(formulas.get(node) as Formula);
  }

  /** The first property that a fair behaviour violates. */
  check(): Finding | undefined {
    const { model, program } = this.#search.evaluator;
    const formulas = program.formulas();
    for (const { name, node } of model.temporal) {
      // Checking each conjunct separately gives smaller automata and clearer counterexamples.
      const parts: Formula[] = [];
      const split = (formula: Formula): void => {
        if (formula.kind === 'and') formula.items.forEach(split);
        else parts.push(formula);
      };
      split(formulas.get(node) as Formula);
      for (const part of parts) {
        const trace = this.#counterexample(toNnf(part, false));
        if (trace !== undefined) return { kind: 'temporal', name, at: node.at, trace };
      }
    }
    return undefined;
  }

  #counterexample(forbidden: NnfFormula): Trace | undefined {
    const automaton = automatonOf([forbidden, ...this.#assumed]);
    const product = new ProductGraph(this.#graph, automaton);
    const { parents, order } = this.#reachableNodes(product);
    const region = new Int32Array(product.size);
    for (const node of order) if (product.canAccept(node)) region[node] = 1;
    let regions = 1;
    const todo = [{ id: 1, nodes: order.filter((node) => region[node] === 1) }];
    for (let part = todo.shift(); part !== undefined; part = todo.shift()) {
      for (const nodes of stronglyConnectedComponents(product, part.nodes, region, part.id)) {
        const id = ++regions;
        for (const node of nodes) region[node] = id;
        const analysis = this.#obligationsOf(product, nodes, region, id);
        if (analysis === undefined) continue;
        if ('obligations' in analysis)
          return this.#lasso(product, parents, nodes, region, id, analysis.obligations);
        const inner = ++regions;
        const rest = nodes.filter((node) => !analysis.isExcluded(node));
        for (const node of rest) region[node] = inner;
        if (rest.length > 0) todo.push({ id: inner, nodes: rest });
      }
    }
    return undefined;
  }

  /** The reachable nodes in breadth-first order, with their parents. */
  #reachableNodes(product: ProductGraph): { parents: Int32Array; order: number[] } {
    const parents = new Int32Array(product.size).fill(-2);
    const order: number[] = [];
    for (let state = 0; state < this.#search.stateSpace.initialCount; state++) {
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
   * The obligations that a fair, accepting cycle in a component must meet; undefined if there is no
   * such cycle. Strong fairness can exclude some nodes, and then the rest is decomposed again.
   */
  #obligationsOf(
    product: ProductGraph,
    nodes: readonly number[],
    region: Int32Array,
    id: number,
  ): { obligations: Obligation[] } | { isExcluded: (node: number) => boolean } | undefined {
    const graph = this.#graph;
    const obligations: Obligation[] = [];
    for (let i = 0; i < product.automaton.eventualities; i++)
      obligations.push({ isMetBy: (_, __, postponed) => !postponed.has(i) });
    const holdsIn = (obligation: Obligation) =>
      nodes.some((node) => {
        let found = false;
        product.successors(node, (to, edge, postponed) => {
          found ||= region[to] === id && obligation.isMetBy(node, edge, postponed);
          return found;
        });
        return found;
      });
    if (!holdsIn({ isMetBy: () => true })) return undefined;
    for (const obligation of obligations) if (!holdsIn(obligation)) return undefined;
    for (const { strong, enabled, taken } of this.#fairness) {
      const isEnabled = (node: number) =>
        graph.cacheOf(enabled).holds(product.state(node), STUTTER);
      const disabled = strong ? !nodes.some(isEnabled) : nodes.some((node) => !isEnabled(node));
      if (strong && disabled) continue;
      if (disabled) {
        obligations.push({ isMetBy: (node) => !isEnabled(node) });
        continue;
      }
      const obligation: Obligation = {
        isMetBy: (node, edge) =>
          edge !== STUTTER &&
          isEnabled(node) &&
          graph.cacheOf(taken).holds(product.state(node), edge),
      };
      if (holdsIn(obligation)) obligations.push(obligation);
      else return strong ? { isExcluded: isEnabled } : undefined;
    }
    return { obligations };
  }

  #lasso(
    product: ProductGraph,
    parents: Int32Array,
    nodes: readonly number[],
    region: Int32Array,
    id: number,
    obligations: readonly Obligation[],
  ): Trace {
    const entry = nodes.reduce((best, node) =>
      depthOf(parents, node) < depthOf(parents, best) ? node : best,
    );
    const prefix: number[] = [];
    for (let at = entry; at >= 0; at = parents[at] as number) prefix.unshift(at);
    const cycle: number[] = [];
    let at = entry;
    const open = new Set(obligations);
    /** Extends the cycle by a shortest path that ends with a wanted step. */
    const extendTo = (
      wanted: (
        node: number,
        edge: number,
        postponedIds: ReadonlySet<number>,
        to: number,
      ) => boolean,
    ) => {
      const before = new Map<number, number>([[at, -1]]);
      const queue = [at];
      for (const node of queue) {
        let last: number | undefined;
        product.successors(node, (to, edge, postponed) => {
          if (region[to] !== id) return undefined;
          if (wanted(node, edge, postponed, to)) {
            last = to;
            for (const obligation of open)
              if (obligation.isMetBy(node, edge, postponed)) open.delete(obligation);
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
    for (const obligation of obligations)
      if (open.has(obligation))
        extendTo((node, edge, postponedIds) => obligation.isMetBy(node, edge, postponedIds));
    if (cycle.length === 0 || at !== entry) extendTo((_, __, ___, to) => to === entry);
    const states = (path: readonly number[]) => path.map((node) => product.state(node));
    return this.#trace(states(prefix), states(cycle));
  }

  /** Builds the trace, without stuttering steps. */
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
