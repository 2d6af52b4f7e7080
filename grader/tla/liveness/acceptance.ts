/**
 * Acceptance conditions on the cycle of a lasso. Fairness, and any other combination of `[]<>` and
 * `<>[]`, depends only on which steps recur forever. As a condition on a strongly connected
 * component it costs one pass over the component, whereas each such formula would double the
 * automaton.
 *
 * The decision procedure is the generic emptiness check for Emerson-Lei conditions (Baier et al.,
 * "Generic Emptiness Check for Fun and Profit").
 */
import type { NnfFormula } from './automaton.ts';

/** A formula without temporal operators, which is true or false of one step. */
export type Proposition = NnfFormula;

export type Acceptance =
  /** The proposition holds infinitely often (`inf`), or only finitely often (`fin`). */
  | { readonly kind: 'inf' | 'fin'; readonly proposition: Proposition }
  | { readonly kind: 'and' | 'or'; readonly items: readonly Acceptance[] };

export type AcceptanceResult =
  /** A cycle is accepted if each proposition in `recurring` holds on one of its steps. */
  | { readonly kind: 'accepted'; readonly recurring: readonly Proposition[] }
  | { readonly kind: 'impossible' }
  /** A cycle on which `avoid` never holds may be accepted. If `isForced`, no other cycle can be. */
  | { readonly kind: 'undecided'; readonly avoid: Proposition; readonly isForced: boolean };

const IMPOSSIBLE: AcceptanceResult = { kind: 'impossible' };

/** One way to satisfy a formula: conditions on the cycle, and conjuncts that need an automaton. */
interface Disjunct {
  readonly conditions: readonly Acceptance[];
  readonly rest: readonly NnfFormula[];
}

/** A conjunct that would multiply the disjuncts beyond this is left to the automaton. */
const DISJUNCTS_MAX = 4096;

/**
 * Extracts the acceptance conditions from a formula, at any depth. They are true of every suffix of
 * a behaviour or of none, so they commute with `[]` and `<>`.
 */
export function disjunctsOf(formula: NnfFormula): Disjunct[] {
  const condition = acceptanceOf(formula);
  if (condition !== undefined) return [{ conditions: [condition], rest: [] }];
  const unsplit = [{ conditions: [], rest: [formula] }];
  if (formula.kind === 'atom' || !hasCondition(formula)) return unsplit;
  if ('items' in formula)
    return formula.kind === 'or'
      ? formula.items.flatMap(disjunctsOf)
      : formula.items.reduce(conjoin, [{ conditions: [], rest: [] }]);
  const { kind } = formula;
  const inner = disjunctsOf(formula.body);
  // `[]` does not distribute over two disjuncts that can alternate.
  if (kind === 'always' && inner.filter(({ rest }) => rest.length > 0).length > 1) return unsplit;
  return inner.map(({ conditions, rest }) => ({
    conditions,
    rest: rest.length === 0 ? [] : [{ kind, body: { kind: 'and', items: rest } }],
  }));
}

function conjoin(left: Disjunct[], formula: NnfFormula): Disjunct[] {
  const right = disjunctsOf(formula);
  if (right.length > 1 && left.length * right.length > DISJUNCTS_MAX)
    return left.map(({ conditions, rest }) => ({ conditions, rest: [...rest, formula] }));
  return left.flatMap((a) =>
    right.map((b) => ({
      conditions: [...a.conditions, ...b.conditions],
      rest: [...a.rest, ...b.rest],
    })),
  );
}

function hasCondition(formula: NnfFormula): boolean {
  if (formula.kind === 'atom') return false;
  if ('items' in formula) return formula.items.some(hasCondition);
  return acceptanceOf(formula) !== undefined || hasCondition(formula.body);
}

function acceptanceOf(formula: NnfFormula): Acceptance | undefined {
  if (formula.kind === 'atom') return undefined;
  if ('items' in formula) {
    const items = formula.items.flatMap((item) => acceptanceOf(item) ?? []);
    return items.length === formula.items.length ? { kind: formula.kind, items } : undefined;
  }
  const { kind, body } = formula;
  // A condition on the cycle is true of every suffix or of none, so [] and <> do not change it.
  if (!('body' in body) || body.kind === kind || !isProposition(body.body))
    return acceptanceOf(body);
  return kind === 'always'
    ? { kind: 'inf', proposition: body.body }
    : { kind: 'fin', proposition: negationOf(body.body) };
}

function isProposition(formula: NnfFormula): boolean {
  return formula.kind === 'atom' || ('items' in formula && formula.items.every(isProposition));
}

function negationOf(formula: Proposition): Proposition {
  if (formula.kind === 'atom') return { ...formula, isPositive: !formula.isPositive };
  if (!('items' in formula)) throw new Error('a proposition has no temporal operators');
  return { kind: formula.kind === 'and' ? 'or' : 'and', items: formula.items.map(negationOf) };
}

/**
 * Whether a component has an accepted cycle.
 * @param occurs whether a step within the component satisfies a proposition
 * @param required propositions assumed to recur, because another branch of the search avoids them
 */
export function checkAcceptance(
  condition: Acceptance,
  occurs: (proposition: Proposition) => boolean,
  required: readonly Proposition[],
): AcceptanceResult {
  if ('proposition' in condition) {
    const { kind, proposition } = condition;
    if (kind === 'inf')
      return occurs(proposition) ? { kind: 'accepted', recurring: [proposition] } : IMPOSSIBLE;
    if (!occurs(proposition)) return { kind: 'accepted', recurring: [] };
    return required.includes(proposition)
      ? IMPOSSIBLE
      : { kind: 'undecided', avoid: proposition, isForced: true };
  }
  const isAnd = condition.kind === 'and';
  const undecided: Extract<AcceptanceResult, { kind: 'undecided' }>[] = [];
  const recurring: Proposition[] = [];
  for (const item of condition.items) {
    const result = checkAcceptance(item, occurs, required);
    if (result.kind === (isAnd ? 'impossible' : 'accepted')) return result;
    if (result.kind === 'undecided') undecided.push(result);
    if (result.kind === 'accepted') recurring.push(...result.recurring);
  }
  const [first] = undecided;
  if (first === undefined) return isAnd ? { kind: 'accepted', recurring } : IMPOSSIBLE;
  if (isAnd) return undecided.find(({ isForced }) => isForced) ?? first;
  return undecided.length === 1 ? first : { ...first, isForced: false };
}
