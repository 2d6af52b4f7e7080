/** Compiles a temporal formula to code that builds a `Formula` tree for the liveness checker. */

import { TlaError } from '../errors.ts';
import type { Core } from '../semantic/core.ts';
import type { ActionCompiler } from './actions.ts';
import type { Analysis } from './analysis.ts';
import type { BindingCompiler } from './bindings.ts';
import type { Env, Fragment } from './code.ts';
import { NEXT_STATE } from './continuations.ts';
import type { Emitter } from './emitter.ts';
import type { ExpressionCompiler } from './expressions.ts';

interface Setup {
  readonly emitter: Emitter;
  readonly analysis: Analysis;
  readonly bindings: BindingCompiler;
  readonly expressions: ExpressionCompiler;
  readonly actions: ActionCompiler;
}

export class TemporalCompiler {
  readonly #emitter: Emitter;
  readonly #analysis: Analysis;
  readonly #bindings: BindingCompiler;
  readonly #expressions: ExpressionCompiler;
  readonly #actions: ActionCompiler;

  constructor(setup: Setup) {
    this.#emitter = setup.emitter;
    this.#analysis = setup.analysis;
    this.#bindings = setup.bindings;
    this.#expressions = setup.expressions;
    this.#actions = setup.actions;
  }

  /** Returns code that builds a `Formula`. */
  compileFormula(node: Core, env: Env, out: Fragment[]): string {
    const dependencies = this.#analysis.of(node);
    if (!dependencies.temporal) return this.#atom(node, env, out);
    const compilePart = (part: Core) => this.compileFormula(part, env, out);
    const not = (js: string) => `{kind:'not',body:${js}}`;
    const list = (kind: string, items: readonly string[]) => `{kind:'${kind}',items:[${items}]}`;
    switch (node.kind) {
      case 'and':
      case 'or':
        return list(node.kind, node.items.map(compilePart));
      case 'not':
        return not(compilePart(node.body));
      case 'implies':
        return list('or', [not(compilePart(node.left)), compilePart(node.right)]);
      case 'equivalent': {
        const [left, right] = [compilePart(node.left), compilePart(node.right)];
        const both = list('and', [left, right]);
        return list('or', [both, list('and', [not(left), not(right)])]);
      }
      case 'always':
      case 'eventually':
        return `{kind:'${node.kind}',body:${compilePart(node.body)}}`;
      case 'leadsTo': {
        const eventually = `{kind:'eventually',body:${compilePart(node.right)}}`;
        return `{kind:'always',body:${list('or', [not(compilePart(node.left)), eventually])}}`;
      }
      case 'fair': {
        const { at, strong, action, subscript } = node;
        const step: Core = { kind: 'angle', action, subscript, at };
        const enabled: Core = { kind: 'enabled', body: step, at };
        return `{kind:'fair',strong:${strong},enabled:${this.#atom(enabled, env, out)},taken:${this.#atom(step, env, out)}}`;
      }
      case 'quantifier': {
        const js = this.#emitter.freshName('t');
        const body: Fragment[] = [];
        const [loops, inner] = this.#bindings.bindInLoops(node.binders, env, 'current', out, body);
        const item = this.compileFormula(node.body, inner, body);
        body.push(`${js}.push(${item});`);
        out.push(`const ${js}=[];`, loops);
        return `{kind:'${node.all ? 'and' : 'or'}',items:${js}}`;
      }
      case 'if': {
        const test = this.#atom(node.test, env, out);
        const [then, otherwise] = [compilePart(node.whenTrue), compilePart(node.whenFalse)];
        return list('and', [list('or', [not(test), then]), list('or', [test, otherwise])]);
      }
      case 'let':
        return this.compileFormula(
          node.body,
          this.#bindings.bindLet(node, env, 'current', out),
          out,
        );
      case 'call': {
        let inner = env;
        node.definition.params.forEach((param, i) => {
          inner = inner.with(param, { kind: 'expression', node: node.args[i] as Core, env });
        });
        return this.compileFormula(node.definition.body, inner, out);
      }
      case 'local': {
        const binding = env.find(node.local);
        if (binding?.kind === 'expression')
          return this.compileFormula(binding.node, binding.env, out);
        break;
      }
      default:
        break;
    }
    throw new TlaError('meaning', 'this temporal formula cannot be checked', node.at);
  }

  #atom(node: Core, env: Env, out: Fragment[]): string {
    const js = this.#emitter.freshName('h');
    const body: Fragment[] = [];
    const value = this.#expressions.compileCondition(node, env, 'step', body);
    out.push(`const ${js}=()=>{`, body, `return ${value};};`);
    const isStep = this.#actions.dependsOnNewState(node, env, NEXT_STATE);
    return `{kind:'${isStep ? 'action' : 'state'}',holds:${js}}`;
  }
}
