/** Writes one JavaScript program for a model, with everything that a search calls. */
import { TlaError } from '../errors.ts';
import { type Binder, type Core, type Definition, localsOf } from '../meaning/core.ts';
import type { Place } from '../source.ts';
import { format } from '../values/format.ts';
import type { Value } from '../values/value.ts';
import { Actions, type Run } from './actions.ts';
import { Env, type Mode, type Piece, textOf } from './code.ts';
import { type Effects, effectsOf, guardOf } from './effects.ts';
import { isClosed } from './names.ts';
import { RUNTIME } from './runtime.ts';

/** A formula about one state, or about two that follow each other. */
export interface Predicate {
  readonly name: string;
  readonly at: Place;
  /** The variables that it reads; undefined when it depends on more, or is about a step. */
  readonly reads: readonly number[] | undefined;
  readonly holds: () => boolean;
}

/** A part of the next-state relation, with fixed arguments. */
export interface Action {
  /** Its place among all actions. */
  readonly index: number;
  readonly name: string;
  readonly at: Place;
  /** What its parameters are, as people read them. */
  readonly args: readonly string[];
  readonly effects: Effects;
  /** What has to be true of the current state first of all. */
  readonly guard: { readonly variable: number; readonly holds: () => boolean } | undefined;
  /** Hands over each successor. */
  readonly run: () => void;
}

/** A part of a temporal formula, with constants in place of what quantifiers bind. */
export type Formula =
  | { readonly kind: 'state' | 'action'; readonly holds: () => boolean; readonly name: string }
  | { readonly kind: 'constant'; readonly value: boolean }
  | { readonly kind: 'not' | 'always' | 'eventually'; readonly body: Formula }
  | { readonly kind: 'and' | 'or'; readonly items: readonly Formula[] }
  | {
      readonly kind: 'fair';
      readonly strong: boolean;
      readonly enabled: Formula;
      readonly taken: Formula;
    };

/** What the program reaches of the search. */
export interface Host {
  readonly value: (id: number) => Value;
  /** The state that is handed over, as ids. */
  readonly next: Int32Array;
  readonly id: (value: Value) => number;
  /** A state was found, in so many ways. */
  found(times: number): void;
  /** A new table of values by ids. */
  remembered(): { get(id: number): Value | undefined; set(id: number, value: Value): void };
  /** States on the way that are only counted. */
  readonly extra: (count: number) => void;
}

export interface Program {
  /** Makes a stored state the current one. */
  load(ids: Int32Array): void;
  /** Makes it the next one. */
  loadNext(ids: Int32Array): void;
  clearNext(): void;
  init(): void;
  readonly actions: readonly Action[];
  readonly predicates: ReadonlyMap<Core, Predicate>;
  formulas(): ReadonlyMap<Core, Formula>;
  readonly expressions: ReadonlyMap<Core, () => Value>;
  readonly source: string;
}

export interface Parts {
  readonly variables: readonly string[];
  readonly init: readonly Core[];
  readonly next: Core | undefined;
  /** About the next state, when it is whole. */
  readonly states: readonly { readonly name: string; readonly node: Core }[];
  /** About the current and the next state. */
  readonly steps: readonly { readonly name: string; readonly node: Core }[];
  readonly temporal: readonly Core[];
  /** About no state, or the next one. */
  readonly values: readonly Core[];
  /** The values are about the current and the next state instead. */
  readonly areValuesOfSteps?: boolean;
}

/** For a program of values alone. */
export const NO_PARTS = { init: [], next: undefined, states: [], steps: [], temporal: [] } as const;

interface Leaf {
  readonly definition: Definition | undefined;
  readonly at: Place;
  readonly node: Core;
  readonly env: Env;
  readonly binders: readonly { readonly binder: Binder; readonly js: string; readonly env: Env }[];
  readonly shown: readonly string[];
}

const TOP: Run = { init: false, asks: false };

class Writer extends Actions {
  /** Statements that are made before anything is evaluated. */
  readonly #leaves: Leaf[] = [];

  write(parts: Parts): string {
    const all = this.variables.map((_, i) => i);
    const each = (text: (i: number) => string) => all.map(text).join('');
    const functions: Piece[] = [];
    functions.push(this.#init(parts.init), this.#next(parts.next));
    functions.push('const predicates=[];const formulas=[];const expressions=[];');
    for (const { node } of parts.states) functions.push(this.#predicate(node, 'whole'));
    for (const { node } of parts.steps) functions.push(this.#predicate(node, 'pair'));
    for (const node of parts.temporal) {
      const out: Piece[] = [];
      const js = this.formula(node, Env.EMPTY, out);
      functions.push('formulas.push(()=>{', out, `return ${js};});\n`);
    }
    for (const node of parts.values) {
      const out: Piece[] = [];
      const { js } = this.expr(node, Env.EMPTY, parts.areValuesOfSteps ? 'pair' : 'whole', out);
      functions.push('expressions.push(()=>{', out, `return ${js};});\n`);
    }
    return textOf([
      `'use strict';const {${Object.keys(RUNTIME)}}=R;const {value:V,next:N,id,extra}=H;\n`,
      ...['var times=1,K=false,E=0,W=0;', each((i) => `var v${i},c${i}=-1,n${i};`), '\n'],
      `function emit(){${each((i) => `N[${i}]=n${i}===v${i}&&c${i}>=0?c${i}:id(n${i});`)}W++;H.found(times);}\n`,
      `function unset(i){fail((X[i]??i)+"' is needed before the action gives it a value");}\n`,
      `function incomplete(names,at){throw B(names,at);}\n`,
      `function load(r){${each((i) => `c${i}=r[${i}];v${i}=V(c${i});`)}K=true;E++;}\n`,
      `function loadNext(r){${each((i) => `n${i}=V(N[${i}]=r[${i}]);`)}W++;}\n`,
      `function clearNext(){${each((i) => `n${i}=undefined;`)}}\n`,
      `function suspend(){const s=[${all.map((i) => `n${i}`)}];clearNext();clearSlots();return [s];}\n`,
      `function advance(){const s=[${all.map((i) => `n${i}`)}];const t=[K,${all.map((i) => `v${i}`)}];K=false;E++;`,
      `${each((i) => `v${i}=n${i};`)}clearNext();clearSlots();return [s,t];}\n`,
      `function resume([s,t]){${each((i) => `n${i}=s[${i}];`)}if(t){${each((i) => `v${i}=t[${i + 1}];`)}K=t[0];E++;}}\n`,
      this.globals.functions,
      functions,
      `function clearSlots(){${[...this.slots.values()].map((slot) => `${slot}=undefined;`).join('')}}\n`,
      `return {load,loadNext,clearNext,init,actions,predicates,formulas,expressions};`,
    ]);
  }

  #init(nodes: readonly Core[]): Piece {
    const run: Run = { init: true, asks: false };
    const at = nodes[0]?.at;
    const from = (i: number, status: string): Piece => {
      const node = nodes[i];
      if (node !== undefined)
        return this.act(node, Env.EMPTY, status, run, (after) => from(i + 1, after));
      return [at === undefined ? '' : this.complete(status, at), 'emit();'];
    };
    const set = this.variables.map((_, i) => `c${i}=-1;v${i}=undefined;`).join('');
    return [`function init(){${set}`, nodes.length === 0 ? '' : from(0, this.unassigned), '}\n'];
  }

  // --- actions

  #next(node: Core | undefined): Piece {
    if (node === undefined) return 'function actions(){}\n';
    this.#split({
      definition: undefined,
      at: node.at,
      node,
      env: Env.EMPTY,
      binders: [],
      shown: [],
    });
    const functions: Piece[] = [];
    const adding: Piece[] = [];
    for (const leaf of this.#leaves) {
      const name = this.name('action');
      const params = leaf.binders.map(({ js }) => js);
      const body = this.act(leaf.node, leaf.env, this.unassigned, TOP, (status) => [
        this.complete(status, leaf.at),
        'emit();',
      ]);
      functions.push(`function ${name}(${params}){`, body, '}\n');
      const effects = effectsOf(leaf.node, leaf.env, this.analysis);
      const info = this.constant({
        name: leaf.definition?.name ?? 'Next',
        at: leaf.at,
        effects,
      });
      const guard = this.#guardOf(leaf, params, functions);
      const loops: Piece[] = [];
      const ends: string[] = [];
      for (const { binder, js, env } of leaf.binders) {
        const out: Piece[] = [];
        const set = this.expr(binder.set, env, 'now', out);
        loops.push(out, `for(const ${js} of each(${set.js})){`);
        ends.push('}');
      }
      adding.push(
        '{',
        loops,
        `add(${info},[${leaf.shown}],${name}.bind(${['null', ...params]}),${guard});`,
        ends,
        '}',
      );
    }
    return [functions, 'function actions(add){', adding, '}\n'];
  }

  /** Code that makes the `guard` of an action. */
  #guardOf({ node, env }: Leaf, params: readonly string[], functions: Piece[]): string {
    const guard = guardOf(node, env, this.analysis);
    if (guard === undefined) return 'undefined';
    const name = this.name('guard');
    const out: Piece[] = [];
    const holds = this.truth(guard.node, env, 'now', out);
    functions.push(`function ${name}(${params}){`, out, `return ${holds};}\n`);
    return `{variable:${guard.variable},holds:${name}.bind(${['null', ...params]})}`;
  }

  /** Takes the next-state relation apart, so that each step can be named and its effects be known. */
  #split(leaf: Leaf): void {
    const { node, env, binders } = leaf;
    switch (node.kind) {
      case 'or':
        for (const item of node.items) this.#split({ ...leaf, node: item, at: item.at });
        return;
      case 'quantifier': {
        const closed = node.binders.every(({ pattern, set }) => {
          const { now, next, impure, locals } = this.analysis.of(set);
          const fixed = [...locals].every((local) => env.find(local)?.kind === 'value');
          return 'name' in pattern && now.size + next.size === 0 && !impure && fixed;
        });
        if (node.all || !closed || binders.length > 3) break;
        let inner = env;
        const more = node.binders.map((binder) => {
          const js = this.name('p');
          const before = env;
          const [local] = localsOf(binder.pattern);
          if (local !== undefined)
            inner = inner.with(local, { kind: 'value', js, type: 'any', block: this.globals });
          return { binder, js, env: before };
        });
        this.#split({ ...leaf, node: node.body, env: inner, binders: [...binders, ...more] });
        return;
      }
      case 'call': {
        const { definition, args } = node;
        const plain = args.every((arg) => this.#isFixed(arg, env));
        if (!plain || this.analysis.recursive(definition)) break;
        let inner = env;
        const shown = args.map((arg, i) => {
          const out: Piece[] = [];
          const code = this.expr(arg, env, 'now', out);
          inner = inner.with(definition.params[i] as Definition['params'][number], {
            ...{ kind: 'expression', node: arg, env },
          });
          return code.js;
        });
        this.#split({
          ...leaf,
          definition,
          at: definition.at,
          node: definition.body,
          env: inner,
          shown,
        });
        return;
      }
      default:
        break;
    }
    this.#leaves.push(leaf);
  }

  /** An argument that is the same in all states. */
  #isFixed(node: Core, env: Env): boolean {
    if (node.kind === 'operator') return false;
    if (node.kind !== 'local') return node.kind === 'literal' || isClosed(this.analysis.of(node));
    const binding = env.find(node.local);
    if (binding?.kind === 'expression') return this.#isFixed(binding.node, binding.env);
    return binding?.kind === 'value';
  }

  // --- formulas

  #predicate(node: Core, mode: Mode): Piece {
    const out: Piece[] = [];
    const js = this.truth(node, Env.EMPTY, mode, out);
    return ['predicates.push(()=>{', out, `return ${js};});\n`];
  }

  /** Code that makes a `Formula`. */
  formula(node: Core, env: Env, out: Piece[]): string {
    const facts = this.analysis.of(node);
    if (!facts.temporal) return this.#atom(node, env, out);
    const go = (part: Core) => this.formula(part, env, out);
    const not = (js: string) => `{kind:'not',body:${js}}`;
    const list = (kind: string, items: readonly string[]) => `{kind:'${kind}',items:[${items}]}`;
    switch (node.kind) {
      case 'and':
      case 'or':
        return list(node.kind, node.items.map(go));
      case 'not':
        return not(go(node.body));
      case 'implies':
        return list('or', [not(go(node.left)), go(node.right)]);
      case 'equivalent': {
        const [left, right] = [go(node.left), go(node.right)];
        const both = list('and', [left, right]);
        return list('or', [both, list('and', [not(left), not(right)])]);
      }
      case 'always':
      case 'eventually':
        return `{kind:'${node.kind}',body:${go(node.body)}}`;
      case 'leadsTo': {
        const later = `{kind:'eventually',body:${go(node.right)}}`;
        return `{kind:'always',body:${list('or', [not(go(node.left)), later])}}`;
      }
      case 'fair': {
        const { at, strong, action, subscript } = node;
        const step: Core = { kind: 'angle', action, subscript, at };
        const enabled: Core = { kind: 'enabled', body: step, at };
        return `{kind:'fair',strong:${strong},enabled:${this.#atom(enabled, env, out)},taken:${this.#atom(step, env, out)}}`;
      }
      case 'quantifier': {
        const js = this.name('t');
        const body: Piece[] = [];
        const [loops, inner] = this.loops(node.binders, env, 'now', out, body);
        const item = this.formula(node.body, inner, body);
        body.push(`${js}.push(${item});`);
        out.push(`const ${js}=[];`, loops);
        return `{kind:'${node.all ? 'and' : 'or'}',items:${js}}`;
      }
      case 'if': {
        const out2: Piece[] = [];
        const test = this.#atom(node.test, env, out);
        const [then, otherwise] = [go(node.whenTrue), go(node.whenFalse)];
        out.push(out2);
        return list('and', [list('or', [not(test), then]), list('or', [test, otherwise])]);
      }
      case 'let':
        return this.formula(node.body, this.letEnv(node, env, 'now', out), out);
      case 'call': {
        let inner = env;
        node.definition.params.forEach((param, i) => {
          inner = inner.with(param, { kind: 'expression', node: node.args[i] as Core, env });
        });
        return this.formula(node.definition.body, inner, out);
      }
      case 'local': {
        const binding = env.find(node.local);
        if (binding?.kind === 'expression') return this.formula(binding.node, binding.env, out);
        break;
      }
      default:
        break;
    }
    throw new TlaError('meaning', 'this temporal formula cannot be checked', node.at);
  }

  #atom(node: Core, env: Env, out: Piece[]): string {
    const js = this.name('h');
    const body: Piece[] = [];
    const value = this.truth(node, env, 'pair', body);
    out.push(`const ${js}=()=>{`, body, `return ${value};};`);
    const isStep = this.touches(node, env, TOP);
    return `{kind:'${isStep ? 'action' : 'state'}',holds:${js}}`;
  }
}

type Add = (
  info: { readonly name: string; readonly at: Place; readonly effects: Effects },
  args: readonly Value[],
  run: () => void,
  guard: Action['guard'],
) => void;

interface Compiled {
  load: Program['load'];
  loadNext: Program['loadNext'];
  clearNext: Program['clearNext'];
  init: Program['init'];
  actions(add: Add): void;
  predicates: (() => boolean)[];
  formulas: (() => Formula)[];
  expressions: (() => Value)[];
}

/** @param located every step notes its place, which is slow: to find out where an error happened */
export function compile(parts: Parts, host: Host, located = false): Program {
  const writer = new Writer(parts.variables, located);
  const source = writer.write(parts);
  const incomplete = (names: readonly string[], at: Place) =>
    new TlaError(
      'evaluation',
      `${names.join(' and ')} ${names.length === 1 ? 'has' : 'have'} no value in the new state: the action has to say what happens to every variable, if only UNCHANGED ${names[0]}`,
      at,
    );
  const make = new Function('R', 'C', 'H', 'X', 'B', source) as (
    runtime: typeof RUNTIME,
    constants: readonly unknown[],
    host: Host,
    names: readonly string[],
    incomplete: unknown,
  ) => Compiled;
  const made = make(RUNTIME, writer.constants, host, parts.variables, incomplete);
  const actions: Action[] = [];
  made.actions(({ name, at, effects }, args, run, guard) => {
    // With a spread, V8 would give each action a shape of its own.
    actions.push({ name, at, effects, index: actions.length, args: args.map(format), run, guard });
  });
  const predicates = new Map<Core, Predicate>();
  [...parts.states, ...parts.steps].forEach(({ name, node }, i) => {
    const { now, next, impure } = writer.analysis.of(node);
    const reads =
      impure || next.size > 0 || i >= parts.states.length
        ? undefined
        : [...now].sort((a, b) => a - b);
    predicates.set(node, { name, at: node.at, reads, holds: made.predicates[i] as () => boolean });
  });
  const { load, loadNext, clearNext, init } = made;
  return {
    ...{ load, loadNext, clearNext, init, actions, predicates, source },
    formulas() {
      return new Map(
        parts.temporal.map((node, i) => [node, (made.formulas[i] as () => Formula)()]),
      );
    },
    expressions: new Map(parts.values.map((node, i) => [node, made.expressions[i] as () => Value])),
  };
}
