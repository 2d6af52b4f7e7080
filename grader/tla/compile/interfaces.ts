/**
 * The interfaces through which the compilers recurse into each other. Expressions contain calls and
 * actions, which contain expressions; these keep the imports acyclic.
 */

import type { CoreExpr, CoreExprOf } from '../semantic/core.ts';
import type { Env, Fragment, JsExpression, Mode } from './code.ts';

/** Compiles an expression: appends the statements that it needs to `out`, and returns its value. */
export interface ValueCompiler {
  compileValue(node: CoreExpr, env: Env, mode: Mode, out: Fragment[]): JsExpression;
}

/** Compiles `ENABLED A`, the one expression that runs an action. */
export interface EnabledCompiler {
  compileEnabled(node: CoreExprOf<'enabled'>, env: Env, mode: Mode, out: Fragment[]): JsExpression;
}
