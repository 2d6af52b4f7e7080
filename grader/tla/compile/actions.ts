/**
 * Turns initial predicates and actions into JavaScript that finds every state which makes them true.
 * An action becomes nested statements: what follows a conjunct is written inside of it, and the
 * innermost statement hands over a state.
 *
 * A guard that primes nothing is only counted (`ways.ts`), and the rest runs once.
 */
import { TlaError } from '../errors.ts';
import type { Core, CoreOf, Definition, Local } from '../meaning/core.ts';
import { EQUAL, IN } from '../stdlib/language.ts';
import { type Code, Env, type Mode, type Piece } from './code.ts';
import { Ways } from './ways.ts';

/** For each variable: `-` has no next value yet, `=` has one, `?` may have one. */
type Status = string;

/** Writes what follows, in a situation. */
type Then = (status: Status) => Piece;

export interface Run {
  /** Finds initial states: variables without a prime get their values. */
  readonly init: boolean;
  /** Only asks whether there is a next state. */
  readonly asks: boolean;
}

function joined(a: Status, b: Status): Status {
  return a === b ? a : [...a].map((known, i) => (known === b[i] ? known : '?')).join('');
}

function withStatus(status: Status, index: number, known: string): Status {
  return status.slice(0, index) + known + status.slice(index + 1);
}

export abstract class Actions extends Ways {
  readonly variables: readonly string[];

  constructor(variables: readonly string[], located: boolean) {
    super(located);
    this.variables = variables;
  }

  get unassigned(): Status {
    return '-'.repeat(this.variables.length);
  }

  protected modeOf(run: Run): Mode {
    return run.init ? 'next' : run.asks ? 'ask' : 'now';
  }

  /** Whether values of the state that is being built matter. */
  touches(node: Core, env: Env, run: Run): boolean {
    const { now, next, locals } = this.analysis.of(node);
    if (next.size > 0 || (run.init && now.size > 0)) return true;
    return [...locals].some((local) => {
      const binding = env.find(local);
      if (binding?.kind !== 'expression') return false;
      const inner = this.analysis.of(binding.node);
      return inner.now.size > 0 || this.touches(binding.node, binding.env, run);
    });
  }

  act(node: Core, env: Env, status: Status, run: Run, then: Then): Piece {
    // Once every variable has a value, the rest is only asked.
    if (!/[-?]/.test(status)) return this.#test(node, env, status, run, then);
    if (!this.touches(node, env, run)) return this.#guard(node, env, status, run, then);
    switch (node.kind) {
      case 'and': {
        const from = (i: number, known: Status): Piece => {
          const item = node.items[i];
          return item === undefined
            ? then(known)
            : this.act(item, env, known, run, (after) => from(i + 1, after));
        };
        return from(0, status);
      }
      case 'or': {
        const rest = this.#shared(run, then);
        const ways = node.items.map((item) => [
          '{',
          this.act(item, env, status, run, rest.go),
          '}',
        ]);
        return [rest.written(), ways];
      }
      case 'if':
        return this.#either(
          [{ test: node.test, value: node.whenTrue }],
          node.whenFalse,
          env,
          status,
          run,
          then,
        );
      case 'case':
        return this.#either(node.arms, node.other, env, status, run, then);
      case 'implies': {
        const rest = this.#shared(run, then);
        const out: Piece[] = [];
        const test = this.truth(node.left, env, this.modeOf(run), out);
        const right = this.act(node.right, env, status, run, rest.go);
        const code = [out, `if(${test}){`, right, '}else{', rest.go(status), '}'];
        return ['{', rest.written(), code, '}'];
      }
      case 'let': {
        const out: Piece[] = [];
        const inner = this.letEnv(node, env, this.modeOf(run), out);
        return ['{', out, this.act(node.body, inner, status, run, then), '}'];
      }
      case 'quantifier':
        return node.all
          ? this.#all(node, env, status, run, then)
          : this.#some(node, env, status, run, then);
      case 'call':
        return this.#expanded(node, env, status, run, then);
      case 'local': {
        const binding = env.find(node.local);
        if (binding?.kind !== 'expression') break;
        return this.act(binding.node, binding.env, status, run, then);
      }
      case 'invoke': {
        const binding = env.find(node.local);
        if (binding?.kind !== 'expression' || binding.node.kind !== 'operator') break;
        const out: Piece[] = [];
        const { params, body } = binding.node;
        const inner = this.#bound(params, node.args, env, run, out, binding.env);
        return ['{', out, this.act(body, inner, status, run, then), '}'];
      }
      case 'apply':
        return this.#applied(node, env, status, run, then);
      case 'primitive':
        if (node.primitive === EQUAL || node.primitive === IN)
          return this.#assigned(node, env, status, run, then);
        break;
      case 'unchanged':
        if (!run.init) return this.#unchanged(node.body, env, status, run, then);
        break;
      case 'box': {
        const rest = this.#shared(run, then);
        const change = this.act(node.action, env, status, run, rest.go);
        const stay = this.#unchanged(node.subscript, env, status, run, rest.go);
        return [rest.written(), '{', change, '}{', stay, '}'];
      }
      case 'angle':
        return this.act(node.action, env, status, run, (after) => {
          const out: Piece[] = [];
          const same = this.unchanged(node.subscript, env, this.modeOf(run), out);
          return [out, `if(!${same}){`, then(after), '}'];
        });
      case 'compose':
        return this.#composed(node as CoreOf<'compose'>, env, status, run, then);
      default:
        break;
    }
    return this.#test(node, env, status, run, then);
  }

  #test(node: Core, env: Env, status: Status, run: Run, then: Then): Piece {
    const out: Piece[] = [];
    const test = this.truth(node, env, this.modeOf(run), out);
    return ['{', out, `if(${test}){`, then(status), '}}'];
  }

  /** A continuation that several places lead to: a function, unless there is one place or little to do. */
  #shared(run: Run, then: Then): { go: Then; written: () => Piece } {
    const places: { readonly status: Status; readonly piece: Piece[] }[] = [];
    const code: Piece[] = [];
    return {
      go: (status) => {
        const piece: Piece[] = [];
        places.push({ status, piece });
        return piece;
      },
      written: () => {
        const [first, ...others] = places;
        if (first === undefined) return code;
        if (others.length === 0) {
          first.piece.push(then(first.status));
          return code;
        }
        const status = others.reduce((known, other) => joined(known, other.status), first.status);
        const name = this.name('g');
        code.push(`const ${name}=()=>{`, then(status), run.asks ? 'return false;};' : '};');
        for (const { piece } of places)
          piece.push(run.asks ? `if(${name}())return true;` : `${name}();`);
        return code;
      },
    };
  }

  #either(
    arms: readonly { readonly test: Core; readonly value: Core }[],
    other: Core | undefined,
    env: Env,
    status: Status,
    run: Run,
    then: Then,
  ): Piece {
    const rest = this.#shared(run, then);
    const from = (i: number): Piece => {
      const arm = arms[i];
      if (arm === undefined)
        return other === undefined ? 'noCase();' : this.act(other, env, status, run, rest.go);
      const out: Piece[] = [];
      const test = this.truth(arm.test, env, this.modeOf(run), out);
      const yes = this.act(arm.value, env, status, run, rest.go);
      return [out, `if(${test}){`, yes, '}else{', from(i + 1), '}'];
    };
    const code = from(0);
    return ['{', rest.written(), code, '}'];
  }

  #some(node: CoreOf<'quantifier'>, env: Env, status: Status, run: Run, then: Then): Piece {
    const out: Piece[] = [];
    const body: Piece[] = [];
    const [loops, inner] = this.loops(node.binders, env, this.modeOf(run), out, body);
    body.push(this.act(node.body, inner, status, run, then));
    return ['{', out, loops, '}'];
  }

  /** Every element in turn has to be made true. */
  #all(node: CoreOf<'quantifier'>, env: Env, status: Status, run: Run, then: Then): Piece {
    const [binder, ...others] = node.binders;
    if (binder === undefined || others.length > 0 || !('name' in binder.pattern))
      return this.#test(node, env, status, run, then);
    const out: Piece[] = [];
    const set = this.expr(binder.set, env, this.modeOf(run), out);
    const [list, step, at, item] = ['l', 'g', 'i', 'x'].map((prefix) => this.name(prefix));
    const { next, now } = this.analysis.of(node.body);
    const changed = run.init ? now : next;
    const open = [...status]
      .map((known, i) => (changed.has(i) && known !== '=' ? '?' : known))
      .join('');
    const inner: Piece[] = [];
    const block = this.block(inner);
    const around = env.with(binder.pattern, {
      ...{ kind: 'value', js: item as string, type: 'any', block },
    });
    const go = run.asks ? `if(${step}(${at}+1))return true;` : `${step}(${at}+1);`;
    inner.push(this.act(node.body, around, open, run, () => go));
    return [
      ...['{', out, `const ${list}=[...each(${set.js})];const ${step}=(${at})=>{`],
      ...[`if(${at}===${list}.length){`, then(open), `}else{const ${item}=${list}[${at}];`],
      ...[inner, run.asks ? '}return false;};' : '}};'],
      run.asks ? `if(${step}(0))return true;}` : `${step}(0);}`,
    ];
  }

  #bound(
    params: readonly Local[],
    args: readonly Core[],
    env: Env,
    run: Run,
    out: Piece[],
    around: Env,
    definition?: Definition,
  ): Env {
    let inner = around;
    params.forEach((param, i) => {
      const arg = args[i] as Core;
      // An argument that is about the next state, or that the action may give a value, stays as it is.
      const stays = this.touches(arg, env, run) || this.#variable(arg, env) !== undefined;
      inner = stays
        ? inner.with(param, { kind: 'expression', node: arg, env })
        : this.passed(param, arg, env, this.modeOf(run), out, inner, definition);
    });
    return inner;
  }

  #expanded(node: CoreOf<'call'>, env: Env, status: Status, run: Run, then: Then): Piece {
    const { definition, args } = node;
    if (this.analysis.recursive(definition))
      return this.#recursiveAction(node, env, status, run, then);
    const out: Piece[] = [];
    const inner = this.#bound(definition.params, args, env, run, out, env, definition);
    return ['{', out, this.act(definition.body, inner, status, run, then), '}'];
  }

  /** An action that uses itself is a function. It gets what follows, and looks which variables have values. */
  #recursiveAction(node: CoreOf<'call'>, env: Env, status: Status, run: Run, then: Then): Piece {
    const { definition, args } = node;
    if (this.mustInline(definition, args, env))
      throw new TlaError(
        'meaning',
        `${definition.name} uses itself and primes a parameter, which is not supported`,
        node.at,
      );
    const { now, next } = this.analysis.definition(definition);
    const changed = run.init ? now : next;
    const opened = (before: Status) =>
      [...before].map((known, i) => (changed.has(i) ? '?' : known)).join('');
    const mode = this.modeOf(run);
    const out: Piece[] = [];
    const { convention, values } = this.given(definition, args, env, mode, out);
    const kind = `act:${mode}:${convention}`;
    const name = this.declared(definition, kind, env, (called, home) => {
      const body: Piece[] = [];
      const around = home === this.globals ? Env.EMPTY : env;
      const { names, inner } = this.parameters(definition, convention, around, body);
      const go = this.name('g');
      const ends = run.asks ? `if(${go}())return true;` : `${go}();`;
      const all = opened('='.repeat(this.variables.length));
      body.push(this.act(definition.body, inner, all, run, () => ends));
      return [`function ${called}(${[...names, go]}){`, body, run.asks ? 'return false;}' : '}'];
    });
    const rest = this.name('g');
    const after = then(opened(status));
    const call = `${name}(${[...values, rest]})`;
    return run.asks
      ? ['{', out, `const ${rest}=()=>{`, after, `return false;};if(${call})return true;}`]
      : ['{', out, `const ${rest}=()=>{`, after, `};${call};}`];
  }

  /** `f[x]` where f is defined by an action for each x. */
  #applied(node: CoreOf<'apply'>, env: Env, status: Status, run: Run, then: Then): Piece {
    const rule = node.of.kind === 'call' ? node.of.definition.body : node.of;
    if (rule.kind !== 'function' || rule.self !== undefined || !('name' in rule.binder.pattern))
      return this.#test(node, env, status, run, then);
    const out: Piece[] = [];
    const inner = this.#bound([rule.binder.pattern], [node.argument], env, run, out, env);
    return ['{', out, this.act(rule.body, inner, status, run, then), '}'];
  }

  /** The state variable that an expression is, through names for it. */
  #variable(node: Core, env: Env): number | undefined {
    if (node.kind === 'variable') return node.index;
    if (node.kind === 'call' && node.args.length === 0)
      return this.#variable(node.definition.body, env);
    if (node.kind !== 'local') return undefined;
    const binding = env.find(node.local);
    return binding?.kind === 'expression' ? this.#variable(binding.node, binding.env) : undefined;
  }

  /** The variable whose value in the new state an expression stands for. */
  #target(node: Core, env: Env, run: Run): number | undefined {
    if (run.init) return this.#variable(node, env);
    if (node.kind === 'prime') return this.#variable(node.body, env);
    if (node.kind !== 'local') return undefined;
    const binding = env.find(node.local);
    return binding?.kind === 'expression'
      ? this.#target(binding.node, binding.env, run)
      : undefined;
  }

  /** `x' = e` and `x' \in S` give x a value, or ask when it has one. */
  #assigned(node: CoreOf<'primitive'>, env: Env, status: Status, run: Run, then: Then): Piece {
    const [left, right] = node.args as [Core, Core];
    const slot = left.kind === 'prime' && run.asks ? this.#slotOf(left.body, env) : undefined;
    if (slot !== undefined) {
      const out: Piece[] = [];
      const value = this.once(this.expr(right, env, 'ask', out), out).js;
      return ['{', out, this.#filled(slot, value, node.primitive === IN, status, run, then), '}'];
    }
    const index = this.#target(left, env, run);
    if (index === undefined || status[index] === '=')
      return this.#test(node, env, status, run, then);
    const mode = this.modeOf(run);
    const out: Piece[] = [];
    const value = this.expr(right, env, mode, out);
    const variable = `n${index}`;
    const after = withStatus(status, index, '=');
    const give = (rest: Piece): Piece =>
      node.primitive === EQUAL
        ? [`${variable}=${value.js};`, rest, `${variable}=undefined;`]
        : [this.loop(variable, value.js), rest, `}${variable}=undefined;`];
    if (status[index] === '-') return ['{', out, give(then(after)), '}'];
    const rest = this.#shared(run, then);
    const known = this.once(value, out).js;
    const holds =
      node.primitive === EQUAL ? `equal(${variable},${known})` : `asSet(${known}).has(${variable})`;
    const code = [
      `if(${variable}===undefined){`,
      node.primitive === EQUAL
        ? [`${variable}=${known};`, rest.go(after), `${variable}=undefined;`]
        : [this.loop(variable, known), rest.go(after), `}${variable}=undefined;`],
      `}else if(${holds}){`,
      rest.go(after),
      '}',
    ];
    return ['{', out, rest.written(), code, '}'];
  }

  /** The variable of an instance that an expression stands in for, below ENABLED. */
  #slotOf(node: Core, env: Env): string | undefined {
    if (node.kind === 'call' && node.definition.isVariable && node.args.length === 0)
      return this.#variable(node, env) === undefined ? this.slot(node.definition) : undefined;
    if (node.kind !== 'local') return undefined;
    const binding = env.find(node.local);
    return binding?.kind === 'expression' ? this.#slotOf(binding.node, binding.env) : undefined;
  }

  /** Gives such a variable a value, or compares it when it has one. */
  #filled(
    slot: string,
    value: string,
    isSet: boolean,
    status: Status,
    run: Run,
    then: Then,
  ): Piece {
    const rest = this.#shared(run, then);
    const code = [
      `if(${slot}===undefined){`,
      isSet ? this.loop(slot, value) : `${slot}=${value};{`,
      rest.go(status),
      `}${slot}=undefined;}else if(${isSet ? `asSet(${value}).has(${slot})` : `equal(${slot},${value})`}){`,
      rest.go(status),
      '}',
    ];
    return [rest.written(), code];
  }

  #unchanged(node: Core, env: Env, status: Status, run: Run, then: Then): Piece {
    const slot = run.asks ? this.#slotOf(node, env) : undefined;
    if (slot !== undefined) {
      const out: Piece[] = [];
      const value = this.once(this.expr(node, env, 'ask', out), out).js;
      return ['{', out, this.#filled(slot, value, false, status, run, then), '}'];
    }
    const index = this.#variable(node, env);
    if (index !== undefined) {
      const variable = `n${index}`;
      const after = withStatus(status, index, '=');
      if (status[index] === '-')
        return [`${variable}=v${index};`, then(after), `${variable}=undefined;`];
      if (status[index] === '=') return [`if(equal(${variable},v${index})){`, then(status), '}'];
      const rest = this.#shared(run, then);
      const code = [
        ...[`if(${variable}===undefined){${variable}=v${index};`, rest.go(after)],
        ...[`${variable}=undefined;}else if(equal(${variable},v${index})){`, rest.go(after), '}'],
      ];
      return ['{', rest.written(), code, '}'];
    }
    if (node.kind === 'tuple') {
      const from = (i: number, known: Status): Piece => {
        const item = node.items[i];
        return item === undefined
          ? then(known)
          : this.#unchanged(item, env, known, run, (after) => from(i + 1, after));
      };
      return from(0, status);
    }
    if (node.kind === 'call' && node.args.length === 0)
      return this.#unchanged(node.definition.body, env, status, run, then);
    if (node.kind === 'local') {
      const binding = env.find(node.local);
      if (binding?.kind === 'expression')
        return this.#unchanged(binding.node, binding.env, status, run, then);
    }
    const out: Piece[] = [];
    const same = this.unchanged(node, env, this.modeOf(run), out);
    return ['{', out, `if(${same}){`, then(status), '}}'];
  }

  /** `A \cdot B`: a step of A to a state that is not kept, then a step of B. */
  #composed(node: CoreOf<'compose'>, env: Env, status: Status, run: Run, then: Then): Piece {
    if (status !== this.unassigned || run.init)
      throw new TlaError('meaning', '\\cdot has to stand before other primed variables', node.at);
    const all = this.variables.map((_, i) => i);
    const [list, state, before] = ['l', 's', 's'].map((prefix) => this.name(prefix));
    const whole = '='.repeat(this.variables.length);
    const load = (from: string | undefined) =>
      `${all.map((i) => `v${i}=${from}[${i}];`).join('')}K=${from === before};E++;`;
    const first = this.act(node.left, env, status, { ...run, asks: false }, (after) => [
      this.complete(after, node.at),
      `${list}.push([${all.map((i) => `n${i}`)}]);`,
    ]);
    const second = this.act(node.right, env, status, run, (after) => [
      this.complete(after, node.at),
      ...[load(before), then(whole), load(state)],
    ]);
    return [
      ...['{', `const ${list}=[];`, first, `extra(${list}.length);`],
      ...[`const ${before}=[${all.map((i) => `v${i}`)}];`],
      ...[`for(const ${state} of ${list}){${load(state)}`, second, load(before), '}}'],
    ];
  }

  /** Code that fails unless every variable has a value. */
  complete(status: Status, at: Core['at']): string {
    if (!/[-?]/.test(status)) return '';
    const missing = this.variables.filter((_, i) => status[i] === '-');
    if (missing.length > 0) return `incomplete(${JSON.stringify(missing)},${this.constant(at)});`;
    const open = this.variables.flatMap((name, i) =>
      status[i] === '?'
        ? [`if(n${i}===undefined)incomplete(["${name}"],${this.constant(at)});`]
        : [],
    );
    return open.join('');
  }

  protected override enabled(node: CoreOf<'enabled'>, env: Env, mode: Mode, out: Piece[]): Code {
    const js = this.name('t');
    const run: Run = { init: false, asks: true };
    const body = this.act(node.body, env, this.unassigned, run, () => 'return true;');
    // The states around it stay as they are. After a prime, the next state is the one to start from.
    const later = mode === 'next' || mode === 'whole' || mode === 'free';
    const saved = this.name('s');
    out.push(`const ${saved}=${later ? 'advance' : 'suspend'}();`);
    out.push(`const ${js}=(()=>{`, body, `return false;})();resume(${saved});`);
    return { js, type: 'boolean', simple: true };
  }

  /** A formula that is not about the new state. */
  #guard(node: Core, env: Env, status: Status, run: Run, then: Then): Piece {
    const out: Piece[] = [];
    const mode = this.modeOf(run);
    if (!this.canBranch(node)) {
      if (node.kind === 'literal' && node.value === true) return then(status);
      return ['{', out, `if(${this.truth(node, env, mode, out)}){`, then(status), '}}'];
    }
    const ways = this.name('w');
    const js = this.ways(node, env, mode, out);
    if (run.asks) return ['{', out, `if(${js}>0){`, then(status), '}}'];
    const before = this.name('m');
    return [
      ...['{', out, `const ${ways}=${js};if(${ways}>0){const ${before}=times;times*=${ways};`],
      ...[then(status), `times=${before};}}`],
    ];
  }
}
