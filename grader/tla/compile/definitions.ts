/**
 * Turns definitions into JavaScript functions, and their uses into calls. Arguments and LET definitions are
 * evaluated when they are needed, as TLC does, or ahead where that cannot be noticed.
 */
import { TlaError } from '../errors.ts';
import { type Core, type CoreOf, type Definition, type Local, partsOf } from '../meaning/core.ts';
import { type Block, type Code, Env, type Mode, type Piece } from './code.ts';
import type { Facts } from './facts.ts';
import { isClosed, Names } from './names.ts';

const SHORT = new Set<Core['kind']>(['literal', 'local', 'variable', 'apply', 'primitive']);
const SHORT_STEPS_MAX = 12;

export abstract class Definitions extends Names {
  /** Of definitions that are remembered by id: one serves both states of a step. */
  readonly #tables = new Map<Definition, string>();

  abstract expr(node: Core, env: Env, mode: Mode, out: Piece[]): Code;

  /** An operator as an argument: a JavaScript function. */
  operator(node: Core, env: Env, mode: Mode, out: Piece[]): string {
    if (node.kind !== 'operator')
      throw new TlaError('meaning', 'an operator is needed here', node.at);
    const { params, body } = node;
    const passesOn = (args: readonly Core[]) =>
      args.length === params.length &&
      args.every((arg, i) => arg.kind === 'local' && arg.local === params[i]);
    if (body.kind === 'primitive' && passesOn(body.args)) return this.constant(body.primitive.run);
    if (body.kind === 'invoke' && passesOn(body.args)) {
      const binding = env.find(body.local);
      if (binding?.kind === 'operator') return binding.js;
      if (binding?.kind === 'expression')
        return this.operator(binding.node, binding.env, mode, out);
    }
    const name = this.name('f');
    const inner: Piece[] = [];
    const block = this.block(inner);
    let around = env;
    const names = params.map((param) => {
      const js = this.name('a');
      around = around.with(param, { kind: 'value', js, type: 'any', block });
      return js;
    });
    const value = this.expr(body, around, mode, inner);
    out.push(`const ${name}=(${names})=>{`, inner, `return ${value.js};};`);
    return name;
  }

  protected call(node: CoreOf<'call'>, env: Env, mode: Mode, out: Piece[]): Code {
    const { definition, args } = node;
    const type = this.typeOf(node);
    if (mode === 'free' && definition.isVariable && args.length === 0)
      return {
        js: `(${this.slot(definition)}??unset("${definition.name}"))`,
        type: 'any',
        simple: false,
      };
    const bound = env.find(definition);
    if (bound?.kind === 'known' && bound.mode === mode) return { js: bound.js, type, simple: true };
    if (bound?.kind === 'home' && bound.kept?.mode === mode) {
      const { js } = bound.kept;
      const first: Piece[] = [];
      const value = this.expr(definition.body, env, mode, first);
      out.push(`if(${js}===undefined){`, first, `${js}=${value.js};}`);
      return { js, type, simple: true };
    }
    if (this.mustInline(definition, args, env)) {
      if (this.analysis.recursive(definition))
        throw new TlaError(
          'meaning',
          `${definition.name} uses itself and primes a parameter, which is not supported`,
          node.at,
        );
      let inner = env;
      definition.params.forEach((param, i) => {
        inner = this.passed(param, args[i] as Core, env, mode, out, inner, definition);
      });
      return this.expr(definition.body, inner, mode, out);
    }
    const { convention, values } = this.given(definition, args, env, mode, out);
    const name = this.#functionOf(definition, convention, env, mode);
    return { js: `${name}(${values})`, type, simple: false };
  }

  /** The arguments of a call, and how each is passed: as a value, lazily, or as an operator. */
  given(
    definition: Definition,
    args: readonly Core[],
    env: Env,
    mode: Mode,
    out: Piece[],
  ): { convention: string; values: string[] } {
    let convention = '';
    const values = definition.params.map((param, i) => {
      const arg = args[i] as Core;
      if (param.arity > 0) {
        convention += 'o';
        return this.operator(arg, env, mode, out);
      }
      if (this.isSafe(arg, env, mode) || this.analysis.isStrict(definition, param)) {
        convention += 'v';
        return this.expr(arg, env, mode, out).js;
      }
      convention += 'l';
      return this.#lazy(arg, env, mode, out);
    });
    return { convention, values };
  }

  #lazy(node: Core, env: Env, mode: Mode, out: Piece[]): string {
    const name = this.name('z');
    const inner: Piece[] = [];
    const { js } = this.expr(node, env, mode, inner);
    out.push(`const ${name}=once(()=>{`, inner, `return ${js};});`);
    return name;
  }

  /** Binds a parameter of something that is put in place. */
  passed(
    param: Local,
    arg: Core,
    env: Env,
    mode: Mode,
    out: Piece[],
    inner: Env,
    definition?: Definition,
  ): Env {
    const primed = definition !== undefined && this.analysis.primedParams(definition).has(param);
    if (param.arity > 0 || (primed && this.#dependsOnState(arg, env)))
      return inner.with(param, { kind: 'expression', node: arg, env });
    const strict = definition === undefined || this.analysis.isStrict(definition, param);
    if (this.isSafe(arg, env, mode) || strict) {
      const code = this.once(this.expr(arg, env, mode, out), out);
      const block = this.block(out);
      return inner.with(param, { kind: 'value', js: code.js, type: code.type, block });
    }
    const js = this.#lazy(arg, env, mode, out);
    return inner.with(param, { kind: 'lazy', js, block: this.block(out) });
  }

  #dependsOnState(node: Core, env: Env): boolean {
    const { now, next, locals } = this.analysis.of(node);
    if (now.size + next.size > 0) return true;
    return [...locals].some((local) => {
      const binding = env.find(local);
      return binding?.kind === 'expression' && this.#dependsOnState(binding.node, binding.env);
    });
  }

  /** Whether a definition cannot be a function of its own here. */
  mustInline(definition: Definition, args: readonly Core[], env: Env): boolean {
    const primed = this.analysis.primedParams(definition);
    if (primed.size > 0)
      for (let i = 0; i < args.length; i++)
        if (primed.has(definition.params[i] as Local) && this.#dependsOnState(args[i] as Core, env))
          return true;
    for (const local of this.analysis.definition(definition).locals)
      if (env.find(local)?.kind === 'expression') return true;
    return false;
  }

  /** Cannot fail and costs nothing. */
  isSafe(node: Core, env: Env, mode: Mode): boolean {
    switch (node.kind) {
      case 'literal':
        return true;
      case 'variable':
        return mode !== 'next' && mode !== 'free';
      case 'local': {
        const binding = env.find(node.local);
        if (binding?.kind === 'expression') return this.isSafe(binding.node, binding.env, mode);
        return binding?.kind === 'value';
      }
      case 'call':
        return env.find(node.definition)?.kind === 'known';
      case 'tuple':
        return node.items.every((item) => this.isSafe(item, env, mode));
      case 'record':
        return node.values.every((value) => this.isSafe(value, env, mode));
      default:
        return false;
    }
  }

  /** The scope around the body of a LET. */
  letEnv(node: CoreOf<'let'>, env: Env, mode: Mode, out: Piece[]): Env {
    const own = new Set(
      node.definitions.filter(
        (definition) =>
          definition.params.length === 0 && !isClosed(this.analysis.definition(definition)),
      ),
    );
    let inner = env;
    const block = this.block(out);
    for (const definition of node.definitions) {
      const facts = this.analysis.definition(definition);
      if (isClosed(facts)) continue;
      const settled = this.#isSettled(facts, inner, mode);
      if (own.has(definition) && settled && this.analysis.demands(node.body, definition)) {
        const { js, type } = this.once(this.expr(definition.body, inner, mode, out), out);
        const known = { kind: 'known', js, type, mode, block: this.block(out) } as const;
        inner = inner.with(definition, known);
      } else if (own.has(definition) && settled && this.#isShort(definition)) {
        // A function for it would be made anew each time that the LET is entered.
        const js = this.name('m');
        out.push(`let ${js};`);
        inner = inner.with(definition, { kind: 'home', block, kept: { js, mode } });
      } else if (
        own.has(definition) ||
        facts.locals.size > 0 ||
        this.analysis.reaches(definition, own)
      )
        inner = inner.with(definition, { kind: 'home', block });
    }
    return inner;
  }

  /** Whether its code may stand wherever it is used: a few steps such as `log[n].term`, with all that they use. */
  #isShort({ body }: Definition): boolean {
    let steps = 0;
    const fits = (node: Core): boolean => {
      if (++steps > SHORT_STEPS_MAX) return false;
      if (this.isConstant(node)) return true;
      if (node.kind === 'call') return node.args.length === 0 && fits(node.definition.body);
      return SHORT.has(node.kind) && partsOf(node).every(({ part }) => fits(part));
    };
    return fits(body);
  }

  /** Whether the value stays the same while the next state is built. */
  #isSettled(facts: Facts, env: Env, mode: Mode): boolean {
    if ((mode === 'next' || mode === 'free') && facts.now.size > 0) return false;
    if ((mode === 'now' || mode === 'ask') && facts.next.size > 0) return false;
    if (facts.impure) return false;
    return [...facts.locals].every((local) => {
      const binding = env.find(local);
      return (
        binding?.kind !== 'expression' ||
        this.#isSettled(this.analysis.of(binding.node), binding.env, mode)
      );
    });
  }

  /** Where the functions of a definition can see all that they use. */
  homeOf(definition: Definition, env: Env): Block {
    let home = this.globals;
    const consider = (block: Block) => {
      if (block.order > home.order) home = block;
    };
    const bound = env.find(definition);
    if (bound?.kind === 'home' || bound?.kind === 'known') consider(bound.block);
    for (const local of this.analysis.definition(definition).locals) {
      const binding = env.find(local);
      if (binding !== undefined && 'block' in binding) consider(binding.block);
    }
    return home;
  }

  /** @param kind of function, which is part of its identity */
  declared(
    definition: Definition,
    kind: string,
    env: Env,
    write: (name: string, home: Block) => Piece[],
  ): string {
    const home = this.homeOf(definition, env);
    let names = home.names.get(definition);
    if (names === undefined) {
      names = new Map();
      home.names.set(definition, names);
    }
    let name = names.get(kind);
    if (name === undefined) {
      name = this.name(`_${definition.name.replace(/\W/g, '')}_`);
      names.set(kind, name);
      const code: Piece[] = [];
      home.functions.push(code);
      code.push(...write(name, home), '\n');
    }
    return name;
  }

  modeFor(definition: Definition, mode: Mode): Mode {
    const { now, next } = this.analysis.definition(definition);
    if (now.size + next.size === 0) return 'now';
    return (mode === 'pair' || mode === 'ask') && next.size === 0 ? 'now' : mode;
  }

  /** The parameters of a function and the scope of its body. */
  parameters(
    definition: Definition,
    convention: string,
    env: Env,
    out: Piece[],
  ): { names: string[]; inner: Env } {
    const block = this.block(out);
    let inner = env;
    const names = definition.params.map((param, i) => {
      const js = this.name('a');
      const how = convention[i];
      inner = inner.with(
        param,
        how === 'v'
          ? { kind: 'value', js, type: 'any', block }
          : { kind: how === 'o' ? 'operator' : 'lazy', js, block },
      );
      return js;
    });
    return { names, inner };
  }

  #functionOf(definition: Definition, convention: string, env: Env, given: Mode): string {
    const mode = this.modeFor(definition, given);
    return this.declared(definition, `${mode}:${convention}`, env, (name, home) => {
      const body: Piece[] = [];
      const around = home === this.globals ? Env.EMPTY : env;
      const { names, inner } = this.parameters(definition, convention, around, body);
      const facts = this.analysis.definition(definition);
      const { js } = this.expr(definition.body, inner, mode, body);
      const isLet = env.find(definition)?.kind === 'home';
      if (home === this.globals && names.length === 0 && this.analysis.isCostly(definition))
        if (facts.next.size === 0 && !facts.impure && (mode === 'now' || mode === 'whole'))
          return this.#remembered(name, definition, mode, body, js);
      if (!isLet || names.length > 0 || !this.#isSettled(facts, env, mode))
        return [`function ${name}(${names}){`, body, `return ${js};}`];
      const memo = this.name('m');
      return [
        `let ${memo};function ${name}(){if(${memo}!==undefined)return ${memo};`,
        body,
        `return ${memo}=${js};}`,
      ];
    });
  }

  /**
   * The function of a definition that a state has one value for. It is remembered by the id of the
   * variable that it reads, if there is only one, and else until the state changes.
   */
  #remembered(
    name: string,
    definition: Definition,
    mode: Mode,
    body: Piece[],
    js: string,
  ): Piece[] {
    const reads = [...this.analysis.definition(definition).now];
    const [only] = reads;
    const isNow = mode === 'now';
    if (reads.length === 1) {
      const id = isNow ? `K?c${only}:-1` : `N[${only}]`;
      const isKnown = this.#tables.has(definition);
      const table = this.#tables.get(definition) ?? this.name('m');
      this.#tables.set(definition, table);
      return [
        isKnown ? '' : `const ${table}=H.remembered();`,
        `function ${name}(){const i=${id};`,
        `if(i>=0){const known=${table}.get(i);if(known!==undefined)return known;}`,
        body,
        `const value=${js};if(i>=0)${table}.set(i,value);return value;}`,
      ];
    }
    const memo = this.name('m');
    const age = isNow ? 'E' : 'W';
    return [
      `let ${memo},${memo}e=-1;function ${name}(){if(${memo}e===${age})return ${memo};`,
      body,
      `${memo}=${js};${memo}e=${age};return ${memo};}`,
    ];
  }
}
