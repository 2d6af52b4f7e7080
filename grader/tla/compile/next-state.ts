/**
 * Splits the next-state relation into subactions, as TLC does, so that a trace can name each step
 * and the search knows each step's read and write sets.
 */

import { type Binder, type CoreExpr, type Definition, localsOf } from '../semantic/core.ts';
import { spendSteps } from '../semantic/effort.ts';
import { dependenciesOf, isClosedExpression, levelOf } from '../semantic/levels.ts';
import type { TlaLocation } from '../source.ts';
import type { ActionCompiler } from './actions.ts';
import type { Analysis } from './analysis.ts';
import { Env, type Fragment, renderFragment } from './code.ts';
import { NEXT_STATE } from './continuations.ts';
import { effectsOf, guardOf } from './effects.ts';
import type { Emitter } from './emitter.ts';
import type { ExpressionCompiler } from './expressions.ts';

/** A subaction is kept until all are known. */
const SPLIT_STEPS = 20;

/** Each action keeps a value for each bound name, and each name at least doubles the actions. */
const SPLIT_BINDERS_MAX = 17;

interface Subaction {
  readonly definition: Definition | undefined;
  readonly at: TlaLocation;
  readonly node: CoreExpr;
  readonly env: Env;
  readonly binders: readonly { readonly binder: Binder; readonly js: string; readonly env: Env }[];
  readonly argCodes: readonly string[];
  /** The conjuncts that all subactions end with, as `C` in `Next == (A \/ B) /\ C`. */
  readonly suffix: readonly CoreExpr[];
  /** Whether this is still the whole next-state relation. */
  readonly isRoot: boolean;
}

interface Setup {
  readonly emitter: Emitter;
  readonly analysis: Analysis;
  readonly expressions: ExpressionCompiler;
  readonly actions: ActionCompiler;
  readonly splitsQuantifiers: boolean;
}

export class NextStateCompiler {
  readonly #emitter: Emitter;
  readonly #analysis: Analysis;
  readonly #expressions: ExpressionCompiler;
  readonly #actions: ActionCompiler;
  readonly #splitsQuantifiers: boolean;
  readonly #subactions: Subaction[] = [];

  constructor(setup: Setup) {
    this.#emitter = setup.emitter;
    this.#analysis = setup.analysis;
    this.#expressions = setup.expressions;
    this.#actions = setup.actions;
    this.#splitsQuantifiers = setup.splitsQuantifiers;
  }

  compileNext(node: CoreExpr | undefined): Fragment {
    if (node === undefined) return 'function actions(){}\n';
    this.#split({
      definition: undefined,
      at: node.at,
      node,
      env: Env.EMPTY,
      binders: [],
      argCodes: [],
      suffix: [],
      isRoot: true,
    });
    const functions: Fragment[] = [];
    const registrations: Fragment[] = [];
    for (const subaction of this.#subactions) {
      const name = this.#emitter.freshName('action');
      const params = subaction.binders.map(({ js }) => js);
      const body = this.#actions.compileAction(
        subaction.node,
        subaction.env,
        this.#actions.unassigned,
        NEXT_STATE,
        (status) => [this.#actions.requireAllAssigned(status, subaction.at), 'emit();'],
      );
      functions.push(`function ${name}(${params}){`, body, '}\n');
      const effects = effectsOf(subaction.node, subaction.env, this.#analysis);
      const info = this.#emitter.constant({
        name: subaction.definition?.name ?? 'Next',
        at: subaction.at,
        effects,
      });
      const guard = this.#compileGuard(subaction, params, functions);
      const loops: Fragment[] = [];
      const closingBraces: string[] = [];
      for (const { binder, js, env } of subaction.binders) {
        const out: Fragment[] = [];
        const set = this.#expressions.compileValue(binder.set, env, 'current', out);
        loops.push(out, `for(const ${js} of elementsOf(${set.js})){`);
        closingBraces.push('}');
      }
      registrations.push(
        '{',
        loops,
        `add(${info},[${subaction.argCodes}],${name}.bind(${['null', ...params]}),${guard});`,
        closingBraces,
        '}',
      );
    }
    return [functions, 'function actions(add){', registrations, '}\n'];
  }

  /** Returns code that builds `Action.guard`. */
  #compileGuard(
    { node, env }: Subaction,
    params: readonly string[],
    functions: Fragment[],
  ): string {
    const guard = guardOf(node, env, this.#analysis);
    if (guard === undefined) return 'undefined';
    const name = this.#emitter.freshName('guard');
    const out: Fragment[] = [];
    const holds = this.#expressions.compileCondition(guard.node, env, 'current', out);
    functions.push(`function ${name}(${params}){`, out, `return ${holds};}\n`);
    return `{variable:${guard.variable},holds:${name}.bind(${['null', ...params]})}`;
  }

  /**
   * Splits at disjunctions, at `\E` over constant sets and at calls with constant arguments. Unlike
   * TLC, it also distributes a conjunction at the root, since one unsplit action would leave
   * nothing to cache.
   */
  #split(subaction: Subaction): void {
    spendSteps(SPLIT_STEPS);
    const { node, env, binders, suffix } = subaction;
    switch (node.kind) {
      case 'and': {
        const [first, ...rest] = node.items;
        if (!subaction.isRoot || first === undefined || !this.#isDisjunction(first, env)) break;
        this.#split({ ...subaction, node: first, suffix: [...rest, ...suffix] });
        return;
      }
      case 'or':
        for (const item of node.items)
          this.#split({ ...subaction, node: item, at: item.at, isRoot: false });
        return;
      case 'quantifier': {
        if (!this.#splitsQuantifiers || node.binders.length > SPLIT_BINDERS_MAX) break;
        const hasConstantSets = node.binders.every(({ pattern, set }) => {
          const { level, impure, locals } = dependenciesOf(set);
          const areLocalsBound = [...locals].every((local) => env.find(local)?.kind === 'value');
          return 'name' in pattern && level === 'constant' && !impure && areLocalsBound;
        });
        if (node.isUniversal || !hasConstantSets || binders.length > 3) break;
        let inner = env;
        const newBinders = node.binders.map((binder) => {
          const js = this.#emitter.freshName('p');
          const outerEnv = env;
          const [local] = localsOf(binder.pattern);
          if (local !== undefined)
            inner = inner.with(local, {
              kind: 'value',
              js,
              type: 'any',
              scope: this.#emitter.globals,
            });
          return { binder, js, env: outerEnv };
        });
        this.#split({
          ...subaction,
          node: node.body,
          env: inner,
          binders: [...binders, ...newBinders],
        });
        return;
      }
      case 'call': {
        const { definition, args } = node;
        const isSplittable = args.every((arg) => this.#isStateIndependent(arg, env));
        if (!isSplittable || this.#analysis.isRecursive(definition)) break;
        const inner = env.bindByName(definition.params, args, env);
        const argCodes = args.map((arg) => {
          const out: Fragment[] = [];
          const { js } = this.#expressions.compileValue(arg, env, 'current', out);
          return `labelArgument(()=>{${renderFragment(out)}return ${js};})`;
        });
        this.#split({
          ...subaction,
          definition,
          at: definition.at,
          node: definition.body,
          env: inner,
          argCodes,
        });
        return;
      }
      default:
        break;
    }
    const conjunction: CoreExpr = { kind: 'and', items: [node, ...suffix], at: node.at };
    this.#subactions.push(suffix.length === 0 ? subaction : { ...subaction, node: conjunction });
  }

  /** Whether an action begins with a disjunction, looking through definitions and `\E`. */
  #isDisjunction(node: CoreExpr, env: Env): boolean {
    if (levelOf(node, env) !== 'action') return false;
    if (node.kind === 'call')
      return (
        !this.#analysis.isRecursive(node.definition) &&
        this.#isDisjunction(node.definition.body, env)
      );
    if (node.kind === 'quantifier') return !node.isUniversal && this.#isDisjunction(node.body, env);
    if (node.kind === 'and') return this.#isDisjunction(node.items[0] as CoreExpr, env);
    return node.kind === 'or';
  }

  /** Whether an argument has the same value in all states. */
  #isStateIndependent(node: CoreExpr, env: Env): boolean {
    if (node.kind === 'operator') return false;
    if (node.kind !== 'local') return node.kind === 'literal' || isClosedExpression(node);
    const binding = env.find(node.local);
    if (binding?.kind === 'expression') return this.#isStateIndependent(binding.node, binding.env);
    return binding?.kind === 'value';
  }
}
