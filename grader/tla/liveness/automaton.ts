/**
 * Temporal formulas as automata. A state of the automaton is a set of formulas that have to hold from
 * now on. Each of its transitions says what has to be true of the current step, what is left for the
 * rest, and which `<>` it puts off: a behaviour that puts one off forever does not count.
 */
import type { Formula } from '../compile/program.ts';

/** Something that is true or false in a state, or in a step. */
export type Atom = Extract<Formula, { readonly kind: 'state' | 'action' }>;

/** Negations stand only before atoms. */
export type Plain =
  | { readonly kind: 'atom'; readonly atom: Atom; readonly is: boolean }
  | { readonly kind: 'and' | 'or'; readonly items: readonly Plain[] }
  | { readonly kind: 'always' | 'eventually'; readonly body: Plain };

export interface Transition {
  readonly literals: readonly { readonly atom: Atom; readonly is: boolean }[];
  /** The index of the next state. */
  readonly to: number;
  /** Indexes of the `<>` that are put off. */
  readonly postponed: ReadonlySet<number>;
}

export interface Automaton {
  readonly start: number;
  readonly states: readonly (readonly Transition[])[];
  /** How many `<>` there are. */
  readonly eventualities: number;
}

const TRUE: Plain = { kind: 'and', items: [] };
const FALSE: Plain = { kind: 'or', items: [] };

export function plain(formula: Formula, is = true): Plain {
  switch (formula.kind) {
    case 'state':
    case 'action':
      return { kind: 'atom', atom: formula, is };
    case 'constant':
      return formula.value === is ? TRUE : FALSE;
    case 'not':
      return plain(formula.body, !is);
    case 'and':
    case 'or':
      return {
        kind: (formula.kind === 'and') === is ? 'and' : 'or',
        items: formula.items.map((item) => plain(item, is)),
      };
    case 'always':
    case 'eventually':
      return {
        kind: (formula.kind === 'always') === is ? 'always' : 'eventually',
        body: plain(formula.body, is),
      };
    case 'fair': {
      // Taken again and again, or not enabled: at times for WF, from some time on for SF.
      const { strong, enabled, taken } = formula;
      const again = (body: Formula): Formula => ({
        kind: 'always',
        body: { kind: 'eventually', body },
      });
      const idle: Formula = { kind: 'not', body: enabled };
      const never: Formula = { kind: 'eventually', body: { kind: 'always', body: idle } };
      return plain({ kind: 'or', items: [again(taken), strong ? never : again(idle)] }, is);
    }
  }
}

interface Open {
  readonly todo: readonly Plain[];
  readonly literals: readonly { readonly atom: Atom; readonly is: boolean }[];
  readonly next: readonly Plain[];
  readonly postponed: readonly Plain[];
}

/** The automaton for all of the formulas together. */
export function automatonOf(formulas: readonly Plain[]): Automaton {
  const names = new Map<Plain, number>();
  const nameOf = (formula: Plain) => {
    const known = names.get(formula) ?? names.size;
    names.set(formula, known);
    return known;
  };
  const eventualities = new Map<Plain, number>();
  const indexes = new Map<string, number>();
  const sets: (readonly Plain[])[] = [];
  const indexOf = (formulas: readonly Plain[]) => {
    const unique = [...new Set(formulas)].sort((a, b) => nameOf(a) - nameOf(b));
    const key = unique.map(nameOf).join();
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
    for (const { literals, next, postponed } of expanded(sets[i] as readonly Plain[])) {
      const put = new Set(
        postponed.map((formula) => {
          const known = eventualities.get(formula) ?? eventualities.size;
          eventualities.set(formula, known);
          return known;
        }),
      );
      const transition = { literals, to: indexOf(next), postponed: put };
      const tests = literals.map(({ atom, is }) => `${is}${atomName(atom)}`).sort();
      transitions.set(`${tests}|${transition.to}|${[...put].sort()}`, transition);
    }
    states.push([...transitions.values()]);
  }
  return { start, states, eventualities: eventualities.size };
}

const atoms = new WeakMap<Atom, number>();
let atomCount = 0;

function atomName(atom: Atom): number {
  const known = atoms.get(atom) ?? ++atomCount;
  atoms.set(atom, known);
  return known;
}

/** All ways to satisfy formulas now, with what they leave for later. */
function expanded(formulas: readonly Plain[]): Open[] {
  const done: Open[] = [];
  const open: Open[] = [{ todo: formulas, literals: [], next: [], postponed: [] }];
  for (let way = open.pop(); way !== undefined; way = open.pop()) {
    const [first, ...todo] = way.todo;
    if (first === undefined) {
      done.push(way);
      continue;
    }
    switch (first.kind) {
      case 'atom': {
        const known = way.literals.find(({ atom }) => atom === first.atom);
        if (known !== undefined && known.is !== first.is) break;
        const literals = known === undefined ? [...way.literals, first] : way.literals;
        open.push({ ...way, todo, literals });
        break;
      }
      case 'and':
        open.push({ ...way, todo: [...first.items, ...todo] });
        break;
      case 'or':
        for (const item of first.items) open.push({ ...way, todo: [item, ...todo] });
        break;
      case 'always':
        open.push({ ...way, todo: [first.body, ...todo], next: [...way.next, first] });
        break;
      case 'eventually': {
        open.push({ ...way, todo: [first.body, ...todo] });
        const postponed = [...way.postponed, first];
        open.push({ ...way, todo, next: [...way.next, first], postponed });
        break;
      }
    }
  }
  return done;
}
