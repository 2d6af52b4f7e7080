/**
 * Compiles an unfolded temporal formula to code that builds a `Formula` for the liveness checker.
 */

import { TlaError } from '../errors.ts';
import type { CoreExpr } from '../semantic/core.ts';
import { dependenciesOf, levelOf } from '../semantic/levels.ts';
import type { BindingCompiler } from './bindings.ts';
import type { Env, Fragment } from './code.ts';
import type { Emitter } from './emitter.ts';
import type { ExpressionCompiler } from './expressions.ts';

interface Setup {
  readonly emitter: Emitter;
  readonly bindings: BindingCompiler;
  readonly expressions: ExpressionCompiler;
}

export class TemporalCompiler {
  readonly #emitter: Emitter;
  readonly #bindings: BindingCompiler;
  readonly #expressions: ExpressionCompiler;

  constructor(setup: Setup) {
    this.#emitter = setup.emitter;
    this.#bindings = setup.bindings;
    this.#expressions = setup.expressions;
  }

  /** Returns code that builds a `Formula`. */
  compileFormula(node: CoreExpr, env: Env, out: Fragment[]): string {
    if (levelOf(node) !== 'temporal') return this.#compileAtom(node, env, out);
    const compilePart = (part: CoreExpr) => this.compileFormula(part, env, out);
    /** A part that occurs twice gets a name, or its code would double at each level. */
    const compileShared = (part: CoreExpr) => {
      const js = this.#emitter.freshName('t');
      out.push(`const ${js}=${compilePart(part)};`);
      return js;
    };
    const not = (js: string) => `{kind:'not',body:${js}}`;
    const junction = (kind: string, items: readonly string[]) =>
      `{kind:'${kind}',items:[${items}]}`;
    switch (node.kind) {
      case 'and':
      case 'or':
        return junction(node.kind, node.items.map(compilePart));
      case 'not':
        return not(compilePart(node.body));
      case 'implies':
        return junction('or', [not(compilePart(node.left)), compilePart(node.right)]);
      case 'equivalent': {
        const [left, right] = [compileShared(node.left), compileShared(node.right)];
        const bothTrue = junction('and', [left, right]);
        return junction('or', [bothTrue, junction('and', [not(left), not(right)])]);
      }
      case 'always':
      case 'eventually':
        return `{kind:'${node.kind}',body:${compilePart(node.body)}}`;
      case 'leadsTo': {
        const eventually = `{kind:'eventually',body:${compilePart(node.right)}}`;
        return `{kind:'always',body:${junction('or', [not(compilePart(node.left)), eventually])}}`;
      }
      case 'fair': {
        const { at, strong, action, subscript, instance } = node;
        const step: CoreExpr = { kind: 'angle', action, subscript, at };
        const enabled: CoreExpr = { kind: 'enabled', body: step, instance, at };
        return `{kind:'fair',strong:${strong},enabled:${this.#compileAtom(enabled, env, out)},taken:${this.#compileAtom(step, env, out)}}`;
      }
      case 'quantifier': {
        const js = this.#emitter.freshName('t');
        const body: Fragment[] = [];
        const [loops, inner] = this.#bindings.bindInLoops(node.binders, env, 'current', out, body);
        const item = this.compileFormula(node.body, inner, body);
        body.push(`${js}.push(${item});`);
        out.push(`const ${js}=[];`, loops);
        return `{kind:'${node.isUniversal ? 'and' : 'or'}',items:${js}}`;
      }
      case 'if': {
        const test = compileShared(node.test);
        const [then, otherwise] = [compilePart(node.whenTrue), compilePart(node.whenFalse)];
        return junction('and', [
          junction('or', [not(test), then]),
          junction('or', [test, otherwise]),
        ]);
      }
      default:
        throw new TlaError('meaning', 'this temporal formula cannot be checked', node.at);
    }
  }

  #compileAtom(node: CoreExpr, env: Env, out: Fragment[]): string {
    const js = this.#emitter.freshName('h');
    const body: Fragment[] = [];
    const value = this.#expressions.compileCondition(node, env, 'step', body);
    out.push(`const ${js}=()=>{`, body, `return ${value};};`);
    const { level, impure } = dependenciesOf(node);
    const kind = level === 'constant' && impure ? 'state' : level;
    return `{kind:'${kind}',holds:${js},neverStutters:${node.kind === 'angle'}}`;
  }
}
