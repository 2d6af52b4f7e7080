/**
 * Generates small specifications with fairness, views and constraints. Each formula is made twice,
 * as text for the checker and as a function for the naive checker.
 */
import type { ModelSources } from '../model.ts';
import { seededRandom } from '../stdlib/tlc-context.ts';
import { inlineModel } from './models.ts';
import {
  type FairnessCondition,
  modalitiesOf,
  type NaiveModel,
  type TemporalFormula,
} from './naive-checker.ts';

/**
 * `x` and `y` range over 0..2. `s` is a subset of 0..1, stored as a bit mask. In a model with a
 * VIEW, `h` is hidden by the view and flips on every step.
 */
type State = Readonly<Record<'x' | 'y' | 's' | 'h' | 'index', number>>;
type Bindings = Readonly<Record<string, number>>;

const NO_BINDINGS: Bindings = {};

interface Term<Result> {
  readonly text: string;
  readonly evaluate: (from: State, to: State, bindings: Bindings) => Result;
}

interface Property {
  readonly text: string;
  readonly instantiate: (bindings: Bindings) => TemporalFormula<State>;
}

/** Each `[]` or `<>` doubles the naive checker's running time. */
const MODALITIES_MAX = 6;

const term = <Result>(text: string, evaluate: Term<Result>['evaluate']): Term<Result> => ({
  text: `(${text})`,
  evaluate,
});
const always = (body: TemporalFormula<State>): TemporalFormula<State> => ({ kind: 'always', body });
const eventually = (body: TemporalFormula<State>): TemporalFormula<State> => ({
  kind: 'eventually',
  body,
});
const not = (body: TemporalFormula<State>): TemporalFormula<State> => ({ kind: 'not', body });
const or = (...items: TemporalFormula<State>[]): TemporalFormula<State> => ({ kind: 'or', items });
const atom = (
  kind: 'state' | 'action',
  { evaluate }: Term<boolean>,
  bindings: Bindings,
): TemporalFormula<State> => ({
  kind,
  holds: (from, to) => evaluate(from, to, bindings),
});

export function randomModel(seed: number): { sources: ModelSources; naive: NaiveModel<State> } {
  return new Generator(seed).model();
}

class Generator {
  readonly #random: () => number;
  readonly #hasView: boolean;
  readonly #states: State[] = [];
  readonly #actions: Term<boolean>[] = [];
  #nameCount = 0;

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
    const init = this.#pick([
      term('x = 0', ({ x }) => x === 0),
      term('x \\in 0..1', ({ x }) => x < 2),
      term('x = 1 \\/ x = 2', ({ x }) => x > 0),
    ]);
    const actions = Array.from({ length: 1 + this.#randomInt(3) }, () =>
      this.#randomAction(['x', 'y', 's'], [], 2),
    );
    const hiddenUpdate = this.#hasView ? "h' = 1 - h" : 'UNCHANGED h';
    actions.forEach(({ evaluate }, i) => {
      const count = this.#states.length;
      const steps = new Array<boolean | undefined>(count * count);
      const isStep = (from: State, to: State) => {
        const index = from.index * count + to.index;
        steps[index] ??= (!this.#hasView || from.h !== to.h) && evaluate(from, to, NO_BINDINGS);
        return steps[index];
      };
      this.#actions.push({ text: `A${i}`, evaluate: isStep });
    });
    const fairness = this.#actions
      .filter(() => this.#randomInt(3) > 0)
      .map((action) => this.#randomFairness(action));
    const constraint = this.#randomInt(4) === 0 ? this.#randomPredicate([], 1) : undefined;
    const actionConstraint = this.#randomInt(8) === 0 ? this.#randomRelation([]) : undefined;
    let property = this.#randomProperty([], 3);
    while (modalitiesOf(property.instantiate(NO_BINDINGS)).length > MODALITIES_MAX)
      property = this.#randomProperty([], 2);
    const checkDeadlock = this.#randomInt(8) === 0;
    const body = [
      'EXTENDS Naturals\nVARIABLES x, y, s, h\nvars == <<x, y, s, h>>',
      `Init == ${init.text} /\\ y = x /\\ s = {} /\\ h = 0`,
      ...actions.map(({ text }, i) => `A${i} == ${text} /\\ ${hiddenUpdate}`),
      `Next == ${this.#actions.map(({ text }) => text).join(' \\/ ')}`,
      `Spec == ${['Init', '[][Next]_vars', ...fairness.map(({ text }) => text)].join(' /\\ ')}`,
      `View == <<x, ${this.#pick(['y', 'y + 1'])}, s>>`,
      `StateConstraint == ${constraint?.text ?? 'TRUE'}`,
      `ActionConstraint == ${actionConstraint?.text ?? 'TRUE'}`,
      `Property == ${property.text}`,
    ];
    const config = [
      'SPECIFICATION Spec PROPERTY Property',
      this.#hasView && 'VIEW View',
      constraint && 'CONSTRAINT StateConstraint',
      actionConstraint && 'ACTION_CONSTRAINT ActionConstraint',
      !checkDeadlock && 'CHECK_DEADLOCK FALSE',
    ];
    const naive: NaiveModel<State> = {
      states: this.#states,
      isInitial: (state) =>
        init.evaluate(state, state, NO_BINDINGS) && state.y === state.x && state.s + state.h === 0,
      isStep: (from, to) => this.#actions.some(({ evaluate }) => evaluate(from, to, NO_BINDINGS)),
      constraint: (state) => constraint?.evaluate(state, state, NO_BINDINGS) ?? true,
      actionConstraint: (from, to) => actionConstraint?.evaluate(from, to, NO_BINDINGS) ?? true,
      view: ({ x, y, s }) => `${x}${y}${s}`,
      fairness,
      property: property.instantiate(NO_BINDINGS),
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

  #oneOf<Item>(...generators: readonly (() => Item)[]): Item {
    return this.#pick(generators)();
  }

  /** A number in 0..2. */
  #randomNumber(scope: readonly string[], depth: number): Term<number> {
    if (depth > 0 && this.#randomInt(2) === 0) {
      const [a, b] = [this.#randomNumber(scope, depth - 1), this.#randomNumber(scope, 0)];
      if (this.#randomInt(4) > 0)
        return term(
          `(${a.text} + ${b.text}) % 3`,
          (...args) => (a.evaluate(...args) + b.evaluate(...args)) % 3,
        );
      const test = this.#randomPredicate(scope, 0);
      return term(`IF ${test.text} THEN ${a.text} ELSE ${b.text}`, (...args) =>
        (test.evaluate(...args) ? a : b).evaluate(...args),
      );
    }
    const text = this.#pick(['x', 'y', '0', '1', '1', '2', ...scope]);
    return {
      text,
      evaluate: (from, _, bindings) =>
        text === 'x' || text === 'y' ? from[text] : (bindings[text] ?? Number(text)),
    };
  }

  #randomPredicate(scope: readonly string[], depth: number): Term<boolean> {
    const [variable, number] = [this.#pick(['x', 'y'] as const), this.#randomNumber(scope, 0)];
    const comparison = () =>
      this.#oneOf<Term<boolean>>(
        () =>
          term(
            `${variable} = ${number.text}`,
            (...args) => args[0][variable] === number.evaluate(...args),
          ),
        () =>
          term(
            `${variable} # ${number.text}`,
            (...args) => args[0][variable] !== number.evaluate(...args),
          ),
        () =>
          term(
            `${variable} <= ${number.text}`,
            (...args) => args[0][variable] <= number.evaluate(...args),
          ),
        () =>
          term(
            `${number.text} \\notin s`,
            (...args) => ((args[0].s >> number.evaluate(...args)) & 1) === 0,
          ),
      );
    if (depth === 0) return comparison();
    const subformula = (inner: readonly string[]) => this.#randomPredicate(inner, depth - 1);
    return this.#oneOf(
      comparison,
      () => this.#junction(this.#pick(['/\\', '\\/', '\\/']), subformula(scope), subformula(scope)),
      () => this.#quantify(this.#pick(['\\A', '\\E']), scope, subformula),
      () => {
        if (this.#actions.length === 0) return comparison();
        const [action, target] = [this.#pick(this.#actions), this.#randomNumber(scope, 1)];
        const name = `i${++this.#nameCount}`;
        return term(
          this.#pick([
            `ENABLED (${action.text} /\\ ${variable}' = ${target.text})`,
            // This set is lazy: its condition is evaluated under the ENABLED.
            `\\A ${name} \\in {{n \\in Nat : n = ${target.text}}} : ENABLED (${action.text} /\\ ${variable}' \\in ${name})`,
          ]),
          (from, _, bindings) =>
            this.#states.some(
              (to) =>
                to[variable] === target.evaluate(from, to, bindings) &&
                action.evaluate(from, to, bindings),
            ),
        );
      },
      () =>
        this.#actions.length === 0 ? comparison() : this.#enabledTerm(this.#pick(this.#actions)),
    );
  }

  /** A formula about a step that assigns nothing. */
  #randomRelation(scope: readonly string[]): Term<boolean> {
    const [a, b, test] = [
      this.#randomNumber(scope, 1),
      this.#randomNumber(scope, 0),
      this.#randomPredicate(scope, 1),
    ];
    return this.#oneOf<Term<boolean>>(
      () =>
        term(
          `${b.text} <= ${a.text}'`,
          (from, to, bindings) => b.evaluate(from, to, bindings) <= a.evaluate(to, to, bindings),
        ),
      () =>
        term(
          `UNCHANGED ${a.text}`,
          (from, to, bindings) => a.evaluate(from, to, bindings) === a.evaluate(to, to, bindings),
        ),
      () =>
        term(
          `${test.text} => ${test.text}'`,
          (from, to, bindings) =>
            !test.evaluate(from, to, bindings) || test.evaluate(to, to, bindings),
        ),
    );
  }

  #junction(symbol: string, a: Term<boolean>, b: Term<boolean>): Term<boolean> {
    return term(`${a.text} ${symbol} ${b.text}`, (...args) =>
      symbol === '/\\'
        ? a.evaluate(...args) && b.evaluate(...args)
        : a.evaluate(...args) || b.evaluate(...args),
    );
  }

  #quantify(
    symbol: string,
    scope: readonly string[],
    makeBody: (scope: readonly string[]) => Term<boolean>,
  ): Term<boolean> {
    const name = `i${++this.#nameCount}`;
    const body = makeBody([...scope, name, name]);
    const instancesCache = new Map<Bindings, Bindings[]>();
    return term(`${symbol} ${name} \\in 0..1 : ${body.text}`, (from, to, bindings) => {
      const instances = instancesCache.getOrInsertComputed(bindings, () =>
        [0, 1].map((value) => ({ ...bindings, [name]: value })),
      );
      const holds = (instance: Bindings) => body.evaluate(from, to, instance);
      return symbol === '\\A' ? instances.every(holds) : instances.some(holds);
    });
  }

  #enabledTerm({ text, evaluate }: Term<boolean>): Term<boolean> {
    const cache = new Map<State, boolean>();
    return term(`ENABLED ${text}`, (from) => {
      if (!cache.has(from))
        cache.set(
          from,
          this.#states.some((to) => evaluate(from, to, NO_BINDINGS)),
        );
      return cache.get(from) === true;
    });
  }

  /** An action that gives these variables a value. */
  #randomAction(
    variables: readonly ('x' | 'y' | 's')[],
    scope: readonly string[],
    depth: number,
  ): Term<boolean> {
    const subformula = (inner = scope) => this.#randomAction(variables, inner, depth - 1);
    const assignments = () =>
      variables
        .map((name) => this.#randomAssignment(name, scope))
        .reduce((a, b) => this.#junction('/\\', a, b));
    if (depth === 0) return assignments();
    return this.#oneOf(
      assignments,
      () => this.#junction('/\\', this.#randomPredicate(scope, 1), subformula()),
      () => this.#junction('/\\', this.#randomPredicate(scope, 0), subformula()),
      () => this.#junction('/\\', subformula(), this.#randomRelation(scope)),
      () => this.#junction('\\/', subformula(), subformula()),
      () => this.#quantify(this.#pick(['\\E', '\\E', '\\E', '\\A']), scope, subformula),
      () => {
        const [test, a, b] = [this.#randomPredicate(scope, 0), subformula(), subformula()];
        return term(`IF ${test.text} THEN ${a.text} ELSE ${b.text}`, (...args) =>
          (test.evaluate(...args) ? a : b).evaluate(...args),
        );
      },
    );
  }

  #randomAssignment(name: 'x' | 'y' | 's', scope: readonly string[]): Term<boolean> {
    const [a, b] = [this.#randomNumber(scope, 1), this.#randomNumber(scope, 0)];
    const unchanged = () =>
      term(
        this.#pick([`UNCHANGED ${name}`, `${name}' = ${name}`]),
        (from, to) => from[name] === to[name],
      );
    if (name === 's')
      return this.#oneOf<Term<boolean>>(
        unchanged,
        unchanged,
        () =>
          term(
            `s' = s \\cup {${a.text} % 2}`,
            (...args) => args[1].s === (args[0].s | (1 << (a.evaluate(...args) % 2))),
          ),
        () => term("s' \\subseteq s", (from, to) => (to.s & ~from.s) === 0),
      );
    return this.#oneOf<Term<boolean>>(
      unchanged,
      () => term(`${name}' = (${name} + 1) % 3`, (from, to) => to[name] === (from[name] + 1) % 3),
      () => term(`${name}' = ${a.text}`, (...args) => args[1][name] === a.evaluate(...args)),
      () =>
        term(`${name}' \\in {${a.text}, ${b.text}}`, (...args) =>
          [a, b].some(({ evaluate }) => evaluate(...args) === args[1][name]),
        ),
    );
  }

  #randomSubscript(): { text: string; changes: (from: State, to: State) => boolean } {
    const text = this.#pick(['vars', 'vars', 'x', 'y'] as const);
    return {
      text,
      changes: (from, to) => (text === 'vars' ? from !== to : from[text] !== to[text]),
    };
  }

  #randomFairness(action: Term<boolean>): FairnessCondition<State> & { text: string } {
    const [strong, { text, changes }] = [this.#randomInt(2) === 0, this.#randomSubscript()];
    const isTaken = (from: State, to: State) =>
      changes(from, to) && action.evaluate(from, to, NO_BINDINGS);
    const { evaluate } = this.#enabledTerm({ text: '', evaluate: isTaken });
    const isEnabled = (state: State) => evaluate(state, state, NO_BINDINGS);
    return { text: `${strong ? 'SF' : 'WF'}_${text}(${action.text})`, strong, isEnabled, isTaken };
  }

  #randomProperty(scope: readonly string[], depth: number): Property {
    const [p, q, { text: v, changes }] = [
      this.#randomPredicate(scope, 1),
      this.#randomPredicate(scope, 0),
      this.#randomSubscript(),
    ];
    const step = this.#randomInt(2) === 0 ? this.#randomRelation(scope) : this.#pick(this.#actions);
    const box = term(
      `[${step.text}]_${v}`,
      (...args) => !changes(args[0], args[1]) || step.evaluate(...args),
    );
    const angle = term(
      `<<${step.text}>>_${v}`,
      (...args) => changes(args[0], args[1]) && step.evaluate(...args),
    );
    const property = (text: string, instantiate: Property['instantiate']): Property => ({
      text: `(${text})`,
      instantiate,
    });
    if (depth === 0 || this.#randomInt(2) === 0) {
      const { text, strong, isEnabled, isTaken } = this.#randomFairness(this.#pick(this.#actions));
      const disabled = not({ kind: 'state', holds: isEnabled });
      const taken = always(eventually({ kind: 'action', holds: isTaken }));
      return this.#pick([
        property(`[]${p.text}`, (bindings) => always(atom('state', p, bindings))),
        property(`<>${p.text}`, (bindings) => eventually(atom('state', p, bindings))),
        property(`[]<>${p.text}`, (bindings) => always(eventually(atom('state', p, bindings)))),
        property(`<>[]${p.text}`, (bindings) => eventually(always(atom('state', p, bindings)))),
        property(`${p.text} ~> ${q.text}`, (bindings) =>
          always(or(not(atom('state', p, bindings)), eventually(atom('state', q, bindings)))),
        ),
        property(`[]${box.text}`, (bindings) => always(atom('action', box, bindings))),
        property(`<>[]${box.text}`, (bindings) =>
          eventually(always(atom('action', box, bindings))),
        ),
        property(`[]<>${angle.text}`, (bindings) =>
          always(eventually(atom('action', angle, bindings))),
        ),
        property(text, () =>
          or(taken, strong ? eventually(always(disabled)) : always(eventually(disabled))),
        ),
      ]);
    }
    const name = `i${++this.#nameCount}`;
    const [a, b, c] = [scope, scope, [...scope, name]].map((inner) =>
      this.#randomProperty(inner, depth - 1),
    ) as [Property, Property, Property];
    const instances = (bindings: Bindings) =>
      [0, 1].map((value) => c.instantiate({ ...bindings, [name]: value }));
    return this.#pick([
      property(`${a.text} /\\ ${b.text}`, (bindings) => ({
        kind: 'and',
        items: [a.instantiate(bindings), b.instantiate(bindings)],
      })),
      property(`${a.text} \\/ ${b.text}`, (bindings) =>
        or(a.instantiate(bindings), b.instantiate(bindings)),
      ),
      property(`${a.text} => ${b.text}`, (bindings) =>
        or(not(a.instantiate(bindings)), b.instantiate(bindings)),
      ),
      property(`${q.text} => ${b.text}`, (bindings) =>
        or(not(atom('state', q, bindings)), b.instantiate(bindings)),
      ),
      property(`~${a.text}`, (bindings) => not(a.instantiate(bindings))),
      property(`[](${q.text} => ${a.text})`, (bindings) =>
        always(or(not(atom('state', q, bindings)), a.instantiate(bindings))),
      ),
      property(`<>${a.text}`, (bindings) => eventually(a.instantiate(bindings))),
      property(`\\A ${name} \\in 0..1 : ${c.text}`, (bindings) => ({
        kind: 'and',
        items: instances(bindings),
      })),
      property(`\\E ${name} \\in 0..1 : ${name} = 1 /\\ ${c.text}`, (bindings) =>
        or(...instances(bindings).slice(1)),
      ),
      property(`\\E ${name} \\in 0..1 : ${c.text}`, (bindings) => or(...instances(bindings))),
    ]);
  }
}
