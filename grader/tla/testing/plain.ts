/**
 * A second evaluator, for tests: it walks the syntax tree, knows no compiler, no hashes and no sharing,
 * and compares values by their text. Slow and obvious on purpose.
 */
import type { Bound, DefinitionUnit, Expr, Module } from '../syntax/tree.ts';

type Plain =
  | number
  | boolean
  | string
  | { readonly set: readonly Plain[] }
  | { readonly keys: readonly Plain[]; readonly values: readonly Plain[] };

/** Names are evaluated when they are used, as in TLA+. */
type Meaning = () => Plain;
type Operator = (...args: readonly (Meaning | Operator)[]) => Plain;
type Scope = ReadonlyMap<string, Meaning | Operator>;

class NoValue extends Error {}

const none = (why: string): never => {
  throw new NoValue(why);
};

/** The same text for equal values. */
export function textOf(value: Plain): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value !== 'object') return `${value}`.toUpperCase();
  if ('set' in value) return `{${value.set.map(textOf).sort().join()}}`;
  const pairs = value.keys.map((key, i) => `${textOf(key)}:${textOf(value.values[i] as Plain)}`);
  return `(${pairs.sort().join()})`;
}

const setOf = (items: readonly Plain[]): Plain => {
  const known = new Map(items.map((item) => [textOf(item), item]));
  return { set: [...known.values()] };
};
const sequence = (values: readonly Plain[]): Plain => ({
  keys: values.map((_, i) => i + 1),
  values,
});
const same = (a: Plain, b: Plain) => textOf(a) === textOf(b);
const items = (value: Plain) =>
  typeof value === 'object' && 'set' in value ? value.set : none('no set');
const pairs = (value: Plain) =>
  typeof value === 'object' && 'keys' in value ? value : none('no function');
const number = (value: Plain) => (typeof value === 'number' ? value : none('no number'));
const truth = (value: Plain) => (typeof value === 'boolean' ? value : none('no boolean'));

function at(of: Plain, key: Plain): Plain {
  const { keys, values } = pairs(of);
  const found = keys.findIndex((each) => same(each, key));
  return found < 0 ? none('outside the domain') : (values[found] as Plain);
}

/** The elements of a sequence in their order. */
function listOf(value: Plain): Plain[] {
  const { keys } = pairs(value);
  return keys.map((_, i) => at(value, i + 1));
}

function subsets(all: readonly Plain[]): Plain[][] {
  const [first, ...rest] = all;
  if (first === undefined) return [[]];
  return subsets(rest).flatMap((subset) => [subset, [first, ...subset]]);
}

function functions(keys: readonly Plain[], range: readonly Plain[]): Plain[] {
  const lists = keys.reduce<Plain[][]>(
    (found) => found.flatMap((values) => range.map((value) => [...values, value])),
    [[]],
  );
  return lists.map((values) => ({ keys, values }));
}

const eager =
  (run: (...args: readonly Plain[]) => Plain): Operator =>
  (...args) =>
    run(...args.map((arg) => (arg as Meaning)()));

const BUILT_IN: Readonly<Record<string, Operator>> = {
  TRUE: () => true,
  FALSE: () => false,
  BOOLEAN: () => ({ set: [true, false] }),
  '+': eager((a, b) => number(a as Plain) + number(b as Plain)),
  '-': eager((a, b) => number(a as Plain) - number(b as Plain)),
  '*': eager((a, b) => number(a as Plain) * number(b as Plain)),
  '-.': eager((a) => -number(a as Plain)),
  '%': eager((a, b) => {
    const [x, y] = [number(a as Plain), number(b as Plain)];
    return y > 0 ? x - y * Math.floor(x / y) : none('modulo');
  }),
  '<': eager((a, b) => number(a as Plain) < number(b as Plain)),
  '<=': eager((a, b) => number(a as Plain) <= number(b as Plain)),
  '=': eager((a, b) => same(a as Plain, b as Plain)),
  '#': eager((a, b) => !same(a as Plain, b as Plain)),
  '..': eager((a, b) => {
    const [low, high] = [number(a as Plain), number(b as Plain)];
    return { set: Array.from({ length: Math.max(0, high - low + 1) }, (_, i) => low + i) };
  }),
  '\\in': eager((a, s) => items(s as Plain).some((item) => same(item, a as Plain))),
  '\\notin': eager((a, s) => !items(s as Plain).some((item) => same(item, a as Plain))),
  '\\cup': eager((a, b) => setOf([...items(a as Plain), ...items(b as Plain)])),
  '\\cap': eager((a, b) => ({
    set: items(a as Plain).filter((item) => items(b as Plain).some((other) => same(item, other))),
  })),
  '\\': eager((a, b) => ({
    set: items(a as Plain).filter((item) => !items(b as Plain).some((other) => same(item, other))),
  })),
  '\\subseteq': eager((a, b) =>
    items(a as Plain).every((item) => items(b as Plain).some((other) => same(item, other))),
  ),
  SUBSET: eager((s) => setOf(subsets(items(s as Plain)).map((set) => ({ set })))),
  UNION: eager((s) => setOf(items(s as Plain).flatMap((each) => [...items(each)]))),
  DOMAIN: eager((f) => ({ set: pairs(f as Plain).keys })),
  Cardinality: eager((s) => items(s as Plain).length),
  Len: eager((s) => pairs(s as Plain).keys.length),
  Append: eager((s, x) => sequence([...listOf(s as Plain), x as Plain])),
  '\\o': eager((s, t) => sequence([...listOf(s as Plain), ...listOf(t as Plain)])),
  Head: eager((s) => listOf(s as Plain)[0] ?? none('Head')),
  Tail: eager((s) =>
    listOf(s as Plain).length > 0 ? sequence(listOf(s as Plain).slice(1)) : none('Tail'),
  ),
  '~': (a) => !truth((a as Meaning)()),
  '=>': (a, b) => !truth((a as Meaning)()) || truth((b as Meaning)()),
  '<=>': eager((a, b) => truth(a as Plain) === truth(b as Plain)),
};

/** Every way to bind names to elements of their sets. */
function bindings(bounds: readonly Bound[], scope: Scope): Scope[] {
  const sets = bounds.map(({ set }) => items(evaluatePlain(set, scope)));
  let scopes = [scope];
  bounds.forEach(({ names, tuple }, i) => {
    for (const name of tuple ? [undefined] : names)
      scopes = scopes.flatMap((outer) =>
        (sets[i] as readonly Plain[]).map((item) => {
          const inner = new Map(outer);
          if (name !== undefined) inner.set(name.name, () => item);
          else for (const [j, part] of names.entries()) inner.set(part.name, () => at(item, j + 1));
          return inner;
        }),
      );
  });
  return scopes;
}

function keyOf({ names, tuple }: Bound, scope: Scope): Plain[] {
  const values = names.map(({ name }) => (scope.get(name) as Meaning)());
  return tuple ? [sequence(values)] : values;
}

export function evaluatePlain(expr: Expr, scope: Scope): Plain {
  const go = (part: Expr, inner = scope) => evaluatePlain(part, inner);
  switch (expr.kind) {
    case 'number':
    case 'string':
      return expr.value;
    case 'operation': {
      const operator = scope.get(expr.name) ?? BUILT_IN[expr.name] ?? none(`no ${expr.name}`);
      return (operator as Operator)(...expr.args.map((arg) => argument(arg, scope)));
    }
    case 'and':
      return expr.items.every((item) => truth(go(item)));
    case 'or':
      return expr.items.some((item) => truth(go(item)));
    case 'if':
      return truth(go(expr.test)) ? go(expr.whenTrue) : go(expr.whenFalse);
    case 'case': {
      const arm = expr.arms.find(({ test }) => truth(go(test)))?.value ?? expr.other;
      return arm === undefined ? none('CASE') : go(arm);
    }
    case 'let':
      return go(expr.body, defined(expr.units as readonly DefinitionUnit[], scope));
    case 'quantifier': {
      const scopes = bindings(expr.bounds, scope);
      const holds = (inner: Scope) => truth(go(expr.body, inner));
      return expr.symbol === '\\A' ? scopes.every(holds) : scopes.some(holds);
    }
    case 'set':
      return setOf(expr.items.map((item) => go(item)));
    case 'tuple':
      return sequence(expr.items.map((item) => go(item)));
    case 'filter': {
      const { bound, body } = expr;
      const scopes = bindings([bound], scope).filter((inner) => truth(go(body, inner)));
      return { set: scopes.flatMap((inner) => keyOf(bound, inner)) };
    }
    case 'map':
      return setOf(bindings(expr.bounds, scope).map((inner) => go(expr.body, inner)));
    case 'function': {
      const scopes = bindings(expr.bounds, scope);
      const keys = scopes.map((inner) => {
        const parts = expr.bounds.flatMap((bound) => keyOf(bound, inner));
        return parts.length === 1 ? (parts[0] as Plain) : sequence(parts);
      });
      return { keys, values: scopes.map((inner) => go(expr.body, inner)) };
    }
    case 'functions':
      return setOf(functions(items(go(expr.from)), items(go(expr.to))));
    case 'record':
      return {
        keys: expr.fields.map(({ name }) => name),
        values: expr.fields.map(({ value }) => go(value)),
      };
    case 'field':
      return at(go(expr.of), expr.name);
    case 'apply': {
      const args = expr.args.map((arg) => go(arg));
      return at(go(expr.of), args.length === 1 ? (args[0] as Plain) : sequence(args));
    }
    case 'except':
      return expr.updates.reduce<Plain>((of, { path, value }) => {
        const update = (old: Plain, depth: number): Plain => {
          if (depth === path.length) return go(value, new Map([...scope, ['@', () => old]]));
          const key = go(path[depth] as Expr);
          const { keys, values } = pairs(old);
          const next = (each: Plain, i: number) =>
            same(keys[i] as Plain, key) ? update(each, depth + 1) : each;
          return { keys, values: values.map(next) };
        };
        return update(of, 0);
      }, go(expr.of));
    case 'old':
      return (scope.get('@') as Meaning)();
    default:
      return none(`the plain evaluator knows no ${expr.kind}`);
  }
}

function argument(expr: Expr, scope: Scope): Meaning | Operator {
  if (expr.kind === 'lambda')
    return (...args: readonly (Meaning | Operator)[]) =>
      evaluatePlain(expr.body, new Map([...scope, ...named(expr.params, args)]));
  if (expr.kind === 'operation' && expr.args.length === 0) {
    const known = scope.get(expr.name) ?? BUILT_IN[expr.name];
    if (known !== undefined) return known;
  }
  return () => evaluatePlain(expr, scope);
}

function named(
  params: readonly { readonly name: string }[],
  args: readonly (Meaning | Operator)[],
): [string, Meaning | Operator][] {
  return params.map(({ name }, i) => [name, args[i] as Meaning]);
}

function defined(units: readonly DefinitionUnit[], outer: Scope): Scope {
  const scope = new Map(outer);
  for (const { kind, name, params, body } of units)
    if (kind === 'definition')
      scope.set(name, (...args: readonly (Meaning | Operator)[]) =>
        evaluatePlain(body, new Map([...scope, ...named(params, args)])),
      );
  return scope;
}

/** The definitions of a module. */
export function scopeOf(module: Module): Scope {
  return defined(module.units as readonly DefinitionUnit[], new Map());
}
