/**
 * Generates small specifications with fairness, views and constraints. Each formula is made twice,
 * as text for the checker and as a function for the naive checker.
 */
import type { ModelSources } from '../model.ts';
import { seededRandom } from '../stdlib/tlc-context.ts';
import { inlineModel } from './models.ts';
import { type Fairness, modalitiesOf, type NaiveModel, type Temporal } from './naive-checker.ts';

/** x and y are in 0..2, s is a subset of 0..1 as a bit set, and h flips in each step if at all. */
type State = Readonly<Record<'x' | 'y' | 's' | 'h' | 'index', number>>;
type Bound = Readonly<Record<string, number>>;

const UNBOUND: Bound = {};

interface Term<Result> {
  readonly text: string;
  readonly of: (from: State, to: State, bound: Bound) => Result;
}

interface Property {
  readonly text: string;
  readonly of: (bound: Bound) => Temporal<State>;
}

/** The naive checker takes twice as long with each further one. */
const MODALITIES_MAX = 6;

const term = <Result>(text: string, of: Term<Result>['of']): Term<Result> => ({
  text: `(${text})`,
  of,
});
const always = (body: Temporal<State>): Temporal<State> => ({ kind: 'always', body });
const eventually = (body: Temporal<State>): Temporal<State> => ({ kind: 'eventually', body });
const not = (body: Temporal<State>): Temporal<State> => ({ kind: 'not', body });
const or = (...items: Temporal<State>[]): Temporal<State> => ({ kind: 'or', items });
const atom = (kind: 'state' | 'action', { of }: Term<boolean>, bound: Bound): Temporal<State> => ({
  kind,
  holds: (from, to) => of(from, to, bound),
});

export function randomModel(seed: number): { sources: ModelSources; naive: NaiveModel<State> } {
  return new Generator(seed).model();
}

class Generator {
  readonly #random: () => number;
  readonly #hasView: boolean;
  readonly #states: State[] = [];
  readonly #actions: Term<boolean>[] = [];
  #names = 0;

  constructor(seed: number) {
    this.#random = seededRandom(seed);
    this.#hasView = this.#randomInt(4) === 0;
    for (let i = 0; i < (this.#hasView ? 72 : 36); i++)
      this.#states.push({
        index: i,
        x: i % 3,
        y: Math.floor(i / 3) % 3,
        s: Math.floor(i / 9) % 4,
        h: Math.floor(i / 36),
      });
  }

  model() {
    const start = this.#pick([
      term('x = 0', ({ x }) => x === 0),
      term('x \\in 0..1', ({ x }) => x < 2),
      term('x = 1 \\/ x = 2', ({ x }) => x > 0),
    ]);
    const actions = Array.from({ length: 1 + this.#randomInt(3) }, () =>
      this.#action(['x', 'y', 's'], [], 2),
    );
    const hidden = this.#hasView ? "h' = 1 - h" : 'UNCHANGED h';
    actions.forEach(({ of }, i) => {
      const count = this.#states.length;
      const steps = new Array<boolean | undefined>(count * count);
      const isStep = (from: State, to: State) => {
        const at = from.index * count + to.index;
        steps[at] ??= (!this.#hasView || from.h !== to.h) && of(from, to, UNBOUND);
        return steps[at];
      };
      this.#actions.push({ text: `A${i}`, of: isStep });
    });
    const fairness = this.#actions
      .filter(() => this.#randomInt(3) > 0)
      .map((action) => this.#fairness(action));
    const constraint = this.#randomInt(4) === 0 ? this.#predicate([], 1) : undefined;
    const actionConstraint = this.#randomInt(8) === 0 ? this.#relation([]) : undefined;
    let property = this.#property([], 3);
    while (modalitiesOf(property.of(UNBOUND)).length > MODALITIES_MAX)
      property = this.#property([], 2);
    const checkDeadlock = this.#randomInt(8) === 0;
    const body = [
      'EXTENDS Naturals\nVARIABLES x, y, s, h\nvars == <<x, y, s, h>>',
      `Init == ${start.text} /\\ y = x /\\ s = {} /\\ h = 0`,
      ...actions.map(({ text }, i) => `A${i} == ${text} /\\ ${hidden}`),
      `Next == ${this.#actions.map(({ text }) => text).join(' \\/ ')}`,
      `Spec == ${['Init', '[][Next]_vars', ...fairness.map(({ text }) => text)].join(' /\\ ')}`,
      `Seen == <<x, ${this.#pick(['y', 'y + 1'])}, s>>`,
      `Small == ${constraint?.text ?? 'TRUE'}`,
      `Allowed == ${actionConstraint?.text ?? 'TRUE'}`,
      `Claim == ${property.text}`,
    ];
    const config = [
      'SPECIFICATION Spec PROPERTY Claim',
      this.#hasView && 'VIEW Seen',
      constraint && 'CONSTRAINT Small',
      actionConstraint && 'ACTION_CONSTRAINT Allowed',
      !checkDeadlock && 'CHECK_DEADLOCK FALSE',
    ];
    const naive: NaiveModel<State> = {
      states: this.#states,
      isInitial: (state) =>
        start.of(state, state, UNBOUND) && state.y === state.x && state.s + state.h === 0,
      isStep: (from, to) => this.#actions.some(({ of }) => of(from, to, UNBOUND)),
      constraint: (state) => constraint?.of(state, state, UNBOUND) ?? true,
      actionConstraint: (from, to) => actionConstraint?.of(from, to, UNBOUND) ?? true,
      view: ({ x, y, s }) => `${x}${y}${s}`,
      fairness,
      property: property.of(UNBOUND),
      checkDeadlock,
    };
    return { sources: inlineModel(body.join('\n'), config.filter(Boolean).join('\n')), naive };
  }

  #randomInt(count: number): number {
    return Math.floor(this.#random() * count);
  }

  #pick<Item>(items: readonly Item[]): Item {
    return items[this.#randomInt(items.length)] as Item;
  }

  #oneOf<Item>(...makers: readonly (() => Item)[]): Item {
    return this.#pick(makers)();
  }

  /** A number in 0..2. */
  #number(scope: readonly string[], depth: number): Term<number> {
    if (depth > 0 && this.#randomInt(2) === 0) {
      const [a, b] = [this.#number(scope, depth - 1), this.#number(scope, 0)];
      if (this.#randomInt(4) > 0)
        return term(`(${a.text} + ${b.text}) % 3`, (...at) => (a.of(...at) + b.of(...at)) % 3);
      const test = this.#predicate(scope, 0);
      return term(`IF ${test.text} THEN ${a.text} ELSE ${b.text}`, (...at) =>
        (test.of(...at) ? a : b).of(...at),
      );
    }
    const text = this.#pick(['x', 'y', '0', '1', '1', '2', ...scope]);
    return {
      text,
      of: (from, _, bound) =>
        text === 'x' || text === 'y' ? from[text] : (bound[text] ?? Number(text)),
    };
  }

  #predicate(scope: readonly string[], depth: number): Term<boolean> {
    const [variable, number] = [this.#pick(['x', 'y'] as const), this.#number(scope, 0)];
    const comparison = () =>
      this.#oneOf<Term<boolean>>(
        () => term(`${variable} = ${number.text}`, (...at) => at[0][variable] === number.of(...at)),
        () => term(`${variable} # ${number.text}`, (...at) => at[0][variable] !== number.of(...at)),
        () => term(`${variable} <= ${number.text}`, (...at) => at[0][variable] <= number.of(...at)),
        () =>
          term(`${number.text} \\notin s`, (...at) => ((at[0].s >> number.of(...at)) & 1) === 0),
      );
    if (depth === 0) return comparison();
    const part = (inner: readonly string[]) => this.#predicate(inner, depth - 1);
    return this.#oneOf(
      comparison,
      () => this.#junction(this.#pick(['/\\', '\\/', '\\/']), part(scope), part(scope)),
      () => this.#quantified(this.#pick(['\\A', '\\E']), scope, part),
      () => {
        if (this.#actions.length === 0) return comparison();
        const [action, wanted] = [this.#pick(this.#actions), this.#number(scope, 1)];
        const name = `i${++this.#names}`;
        return term(
          this.#pick([
            `ENABLED (${action.text} /\\ ${variable}' = ${wanted.text})`,
            // This set is lazy: its condition is evaluated under the ENABLED.
            `\\A ${name} \\in {{n \\in Nat : n = ${wanted.text}}} : ENABLED (${action.text} /\\ ${variable}' \\in ${name})`,
          ]),
          (from, _, bound) =>
            this.#states.some(
              (to) => to[variable] === wanted.of(from, to, bound) && action.of(from, to, bound),
            ),
        );
      },
      () => (this.#actions.length === 0 ? comparison() : this.#enabled(this.#pick(this.#actions))),
    );
  }

  /** A formula about a step that assigns nothing. */
  #relation(scope: readonly string[]): Term<boolean> {
    const [a, b, test] = [
      this.#number(scope, 1),
      this.#number(scope, 0),
      this.#predicate(scope, 1),
    ];
    return this.#oneOf<Term<boolean>>(
      () =>
        term(
          `${b.text} <= ${a.text}'`,
          (from, to, bound) => b.of(from, to, bound) <= a.of(to, to, bound),
        ),
      () =>
        term(
          `UNCHANGED ${a.text}`,
          (from, to, bound) => a.of(from, to, bound) === a.of(to, to, bound),
        ),
      () =>
        term(
          `${test.text} => ${test.text}'`,
          (from, to, bound) => !test.of(from, to, bound) || test.of(to, to, bound),
        ),
    );
  }

  #junction(symbol: string, a: Term<boolean>, b: Term<boolean>): Term<boolean> {
    return term(`${a.text} ${symbol} ${b.text}`, (...at) =>
      symbol === '/\\' ? a.of(...at) && b.of(...at) : a.of(...at) || b.of(...at),
    );
  }

  #quantified(
    symbol: string,
    scope: readonly string[],
    bodyIn: (scope: readonly string[]) => Term<boolean>,
  ): Term<boolean> {
    const name = `i${++this.#names}`;
    const body = bodyIn([...scope, name, name]);
    const inner = new Map<Bound, Bound[]>();
    return term(`${symbol} ${name} \\in 0..1 : ${body.text}`, (from, to, bound) => {
      const all = inner.get(bound) ?? [0, 1].map((value) => ({ ...bound, [name]: value }));
      inner.set(bound, all);
      const holds = (instance: Bound) => body.of(from, to, instance);
      return symbol === '\\A' ? all.every(holds) : all.some(holds);
    });
  }

  #enabled({ text, of }: Term<boolean>): Term<boolean> {
    const known = new Map<State, boolean>();
    return term(`ENABLED ${text}`, (from) => {
      if (!known.has(from))
        known.set(
          from,
          this.#states.some((to) => of(from, to, UNBOUND)),
        );
      return known.get(from) === true;
    });
  }

  /** An action that gives these variables a value. */
  #action(
    variables: readonly ('x' | 'y' | 's')[],
    scope: readonly string[],
    depth: number,
  ): Term<boolean> {
    const part = (inner = scope) => this.#action(variables, inner, depth - 1);
    const assignments = () =>
      variables
        .map((name) => this.#assignment(name, scope))
        .reduce((a, b) => this.#junction('/\\', a, b));
    if (depth === 0) return assignments();
    return this.#oneOf(
      assignments,
      () => this.#junction('/\\', this.#predicate(scope, 1), part()),
      () => this.#junction('/\\', this.#predicate(scope, 0), part()),
      () => this.#junction('/\\', part(), this.#relation(scope)),
      () => this.#junction('\\/', part(), part()),
      () => this.#quantified(this.#pick(['\\E', '\\E', '\\E', '\\A']), scope, part),
      () => {
        const [test, a, b] = [this.#predicate(scope, 0), part(), part()];
        return term(`IF ${test.text} THEN ${a.text} ELSE ${b.text}`, (...at) =>
          (test.of(...at) ? a : b).of(...at),
        );
      },
    );
  }

  #assignment(name: 'x' | 'y' | 's', scope: readonly string[]): Term<boolean> {
    const [a, b] = [this.#number(scope, 1), this.#number(scope, 0)];
    const keep = () =>
      term(
        this.#pick([`UNCHANGED ${name}`, `${name}' = ${name}`]),
        (from, to) => from[name] === to[name],
      );
    if (name === 's')
      return this.#oneOf<Term<boolean>>(
        keep,
        keep,
        () =>
          term(
            `s' = s \\cup {${a.text} % 2}`,
            (...at) => at[1].s === (at[0].s | (1 << (a.of(...at) % 2))),
          ),
        () => term("s' \\subseteq s", (from, to) => (to.s & ~from.s) === 0),
      );
    return this.#oneOf<Term<boolean>>(
      keep,
      () => term(`${name}' = (${name} + 1) % 3`, (from, to) => to[name] === (from[name] + 1) % 3),
      () => term(`${name}' = ${a.text}`, (...at) => at[1][name] === a.of(...at)),
      () =>
        term(`${name}' \\in {${a.text}, ${b.text}}`, (...at) =>
          [a, b].some(({ of }) => of(...at) === at[1][name]),
        ),
    );
  }

  #subscript(): { text: string; changes: (from: State, to: State) => boolean } {
    const text = this.#pick(['vars', 'vars', 'x', 'y'] as const);
    return {
      text,
      changes: (from, to) => (text === 'vars' ? from !== to : from[text] !== to[text]),
    };
  }

  #fairness(action: Term<boolean>): Fairness<State> & { text: string } {
    const [strong, { text, changes }] = [this.#randomInt(2) === 0, this.#subscript()];
    const isTaken = (from: State, to: State) => changes(from, to) && action.of(from, to, UNBOUND);
    const { of } = this.#enabled({ text: '', of: isTaken });
    const isEnabled = (state: State) => of(state, state, UNBOUND);
    return { text: `${strong ? 'SF' : 'WF'}_${text}(${action.text})`, strong, isEnabled, isTaken };
  }

  #property(scope: readonly string[], depth: number): Property {
    const [p, q, { text: v, changes }] = [
      this.#predicate(scope, 1),
      this.#predicate(scope, 0),
      this.#subscript(),
    ];
    const step = this.#randomInt(2) === 0 ? this.#relation(scope) : this.#pick(this.#actions);
    const box = term(`[${step.text}]_${v}`, (...at) => !changes(at[0], at[1]) || step.of(...at));
    const angle = term(`<<${step.text}>>_${v}`, (...at) => changes(at[0], at[1]) && step.of(...at));
    const property = (text: string, of: Property['of']) => ({ text: `(${text})`, of });
    if (depth === 0 || this.#randomInt(2) === 0) {
      const { text, strong, isEnabled, isTaken } = this.#fairness(this.#pick(this.#actions));
      const disabled = not({ kind: 'state', holds: isEnabled });
      const taken = always(eventually({ kind: 'action', holds: isTaken }));
      return this.#pick([
        property(`[]${p.text}`, (bound) => always(atom('state', p, bound))),
        property(`<>${p.text}`, (bound) => eventually(atom('state', p, bound))),
        property(`[]<>${p.text}`, (bound) => always(eventually(atom('state', p, bound)))),
        property(`<>[]${p.text}`, (bound) => eventually(always(atom('state', p, bound)))),
        property(`${p.text} ~> ${q.text}`, (bound) =>
          always(or(not(atom('state', p, bound)), eventually(atom('state', q, bound)))),
        ),
        property(`[]${box.text}`, (bound) => always(atom('action', box, bound))),
        property(`<>[]${box.text}`, (bound) => eventually(always(atom('action', box, bound)))),
        property(`[]<>${angle.text}`, (bound) => always(eventually(atom('action', angle, bound)))),
        property(text, () =>
          or(taken, strong ? eventually(always(disabled)) : always(eventually(disabled))),
        ),
      ]);
    }
    const name = `i${++this.#names}`;
    const [a, b, c] = [scope, scope, [...scope, name]].map((inner) =>
      this.#property(inner, depth - 1),
    ) as [Property, Property, Property];
    const instances = (bound: Bound) => [0, 1].map((value) => c.of({ ...bound, [name]: value }));
    return this.#pick([
      property(`${a.text} /\\ ${b.text}`, (bound) => ({
        kind: 'and',
        items: [a.of(bound), b.of(bound)],
      })),
      property(`${a.text} \\/ ${b.text}`, (bound) => or(a.of(bound), b.of(bound))),
      property(`${a.text} => ${b.text}`, (bound) => or(not(a.of(bound)), b.of(bound))),
      property(`${q.text} => ${b.text}`, (bound) => or(not(atom('state', q, bound)), b.of(bound))),
      property(`~${a.text}`, (bound) => not(a.of(bound))),
      property(`[](${q.text} => ${a.text})`, (bound) =>
        always(or(not(atom('state', q, bound)), a.of(bound))),
      ),
      property(`<>${a.text}`, (bound) => eventually(a.of(bound))),
      property(`\\A ${name} \\in 0..1 : ${c.text}`, (bound) => ({
        kind: 'and',
        items: instances(bound),
      })),
      property(`\\E ${name} \\in 0..1 : ${name} = 1 /\\ ${c.text}`, (bound) =>
        or(...instances(bound).slice(1)),
      ),
      property(`\\E ${name} \\in 0..1 : ${c.text}`, (bound) => or(...instances(bound))),
    ]);
  }
}
