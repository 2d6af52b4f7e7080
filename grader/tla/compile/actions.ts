/**
 * Compiles initial predicates and actions to JavaScript that enumerates the states satisfying them.
 * The code is in continuation-passing style: each conjunct encloses the code of those after it, and
 * the innermost statement emits a state.
 */

import { TlaError } from '../errors.ts';
import type { CoreExpr, CoreExprOf } from '../semantic/core.ts';
import { dependenciesOf, levelOf } from '../semantic/levels.ts';
import type { Analysis } from './analysis.ts';
import { type AssignmentCompiler, asEquation, canAssign } from './assignments.ts';
import type { BindingCompiler, InlinedCall } from './bindings.ts';
import { Env, type Fragment, type JsExpression, type Mode } from './code.ts';
import {
  type ActionContext,
  type AssignmentStatus,
  type Continuation,
  createJoinPoint,
  modeOf,
} from './continuations.ts';
import type { DefinitionCompiler } from './definitions.ts';
import type { Emitter } from './emitter.ts';
import type { ExpressionCompiler } from './expressions.ts';
import type { EnabledCompiler } from './interfaces.ts';
import type { MultiplicityCompiler } from './multiplicity.ts';
import { targetOf } from './variables.ts';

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
  #dependsOnNewState(node: CoreExpr, env: Env, context: ActionContext): boolean {
    const level = levelOf(node, env);
    return context.isInit ? level !== 'constant' : level === 'action';
  }

  compileAction(
    node: CoreExpr,
    env: Env,
    status: AssignmentStatus,
    context: ActionContext,
    continuation: Continuation,
  ): Fragment {
    // Once every variable is assigned, the rest of the action is only a test.
    if (!/[-?]/.test(status) && context.instance === undefined)
      return this.#assignments.compileTest(node, env, status, context, continuation);
    if (!this.#dependsOnNewState(node, env, context))
      return this.#compileGuard(node, env, status, context, continuation);
    switch (node.kind) {
      case 'and': {
        const compileFrom = (i: number, statusSoFar: AssignmentStatus): Fragment => {
          const item = node.items[i];
          return item === undefined
            ? continuation(statusSoFar)
            : this.compileAction(item, env, statusSoFar, context, (nextStatus) =>
                compileFrom(i + 1, nextStatus),
              );
        };
        return compileFrom(0, status);
      }
      case 'or': {
        const joinPoint = createJoinPoint(this.#emitter, context, continuation);
        const branches = node.items.map((item) => [
          '{',
          this.compileAction(item, env, status, context, joinPoint.proceed),
          '}',
        ]);
        return [joinPoint.finish(), branches];
      }
      case 'if':
        return this.#compileConditional(
          [{ test: node.test, value: node.whenTrue }],
          node.whenFalse,
          env,
          status,
          context,
          continuation,
        );
      case 'case':
        return this.#compileConditional(node.arms, node.other, env, status, context, continuation);
      case 'implies': {
        const joinPoint = createJoinPoint(this.#emitter, context, continuation);
        const out: Fragment[] = [];
        const test = this.#expressions.compileCondition(node.left, env, modeOf(context), out);
        const right = this.compileAction(node.right, env, status, context, joinPoint.proceed);
        const code = [out, `if(${test}){`, right, '}else{', joinPoint.proceed(status), '}'];
        return ['{', joinPoint.finish(), code, '}'];
      }
      case 'let': {
        const out: Fragment[] = [];
        const inner = this.#bindings.bindLet(node, env, modeOf(context), out);
        return ['{', out, this.compileAction(node.body, inner, status, context, continuation), '}'];
      }
      case 'quantifier':
        return node.isUniversal
          ? this.#compileForAll(node, env, status, context, continuation)
          : this.#compileExists(node, env, status, context, continuation);
      case 'call':
        return this.#analysis.isRecursive(node.definition)
          ? this.#compileRecursiveAction(node, env, status, context, continuation)
          : this.#compileInline(
              { callee: node.definition, args: node.args, env },
              status,
              context,
              continuation,
            );
      case 'local': {
        const binding = env.find(node.local);
        if (binding?.kind !== 'expression') break;
        return this.compileAction(binding.node, binding.env, status, context, continuation);
      }
      case 'invoke': {
        const binding = env.find(node.local);
        if (binding?.kind !== 'expression' || binding.node.kind !== 'operator') break;
        const call = { callee: binding.node, args: node.args, env, calleeEnv: binding.env };
        return this.#compileInline(call, status, context, continuation);
      }
      case 'apply':
        return this.#compileApplication(node, env, status, context, continuation);
      case 'primitive':
        if (canAssign(node.primitive))
          return this.#assignments.compileAssignment(node, env, status, context, continuation);
        break;
      case 'prime':
      case 'not': {
        const equation = context.isEnabledCheck && asEquation(node, env, context);
        if (!equation) break;
        return this.#assignments.compileAssignment(equation, env, status, context, continuation);
      }
      case 'unchanged':
        if (!context.isInit)
          return this.#assignments.compileUnchanged(node.body, env, status, context, continuation);
        break;
      case 'box': {
        const joinPoint = createJoinPoint(this.#emitter, context, continuation);
        const change = this.compileAction(node.action, env, status, context, joinPoint.proceed);
        const stutter = this.#assignments.compileUnchanged(
          node.subscript,
          env,
          status,
          context,
          joinPoint.proceed,
        );
        return [joinPoint.finish(), '{', change, '}{', stutter, '}'];
      }
      case 'angle':
        return this.compileAction(node.action, env, status, context, (nextStatus) => {
          const out: Fragment[] = [];
          const isUnchanged = this.#expressions.compileUnchanged(
            node.subscript,
            env,
            modeOf(context),
            out,
          );
          return ['{', out, `if(!${isUnchanged}){`, continuation(nextStatus), '}}'];
        });
      case 'compose':
        return this.#compileComposition(
          node as CoreExprOf<'compose'>,
          env,
          status,
          context,
          continuation,
        );
      default:
        break;
    }
    return this.#assignments.compileTest(node, env, status, context, continuation);
  }

  compileEnabled(node: CoreExprOf<'enabled'>, env: Env, mode: Mode, out: Fragment[]): JsExpression {
    const js = this.#emitter.freshName('t');
    const { instance } = node;
    const context: ActionContext = { isInit: false, isEnabledCheck: true, instance };
    const body = this.compileAction(node.body, env, this.unassigned, context, () => 'return true;');
    // Save and restore the enclosing states. Under a prime, the action starts from the next state.
    const isPrimed = mode === 'partialNext' || mode === 'completeNext' || mode === 'enabledNext';
    const saved = this.#emitter.freshName('s');
    out.push(
      `const ${saved}=${isPrimed ? 'enterPrimedEnabled' : 'enterEnabled'}(${instance ?? 0});`,
    );
    out.push(`const ${js}=(()=>{`, body, `return false;})();exitEnabled(${saved});`);
    return { js, type: 'boolean', simple: true };
  }

  /** Returns code that fails unless every variable is assigned. */
  requireAllAssigned(status: AssignmentStatus, at: CoreExpr['at']): string {
    if (!/[-?]/.test(status)) return '';
    const missing = this.#variables.filter((_, i) => status[i] === '-');
    if (missing.length > 0)
      return `failIncomplete(${JSON.stringify(missing)},${this.#emitter.constant(at)});`;
    const maybeAssigned = this.#variables.flatMap((name, i) =>
      status[i] === '?'
        ? [`if(n${i}===undefined)failIncomplete(["${name}"],${this.#emitter.constant(at)});`]
        : [],
    );
    return maybeAssigned.join('');
  }

  /**
   * Compiles a formula that does not refer to the new state. The ways in which it can be satisfied
   * are counted and the continuation runs once.
   */
  #compileGuard(
    node: CoreExpr,
    env: Env,
    status: AssignmentStatus,
    context: ActionContext,
    continuation: Continuation,
  ): Fragment {
    const out: Fragment[] = [];
    const mode = modeOf(context);
    if (context.isEnabledCheck || !this.#multiplicity.canBranch(node, env)) {
      if (node.kind === 'literal' && node.value === true) return continuation(status);
      return [
        '{',
        out,
        `if(${this.#expressions.compileCondition(node, env, mode, out)}){`,
        continuation(status),
        '}}',
      ];
    }
    const count = this.#emitter.freshName('w');
    const js = this.#multiplicity.compileCount(node, env, mode, out);
    const savedMultiplicity = this.#emitter.freshName('m');
    return [
      '{',
      out,
      `const ${count}=${js};if(${count}>0){const ${savedMultiplicity}=multiplicity;multiplicity*=${count};`,
      continuation(status),
      `multiplicity=${savedMultiplicity};}}`,
    ];
  }

  #compileConditional(
    arms: readonly { readonly test: CoreExpr; readonly value: CoreExpr }[],
    other: CoreExpr | undefined,
    env: Env,
    status: AssignmentStatus,
    context: ActionContext,
    continuation: Continuation,
  ): Fragment {
    const joinPoint = createJoinPoint(this.#emitter, context, continuation);
    const compileFrom = (i: number): Fragment => {
      const arm = arms[i];
      if (arm === undefined)
        return other === undefined
          ? 'failNoCase();'
          : this.compileAction(other, env, status, context, joinPoint.proceed);
      const out: Fragment[] = [];
      const test = this.#expressions.compileCondition(arm.test, env, modeOf(context), out);
      const thenCode = this.compileAction(arm.value, env, status, context, joinPoint.proceed);
      return [out, `if(${test}){`, thenCode, '}else{', compileFrom(i + 1), '}'];
    };
    const code = compileFrom(0);
    return ['{', joinPoint.finish(), code, '}'];
  }

  #compileExists(
    node: CoreExprOf<'quantifier'>,
    env: Env,
    status: AssignmentStatus,
    context: ActionContext,
    continuation: Continuation,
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
    body.push(this.compileAction(node.body, inner, status, context, continuation));
    return ['{', out, loops, '}'];
  }

  /** Compiles `\A` as a conjunction: each element's action continues with the next element's. */
  #compileForAll(
    node: CoreExprOf<'quantifier'>,
    env: Env,
    status: AssignmentStatus,
    context: ActionContext,
    continuation: Continuation,
  ): Fragment {
    const out: Fragment[] = [];
    const sets = node.binders.map(
      ({ set }) => this.#expressions.compileValue(set, env, modeOf(context), out).js,
    );
    const [list, step, index, item] = ['l', 'g', 'i', 'x'].map((prefix) =>
      this.#emitter.freshName(prefix),
    );
    const { next, current } = dependenciesOf(node.body, env);
    const changed = context.isInit ? current : next;
    const maybeAssigned = [...status]
      .map((flag, i) => (changed.has(i) && flag !== '=' ? '?' : flag))
      .join('');
    const inner: Fragment[] = [];
    const bodyEnv = node.binders.reduce((bound, { pattern }, i) => {
      const element = this.#emitter.freshName('x');
      inner.push(`const ${element}=${item}[${i}];`);
      return this.#bindings.bindPattern(pattern, element, bound, inner);
    }, env);
    const proceed = context.isEnabledCheck
      ? `if(${step}(${index}+1))return true;`
      : `${step}(${index}+1);`;
    inner.push(this.compileAction(node.body, bodyEnv, maybeAssigned, context, () => proceed));
    return [
      '{',
      out,
      `const ${list}=combinations([${sets}]);const ${step}=(${index})=>{`,
      `if(${index}===${list}.length){`,
      continuation(maybeAssigned),
      `}else{const ${item}=${list}[${index}];`,
      inner,
      context.isEnabledCheck ? '}return false;};' : '}};',
      context.isEnabledCheck ? `if(${step}(0))return true;}` : `${step}(0);}`,
    ];
  }

  #compileInline(
    call: InlinedCall,
    status: AssignmentStatus,
    context: ActionContext,
    continuation: Continuation,
  ): Fragment {
    const { env, callee } = call;
    // Pass an argument by name if it may assign a variable, be an assignment target, or add to the
    // multiplicity.
    const isByName = (arg: CoreExpr) =>
      this.#dependsOnNewState(arg, env, context) ||
      targetOf(arg, env) !== undefined ||
      this.#multiplicity.canBranch(arg, env);
    const out: Fragment[] = [];
    const inner = this.#bindings.bindArguments({ ...call, isByName }, modeOf(context), out);
    return ['{', out, this.compileAction(callee.body, inner, status, context, continuation), '}'];
  }

  /**
   * Compiles a recursive action to a function that takes its continuation as an argument, and
   * checks at run time which variables are assigned.
   */
  #compileRecursiveAction(
    node: CoreExprOf<'call'>,
    env: Env,
    status: AssignmentStatus,
    context: ActionContext,
    continuation: Continuation,
  ): Fragment {
    const { definition, args } = node;
    this.#bindings.requireValueArguments(node, env);
    const assignedBy = (part: CoreExpr) =>
      dependenciesOf(part, env)[context.isInit ? 'current' : 'next'];
    // An argument is evaluated once, so it must not depend on what the recursion assigns.
    const unassignedArg = args.find(
      (arg) => arg.kind !== 'operator' && [...assignedBy(arg)].some((i) => status[i] !== '='),
    );
    if (unassignedArg !== undefined)
      throw new TlaError(
        'meaning',
        `${definition.name} is recursive, so this argument can only use variables that have their new value already`,
        unassignedArg.at,
      );
    const changed = assignedBy(node);
    const markMaybeAssigned = (oldStatus: AssignmentStatus) =>
      [...oldStatus].map((flag, i) => (changed.has(i) ? '?' : flag)).join('');
    const mode = modeOf(context);
    const out: Fragment[] = [];
    const { convention, values } = this.#bindings.compileArguments(
      definition,
      args,
      env,
      mode,
      out,
    );
    const kind = `act:${mode}:${convention}:${context.instance}:${[...changed]}`;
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
      const continuationCall = context.isEnabledCheck
        ? `if(${proceed}())return true;`
        : `${proceed}();`;
      const entryStatus = markMaybeAssigned('='.repeat(this.#variables.length));
      body.push(
        this.compileAction(definition.body, inner, entryStatus, context, () => continuationCall),
      );
      return [
        `function ${functionName}(${[...names, proceed]}){`,
        body,
        context.isEnabledCheck ? 'return false;}' : '}',
      ];
    });
    const continuationName = this.#emitter.freshName('g');
    const continuationCode = continuation(markMaybeAssigned(status));
    const call = `${name}(${[...values, continuationName]})`;
    return context.isEnabledCheck
      ? [
          '{',
          out,
          `const ${continuationName}=()=>{`,
          continuationCode,
          `return false;};if(${call})return true;}`,
        ]
      : ['{', out, `const ${continuationName}=()=>{`, continuationCode, `};${call};}`];
  }

  /** Compiles `f[x]`, where the body of `f` is an action. */
  #compileApplication(
    node: CoreExprOf<'apply'>,
    env: Env,
    status: AssignmentStatus,
    context: ActionContext,
    continuation: Continuation,
  ): Fragment {
    const { of: target, argument } = node;
    const functionNode =
      target.kind === 'call' && target.args.length === 0 ? target.definition.body : target;
    if (functionNode.kind !== 'function' || functionNode.self !== undefined)
      return this.#assignments.compileTest(node, env, status, context, continuation);
    const out: Fragment[] = [];
    const [key, domain] = [argument, functionNode.binder.set].map((part) => {
      const value = this.#expressions.compileValue(part, env, modeOf(context), out);
      return this.#emitter.toTemporary(value, out).js;
    }) as [string, string];
    out.push(`requireInDomain(${key},${domain});`);
    const inner = this.#bindings.bindPattern(functionNode.binder.pattern, key, env, out);
    return [
      '{',
      out,
      this.compileAction(functionNode.body, inner, status, context, continuation),
      '}',
    ];
  }

  /** Compiles `A \cdot B`: an A step to an intermediate state, then a B step. */
  #compileComposition(
    node: CoreExprOf<'compose'>,
    env: Env,
    status: AssignmentStatus,
    context: ActionContext,
    continuation: Continuation,
  ): Fragment {
    if (status !== this.unassigned || context.isInit)
      throw new TlaError('meaning', '\\cdot has to stand before other primed variables', node.at);
    const indexes = this.#variables.map((_, i) => i);
    const [list, state, savedState] = ['l', 's', 's'].map((prefix) =>
      this.#emitter.freshName(prefix),
    );
    const allAssigned = '='.repeat(this.#variables.length);
    const load = (stateName: string | undefined) =>
      `${indexes.map((i) => `v${i}=${stateName}[${i}];`).join('')}hasIds=${stateName === savedState};currentVersion++;frame=++frameCount;`;
    const first = this.compileAction(
      node.left,
      env,
      status,
      { ...context, isEnabledCheck: false },
      (nextStatus) => [
        this.requireAllAssigned(nextStatus, node.at),
        `${list}.push([${indexes.map((i) => `n${i}`)}]);`,
      ],
    );
    const second = this.compileAction(node.right, env, status, context, (nextStatus) => [
      this.requireAllAssigned(nextStatus, node.at),
      load(savedState),
      continuation(allAssigned),
      load(state),
    ]);
    return [
      '{',
      `const ${list}=[];`,
      first,
      `countIntermediate(${list}.length);`,
      `const ${savedState}=[${indexes.map((i) => `v${i}`)}];`,
      `for(const ${state} of ${list}){${load(state)}`,
      second,
      load(savedState),
      '}}',
    ];
  }
}
