/**
 * Compiles initial predicates and actions to JavaScript that enumerates the states satisfying them.
 * The code is in continuation-passing style: each conjunct encloses the code of those after it, and
 * the innermost statement emits a state.
 */

import { TlaError } from '../errors.ts';
import type { Core, CoreOf, Definition, Local } from '../semantic/core.ts';
import { EQUAL, IN } from '../stdlib/language.ts';
import type { Analysis } from './analysis.ts';
import type { AssignmentCompiler } from './assignments.ts';
import type { BindingCompiler } from './bindings.ts';
import { Env, type Fragment, type JsExpression, type Mode } from './code.ts';
import {
  type ActionContext,
  type AssignmentStatus,
  type Continuation,
  modeOf,
  shareContinuation,
} from './continuations.ts';
import type { DefinitionCompiler } from './definitions.ts';
import type { Emitter } from './emitter.ts';
import type { ExpressionCompiler } from './expressions.ts';
import type { EnabledCompiler } from './interfaces.ts';
import type { MultiplicityCompiler } from './multiplicity.ts';
import { variableOf } from './variables.ts';

interface Setup {
  readonly emitter: Emitter;
  readonly analysis: Analysis;
  readonly bindings: BindingCompiler;
  readonly definitions: DefinitionCompiler;
  readonly expressions: ExpressionCompiler;
  readonly multiplicity: MultiplicityCompiler;
  readonly assignments: AssignmentCompiler;
  readonly variables: readonly string[];
}

export class ActionCompiler implements EnabledCompiler {
  readonly #emitter: Emitter;
  readonly #analysis: Analysis;
  readonly #bindings: BindingCompiler;
  readonly #definitions: DefinitionCompiler;
  readonly #expressions: ExpressionCompiler;
  readonly #multiplicity: MultiplicityCompiler;
  readonly #assignments: AssignmentCompiler;
  readonly #variables: readonly string[];

  constructor(setup: Setup) {
    this.#emitter = setup.emitter;
    this.#analysis = setup.analysis;
    this.#bindings = setup.bindings;
    this.#definitions = setup.definitions;
    this.#expressions = setup.expressions;
    this.#multiplicity = setup.multiplicity;
    this.#assignments = setup.assignments;
    this.#variables = setup.variables;
  }

  get unassigned(): AssignmentStatus {
    return '-'.repeat(this.#variables.length);
  }

  /** Whether an expression refers to the state that is being built. */
  dependsOnNewState(node: Core, env: Env, context: ActionContext): boolean {
    const { current, next, locals } = this.#analysis.of(node);
    if (next.size > 0 || (context.isInit && current.size > 0)) return true;
    return [...locals].some((local) => {
      const binding = env.find(local);
      if (binding?.kind !== 'expression') return false;
      const inner = this.#analysis.of(binding.node);
      return inner.current.size > 0 || this.dependsOnNewState(binding.node, binding.env, context);
    });
  }

  compileAction(
    node: Core,
    env: Env,
    status: AssignmentStatus,
    context: ActionContext,
    then: Continuation,
  ): Fragment {
    // Once every variable is assigned, the rest of the action is only a test.
    if (!/[-?]/.test(status))
      return this.#assignments.compileTest(node, env, status, context, then);
    if (!this.dependsOnNewState(node, env, context))
      return this.#guard(node, env, status, context, then);
    switch (node.kind) {
      case 'and': {
        const from = (i: number, known: AssignmentStatus): Fragment => {
          const item = node.items[i];
          return item === undefined
            ? then(known)
            : this.compileAction(item, env, known, context, (after) => from(i + 1, after));
        };
        return from(0, status);
      }
      case 'or': {
        const rest = shareContinuation(this.#emitter, context, then);
        const count = node.items.map((item) => [
          '{',
          this.compileAction(item, env, status, context, rest.proceed),
          '}',
        ]);
        return [rest.finish(), count];
      }
      case 'if':
        return this.#conditional(
          [{ test: node.test, value: node.whenTrue }],
          node.whenFalse,
          env,
          status,
          context,
          then,
        );
      case 'case':
        return this.#conditional(node.arms, node.other, env, status, context, then);
      case 'implies': {
        const rest = shareContinuation(this.#emitter, context, then);
        const out: Fragment[] = [];
        const test = this.#expressions.compileCondition(node.left, env, modeOf(context), out);
        const right = this.compileAction(node.right, env, status, context, rest.proceed);
        const code = [out, `if(${test}){`, right, '}else{', rest.proceed(status), '}'];
        return ['{', rest.finish(), code, '}'];
      }
      case 'let': {
        const out: Fragment[] = [];
        const inner = this.#bindings.bindLet(node, env, modeOf(context), out);
        return ['{', out, this.compileAction(node.body, inner, status, context, then), '}'];
      }
      case 'quantifier':
        return node.all
          ? this.#forAll(node, env, status, context, then)
          : this.#exists(node, env, status, context, then);
      case 'call':
        return this.#inlineCall(node, env, status, context, then);
      case 'local': {
        const binding = env.find(node.local);
        if (binding?.kind !== 'expression') break;
        return this.compileAction(binding.node, binding.env, status, context, then);
      }
      case 'invoke': {
        const binding = env.find(node.local);
        if (binding?.kind !== 'expression' || binding.node.kind !== 'operator') break;
        const out: Fragment[] = [];
        const { params, body } = binding.node;
        const inner = this.#bindArguments(params, node.args, env, context, out, binding.env);
        return ['{', out, this.compileAction(body, inner, status, context, then), '}'];
      }
      case 'apply':
        return this.#application(node, env, status, context, then);
      case 'primitive':
        if (node.primitive === EQUAL || node.primitive === IN)
          return this.#assignments.compileAssignment(node, env, status, context, then);
        break;
      case 'unchanged':
        if (!context.isInit)
          return this.#assignments.compileUnchanged(node.body, env, status, context, then);
        break;
      case 'box': {
        const rest = shareContinuation(this.#emitter, context, then);
        const change = this.compileAction(node.action, env, status, context, rest.proceed);
        const stutter = this.#assignments.compileUnchanged(
          node.subscript,
          env,
          status,
          context,
          rest.proceed,
        );
        return [rest.finish(), '{', change, '}{', stutter, '}'];
      }
      case 'angle':
        return this.compileAction(node.action, env, status, context, (after) => {
          const out: Fragment[] = [];
          const same = this.#expressions.compileUnchanged(
            node.subscript,
            env,
            modeOf(context),
            out,
          );
          return [out, `if(!${same}){`, then(after), '}'];
        });
      case 'compose':
        return this.#composition(node as CoreOf<'compose'>, env, status, context, then);
      default:
        break;
    }
    return this.#assignments.compileTest(node, env, status, context, then);
  }

  compileEnabled(node: CoreOf<'enabled'>, env: Env, mode: Mode, out: Fragment[]): JsExpression {
    const js = this.#emitter.freshName('t');
    const context: ActionContext = { isInit: false, isEnabledCheck: true };
    const body = this.compileAction(node.body, env, this.unassigned, context, () => 'return true;');
    // Save and restore the enclosing states. Under a prime, the action starts from the next state.
    const isPrimed = mode === 'partialNext' || mode === 'completeNext' || mode === 'enabledNext';
    const saved = this.#emitter.freshName('s');
    out.push(`const ${saved}=${isPrimed ? 'advance' : 'suspend'}();`);
    out.push(`const ${js}=(()=>{`, body, `return false;})();resume(${saved});`);
    return { js, type: 'boolean', simple: true };
  }

  /** Returns code that fails unless every variable is assigned. */
  requireAllAssigned(status: AssignmentStatus, at: Core['at']): string {
    if (!/[-?]/.test(status)) return '';
    const missing = this.#variables.filter((_, i) => status[i] === '-');
    if (missing.length > 0)
      return `incomplete(${JSON.stringify(missing)},${this.#emitter.constant(at)});`;
    const maybeAssigned = this.#variables.flatMap((name, i) =>
      status[i] === '?'
        ? [`if(n${i}===undefined)incomplete(["${name}"],${this.#emitter.constant(at)});`]
        : [],
    );
    return maybeAssigned.join('');
  }

  /**
   * Compiles a formula that does not refer to the new state. If it is true in several ways, they
   * are counted and the continuation runs once.
   */
  #guard(
    node: Core,
    env: Env,
    status: AssignmentStatus,
    context: ActionContext,
    then: Continuation,
  ): Fragment {
    const out: Fragment[] = [];
    const mode = modeOf(context);
    if (!this.#multiplicity.canBranch(node)) {
      if (node.kind === 'literal' && node.value === true) return then(status);
      return [
        '{',
        out,
        `if(${this.#expressions.compileCondition(node, env, mode, out)}){`,
        then(status),
        '}}',
      ];
    }
    const count = this.#emitter.freshName('w');
    const js = this.#multiplicity.compileCount(node, env, mode, out);
    if (context.isEnabledCheck) return ['{', out, `if(${js}>0){`, then(status), '}}'];
    const before = this.#emitter.freshName('m');
    return [
      '{',
      out,
      `const ${count}=${js};if(${count}>0){const ${before}=multiplicity;multiplicity*=${count};`,
      ...[then(status), `multiplicity=${before};}}`],
    ];
  }

  #conditional(
    arms: readonly { readonly test: Core; readonly value: Core }[],
    other: Core | undefined,
    env: Env,
    status: AssignmentStatus,
    context: ActionContext,
    then: Continuation,
  ): Fragment {
    const rest = shareContinuation(this.#emitter, context, then);
    const from = (i: number): Fragment => {
      const arm = arms[i];
      if (arm === undefined)
        return other === undefined
          ? 'failNoCase();'
          : this.compileAction(other, env, status, context, rest.proceed);
      const out: Fragment[] = [];
      const test = this.#expressions.compileCondition(arm.test, env, modeOf(context), out);
      const yes = this.compileAction(arm.value, env, status, context, rest.proceed);
      return [out, `if(${test}){`, yes, '}else{', from(i + 1), '}'];
    };
    const code = from(0);
    return ['{', rest.finish(), code, '}'];
  }

  #exists(
    node: CoreOf<'quantifier'>,
    env: Env,
    status: AssignmentStatus,
    context: ActionContext,
    then: Continuation,
  ): Fragment {
    const out: Fragment[] = [];
    const body: Fragment[] = [];
    const [loops, inner] = this.#bindings.bindInLoops(
      node.binders,
      env,
      modeOf(context),
      out,
      body,
    );
    body.push(this.compileAction(node.body, inner, status, context, then));
    return ['{', out, loops, '}'];
  }

  /** Compiles `\A` as a conjunction: each element's action continues with the next element's. */
  #forAll(
    node: CoreOf<'quantifier'>,
    env: Env,
    status: AssignmentStatus,
    context: ActionContext,
    then: Continuation,
  ): Fragment {
    const [binder, ...others] = node.binders;
    if (binder === undefined || others.length > 0 || !('name' in binder.pattern))
      return this.#assignments.compileTest(node, env, status, context, then);
    const out: Fragment[] = [];
    const set = this.#expressions.compileValue(binder.set, env, modeOf(context), out);
    const [list, step, at, item] = ['l', 'g', 'i', 'x'].map((prefix) =>
      this.#emitter.freshName(prefix),
    );
    const { next, current } = this.#analysis.of(node.body);
    const changed = context.isInit ? current : next;
    const maybeAssigned = [...status]
      .map((known, i) => (changed.has(i) && known !== '=' ? '?' : known))
      .join('');
    const inner: Fragment[] = [];
    const scope = this.#emitter.openScope(inner);
    const outerEnv = env.with(binder.pattern, {
      kind: 'value',
      js: item as string,
      type: 'any',
      scope,
    });
    const proceed = context.isEnabledCheck
      ? `if(${step}(${at}+1))return true;`
      : `${step}(${at}+1);`;
    inner.push(this.compileAction(node.body, outerEnv, maybeAssigned, context, () => proceed));
    return [
      '{',
      out,
      `const ${list}=[...elementsOf(${set.js})];const ${step}=(${at})=>{`,
      `if(${at}===${list}.length){`,
      then(maybeAssigned),
      `}else{const ${item}=${list}[${at}];`,
      inner,
      context.isEnabledCheck ? '}return false;};' : '}};',
      context.isEnabledCheck ? `if(${step}(0))return true;}` : `${step}(0);}`,
    ];
  }

  #bindArguments(
    params: readonly Local[],
    args: readonly Core[],
    env: Env,
    context: ActionContext,
    out: Fragment[],
    outerEnv: Env,
    definition?: Definition,
  ): Env {
    let inner = outerEnv;
    params.forEach((param, i) => {
      const arg = args[i] as Core;
      // An argument is passed by name if it refers to the new state or may be assigned.
      const isByName =
        this.dependsOnNewState(arg, env, context) || variableOf(arg, env) !== undefined;
      inner = isByName
        ? inner.with(param, { kind: 'expression', node: arg, env })
        : this.#bindings.bindArgument(param, arg, env, modeOf(context), out, inner, definition);
    });
    return inner;
  }

  #inlineCall(
    node: CoreOf<'call'>,
    env: Env,
    status: AssignmentStatus,
    context: ActionContext,
    then: Continuation,
  ): Fragment {
    const { definition, args } = node;
    if (this.#analysis.isRecursive(definition))
      return this.#recursiveAction(node, env, status, context, then);
    const out: Fragment[] = [];
    const inner = this.#bindArguments(definition.params, args, env, context, out, env, definition);
    return ['{', out, this.compileAction(definition.body, inner, status, context, then), '}'];
  }

  /**
   * Compiles a recursive action to a function that takes its continuation as an argument, and
   * checks at run time which variables are assigned.
   */
  #recursiveAction(
    node: CoreOf<'call'>,
    env: Env,
    status: AssignmentStatus,
    context: ActionContext,
    then: Continuation,
  ): Fragment {
    const { definition, args } = node;
    if (this.#bindings.mustInline(definition, args, env))
      throw new TlaError(
        'meaning',
        `${definition.name} uses itself and primes a parameter, which is not supported`,
        node.at,
      );
    const { current, next } = this.#analysis.definition(definition);
    const changed = context.isInit ? current : next;
    const markMaybeAssigned = (before: AssignmentStatus) =>
      [...before].map((known, i) => (changed.has(i) ? '?' : known)).join('');
    const mode = modeOf(context);
    const out: Fragment[] = [];
    const { convention, values } = this.#bindings.compileArguments(
      definition,
      args,
      env,
      mode,
      out,
    );
    const kind = `act:${mode}:${convention}`;
    const name = this.#definitions.declareFunction(definition, kind, env, (functionName, scope) => {
      const body: Fragment[] = [];
      const outerEnv = scope === this.#emitter.globals ? Env.EMPTY : env;
      const { names, inner } = this.#bindings.bindParameters(
        definition,
        convention,
        outerEnv,
        body,
      );
      const proceed = this.#emitter.freshName('g');
      const resume = context.isEnabledCheck ? `if(${proceed}())return true;` : `${proceed}();`;
      const all = markMaybeAssigned('='.repeat(this.#variables.length));
      body.push(this.compileAction(definition.body, inner, all, context, () => resume));
      return [
        `function ${functionName}(${[...names, proceed]}){`,
        body,
        context.isEnabledCheck ? 'return false;}' : '}',
      ];
    });
    const rest = this.#emitter.freshName('g');
    const after = then(markMaybeAssigned(status));
    const call = `${name}(${[...values, rest]})`;
    return context.isEnabledCheck
      ? ['{', out, `const ${rest}=()=>{`, after, `return false;};if(${call})return true;}`]
      : ['{', out, `const ${rest}=()=>{`, after, `};${call};}`];
  }

  /** Compiles `f[x]`, where the body of `f` is an action. */
  #application(
    node: CoreOf<'apply'>,
    env: Env,
    status: AssignmentStatus,
    context: ActionContext,
    then: Continuation,
  ): Fragment {
    const rule = node.of.kind === 'call' ? node.of.definition.body : node.of;
    if (rule.kind !== 'function' || rule.self !== undefined || !('name' in rule.binder.pattern))
      return this.#assignments.compileTest(node, env, status, context, then);
    const out: Fragment[] = [];
    const inner = this.#bindArguments(
      [rule.binder.pattern],
      [node.argument],
      env,
      context,
      out,
      env,
    );
    return ['{', out, this.compileAction(rule.body, inner, status, context, then), '}'];
  }

  /** Compiles `A \cdot B`: an A step to an intermediate state, then a B step. */
  #composition(
    node: CoreOf<'compose'>,
    env: Env,
    status: AssignmentStatus,
    context: ActionContext,
    then: Continuation,
  ): Fragment {
    if (status !== this.unassigned || context.isInit)
      throw new TlaError('meaning', '\\cdot has to stand before other primed variables', node.at);
    const all = this.#variables.map((_, i) => i);
    const [list, state, before] = ['l', 's', 's'].map((prefix) => this.#emitter.freshName(prefix));
    const allAssigned = '='.repeat(this.#variables.length);
    const load = (from: string | undefined) =>
      `${all.map((i) => `v${i}=${from}[${i}];`).join('')}hasIds=${from === before};currentVersion++;`;
    const first = this.compileAction(
      node.left,
      env,
      status,
      { ...context, isEnabledCheck: false },
      (after) => [
        this.requireAllAssigned(after, node.at),
        `${list}.push([${all.map((i) => `n${i}`)}]);`,
      ],
    );
    const second = this.compileAction(node.right, env, status, context, (after) => [
      this.requireAllAssigned(after, node.at),
      load(before),
      then(allAssigned),
      load(state),
    ]);
    return [
      '{',
      `const ${list}=[];`,
      first,
      `countIntermediate(${list}.length);`,
      `const ${before}=[${all.map((i) => `v${i}`)}];`,
      `for(const ${state} of ${list}){${load(state)}`,
      second,
      load(before),
      '}}',
    ];
  }
}
