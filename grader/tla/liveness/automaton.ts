/**
 * Translates temporal formulas to a generalized Büchi automaton by tableau construction. A state is
 * a set of formulas that must hold from now on. A transition gives the literals that must hold in
 * the current step, the next state, and the `<>` formulas that it postpones. A run that postpones
 * one forever is not accepting.
 */
import type { Formula } from '../compile/program.ts';
import { TlaError } from '../errors.ts';
import type { TlaLocation } from '../source.ts';

/** A state predicate or an action. */
export type Atom = Extract<Formula, { readonly kind: 'state' | 'action' }>;

interface Literal {
  readonly kind: 'atom';
  readonly atom: Atom;
  readonly isPositive: boolean;
}

/** A formula in negation normal form: only atoms are negated. */
export type NnfFormula =
  | Literal
  | { readonly kind: 'and' | 'or'; readonly items: readonly NnfFormula[] }
  | { readonly kind: 'always' | 'eventually'; readonly body: NnfFormula };

export interface Transition {
  readonly literals: readonly Literal[];
  /** The index of the next state. */
  readonly to: number;
  /** The indexes of the `<>` formulas that are postponed. */
  readonly postponed: ReadonlySet<number>;
}

export interface Automaton {
  readonly start: number;
  readonly states: readonly (readonly Transition[])[];
  /** The number of `<>` formulas. */
  readonly eventualities: number;
}

/** The tableau can grow exponentially. Building one with more branches would take too long. */
const BRANCHES_MAX = 1_000_000;

/** TRUE is the empty conjunction, and FALSE the empty disjunction. */
const isConstant = (formula: NnfFormula) => 'items' in formula && formula.items.length === 0;

/** Constants are folded from left to right, so that `i # j => WF_v(A)` is plain fairness. */
export function toNnf(formula: Formula, isPositive = true): NnfFormula {
  switch (formula.kind) {
    case 'constant':
      return { kind: formula.holds() === isPositive ? 'and' : 'or', items: [] };
    case 'state':
    case 'action':
      return { kind: 'atom', atom: formula, isPositive };
    case 'not':
      return toNnf(formula.body, !isPositive);
    case 'and':
    case 'or': {
      const kind = (formula.kind === 'and') === isPositive ? 'and' : 'or';
      const items: NnfFormula[] = [];
      for (const part of formula.items) {
        const item = toNnf(part, isPositive);
        if (!isConstant(item)) items.push(item);
        else if (item.kind !== kind) return item;
      }
      return items.length === 1 ? (items[0] as NnfFormula) : { kind, items };
    }
    case 'always':
    case 'eventually': {
      const body = toNnf(formula.body, isPositive);
      if (isConstant(body)) return body;
      return { kind: (formula.kind === 'always') === isPositive ? 'always' : 'eventually', body };
    }
    case 'fair': {
      // Taken infinitely often, or else disabled: infinitely often (WF), eventually always (SF).
      const { strong, enabled, taken } = formula;
      const infinitelyOften = (body: Formula): Formula => ({
        kind: 'always',
        body: { kind: 'eventually', body },
      });
      const disabled: Formula = { kind: 'not', body: enabled };
      const eventuallyAlwaysDisabled: Formula = {
        kind: 'eventually',
        body: { kind: 'always', body: disabled },
      };
      // Test ENABLED first: it is cached per state, and if it is false no edge is evaluated.
      const step: Formula = { kind: 'and', items: [enabled, taken] };
      return toNnf(
        {
          kind: 'or',
          items: [
            strong ? eventuallyAlwaysDisabled : infinitelyOften(disabled),
            infinitelyOften(step),
          ],
        },
        isPositive,
      );
    }
  }
}

interface TableauNode {
  readonly unprocessed: readonly NnfFormula[];
  readonly literals: readonly Literal[];
  readonly next: readonly NnfFormula[];
  readonly postponed: readonly NnfFormula[];
}

/**
 * The automaton for the conjunction of the formulas.
 * @throws {TlaError} at `at`, if it is too large
 */
export function automatonOf(formulas: readonly NnfFormula[], at: TlaLocation): Automaton {
  let branches = 0;
  const countBranch = () => {
    if (++branches <= BRANCHES_MAX) return;
    throw new TlaError(
      'meaning',
      'this property has too many premises with ~>, <> or [] to be checked: split it, or state the premises with WF, SF, []<> or <>[]',
      at,
    );
  };
  const ids = new Map<NnfFormula, number>();
  const idOf = (formula: NnfFormula) => {
    const id = ids.get(formula) ?? ids.size;
    ids.set(formula, id);
    return id;
  };
  const eventualities = new Map<NnfFormula, number>();
  const indexes = new Map<string, number>();
  const sets: (readonly NnfFormula[])[] = [];
  const indexOf = (formulas: readonly NnfFormula[]) => {
    const unique = [...new Set(formulas)].sort((a, b) => idOf(a) - idOf(b));
    const key = unique.map(idOf).join();
    let index = indexes.get(key);
    if (index === undefined) {
      index = sets.push(unique) - 1;
      indexes.set(key, index);
    }
    return index;
  };
  const start = indexOf(formulas);
  const states: Transition[][] = [];
  for (let i = 0; i < sets.length; i++) {
    const transitions = new Map<string, Transition>();
    for (const { literals, next, postponed } of expandTableau(
      sets[i] as readonly NnfFormula[],
      countBranch,
    )) {
      const postponedIds = new Set(
        postponed.map((formula) => {
          const id = eventualities.get(formula) ?? eventualities.size;
          eventualities.set(formula, id);
          return id;
        }),
      );
      const transition = { literals, to: indexOf(next), postponed: postponedIds };
      const literalKeys = literals
        .map(({ atom, isPositive }) => `${isPositive}${atomId(atom)}`)
        .sort();
      transitions.set(`${literalKeys}|${transition.to}|${[...postponedIds].sort()}`, transition);
    }
    states.push([...transitions.values()]);
  }
  return { start, states, eventualities: eventualities.size };
}

const atoms = new WeakMap<Atom, number>();
let atomCount = 0;

function atomId(atom: Atom): number {
  const id = atoms.get(atom) ?? ++atomCount;
  atoms.set(atom, id);
  return id;
}

/** The ways to satisfy the formulas in the current step, each with its obligations for the next. */
function expandTableau(formulas: readonly NnfFormula[], countBranch: () => void): TableauNode[] {
  const leaves: TableauNode[] = [];
  const worklist: TableauNode[] = [
    { unprocessed: formulas, literals: [], next: [], postponed: [] },
  ];
  for (let branch = worklist.pop(); branch !== undefined; branch = worklist.pop()) {
    countBranch();
    const [first, ...unprocessed] = branch.unprocessed;
    if (first === undefined) {
      leaves.push(branch);
      continue;
    }
    switch (first.kind) {
      case 'atom': {
        const existing = branch.literals.find(({ atom }) => atom === first.atom);
        if (existing !== undefined && existing.isPositive !== first.isPositive) break;
        const literals = existing === undefined ? [...branch.literals, first] : branch.literals;
        worklist.push({ ...branch, unprocessed, literals });
        break;
      }
      case 'and':
        worklist.push({ ...branch, unprocessed: [...first.items, ...unprocessed] });
        break;
      case 'or':
        for (const item of first.items)
          worklist.push({ ...branch, unprocessed: [item, ...unprocessed] });
        break;
      case 'always':
        worklist.push({
          ...branch,
          unprocessed: [first.body, ...unprocessed],
          next: [...branch.next, first],
        });
        break;
      case 'eventually': {
        worklist.push({ ...branch, unprocessed: [first.body, ...unprocessed] });
        const postponed = [...branch.postponed, first];
        worklist.push({ ...branch, unprocessed, next: [...branch.next, first], postponed });
        break;
      }
    }
  }
  return leaves;
}
