/**
 * Liveness checking: looks for a fair behaviour that violates a temporal property. Such a behaviour
 * is a lasso in the product of the state graph and an automaton for the negated property, whose
 * cycle meets every fairness condition. As always in TLA, any state may stutter.
 */
import type { Formula } from '../compile/program.ts';
import { asTlaError } from '../errors.ts';
import { type Finding, StopSearch } from '../search/finding.ts';
import type { Search } from '../search/search.ts';
import { type Acceptance, checkAcceptance, disjunctsOf, type Proposition } from './acceptance.ts';
import { automatonOf, toNnf } from './automaton.ts';
import { type Lasso, lassoOf, type Obligation } from './lasso.ts';
import { ProductGraph, Subgraph } from './product.ts';
import { StateGraph } from './state-graph.ts';
import { stronglyConnectedComponents } from './tarjan.ts';

/** The first property that a fair behaviour violates. */
export function checkLiveness(search: Search): Finding | undefined {
  const graph = new StateGraph(search);
  for (const { name, at, negation } of negatedPropertiesOf(search))
    for (const { conditions, rest } of disjunctsOf(negation)) {
      const product = new ProductGraph(graph, automatonOf(rest, at));
      const lasso = findLasso(product, { kind: 'and', items: conditions });
      if (lasso === undefined) continue;
      const trace = { steps: graph.stepsAlong(lasso.path), loopsTo: lasso.loopsTo };
      return { kind: 'temporal', name, at, trace };
    }
  return undefined;
}

/**
 * Returns `fairness ∧ ¬conjunct` for each conjunct of each property.
 * @throws {StopSearch} if a constant subexpression cannot be evaluated
 */
function negatedPropertiesOf({ evaluator: { model, program } }: Search) {
  try {
    const formulas = program.formulas();
    const fairness = model.assumed.map((node) => formulas.get(node) as Formula);
    return model.temporal.flatMap(({ name, node }) =>
      conjunctsOf(formulas.get(node) as Formula).map((body) => ({
        name,
        at: node.at,
        negation: toNnf({ kind: 'and', items: [{ kind: 'not', body }, ...fairness] }),
      })),
    );
  } catch (error) {
    throw new StopSearch({ kind: 'error', error: asTlaError(error), trace: { steps: [] } });
  }
}

/** Checking each conjunct separately gives smaller automata and clearer counterexamples. */
function conjunctsOf(formula: Formula): Formula[] {
  return formula.kind === 'and' ? formula.items.flatMap(conjunctsOf) : [formula];
}

/** A subgraph that may contain an accepting cycle. */
interface Candidate {
  readonly nodes: readonly number[];
  /** The cycle has no step that satisfies one of these. */
  readonly avoided: readonly Proposition[];
  readonly required: readonly Proposition[];
}

function findLasso(product: ProductGraph, acceptance: Acceptance): Lasso | undefined {
  const { graph } = product;
  const { parents, order } = reachableNodes(product);
  const eventualities = Array.from(
    { length: product.automaton.eventualities },
    (_, i): Obligation =>
      (_node, _to, _edge, postponed) =>
        !postponed.has(i),
  );
  const obligationOf =
    (proposition: Proposition): Obligation =>
    (node, _, edge) =>
      graph.satisfies(proposition, product.state(node), edge);
  const nodes = order.filter((node) => product.canAccept(node));
  const worklist: Candidate[] = [{ nodes, avoided: [], required: [] }];
  for (let candidate = worklist.pop(); candidate !== undefined; candidate = worklist.pop()) {
    const { avoided, required } = candidate;
    for (const members of stronglyConnectedComponents(
      new Subgraph(product, candidate.nodes, avoided),
    )) {
      const component = new Subgraph(product, members, avoided);
      const occurs = (isMet: Obligation) =>
        members.some((node) =>
          component.someStep(node, (to, edge, postponed) => isMet(node, to, edge, postponed)),
        );
      if (!occurs(() => true) || !eventualities.every(occurs)) continue;
      const result = checkAcceptance(acceptance, (step) => occurs(obligationOf(step)), required);
      if (result.kind === 'accepted') {
        const inComponent = new Set(members);
        const entry = order.find((node) => inComponent.has(node)) as number;
        const obligations = [...eventualities, ...result.recurring.map(obligationOf)];
        return lassoOf(component, pathTo(entry, parents), obligations);
      }
      if (result.kind === 'impossible') continue;
      const { avoid, isForced } = result;
      if (!isForced) worklist.push({ nodes: members, avoided, required: [...required, avoid] });
      worklist.push({ nodes: members, avoided: [...avoided, avoid], required });
    }
  }
  return undefined;
}

/** Sentinels in the array of parents. */
const UNREACHED = -2;
const ROOT = -1;

/** The reachable nodes in breadth-first order, with their parents. */
function reachableNodes(product: ProductGraph): { parents: Int32Array; order: number[] } {
  const parents = new Int32Array(product.size).fill(UNREACHED);
  const order = product.initialNodes();
  for (const node of order) parents[node] = ROOT;
  for (const from of order)
    product.someStep(from, (node) => {
      if (parents[node] !== UNREACHED) return false;
      parents[node] = from;
      order.push(node);
      return false;
    });
  return { parents, order };
}

function pathTo(node: number, parents: Int32Array): number[] {
  const path: number[] = [];
  for (let current = node; current !== ROOT; current = parents[current] as number)
    path.push(current);
  return path.reverse();
}
