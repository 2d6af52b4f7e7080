/**
 * Static analysis of the core language: dependencies (through all called definitions), strictness
 * and recursion. Results are cached.
 */
import { type Core, type Definition, type Local, partsOf } from '../semantic/core.ts';

export interface FormulaDependencies {
  /** State variables that are read in the current state. */
  readonly current: ReadonlySet<number>;
  /** State variables that are read in the next state. */
  readonly next: ReadonlySet<number>;
  /** The free local variables. */
  readonly locals: ReadonlySet<Local>;
  readonly temporal: boolean;
  readonly impure: boolean;
}

/** Dependencies without those of the called definitions. */
interface DirectDependencies extends Omit<FormulaDependencies, 'locals'> {
  /** For each callee, a bit mask of the states it is evaluated in: 1 current, 2 next. */
  readonly calls: ReadonlyMap<Definition, number>;
}

const NO_DEPENDENCIES: DirectDependencies = {
  current: new Set(),
  next: new Set(),
  temporal: false,
  impure: false,
  calls: new Map(),
};

const LOOPS = new Set<Core['kind']>(['quantifier', 'map', 'filter', 'function', 'choose']);
const TEMPORAL = new Set<Core['kind']>(['always', 'eventually', 'leadsTo', 'fair']);

/** Nodes that are never hoisted, because they are trivial or have no value. */
export const NEVER_HOISTED = new Set<Core['kind']>(['literal', 'local', 'operator', 'failure']);

/** Whether an expression depends on nothing, so that it is a constant. */
export function isClosed(dependencies: FormulaDependencies): boolean {
  return (
    dependencies.current.size + dependencies.next.size + dependencies.locals.size === 0 &&
    !dependencies.temporal &&
    !dependencies.impure
  );
}

function union<Item>(sets: readonly ReadonlySet<Item>[]): ReadonlySet<Item> {
  const filled = sets.filter((set) => set.size > 0);
  if (filled.length <= 1) return filled[0] ?? new Set();
  return new Set(filled.flatMap((set) => [...set]));
}

function join(all: readonly DirectDependencies[]): DirectDependencies {
  const found = all.filter((item) => item !== NO_DEPENDENCIES);
  if (found.length === 0) return NO_DEPENDENCIES;
  if (found.length === 1) return found[0] as DirectDependencies;
  const calls = new Map<Definition, number>();
  for (const item of found)
    for (const [definition, states] of item.calls)
      calls.set(definition, (calls.get(definition) ?? 0) | states);
  return {
    current: union(found.map(({ current }) => current)),
    next: union(found.map(({ next }) => next)),
    temporal: found.some(({ temporal }) => temporal),
    impure: found.some(({ impure }) => impure),
    calls,
  };
}

/** The dependencies of the same expression under a prime. */
function underPrime(dependencies: DirectDependencies): DirectDependencies {
  if (dependencies.current.size === 0 && dependencies.calls.size === 0) return dependencies;
  return {
    ...dependencies,
    current: new Set(),
    next: union([dependencies.current, dependencies.next]),
    calls: new Map([...dependencies.calls.keys()].map((definition) => [definition, 2])),
  };
}

export class Analysis {
  readonly #direct = new WeakMap<Core, DirectDependencies>();
  readonly #dependencies = new WeakMap<Core, FormulaDependencies>();
  readonly #definitions = new Map<Definition, FormulaDependencies>();
  readonly #primedParams = new Map<Definition, ReadonlySet<Local>>();
  readonly #isRecursiveCache = new Map<Definition, boolean>();
  readonly #strict = new Map<Local, boolean>();
  readonly #costly = new Map<Definition, boolean>();
  readonly #locals = new WeakMap<Core, ReadonlySet<Local>>();
  readonly #captures = new Map<Definition, ReadonlySet<Local>>();

  of(node: Core): FormulaDependencies {
    let dependencies = this.#dependencies.get(node);
    if (dependencies === undefined) {
      dependencies = { ...this.#transitive(this.#directOf(node)), locals: this.#localsOf(node) };
      this.#dependencies.set(node, dependencies);
    }
    return dependencies;
  }

  definition(definition: Definition): FormulaDependencies {
    let dependencies = this.#definitions.get(definition);
    if (dependencies === undefined) {
      dependencies = { ...this.of(definition.body), locals: this.#captured(definition) };
      this.#definitions.set(definition, dependencies);
    }
    return dependencies;
  }

  /** Whether an expression is hoisted and evaluated once. */
  isConstant(node: Core): boolean {
    if (NEVER_HOISTED.has(node.kind)) return false;
    return isClosed(this.of(node));
  }

  /** The free local variables of an expression. */
  #localsOf(node: Core): ReadonlySet<Local> {
    let locals = this.#locals.get(node);
    if (locals !== undefined) return locals;
    const sets = partsOf(node).map(({ part, binds }) => {
      const inner = this.#localsOf(part);
      if (binds.length === 0 || inner.size === 0) return inner;
      return new Set([...inner].filter((local) => !binds.includes(local)));
    });
    if (node.kind === 'local' || node.kind === 'invoke') sets.push(new Set([node.local]));
    if (node.kind === 'call') sets.push(this.#captured(node.definition));
    locals = union(sets);
    this.#locals.set(node, locals);
    return locals;
  }

  /** The local variables that a LET definition captures. */
  #captured(definition: Definition): ReadonlySet<Local> {
    let captured = this.#captures.get(definition);
    if (captured === undefined) {
      this.#captures.set(definition, new Set());
      const { params } = definition;
      const inner = this.#localsOf(definition.body);
      captured = new Set([...inner].filter((local) => !params.includes(local)));
      this.#captures.set(definition, captured);
    }
    return captured;
  }

  /** Whether the definition can reach itself. */
  isRecursive(definition: Definition): boolean {
    let cached = this.#isRecursiveCache.get(definition);
    if (cached === undefined) {
      cached = this.#reachable(this.#directOf(definition.body)).has(definition);
      this.#isRecursiveCache.set(definition, cached);
    }
    return cached;
  }

  /** Whether a definition is constant except for random operators. TLC evaluates it once. */
  isRandomConstant(definition: Definition): boolean {
    const { current, next, locals, temporal, impure } = this.definition(definition);
    if (
      !impure ||
      temporal ||
      definition.params.length + current.size + next.size + locals.size > 0
    )
      return false;
    const hasEffect = (node: Core): boolean =>
      (node.kind === 'primitive' &&
        node.primitive.impure === true &&
        !node.primitive.name.startsWith('Random')) ||
      partsOf(node).some(({ part }) => hasEffect(part));
    const used = this.#reachable(this.#directOf(definition.body)).keys();
    return ![definition, ...used].some(({ body }) => hasEffect(body));
  }

  /** Whether the definition calls one of `others`, directly or indirectly. */
  reaches(definition: Definition, others: ReadonlySet<Definition>): boolean {
    if (others.size === 0) return false;
    return [...this.#reachable(this.#directOf(definition.body)).keys()].some((item) =>
      others.has(item),
    );
  }

  /** All transitive callees, each with the mask of the states it is evaluated in. */
  #reachable(start: DirectDependencies): Map<Definition, number> {
    const reached = new Map<Definition, number>();
    const todo = [...start.calls];
    for (let item = todo.pop(); item !== undefined; item = todo.pop()) {
      const [definition, states] = item;
      const before = reached.get(definition) ?? 0;
      if ((before | states) === before) continue;
      reached.set(definition, before | states);
      for (const [inner, innerStates] of this.#directOf(definition.body).calls)
        todo.push([inner, states === 1 ? innerStates : states === 2 ? 2 : innerStates | 2]);
    }
    return reached;
  }

  #transitive(direct: DirectDependencies): DirectDependencies {
    if (direct.calls.size === 0) return direct;
    const all = [direct];
    for (const [definition, states] of this.#reachable(direct)) {
      const own = { ...this.#directOf(definition.body), calls: NO_DEPENDENCIES.calls };
      if (states & 1) all.push(own);
      if (states & 2) all.push(underPrime(own));
    }
    return join(all);
  }

  #directOf(node: Core): DirectDependencies {
    let dependencies = this.#direct.get(node);
    if (dependencies === undefined) {
      dependencies = this.#compute(node);
      this.#direct.set(node, dependencies);
    }
    return dependencies;
  }

  #compute(node: Core): DirectDependencies {
    const inner = join(partsOf(node).map(({ part }) => this.#directOf(part)));
    switch (node.kind) {
      case 'variable':
        return { ...NO_DEPENDENCIES, current: new Set([node.index]) };
      case 'call':
        return join([inner, { ...NO_DEPENDENCIES, calls: new Map([[node.definition, 1]]) }]);
      case 'primitive':
        return node.primitive.impure ? { ...inner, impure: true } : inner;
      case 'prime':
        return underPrime(inner);
      case 'unchanged':
        return join([inner, underPrime(inner)]);
      case 'box':
      case 'angle':
        return join([inner, underPrime(this.#directOf(node.subscript))]);
      case 'compose':
        return { ...join([inner, underPrime(inner)]), impure: true };
      case 'enabled': {
        // ENABLED quantifies over its own next state.
        const dependencies = this.#transitive(inner);
        return { ...NO_DEPENDENCIES, current: dependencies.current, impure: dependencies.impure };
      }
      default:
        return TEMPORAL.has(node.kind) ? { ...inner, temporal: true } : inner;
    }
  }

  /**
   * The parameters that a definition primes, as in `Changed(v) == v' # v`. Their arguments must be
   * passed by name, because a value cannot be primed.
   */
  primedParams(definition: Definition): ReadonlySet<Local> {
    const cached = this.#primedParams.get(definition);
    if (cached !== undefined) return cached;
    this.#primedParams.set(definition, new Set());
    const found = new Set<Local>();
    const { params } = definition;
    const locals = (node: Core) =>
      [...this.of(node).locals].filter((local) => params.includes(local));
    const search = (node: Core): void => {
      switch (node.kind) {
        case 'prime':
        case 'unchanged':
          for (const local of locals(node.body)) found.add(local);
          break;
        case 'box':
        case 'angle':
        case 'fair':
          for (const local of locals(node.subscript)) found.add(local);
          break;
        case 'call': {
          const inner = this.primedParams(node.definition);
          node.definition.params.forEach((param, i) => {
            const arg = node.args[i];
            if (inner.has(param) && arg !== undefined)
              for (const local of locals(arg)) found.add(local);
          });
          break;
        }
        case 'let':
          for (const inner of node.definitions) search(inner.body);
          break;
        default:
          break;
      }
      for (const { part } of partsOf(node)) search(part);
    };
    search(definition.body);
    this.#primedParams.set(definition, found);
    return found;
  }

  /** Whether evaluating `node` always evaluates `wanted`, which may then be evaluated eagerly. */
  demands(node: Core, wanted: Local | Definition): boolean {
    const recurse = (part: Core) => this.demands(part, wanted);
    switch (node.kind) {
      case 'local':
        return node.local === wanted;
      case 'call': {
        const { definition, args } = node;
        if (definition === wanted) return true;
        return definition.params.some(
          (param, i) =>
            param.arity === 0 && recurse(args[i] as Core) && this.isStrict(definition, param),
        );
      }
      case 'and':
      case 'or':
        return node.items.length > 0 && recurse(node.items[0] as Core);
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
        return partsOf(node).some(({ part }) => recurse(part));
    }
  }

  /** Whether a call always evaluates this argument. */
  isStrict(definition: Definition, param: Local): boolean {
    let cached = this.#strict.get(param);
    if (cached === undefined) {
      this.#strict.set(param, false);
      cached = this.demands(definition.body, param);
      this.#strict.set(param, cached);
    }
    return cached;
  }

  /** Whether a definition contains a loop or recursion, which makes it worth caching. */
  isCostly(definition: Definition): boolean {
    let cached = this.#costly.get(definition);
    if (cached === undefined) {
      this.#costly.set(definition, true);
      const search = (node: Core): boolean =>
        LOOPS.has(node.kind) ||
        (node.kind === 'call' && this.isCostly(node.definition)) ||
        partsOf(node).some(({ part }) => search(part));
      cached = search(definition.body);
      this.#costly.set(definition, cached);
    }
    return cached;
  }
}
