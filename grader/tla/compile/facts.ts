/** What an expression depends on, through all definitions that it uses. */
import { type Core, type Definition, type Local, partsOf } from '../meaning/core.ts';

export interface Facts {
  /** State variables that are read in the current state. */
  readonly now: ReadonlySet<number>;
  /** Those that are read in the next state. */
  readonly next: ReadonlySet<number>;
  /** Bound around the expression. */
  readonly locals: ReadonlySet<Local>;
  readonly temporal: boolean;
  readonly impure: boolean;
}

/** Without what the called definitions depend on. */
interface Direct extends Omit<Facts, 'locals'> {
  /** 1: in the current state, 2: in the next, 3: in both. */
  readonly calls: ReadonlyMap<Definition, number>;
}

const NOTHING: Direct = {
  now: new Set(),
  next: new Set(),
  temporal: false,
  impure: false,
  calls: new Map(),
};

const LOOPS = new Set<Core['kind']>(['quantifier', 'map', 'filter', 'function', 'choose']);
const TEMPORAL = new Set<Core['kind']>(['always', 'eventually', 'leadsTo', 'fair']);

function merged<Item>(sets: readonly ReadonlySet<Item>[]): ReadonlySet<Item> {
  const filled = sets.filter((set) => set.size > 0);
  if (filled.length <= 1) return filled[0] ?? new Set();
  return new Set(filled.flatMap((set) => [...set]));
}

function joined(all: readonly Direct[]): Direct {
  const found = all.filter((each) => each !== NOTHING);
  if (found.length === 0) return NOTHING;
  if (found.length === 1) return found[0] as Direct;
  const calls = new Map<Definition, number>();
  for (const each of found)
    for (const [definition, when] of each.calls)
      calls.set(definition, (calls.get(definition) ?? 0) | when);
  return {
    now: merged(found.map(({ now }) => now)),
    next: merged(found.map(({ next }) => next)),
    temporal: found.some(({ temporal }) => temporal),
    impure: found.some(({ impure }) => impure),
    calls,
  };
}

/** The same expression, primed. */
function primed(facts: Direct): Direct {
  if (facts.now.size === 0 && facts.calls.size === 0) return facts;
  return {
    ...facts,
    now: new Set(),
    next: merged([facts.now, facts.next]),
    calls: new Map([...facts.calls.keys()].map((definition) => [definition, 2])),
  };
}

export class Analysis {
  readonly #direct = new WeakMap<Core, Direct>();
  readonly #facts = new WeakMap<Core, Facts>();
  readonly #definitions = new Map<Definition, Facts>();
  readonly #primedParams = new Map<Definition, ReadonlySet<Local>>();
  readonly #recursive = new Map<Definition, boolean>();
  readonly #strict = new Map<Local, boolean>();
  readonly #costly = new Map<Definition, boolean>();
  readonly #locals = new WeakMap<Core, ReadonlySet<Local>>();
  readonly #captures = new Map<Definition, ReadonlySet<Local>>();

  of(node: Core): Facts {
    let facts = this.#facts.get(node);
    if (facts === undefined) {
      facts = { ...this.#through(this.#directOf(node)), locals: this.#localsOf(node) };
      this.#facts.set(node, facts);
    }
    return facts;
  }

  definition(definition: Definition): Facts {
    let facts = this.#definitions.get(definition);
    if (facts === undefined) {
      facts = { ...this.of(definition.body), locals: this.#captured(definition) };
      this.#definitions.set(definition, facts);
    }
    return facts;
  }

  /** The locals that are bound around an expression. */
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
    locals = merged(sets);
    this.#locals.set(node, locals);
    return locals;
  }

  /** What a definition of a LET uses of its surroundings. */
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
  recursive(definition: Definition): boolean {
    let known = this.#recursive.get(definition);
    if (known === undefined) {
      known = this.#reached(this.#directOf(definition.body)).has(definition);
      this.#recursive.set(definition, known);
    }
    return known;
  }

  /** Whether only chance keeps a definition from being a constant. TLC draws its value once. */
  isDrawn(definition: Definition): boolean {
    const { now, next, locals, temporal, impure } = this.definition(definition);
    if (!impure || temporal || definition.params.length + now.size + next.size + locals.size > 0)
      return false;
    const hasEffect = (node: Core): boolean =>
      (node.kind === 'primitive' &&
        node.primitive.impure === true &&
        !node.primitive.name.startsWith('Random')) ||
      partsOf(node).some(({ part }) => hasEffect(part));
    const used = this.#reached(this.#directOf(definition.body)).keys();
    return ![definition, ...used].some(({ body }) => hasEffect(body));
  }

  /** Whether the definition uses one of the others. */
  reaches(definition: Definition, others: ReadonlySet<Definition>): boolean {
    if (others.size === 0) return false;
    return [...this.#reached(this.#directOf(definition.body)).keys()].some((each) =>
      others.has(each),
    );
  }

  /** All definitions that are used, each with the states that it is evaluated in. */
  #reached(start: Direct): Map<Definition, number> {
    const reached = new Map<Definition, number>();
    const todo = [...start.calls];
    for (let item = todo.pop(); item !== undefined; item = todo.pop()) {
      const [definition, when] = item;
      const before = reached.get(definition) ?? 0;
      if ((before | when) === before) continue;
      reached.set(definition, before | when);
      for (const [inner, innerWhen] of this.#directOf(definition.body).calls)
        todo.push([inner, when === 1 ? innerWhen : when === 2 ? 2 : innerWhen | 2]);
    }
    return reached;
  }

  #through(direct: Direct): Direct {
    if (direct.calls.size === 0) return direct;
    const all = [direct];
    for (const [definition, when] of this.#reached(direct)) {
      const own = { ...this.#directOf(definition.body), calls: NOTHING.calls };
      if (when & 1) all.push(own);
      if (when & 2) all.push(primed(own));
    }
    return joined(all);
  }

  #directOf(node: Core): Direct {
    let facts = this.#direct.get(node);
    if (facts === undefined) {
      facts = this.#compute(node);
      this.#direct.set(node, facts);
    }
    return facts;
  }

  #compute(node: Core): Direct {
    const inner = joined(partsOf(node).map(({ part }) => this.#directOf(part)));
    switch (node.kind) {
      case 'variable':
        return { ...NOTHING, now: new Set([node.index]) };
      case 'call':
        return joined([inner, { ...NOTHING, calls: new Map([[node.definition, 1]]) }]);
      case 'primitive':
        return node.primitive.impure ? { ...inner, impure: true } : inner;
      case 'prime':
        return primed(inner);
      case 'unchanged':
        return joined([inner, primed(inner)]);
      case 'box':
      case 'angle':
        return joined([inner, primed(this.#directOf(node.subscript))]);
      case 'compose':
        return { ...joined([inner, primed(inner)]), impure: true };
      case 'enabled': {
        // Its next states are its own.
        const facts = this.#through(inner);
        return { ...NOTHING, now: facts.now, impure: facts.impure };
      }
      default:
        return TEMPORAL.has(node.kind) ? { ...inner, temporal: true } : inner;
    }
  }

  /**
   * The parameters that a definition primes: `Changed(v) == v' # v`. Their arguments have to be put in
   * place as expressions, as a value has no next value.
   */
  primedParams(definition: Definition): ReadonlySet<Local> {
    const known = this.#primedParams.get(definition);
    if (known !== undefined) return known;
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

  /** Whether evaluating `node` always evaluates `wanted`: then it can be computed ahead. */
  demands(node: Core, wanted: Local | Definition): boolean {
    const go = (part: Core) => this.demands(part, wanted);
    switch (node.kind) {
      case 'local':
        return node.local === wanted;
      case 'call': {
        const { definition, args } = node;
        if (definition === wanted) return true;
        return definition.params.some(
          (param, i) =>
            param.arity === 0 && go(args[i] as Core) && this.isStrict(definition, param),
        );
      }
      case 'and':
      case 'or':
        return node.items.length > 0 && go(node.items[0] as Core);
      case 'implies':
        return go(node.left);
      case 'if':
        return go(node.test) || (go(node.whenTrue) && go(node.whenFalse));
      case 'case':
        return node.arms[0] !== undefined && go(node.arms[0].test);
      case 'quantifier':
      case 'map':
        return node.binders[0] !== undefined && go(node.binders[0].set);
      case 'choose':
      case 'filter':
      case 'function':
        return go(node.binder.set);
      case 'except':
        return go(node.of) || (node.path[0] !== undefined && go(node.path[0]));
      case 'primitive':
        return node.args.some((arg) => arg.kind !== 'operator' && go(arg));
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
        return partsOf(node).some(({ part }) => go(part));
    }
  }

  /** Whether a call always evaluates this argument. */
  isStrict(definition: Definition, param: Local): boolean {
    let known = this.#strict.get(param);
    if (known === undefined) {
      this.#strict.set(param, false);
      known = this.demands(definition.body, param);
      this.#strict.set(param, known);
    }
    return known;
  }

  /** Whether a value takes a loop or a recursion. */
  isCostly(definition: Definition): boolean {
    let known = this.#costly.get(definition);
    if (known === undefined) {
      this.#costly.set(definition, true);
      const search = (node: Core): boolean =>
        LOOPS.has(node.kind) ||
        (node.kind === 'call' && this.isCostly(node.definition)) ||
        partsOf(node).some(({ part }) => search(part));
      known = search(definition.body);
      this.#costly.set(definition, known);
    }
    return known;
  }
}
