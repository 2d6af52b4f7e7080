/**
 * A naive model checker for differential tests. It shares nothing with the real one: formulas are
 * JavaScript functions, successors are found by trying every state, and temporal formulas are
 * decided by guessing the truth of each subformula (Lichtenstein and Pnueli).
 */

export type TemporalFormula<State> =
  | { readonly kind: 'state' | 'action'; readonly holds: (from: State, to: State) => boolean }
  | { readonly kind: 'not' | 'always' | 'eventually'; readonly body: TemporalFormula<State> }
  | { readonly kind: 'and' | 'or'; readonly items: readonly TemporalFormula<State>[] };

export interface FairnessCondition<State> {
  readonly strong: boolean;
  readonly isEnabled: (state: State) => boolean;
  readonly isTaken: (from: State, to: State) => boolean;
}

export interface NaiveModel<State> {
  /** All states, reachable or not. They are compared by identity. */
  readonly states: readonly State[];
  readonly isInitial: (state: State) => boolean;
  readonly isStep: (from: State, to: State) => boolean;
  readonly constraint: (state: State) => boolean;
  readonly actionConstraint: (from: State, to: State) => boolean;
  readonly view: (state: State) => unknown;
  readonly fairness: readonly FairnessCondition<State>[];
  readonly property: TemporalFormula<State>;
  readonly checkDeadlock: boolean;
}

/** `unsafe` has no state count: the search stops early, so the count depends on search order. */
type Verdict = 'unsafe' | `${'holds' | 'not live'} ${number}`;

export function checkNaively<State>(model: NaiveModel<State>): Verdict {
  const { states, constraint, actionConstraint } = model;
  const initial = states.filter(model.isInitial);
  const reached = new Set(initial.filter(constraint));
  /** As in TLC, safety is also checked on the first step out of the constraints. */
  const generated: [State, State][] = [];
  for (const from of reached) {
    const successors = states.filter((to) => model.isStep(from, to));
    if (successors.length === 0 && model.checkDeadlock) return 'unsafe';
    for (const to of successors) {
      generated.push([from, to]);
      if (constraint(to) && actionConstraint(from, to)) reached.add(to);
    }
  }
  const generatedStates = [...initial, ...generated.map(([, to]) => to)];
  const liveness: TemporalFormula<State>[] = [];
  for (const part of conjunctsOf(model.property)) {
    const alwaysOperand = part.kind === 'always' ? part.body : undefined;
    const fails =
      (formula: TemporalFormula<State>) =>
      (from: State, to = from) =>
        !truthOf(formula, from, to, new Map());
    if (modalitiesOf(part).length === 0) {
      if (initial.some((state) => fails(part)(state))) return 'unsafe';
    } else if (alwaysOperand === undefined || modalitiesOf(alwaysOperand).length > 0)
      liveness.push(part);
    else if (alwaysOperand.kind === 'action') {
      if (generated.some(([from, to]) => fails(alwaysOperand)(from, to))) return 'unsafe';
    } else if (generatedStates.some((state) => fails(alwaysOperand)(state))) return 'unsafe';
  }
  const steps = [
    ...generated.filter(([from, to]) => constraint(to) && actionConstraint(from, to)),
    ...[...reached].map((state): [State, State] => [state, state]),
  ];
  const isViolated = liveness.some((part) => hasCounterexample(model, [...reached], steps, part));
  return `${isViolated ? 'not live' : 'holds'} ${new Set([...reached].map(model.view)).size}`;
}

function conjunctsOf<State>(formula: TemporalFormula<State>): TemporalFormula<State>[] {
  return formula.kind === 'and' ? formula.items.flatMap(conjunctsOf) : [formula];
}

type Modality<State> = Extract<TemporalFormula<State>, { body: unknown }>;

/** The subformulas that begin with `[]` or `<>`, inner ones first. */
export function modalitiesOf<State>(formula: TemporalFormula<State>): Modality<State>[] {
  if ('holds' in formula) return [];
  if ('items' in formula) return formula.items.flatMap(modalitiesOf);
  return [...modalitiesOf(formula.body), ...(formula.kind === 'not' ? [] : [formula])];
}

function truthOf<State>(
  formula: TemporalFormula<State>,
  from: State,
  to: State,
  modalities: ReadonlyMap<TemporalFormula<State>, boolean>,
): boolean {
  const evaluate = (part: TemporalFormula<State>) => truthOf(part, from, to, modalities);
  if ('holds' in formula) return formula.holds(from, to);
  if ('items' in formula)
    return formula.kind === 'and' ? formula.items.every(evaluate) : formula.items.some(evaluate);
  return formula.kind === 'not' ? !evaluate(formula.body) : modalities.get(formula) === true;
}

/** A step between two nodes. A node is a state with a guess of which modalities hold there. */
interface Edge<State> {
  readonly from: State;
  readonly to: State;
  readonly source: number;
  readonly target: number;
  /** A bit for each modality that has no pending eventuality at this step. */
  readonly fulfilledMask: number;
  readonly satisfiesProperty: boolean;
}

function hasCounterexample<State>(
  model: NaiveModel<State>,
  states: readonly State[],
  steps: readonly (readonly [State, State])[],
  property: TemporalFormula<State>,
): boolean {
  const modalities = modalitiesOf(property);
  const guessCount = 2 ** modalities.length;
  const edges: Edge<State>[] = [];
  for (const [from, to] of steps)
    for (let nextGuess = 0; nextGuess < guessCount; nextGuess++) {
      const values = new Map<TemporalFormula<State>, boolean>();
      let [currentGuess, fulfilledMask] = [0, 0];
      modalities.forEach((modality, i) => {
        const [body, holdsNext] = [
          truthOf(modality.body, from, to, values),
          ((nextGuess >> i) & 1) === 1,
        ];
        const value = modality.kind === 'always' ? body && holdsNext : body || holdsNext;
        values.set(modality, value);
        if (value) currentGuess |= 1 << i;
        if (value === body) fulfilledMask |= 1 << i;
      });
      const [source, target] = [
        states.indexOf(from) * guessCount + currentGuess,
        states.indexOf(to) * guessCount + nextGuess,
      ];
      edges.push({
        from,
        to,
        source,
        target,
        fulfilledMask,
        satisfiesProperty: truthOf(property, from, to, values),
      });
    }
  const initialEdges = edges.filter(
    ({ from, satisfiesProperty }) => model.isInitial(from) && !satisfiesProperty,
  );
  const reached = reachable(
    initialEdges.map(({ target }) => target),
    neighboursIn(edges, 'source', 'target'),
  );
  const hasFairCycle = (allowed: readonly Edge<State>[]): boolean =>
    componentsOf(allowed).some((cycle) => {
      if (cycle.reduce((mask, { fulfilledMask }) => mask | fulfilledMask, 0) !== guessCount - 1)
        return false;
      const unmetFairness = model.fairness.find(
        ({ strong, isEnabled, isTaken }) =>
          !cycle.some(({ from, to }) => isTaken(from, to)) &&
          cycle[strong ? 'some' : 'every'](({ from }) => isEnabled(from)),
      );
      return (
        unmetFairness === undefined ||
        hasFairCycle(cycle.filter(({ from }) => !unmetFairness.isEnabled(from)))
      );
    });
  return hasFairCycle(edges.filter(({ source }) => reached.has(source)));
}

type Endpoint = 'source' | 'target';

function neighboursIn(
  edges: readonly Record<Endpoint, number>[],
  from: Endpoint,
  to: Endpoint,
): number[][] {
  const neighbours: number[][] = [];
  for (const edge of edges) {
    neighbours[edge[from]] ??= [];
    neighbours[edge[from]]?.push(edge[to]);
  }
  return neighbours;
}

function reachable(starts: readonly number[], neighbours: readonly number[][]): Set<number> {
  const reached = new Set(starts);
  for (const node of reached) for (const next of neighbours[node] ?? []) reached.add(next);
  return reached;
}

/** The edges of each strongly connected component that has any. */
function componentsOf<Item extends Record<Endpoint, number>>(edges: readonly Item[]): Item[][] {
  const [forward, backward] = [
    neighboursIn(edges, 'source', 'target'),
    neighboursIn(edges, 'target', 'source'),
  ];
  const roots = new Map<number, number>();
  const components = new Map<number | undefined, Item[]>();
  for (const { source } of edges) {
    if (roots.has(source)) continue;
    const ancestors = reachable([source], backward);
    for (const node of reachable([source], forward))
      if (ancestors.has(node)) roots.set(node, source);
    components.set(source, []);
  }
  for (const edge of edges)
    if (roots.get(edge.source) === roots.get(edge.target))
      components.get(roots.get(edge.source))?.push(edge);
  return [...components.values()].filter((component) => component.length > 0);
}
