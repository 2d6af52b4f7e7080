/** Static analyses of definitions, other than levels: recursion, strictness and cost. */

import {
  type CoreExpr,
  childrenOf,
  type Definition,
  isRandom,
  type Local,
} from '../semantic/core.ts';
import { spendSteps } from '../semantic/effort.ts';
import { type Callee, dependenciesOfBody, isClosedExpression } from '../semantic/levels.ts';

const LOOP_KINDS = new Set<CoreExpr['kind']>(['quantifier', 'map', 'filter', 'function', 'choose']);

/** Nodes that are never hoisted, because they are trivial or have no value. */
export const NEVER_HOISTED = new Set<CoreExpr['kind']>(['literal', 'local', 'operator', 'failure']);

export class Analysis {
  readonly #callees = new Map<Definition, ReadonlySet<Definition>>();
  readonly #reachable = new Map<Definition, ReadonlySet<Definition>>();
  readonly #strictnessCache = new Map<Local, boolean>();
  readonly #isCostlyCache = new Map<Definition, boolean>();

  /** Whether an expression is hoisted and evaluated once. */
  isConstant(node: CoreExpr): boolean {
    return !NEVER_HOISTED.has(node.kind) && isClosedExpression(node);
  }

  /** Whether the definition can reach itself. */
  isRecursive(definition: Definition): boolean {
    return !definition.isNonRecursiveLet && this.#reachableFrom(definition).has(definition);
  }

  /** Whether a definition is constant except for random operators. TLC evaluates it once. */
  isRandomConstant(definition: Definition): boolean {
    if (definition.params.length > 0) return false;
    const { level, locals, impure } = dependenciesOfBody(definition);
    if (!impure || level !== 'constant' || locals.size > 0) return false;
    const hasEffect = (node: CoreExpr): boolean =>
      (node.kind === 'primitive' && node.primitive.impure === true && !isRandom(node.primitive)) ||
      childrenOf(node).some(({ part }) => hasEffect(part));
    return ![definition, ...this.#reachableFrom(definition)].some(({ body }) => hasEffect(body));
  }

  /** Whether the definition calls one of `others`, directly or indirectly. */
  reaches(definition: Definition, others: ReadonlySet<Definition>): boolean {
    return !this.#reachableFrom(definition).isDisjointFrom(others);
  }

  #reachableFrom(start: Definition): ReadonlySet<Definition> {
    const cached = this.#reachable.get(start);
    if (cached !== undefined) return cached;
    const reached = new Set(this.#calleesOf(start));
    for (const definition of reached) {
      const callees = this.#calleesOf(definition);
      spendSteps(1 + callees.size);
      for (const callee of callees) reached.add(callee);
    }
    this.#reachable.set(start, reached);
    return reached;
  }

  #calleesOf(definition: Definition): ReadonlySet<Definition> {
    const cached = this.#callees.get(definition);
    if (cached !== undefined) return cached;
    const callees = new Set<Definition>();
    const search = (node: CoreExpr): void => {
      if (node.kind === 'call') callees.add(node.definition);
      for (const { part } of childrenOf(node)) search(part);
    };
    search(definition.body);
    this.#callees.set(definition, callees);
    return callees;
  }

  /** Whether evaluating `node` always evaluates `target`, which may then be evaluated eagerly. */
  alwaysEvaluates(node: CoreExpr, target: Local | Definition): boolean {
    spendSteps();
    const recurse = (part: CoreExpr) => this.alwaysEvaluates(part, target);
    switch (node.kind) {
      case 'local':
        return node.local === target;
      case 'call': {
        const { definition, args } = node;
        if (definition === target) return true;
        return definition.params.some(
          (param, i) =>
            param.arity === 0 && recurse(args[i] as CoreExpr) && this.isStrict(definition, param),
        );
      }
      case 'and':
      case 'or':
        return node.items.length > 0 && recurse(node.items[0] as CoreExpr);
      case 'implies':
        return recurse(node.left);
      case 'if':
        return recurse(node.test) || (recurse(node.whenTrue) && recurse(node.whenFalse));
      case 'case':
        return node.arms[0] !== undefined && recurse(node.arms[0].test);
      case 'quantifier':
      case 'map':
        return node.binders[0] !== undefined && recurse(node.binders[0].set);
      case 'choose':
      case 'filter':
      case 'function':
        return recurse(node.binder.set);
      case 'except':
        return recurse(node.of) || (node.path[0] !== undefined && recurse(node.path[0]));
      case 'primitive':
        return node.args.some((arg) => arg.kind !== 'operator' && recurse(arg));
      case 'invoke':
      case 'operator':
      case 'enabled':
      case 'prime':
      case 'unchanged':
      case 'box':
      case 'angle':
      case 'compose':
        return false;
      default:
        return childrenOf(node).some(({ part }) => recurse(part));
    }
  }

  /** Whether a call always evaluates this argument. */
  isStrict({ body }: Callee, param: Local): boolean {
    let cached = this.#strictnessCache.get(param);
    if (cached === undefined) {
      this.#strictnessCache.set(param, false);
      cached = this.alwaysEvaluates(body, param);
      this.#strictnessCache.set(param, cached);
    }
    return cached;
  }

  /** Whether a definition contains a loop or recursion, which makes it worth caching. */
  isCostly(definition: Definition): boolean {
    let cached = this.#isCostlyCache.get(definition);
    if (cached === undefined) {
      this.#isCostlyCache.set(definition, true);
      const search = (node: CoreExpr): boolean =>
        LOOP_KINDS.has(node.kind) ||
        (node.kind === 'call' && this.isCostly(node.definition)) ||
        childrenOf(node).some(({ part }) => search(part));
      cached = search(definition.body);
      this.#isCostlyCache.set(definition, cached);
    }
    return cached;
  }
}
