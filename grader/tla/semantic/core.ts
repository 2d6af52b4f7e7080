/**
 * The core language: a specification after name resolution, and the input of the compiler. Each
 * instance of a module has its own copy of the definitions, with its substitutions applied.
 */

import type { TlaLocation } from '../source.ts';
import type { Value } from '../values/value.ts';
import { spendSteps } from './effort.ts';

/** A bound variable or a parameter. It is identified by the object, not by its name. */
export interface Local {
  readonly name: string;
  /** Above 0 for an operator parameter. */
  readonly arity: number;
}

/** What a binder binds: `x`, or `<<x, y>>`. */
export type Pattern = Local | readonly Pattern[];

export interface Binder {
  readonly pattern: Pattern;
  readonly set: CoreExpr;
}

export type Type = 'boolean' | 'number' | 'string' | 'set' | 'function' | 'any';

/** An operator that is written in TypeScript. */
export interface Primitive {
  readonly name: string;
  /** The arity of each parameter: 0 for a value. */
  readonly params: readonly number[];
  readonly result: Type;
  /** The implementation. Operator arguments are passed as functions. */
  readonly run: (...args: never[]) => Value;
  /** Has side effects or hidden inputs, so it is never cached or evaluated eagerly. */
  readonly impure?: boolean;
  /** Takes the level of the state in which it is evaluated as a further, last argument. */
  readonly readsLevel?: boolean;
}

/** Identifies one INSTANCE statement. */
export type InstanceId = number;

export interface Definition {
  readonly name: string;
  readonly at: TlaLocation;
  readonly params: readonly Local[];
  /**
   * Set if this is the substitution for a variable of an instantiated module. Under an ENABLED of
   * that module its next value is unconstrained, rather than that of the substituted expression.
   */
  readonly variableOf?: InstanceId | undefined;
  /**
   * Set for a LET definition without RECURSIVE. It can recur only in a new evaluation of the LET.
   */
  readonly isNonRecursiveLet?: boolean | undefined;
  /** Resolved lazily. */
  readonly body: CoreExpr;
}

export type CoreExpr = { readonly at: TlaLocation } & (
  | { readonly kind: 'literal'; readonly value: Value }
  | { readonly kind: 'variable'; readonly index: number }
  | { readonly kind: 'local'; readonly local: Local }
  | { readonly kind: 'call'; readonly definition: Definition; readonly args: readonly CoreExpr[] }
  /** A call of an operator parameter. */
  | { readonly kind: 'invoke'; readonly local: Local; readonly args: readonly CoreExpr[] }
  /** An operator as an argument. */
  | { readonly kind: 'operator'; readonly params: readonly Local[]; readonly body: CoreExpr }
  | {
      readonly kind: 'primitive';
      readonly primitive: Primitive;
      readonly args: readonly CoreExpr[];
    }
  | { readonly kind: 'and' | 'or' | 'set' | 'tuple'; readonly items: readonly CoreExpr[] }
  | { readonly kind: 'not'; readonly body: CoreExpr }
  | {
      readonly kind: 'implies' | 'equivalent' | 'leadsTo' | 'compose';
      readonly left: CoreExpr;
      readonly right: CoreExpr;
    }
  | {
      readonly kind: 'if';
      readonly test: CoreExpr;
      readonly whenTrue: CoreExpr;
      readonly whenFalse: CoreExpr;
    }
  | {
      readonly kind: 'case';
      readonly arms: readonly { readonly test: CoreExpr; readonly value: CoreExpr }[];
      readonly other: CoreExpr | undefined;
    }
  | { readonly kind: 'let'; readonly definitions: readonly Definition[]; readonly body: CoreExpr }
  | {
      readonly kind: 'quantifier';
      readonly isUniversal: boolean;
      readonly binders: readonly Binder[];
      readonly body: CoreExpr;
    }
  | { readonly kind: 'choose' | 'filter'; readonly binder: Binder; readonly body: CoreExpr }
  | { readonly kind: 'map'; readonly binders: readonly Binder[]; readonly body: CoreExpr }
  | {
      readonly kind: 'record' | 'records';
      readonly names: readonly string[];
      readonly values: readonly CoreExpr[];
    }
  | { readonly kind: 'times'; readonly items: readonly CoreExpr[] }
  | {
      readonly kind: 'function';
      readonly binder: Binder;
      readonly body: CoreExpr;
      /** The name by which a recursive function refers to itself. */
      readonly self: Local | undefined;
    }
  | { readonly kind: 'apply'; readonly of: CoreExpr; readonly argument: CoreExpr }
  | {
      readonly kind: 'except';
      readonly of: CoreExpr;
      readonly path: readonly CoreExpr[];
      /** `@` in the value. */
      readonly old: Local;
      readonly value: CoreExpr;
    }
  | {
      readonly kind: 'prime' | 'unchanged' | 'always' | 'eventually';
      readonly body: CoreExpr;
    }
  /** `instance` is the instance that contains this ENABLED; undefined in the root module. */
  | { readonly kind: 'enabled'; readonly body: CoreExpr; readonly instance: InstanceId | undefined }
  | { readonly kind: 'box' | 'angle'; readonly action: CoreExpr; readonly subscript: CoreExpr }
  | {
      readonly kind: 'fair';
      readonly strong: boolean;
      readonly instance: InstanceId | undefined;
      readonly action: CoreExpr;
      readonly subscript: CoreExpr;
    }
  /** Fails with `message` if it is evaluated, as an unbounded quantifier does. */
  | { readonly kind: 'failure'; readonly message: string }
);

/** A node of one kind. */
export type CoreExprOf<Kind extends CoreExpr['kind'], Node = CoreExpr> = Node extends {
  readonly kind: infer Kinds;
}
  ? Kind extends Kinds
    ? Node & { readonly kind: Kind }
    : never
  : never;

export function localsOf(pattern: Pattern): Local[] {
  return 'name' in pattern ? [pattern] : pattern.flatMap(localsOf);
}

/** The children of a node, each with the local variables that the node binds in it. */
export function childrenOf(
  node: CoreExpr,
): { readonly part: CoreExpr; readonly binds: readonly Local[] }[] {
  spendSteps();
  const withoutBindings = (parts: readonly CoreExpr[]) => {
    spendSteps(parts.length);
    return parts.map((part) => ({ part, binds: [] }));
  };
  /** The bound variables are not in scope in the binders' sets. */
  const withBindings = (binders: readonly Binder[], body: CoreExpr) => [
    ...withoutBindings(binders.map(({ set }) => set)),
    { part: body, binds: binders.flatMap(({ pattern }) => localsOf(pattern)) },
  ];
  switch (node.kind) {
    case 'literal':
    case 'variable':
    case 'local':
    case 'failure':
      return [];
    case 'call':
    case 'invoke':
    case 'primitive':
      return withoutBindings(node.args);
    case 'operator':
      return [{ part: node.body, binds: node.params }];
    case 'and':
    case 'or':
    case 'set':
    case 'tuple':
    case 'times':
      return withoutBindings(node.items);
    case 'implies':
    case 'equivalent':
    case 'leadsTo':
    case 'compose':
      return withoutBindings([node.left, node.right]);
    case 'if':
      return withoutBindings([node.test, node.whenTrue, node.whenFalse]);
    case 'case':
      return withoutBindings([
        ...node.arms.flatMap(({ test, value }) => [test, value]),
        ...(node.other === undefined ? [] : [node.other]),
      ]);
    case 'quantifier':
    case 'map':
      return withBindings(node.binders, node.body);
    case 'choose':
    case 'filter':
      return withBindings([node.binder], node.body);
    case 'function': {
      const binds = [
        ...localsOf(node.binder.pattern),
        ...(node.self === undefined ? [] : [node.self]),
      ];
      return [...withoutBindings([node.binder.set]), { part: node.body, binds }];
    }
    case 'record':
    case 'records':
      return withoutBindings(node.values);
    case 'apply':
      return withoutBindings([node.of, node.argument]);
    case 'except':
      return [...withoutBindings([node.of, ...node.path]), { part: node.value, binds: [node.old] }];
    case 'box':
    case 'angle':
    case 'fair':
      return withoutBindings([node.action, node.subscript]);
    case 'not':
    case 'prime':
    case 'enabled':
    case 'unchanged':
    case 'always':
    case 'eventually':
    case 'let':
      return withoutBindings([node.body]);
  }
}

/** The nodes of these expressions, and of the definitions that they call, directly or not. */
export function reachableNodes(roots: readonly CoreExpr[]): ReadonlySet<CoreExpr> {
  const nodes = new Set(roots);
  for (const node of nodes) {
    if (node.kind === 'call') nodes.add(node.definition.body);
    for (const { part } of childrenOf(node)) nodes.add(part);
  }
  return nodes;
}

export const isRandom = ({ name, impure }: Primitive) =>
  impure === true && name.startsWith('Random');
