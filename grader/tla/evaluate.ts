/** Evaluates a constant expression in the context of a module. */
import { compile } from './compile/compile.ts';
import { EMPTY_PARTS, type SearchHost } from './compile/program.ts';
import { TlaError } from './errors.ts';
import { Modules } from './semantic/modules.ts';
import type { Source } from './source.ts';
import { Library } from './stdlib/library.ts';
import { parseExpression, parseModules } from './syntax/parse.ts';
import type { Value } from './values/value.ts';

const STANDARD_MODULES: Source = {
  name: 'standard modules',
  text: '---- MODULE Standard ----\nEXTENDS Integers, Sequences, FiniteSets, TLC\n====',
};

/**
 * @param module must declare no variables; defaults to the standard modules
 * @throws {TlaError} if the expression is invalid or cannot be evaluated
 */
export function evaluate(expression: string, module = STANDARD_MODULES): Value {
  return evaluateIn(loadModule(module), expression);
}

/** Loads a module once, for many calls of `evaluateIn`. */
export function loadModule(module: Source): Modules {
  const [root] = parseModules(module);
  if (root === undefined) throw new TlaError('syntax', `${module.name} has no module`);
  return new Modules([root], () => undefined, new Library());
}

export function evaluateIn(modules: Modules, expression: string): Value {
  const expr = parseExpression({ name: 'expression', text: expression });
  const node = modules.resolver.resolve(expr, modules.root);
  const parts = { ...EMPTY_PARTS, variables: modules.variables, expressions: [node] };
  const compileAndRun = (trackLocations: boolean) =>
    compile(parts, STATELESS_HOST, { trackLocations }).expressions.get(node)?.() as Value;
  try {
    return compileAndRun(false);
  } catch (error) {
    if (error instanceof TlaError && error.place !== undefined) throw error;
    return compileAndRun(true);
  }
}

const STATELESS_HOST: SearchHost = {
  value: () => false,
  next: new Int32Array(),
  id: () => 0,
  level: () => 0,
  onState: () => {},
  countIntermediate: () => {},
  createCache: () => new Map(),
};
