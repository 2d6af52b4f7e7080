/**
 * Conditions on the cycle of a lasso. Fairness, and any other combination of `[]<>` and `<>[]`,
 * depends only on which steps recur forever. As a condition on a strongly connected component it
 * costs one pass over the component, whereas each such formula would double the automaton.
 *
 * The decision procedure is the generic emptiness check for Emerson-Lei conditions (Baier et al.,
 * "Generic Emptiness Check for Fun and Profit").
 */
import type { NnfFormula } from './automaton.ts';

/** A formula without temporal operators, which is true or false of one step. */
export type Proposition = NnfFormula;

export type Acceptance =
  /** Some step of the cycle satisfies the proposition, or none does. */
  | { readonly kind: 'recurs' | 'ceases'; readonly proposition: Proposition }
  | { readonly kind: 'and' | 'or'; readonly items: readonly Acceptance[] };

export type Assessment =
  /** A cycle that passes a step for each of `recurring` is accepted. */
  | { readonly kind: 'met'; readonly recurring: readonly Proposition[] }
  | { readonly kind: 'impossible' }
  /** A cycle without the steps of `avoid` may be accepted; if `isForced`, only such a one. */
  | { readonly kind: 'open'; readonly avoid: Proposition; readonly isForced: boolean };

const IMPOSSIBLE: Assessment = { kind: 'impossible' };

/** Separates the conjuncts that are conditions on the cycle from those that need an automaton. */
export function separate(formulas: readonly NnfFormula[]): {
  readonly acceptance: Acceptance;
  readonly rest: readonly NnfFormula[];
} {
  const items: Acceptance[] = [];
  const rest: NnfFormula[] = [];
  const add = (formula: NnfFormula): void => {
    const condition = acceptanceOf(formula);
    if (condition !== undefined) items.push(condition);
    else if (formula.kind === 'and') formula.items.forEach(add);
    else rest.push(formula);
  };
  formulas.forEach(add);
  return { acceptance: { kind: 'and', items }, rest };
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
    ? { kind: 'recurs', proposition: body.body }
    : { kind: 'ceases', proposition: negationOf(body.body) };
}

function isProposition(formula: NnfFormula): boolean {
  return formula.kind === 'atom' || ('items' in formula && formula.items.every(isProposition));
}

function negationOf(formula: Proposition): Proposition {
  if (formula.kind === 'atom') return { ...formula, expected: !formula.expected };
  if (!('items' in formula)) throw new Error('a proposition has no temporal operators');
  return { kind: formula.kind === 'and' ? 'or' : 'and', items: formula.items.map(negationOf) };
}

/**
 * Whether a component has an accepted cycle.
 * @param occurs whether a step within the component satisfies a proposition
 * @param unavoidable propositions whose avoidance is being tried elsewhere
 */
export function assess(
  condition: Acceptance,
  occurs: (proposition: Proposition) => boolean,
  unavoidable: readonly Proposition[],
): Assessment {
  if ('proposition' in condition) {
    const { kind, proposition } = condition;
    if (kind === 'recurs')
      return occurs(proposition) ? { kind: 'met', recurring: [proposition] } : IMPOSSIBLE;
    if (!occurs(proposition)) return { kind: 'met', recurring: [] };
    return unavoidable.includes(proposition)
      ? IMPOSSIBLE
      : { kind: 'open', avoid: proposition, isForced: true };
  }
  const isAnd = condition.kind === 'and';
  const open: Extract<Assessment, { kind: 'open' }>[] = [];
  const recurring: Proposition[] = [];
  for (const item of condition.items) {
    const assessment = assess(item, occurs, unavoidable);
    if (assessment.kind === (isAnd ? 'impossible' : 'met')) return assessment;
    if (assessment.kind === 'open') open.push(assessment);
    if (assessment.kind === 'met') recurring.push(...assessment.recurring);
  }
  const [first] = open;
  if (first === undefined) return isAnd ? { kind: 'met', recurring } : IMPOSSIBLE;
  if (isAnd) return open.find(({ isForced }) => isForced) ?? first;
  return open.length === 1 ? first : { ...first, isForced: false };
}
