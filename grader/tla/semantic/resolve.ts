/** Name resolution: translates a syntax tree to the core language. */

import { TlaError } from '../errors.ts';
import type { TlaLocation } from '../source.ts';
import { BUILTIN_OPERATORS, type LanguageOperator } from '../stdlib/language.ts';
import type { Bound, Expr, ExprOf, Name, PathPart } from '../syntax/tree.ts';
import { string } from '../values/atoms.ts';
import type { Value } from '../values/value.ts';
import {
  type Binder,
  type CoreExpr,
  type CoreExprOf,
  childrenOf,
  type Definition,
  type Local,
  type Pattern,
} from './core.ts';
import { spendSteps } from './effort.ts';
import { type InstanceParam, Scope, type TlaSymbol } from './scope.ts';
import { selectSubexpression } from './subexpressions.ts';
import { didYouMean, syntaxHintAt } from './suggestions.ts';

/** What the resolver needs from the module loader. */
export interface ResolverHost {
  /** Applies the overrides of the configuration to a symbol. */
  applyOverrides(symbol: TlaSymbol, reference: { isQualified: boolean }): TlaSymbol;
  /** Adds the definitions of a LET. */
  declare(units: ExprOf<'let'>['units'], scope: Scope): Definition[];
  /** Describes the existing declaration that a new name conflicts with. */
  describeConflict(name: Name, scope: Scope): string | undefined;
  /** The modules of the library that define a name. */
  modulesDefining(name: string): readonly string[];
}

export class Resolver {
  /** The places resolved so far at which the configuration has replaced a name. */
  readonly replacedReferences = new Set<TlaLocation>();
  readonly #host: ResolverHost;
  readonly #labels = new WeakMap<CoreExpr, string>();

  constructor(host: ResolverHost) {
    this.#host = host;
  }

  resolve(expr: Expr, scope: Scope): CoreExpr {
    spendSteps(4);
    const node = this.#resolveUnlabelled(expr, scope);
    if (expr.label !== undefined) this.#labels.set(node, expr.label);
    return node;
  }

  #resolveUnlabelled(expr: Expr, scope: Scope): CoreExpr {
    const { at } = expr;
    const resolvePart = (part: Expr) => this.resolve(part, scope);
    switch (expr.kind) {
      case 'decimal':
        return failure(`${expr.text} is no integer; there are no decimals here`, at);
      case 'number':
        if (expr.value < 0 && scope.find('-.') === undefined)
          throw new TlaError('meaning', `${expr.value} is negative: add Integers to EXTENDS`, at);
        return { kind: 'literal', value: expr.value, at };
      case 'string':
        return { kind: 'literal', value: string(expr.value), at };
      case 'operation':
        return this.#resolveOperation(expr, scope);
      case 'and':
      case 'or':
      case 'set':
      case 'tuple':
      case 'times':
        return { kind: expr.kind, items: expr.items.map(resolvePart), at };
      case 'if':
        return {
          kind: 'if',
          test: resolvePart(expr.test),
          whenTrue: resolvePart(expr.whenTrue),
          whenFalse: resolvePart(expr.whenFalse),
          at,
        };
      case 'case':
        return {
          kind: 'case',
          arms: expr.arms.map(({ test, value }) => ({
            test: resolvePart(test),
            value: resolvePart(value),
          })),
          other: expr.other === undefined ? undefined : resolvePart(expr.other),
          at,
        };
      case 'let': {
        const inner = new Scope(scope);
        const definitions = this.#host.declare(expr.units, inner);
        return { kind: 'let', definitions, body: this.resolve(expr.body, inner), at };
      }
      case 'quantifier': {
        if (expr.bounds.length === 0) this.#checkNames(expr.unboundedNames, expr.body, scope);
        if (expr.symbol === '\\AA' || expr.symbol === '\\EE')
          return failure(`${expr.symbol} hides variables, which no model checker can evaluate`, at);
        if (expr.bounds.length === 0)
          return failure(
            `${expr.symbol} ${expr.unboundedNames[0]?.name} without a set cannot be evaluated: write ${expr.symbol} ${expr.unboundedNames[0]?.name} \\in S : …`,
            at,
          );
        const { binders, inner } = this.#resolveBinders(expr.bounds, scope);
        const body = this.resolve(expr.body, inner);
        return { kind: 'quantifier', isUniversal: expr.symbol === '\\A', binders, body, at };
      }
      case 'choose': {
        const { names, tuple, set } = expr;
        if (set === undefined) this.#checkNames(names, expr.body, scope);
        if (set === undefined)
          return failure(
            `CHOOSE ${names[0]?.name} without a set cannot be evaluated: write CHOOSE ${names[0]?.name} \\in S : …, or give the definition a value in the configuration`,
            at,
          );
        const { binders, inner } = this.#resolveBinders([{ names, tuple, set }], scope);
        const [binder] = binders as [Binder];
        return { kind: 'choose', binder, body: this.resolve(expr.body, inner), at };
      }
      case 'filter': {
        const { binders, inner } = this.#resolveBinders([expr.bound], scope);
        const [binder] = binders as [Binder];
        return { kind: 'filter', binder, body: this.resolve(expr.body, inner), at };
      }
      case 'map': {
        const { binders, inner } = this.#resolveBinders(expr.bounds, scope);
        return { kind: 'map', binders, body: this.resolve(expr.body, inner), at };
      }
      case 'lambda':
        throw new TlaError('meaning', 'LAMBDA can only be an argument of an operator', at);
      case 'record':
      case 'records': {
        const fields = [...expr.fields].sort((a, b) => (a.name < b.name ? -1 : 1));
        const duplicate = fields.find((field, i) => field.name === fields[i + 1]?.name);
        if (duplicate !== undefined)
          throw new TlaError('meaning', `the field ${duplicate.name} is given twice`, duplicate.at);
        return {
          kind: expr.kind,
          names: fields.map(({ name }) => name),
          values: fields.map(({ value }) => resolvePart(value)),
          at,
        };
      }
      case 'functions':
        return primitive('[->]', [resolvePart(expr.from), resolvePart(expr.to)], at);
      case 'function':
        return this.#resolveFunction(expr, scope);
      case 'apply': {
        const args = expr.args.map(resolvePart);
        const argument: CoreExpr =
          args.length === 1 ? (args[0] as CoreExpr) : { kind: 'tuple', items: args, at };
        return { kind: 'apply', of: resolvePart(expr.of), argument, at };
      }
      case 'field': {
        const argument: CoreExpr = { kind: 'literal', value: string(expr.name), at };
        return { kind: 'apply', of: resolvePart(expr.of), argument, at };
      }
      case 'except':
        return expr.updates.reduce<CoreExpr>((target, update) => {
          const old: Local = { name: '@', arity: 0 };
          const inner = new Scope(scope);
          inner.add('@', { kind: 'local', local: old });
          const value = this.resolve(update.value, inner);
          return {
            kind: 'except',
            of: target,
            path: update.path.map(resolvePart),
            old,
            value,
            at: update.at,
          };
        }, resolvePart(expr.of));
      case 'old': {
        const symbol = scope.find('@');
        if (symbol?.kind !== 'local')
          throw new TlaError('meaning', '@ means the old value, and only EXCEPT has one', at);
        return { kind: 'local', local: symbol.local, at };
      }
      case 'enabled':
        return { kind: 'enabled', body: resolvePart(expr.body), instance: scope.instance, at };
      case 'prime':
      case 'unchanged':
      case 'always':
      case 'eventually':
        return { kind: expr.kind, body: resolvePart(expr.body), at };
      case 'box':
      case 'angle':
        return {
          kind: expr.kind,
          action: resolvePart(expr.action),
          subscript: resolvePart(expr.subscript),
          at,
        };
      case 'fair': {
        const { strong } = expr;
        return {
          kind: 'fair',
          strong,
          instance: scope.instance,
          action: resolvePart(expr.action),
          subscript: resolvePart(expr.subscript),
          at,
        };
      }
    }
  }

  /** Resolves an operator argument: `LAMBDA x: …`, a name, or an operator such as `+`. */
  operator(expr: Expr, arity: number, scope: Scope): CoreExpr {
    const { at } = expr;
    if (expr.kind === 'lambda') {
      if (expr.params.length !== arity)
        throw new TlaError(
          'meaning',
          `an operator with ${pluralize(arity, 'argument')} is needed here, and this LAMBDA has ${expr.params.length}`,
          at,
        );
      const inner = new Scope(scope);
      const params = expr.params.map((param) => this.bind(param, inner));
      return { kind: 'operator', params, body: this.resolve(expr.body, inner), at };
    }
    if (expr.kind !== 'operation' || expr.args.length > 0)
      throw new TlaError(
        'meaning',
        `an operator with ${pluralize(arity, 'argument')} is needed here, not a value`,
        at,
      );
    const params = Array.from({ length: arity }, (_, i) => ({ name: `a${i + 1}`, arity: 0 }));
    const args = params.map((local): CoreExpr => ({ kind: 'local', local, at }));
    const { symbol, instanceArgs } = this.#lookUpPath(expr.path, expr.name, scope, at);
    const body =
      symbol === undefined
        ? this.#resolveBuiltin(expr.name, args, scope, at)
        : this.buildReference(symbol, expr.name, args, instanceArgs, scope, at);
    return { kind: 'operator', params, body, at };
  }

  bind({ name, at, arity = 0 }: Name & { arity?: number }, scope: Scope): Local {
    if (scope.findOwn(name) !== undefined)
      throw new TlaError('meaning', `${name} is bound twice here`, at);
    const conflict = this.#host.describeConflict({ name, at }, scope);
    if (conflict !== undefined)
      throw new TlaError('meaning', `${name} is ${conflict} already: bind another name`, at);
    const local = { name, arity };
    scope.add(name, { kind: 'local', local });
    return local;
  }

  /** Reports name errors in the body of an unbounded quantifier, which is never evaluated. */
  #checkNames(bound: readonly Name[], body: Expr, scope: Scope): void {
    const inner = new Scope(scope);
    for (const name of bound) this.bind(name, inner);
    this.resolve(body, inner);
  }

  #resolveBinders(bounds: readonly Bound[], scope: Scope): { binders: Binder[]; inner: Scope } {
    const inner = new Scope(scope);
    // The sets are resolved in the outer scope: they cannot refer to earlier bound variables.
    const sets = bounds.map(({ set }) => this.resolve(set, scope));
    const binders = bounds.flatMap(({ names, tuple }, i): Binder[] => {
      const set = sets[i] as CoreExpr;
      const locals = names.map((name) => this.bind(name, inner));
      return tuple ? [{ pattern: locals, set }] : locals.map((pattern) => ({ pattern, set }));
    });
    return { binders, inner };
  }

  #resolveFunction(expr: ExprOf<'function'>, scope: Scope): CoreExpr {
    const { at } = expr;
    const { binders, inner } = this.#resolveBinders(expr.bounds, scope);
    const isRecursive = expr.self !== undefined && mentions(expr.body, expr.self);
    const self = isRecursive ? { name: expr.self as string, arity: 0 } : undefined;
    if (self !== undefined) inner.add(self.name, { kind: 'local', local: self });
    const body = this.resolve(expr.body, inner);
    const [first] = binders as [Binder];
    const binder: Binder =
      binders.length === 1
        ? first
        : {
            pattern: binders.map(({ pattern }): Pattern => pattern),
            set: { kind: 'times', items: binders.map(({ set }) => set), at },
          };
    return { kind: 'function', binder, body, self, at };
  }

  #resolveOperation(expr: ExprOf<'operation'>, scope: Scope): CoreExpr {
    const { at, name, path, selectors } = expr;
    const [owner] = path;
    if (owner !== undefined && path.length === 1 && scope.find(owner.name)?.kind === 'definition')
      return this.#resolveLabel(expr, owner, scope);
    const { symbol, instanceArgs } = this.#lookUpPath(path, name, scope, at);
    if (symbol === undefined) {
      if (path.length === 0 && selectors.length === 0) {
        const args = expr.args.map((arg) => this.resolve(arg, scope));
        return this.#resolveBuiltin(name, args, scope, at);
      }
      this.#failUnknownName(name, scope, at);
    }
    const target = symbol as TlaSymbol;
    const params = paramAritiesOf(target);
    const args = expr.args.map((arg, i) => {
      const arity = params[i] ?? 0;
      return arity > 0 ? this.operator(arg, arity, scope) : this.resolve(arg, scope);
    });
    const reference = this.buildReference(target, name, args, instanceArgs, scope, at);
    return selectors.length === 0 ? reference : selectSubexpression(reference, selectors, at);
  }

  /** Resolves `Inv!Bound`, where Inv has a labelled subexpression `Bound:: …`. */
  #resolveLabel(expr: ExprOf<'operation'>, owner: PathPart, scope: Scope): CoreExpr {
    const { at, name } = expr;
    const reference = this.#resolveOperation(
      { ...expr, path: [], name: owner.name, args: owner.args },
      scope,
    );
    const search = (node: CoreExpr): CoreExpr | undefined => {
      if (this.#labels.get(node) === name) return node;
      for (const { part } of childrenOf(node)) {
        const found = search(part);
        if (found !== undefined) return found;
      }
      return undefined;
    };
    const body = reference.kind === 'call' ? search(reference.definition.body) : undefined;
    if (reference.kind !== 'call' || body === undefined)
      throw new TlaError('meaning', `${owner.name} has no part with the label ${name}`, at);
    const { params } = reference.definition;
    return { kind: 'call', definition: { name, params, at, body }, args: reference.args, at };
  }

  /** Follows a path such as `I(x)!J!Op`, and collects the arguments of its instances. */
  #lookUpPath(path: readonly PathPart[], name: string, scope: Scope, at: TlaLocation) {
    const instanceArgs = new Map<string, CoreExpr>();
    let currentScope = scope;
    for (const part of path) {
      const instance = currentScope.find(part.name);
      if (instance === undefined) this.#failUnknownName(part.name, scope, part.at);
      if (instance?.kind !== 'instance')
        throw new TlaError(
          'meaning',
          `${part.name} is no instance of a module, so there is no ${part.name}!${name}`,
          part.at,
        );
      if (instance.params.length !== part.args.length)
        throw new TlaError(
          'meaning',
          `${part.name} takes ${pluralize(instance.params.length, 'argument')}, not ${part.args.length}`,
          part.at,
        );
      instance.params.forEach((param, i) => {
        const arg = part.args[i] as Expr;
        instanceArgs.set(
          param.key,
          param.arity > 0 ? this.operator(arg, param.arity, scope) : this.resolve(arg, scope),
        );
      });
      currentScope = instance.loadScope();
    }
    const found = path.length === 0 ? currentScope.find(name) : currentScope.findOwn(name);
    if (found === undefined && path.length > 0)
      throw new TlaError(
        'meaning',
        `${path.at(-1)?.name} has no ${name}${didYouMean(name, currentScope.names())}`,
        at,
      );
    const isQualified = path.length > 0;
    if (isQualified && currentScope.isLocal(name))
      throw new TlaError('meaning', `${name} is LOCAL, so only its own module can use it`, at);
    const symbol = found && this.#host.applyOverrides(found, { isQualified });
    if (symbol !== found) this.replacedReferences.add(at);
    return { symbol, instanceArgs };
  }

  /** Builds the node that applies a symbol to its arguments. */
  buildReference(
    symbol: TlaSymbol,
    name: string,
    args: readonly CoreExpr[],
    instanceArgs: ReadonlyMap<string, CoreExpr>,
    scope: Scope,
    at: TlaLocation,
  ): CoreExpr {
    const params = paramAritiesOf(symbol);
    if (symbol.kind === 'variable' && args.length > 0)
      throw new TlaError('meaning', `${name} is a variable: a part of it is ${name}[…]`, at);
    if (symbol.kind !== 'instance' && params.length !== args.length)
      throw new TlaError(
        'meaning',
        `${name} takes ${pluralize(params.length, 'argument')}, and has ${args.length} here`,
        at,
      );
    switch (symbol.kind) {
      case 'variable':
        return { kind: 'variable', index: symbol.index, at };
      case 'value':
        return { kind: 'literal', value: symbol.value, at };
      case 'local':
        return args.length === 0
          ? { kind: 'local', local: symbol.local, at }
          : { kind: 'invoke', local: symbol.local, args, at };
      case 'primitive':
        return { kind: 'primitive', primitive: symbol.primitive, args, at };
      case 'definition': {
        const forwardedArgs = symbol.hiddenParams.map(
          (instanceParam) =>
            instanceArgs.get(instanceParam.key) ?? forwardInstanceParam(instanceParam, scope, at),
        );
        return {
          kind: 'call',
          definition: symbol.definition,
          args: [...forwardedArgs, ...args],
          at,
        };
      }
      case 'constant':
        return failure(
          `the constant ${symbol.name} has no value: add ${symbol.name} = … to the configuration`,
          at,
        );
      case 'instance':
        throw new TlaError('meaning', `${name} is an instance: write ${name}!Something`, at);
    }
  }

  /** Resolves an operator that is built into the language. */
  #resolveBuiltin(
    name: string,
    args: readonly CoreExpr[],
    scope: Scope,
    at: TlaLocation,
  ): CoreExpr {
    if (name === '-+->') return failure('-+-> cannot be checked', at);
    const operator: LanguageOperator | undefined = BUILTIN_OPERATORS.get(name);
    if (operator === undefined) return this.#failUnknownName(name, scope, at);
    const [left, right] = args as [CoreExpr, CoreExpr];
    const arity =
      'value' in operator ? 0 : 'arity' in operator ? operator.arity : operator.params.length;
    if (args.length !== arity)
      throw new TlaError('meaning', `${name} takes ${pluralize(arity, 'argument')}`, at);
    if ('value' in operator) return { kind: 'literal', value: operator.value as Value, at };
    if ('run' in operator) return { kind: 'primitive', primitive: operator, args, at };
    if (operator.kind === 'not') return { kind: 'not', body: left, at };
    if (operator.kind === 'and' || operator.kind === 'or')
      return { kind: operator.kind, items: args, at };
    return { kind: operator.kind, left, right, at };
  }

  #failUnknownName(name: string, scope: Scope, at: TlaLocation): never {
    const later = scope.findDeclaredLater(name);
    if (later?.kind === 'definition') {
      const { line } = later.definition.at;
      throw new TlaError(
        'meaning',
        `${name} is only defined in line ${line}: move it up, or announce it with RECURSIVE`,
        at,
      );
    }
    const libraries = this.#host.modulesDefining(name);
    const hint =
      libraries.length > 0
        ? `: it is defined by ${libraries.join(' and ')}; add ${libraries[0]} to EXTENDS`
        : didYouMean(name, scope.names()) || syntaxHintAt(name, at);
    throw new TlaError('meaning', `there is no ${name} here${hint}`, at);
  }
}

export function paramAritiesOf(symbol: TlaSymbol): readonly number[] {
  switch (symbol.kind) {
    case 'definition':
      return symbol.definition.params.slice(symbol.hiddenParams.length).map(({ arity }) => arity);
    case 'primitive':
      return symbol.primitive.params;
    case 'local':
      return new Array(symbol.local.arity).fill(0);
    case 'constant':
      return new Array(symbol.arity).fill(0);
    default:
      return [];
  }
}

/** Forwards a parameter of an instance to a call within that instance. */
function forwardInstanceParam(
  instanceParam: InstanceParam,
  scope: Scope,
  at: TlaLocation,
): CoreExpr {
  const symbol = scope.find(instanceParam.key);
  if (symbol?.kind !== 'local')
    throw new TlaError('meaning', `${instanceParam.name} has no value here`, at);
  const { local } = symbol;
  if (local.arity === 0) return { kind: 'local', local, at };
  const params = Array.from({ length: local.arity }, (_, i) => ({ name: `a${i + 1}`, arity: 0 }));
  const args = params.map((param): CoreExpr => ({ kind: 'local', local: param, at }));
  return { kind: 'operator', params, body: { kind: 'invoke', local, args, at }, at };
}

function primitive(name: string, args: readonly CoreExpr[], at: TlaLocation): CoreExpr {
  const operator = BUILTIN_OPERATORS.get(name);
  if (operator === undefined || !('run' in operator)) throw new Error(`no operator ${name}`);
  return { kind: 'primitive', primitive: operator, args, at };
}

function failure(message: string, at: TlaLocation): CoreExprOf<'failure'> {
  return { kind: 'failure', message, at };
}

/** Whether the name occurs anywhere in an expression. */
function mentions(part: unknown, name: string): boolean {
  if (typeof part !== 'object' || part === null) return false;
  if ('kind' in part && part.kind === 'operation' && 'name' in part && part.name === name)
    return true;
  return Object.entries(part).some(([key, inner]) => key !== 'at' && mentions(inner, name));
}

function pluralize(number: number, noun: string): string {
  return number === 0 ? `no ${noun}s` : number === 1 ? `one ${noun}` : `${number} ${noun}s`;
}
