/**
 * A naive evaluator for differential tests. It interprets the syntax tree, uses no hashing or
 * sharing, and compares values by their text. It is slow and obvious on purpose.
 */
import type { Bound, DefinitionUnit, Expr, Module } from '../syntax/tree.ts';

type NaiveValue =
  | number
  | boolean
  | string
  | { readonly set: readonly NaiveValue[] }
  | { readonly keys: readonly NaiveValue[]; readonly values: readonly NaiveValue[] };

/** Arguments are passed by name, as in TLA+. */
type Thunk = () => NaiveValue;
type Operator = (...args: readonly (Thunk | Operator)[]) => NaiveValue;
type Scope = ReadonlyMap<string, Thunk | Operator>;

class EvaluationError extends Error {}

const fail = (reason: string): never => {
  throw new EvaluationError(reason);
};

/** Equal values have the same canonical text. */
export function canonicalText(value: NaiveValue): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value !== 'object') return `${value}`.toUpperCase();
  if ('set' in value) return `{${value.set.map(canonicalText).sort().join()}}`;
  const pairs = value.keys.map(
    (key, i) => `${canonicalText(key)}:${canonicalText(value.values[i] as NaiveValue)}`,
  );
  return `(${pairs.sort().join()})`;
}

const setOf = (items: readonly NaiveValue[]): NaiveValue => {
  const itemsByText = new Map(items.map((item) => [canonicalText(item), item]));
  return { set: [...itemsByText.values()] };
};
const sequence = (values: readonly NaiveValue[]): NaiveValue => ({
  keys: values.map((_, i) => i + 1),
  values,
});
const isEqual = (a: NaiveValue, b: NaiveValue) => canonicalText(a) === canonicalText(b);
const asSet = (value: NaiveValue) =>
  typeof value === 'object' && 'set' in value ? value.set : fail('no set');
const asFunction = (value: NaiveValue) =>
  typeof value === 'object' && 'keys' in value ? value : fail('no function');
const asNumber = (value: NaiveValue) => (typeof value === 'number' ? value : fail('no number'));
const asBoolean = (value: NaiveValue) => (typeof value === 'boolean' ? value : fail('no boolean'));

function applyFunction(fn: NaiveValue, key: NaiveValue): NaiveValue {
  const { keys, values } = asFunction(fn);
  const index = keys.findIndex((element) => isEqual(element, key));
  return index < 0 ? fail('outside the domain') : (values[index] as NaiveValue);
}

/** The elements of a sequence in their order. */
function listOf(value: NaiveValue): NaiveValue[] {
  const { keys } = asFunction(value);
  return keys.map((_, i) => applyFunction(value, i + 1));
}

function subsets(elements: readonly NaiveValue[]): NaiveValue[][] {
  const [first, ...rest] = elements;
  if (first === undefined) return [[]];
  return subsets(rest).flatMap((subset) => [subset, [first, ...subset]]);
}

function allFunctions(keys: readonly NaiveValue[], range: readonly NaiveValue[]): NaiveValue[] {
  const lists = keys.reduce<NaiveValue[][]>(
    (prefixes) => prefixes.flatMap((values) => range.map((value) => [...values, value])),
    [[]],
  );
  return lists.map((values) => ({ keys, values }));
}

const strictOperator =
  (run: (...args: readonly NaiveValue[]) => NaiveValue): Operator =>
  (...args) =>
    run(...args.map((arg) => (arg as Thunk)()));

const BUILT_IN: Readonly<Record<string, Operator>> = {
  TRUE: () => true,
  FALSE: () => false,
  BOOLEAN: () => ({ set: [true, false] }),
  '+': strictOperator((a, b) => asNumber(a as NaiveValue) + asNumber(b as NaiveValue)),
  '-': strictOperator((a, b) => asNumber(a as NaiveValue) - asNumber(b as NaiveValue)),
  '*': strictOperator((a, b) => asNumber(a as NaiveValue) * asNumber(b as NaiveValue)),
  '-.': strictOperator((a) => -asNumber(a as NaiveValue)),
  '%': strictOperator((a, b) => {
    const [x, y] = [asNumber(a as NaiveValue), asNumber(b as NaiveValue)];
    return y > 0 ? x - y * Math.floor(x / y) : fail('modulo');
  }),
  '<': strictOperator((a, b) => asNumber(a as NaiveValue) < asNumber(b as NaiveValue)),
  '<=': strictOperator((a, b) => asNumber(a as NaiveValue) <= asNumber(b as NaiveValue)),
  '=': strictOperator((a, b) => isEqual(a as NaiveValue, b as NaiveValue)),
  '#': strictOperator((a, b) => !isEqual(a as NaiveValue, b as NaiveValue)),
  '..': strictOperator((a, b) => {
    const [low, high] = [asNumber(a as NaiveValue), asNumber(b as NaiveValue)];
    return { set: Array.from({ length: Math.max(0, high - low + 1) }, (_, i) => low + i) };
  }),
  '\\in': strictOperator((a, s) =>
    asSet(s as NaiveValue).some((item) => isEqual(item, a as NaiveValue)),
  ),
  '\\notin': strictOperator(
    (a, s) => !asSet(s as NaiveValue).some((item) => isEqual(item, a as NaiveValue)),
  ),
  '\\cup': strictOperator((a, b) => setOf([...asSet(a as NaiveValue), ...asSet(b as NaiveValue)])),
  '\\cap': strictOperator((a, b) => ({
    set: asSet(a as NaiveValue).filter((item) =>
      asSet(b as NaiveValue).some((other) => isEqual(item, other)),
    ),
  })),
  '\\': strictOperator((a, b) => ({
    set: asSet(a as NaiveValue).filter(
      (item) => !asSet(b as NaiveValue).some((other) => isEqual(item, other)),
    ),
  })),
  '\\subseteq': strictOperator((a, b) =>
    asSet(a as NaiveValue).every((item) =>
      asSet(b as NaiveValue).some((other) => isEqual(item, other)),
    ),
  ),
  SUBSET: strictOperator((s) => setOf(subsets(asSet(s as NaiveValue)).map((set) => ({ set })))),
  UNION: strictOperator((s) =>
    setOf(asSet(s as NaiveValue).flatMap((element) => [...asSet(element)])),
  ),
  DOMAIN: strictOperator((f) => ({ set: asFunction(f as NaiveValue).keys })),
  Cardinality: strictOperator((s) => asSet(s as NaiveValue).length),
  SumSet: strictOperator((s) =>
    asSet(s as NaiveValue)
      .map(asNumber)
      .reduce((sum, n) => sum + n, 0),
  ),
  Len: strictOperator((s) => asFunction(s as NaiveValue).keys.length),
  Append: strictOperator((s, x) => sequence([...listOf(s as NaiveValue), x as NaiveValue])),
  '\\o': strictOperator((s, t) =>
    sequence([...listOf(s as NaiveValue), ...listOf(t as NaiveValue)]),
  ),
  Head: strictOperator((s) => listOf(s as NaiveValue)[0] ?? fail('Head')),
  Tail: strictOperator((s) =>
    listOf(s as NaiveValue).length > 0 ? sequence(listOf(s as NaiveValue).slice(1)) : fail('Tail'),
  ),
  '~': (a) => !asBoolean((a as Thunk)()),
  '=>': (a, b) => !asBoolean((a as Thunk)()) || asBoolean((b as Thunk)()),
  '<=>': strictOperator((a, b) => asBoolean(a as NaiveValue) === asBoolean(b as NaiveValue)),
};

/** Every way to bind names to elements of their sets. */
function bindings(bounds: readonly Bound[], scope: Scope): Scope[] {
  const sets = bounds.map(({ set }) => asSet(evaluateNaively(set, scope)));
  let scopes = [scope];
  bounds.forEach(({ names, tuple }, i) => {
    for (const name of tuple ? [undefined] : names)
      scopes = scopes.flatMap((outer) =>
        (sets[i] as readonly NaiveValue[]).map((item) => {
          const inner = new Map(outer);
          if (name !== undefined) inner.set(name.name, () => item);
          else
            for (const [j, part] of names.entries())
              inner.set(part.name, () => applyFunction(item, j + 1));
          return inner;
        }),
      );
  });
  return scopes;
}

function keyOf({ names, tuple }: Bound, scope: Scope): NaiveValue[] {
  const values = names.map(({ name }) => (scope.get(name) as Thunk)());
  return tuple ? [sequence(values)] : values;
}

export function evaluateNaively(expr: Expr, scope: Scope): NaiveValue {
  const evaluatePart = (part: Expr, inner = scope) => evaluateNaively(part, inner);
  switch (expr.kind) {
    case 'number':
    case 'string':
      return expr.value;
    case 'operation': {
      const operator = scope.get(expr.name) ?? BUILT_IN[expr.name] ?? fail(`no ${expr.name}`);
      return (operator as Operator)(...expr.args.map((arg) => toArgument(arg, scope)));
    }
    case 'and':
      return expr.items.every((item) => asBoolean(evaluatePart(item)));
    case 'or':
      return expr.items.some((item) => asBoolean(evaluatePart(item)));
    case 'if':
      return asBoolean(evaluatePart(expr.test))
        ? evaluatePart(expr.whenTrue)
        : evaluatePart(expr.whenFalse);
    case 'case': {
      const arm = expr.arms.find(({ test }) => asBoolean(evaluatePart(test)))?.value ?? expr.other;
      return arm === undefined ? fail('CASE') : evaluatePart(arm);
    }
    case 'let':
      return evaluatePart(
        expr.body,
        withDefinitions(expr.units as readonly DefinitionUnit[], scope),
      );
    case 'quantifier': {
      const scopes = bindings(expr.bounds, scope);
      const holds = (inner: Scope) => asBoolean(evaluatePart(expr.body, inner));
      return expr.symbol === '\\A' ? scopes.every(holds) : scopes.some(holds);
    }
    case 'set':
      return setOf(expr.items.map((item) => evaluatePart(item)));
    case 'tuple':
      return sequence(expr.items.map((item) => evaluatePart(item)));
    case 'filter': {
      const { bound, body } = expr;
      const scopes = bindings([bound], scope).filter((inner) =>
        asBoolean(evaluatePart(body, inner)),
      );
      return { set: scopes.flatMap((inner) => keyOf(bound, inner)) };
    }
    case 'map':
      return setOf(bindings(expr.bounds, scope).map((inner) => evaluatePart(expr.body, inner)));
    case 'function': {
      const scopes = bindings(expr.bounds, scope);
      const keys = scopes.map((inner) => {
        const parts = expr.bounds.flatMap((bound) => keyOf(bound, inner));
        return parts.length === 1 ? (parts[0] as NaiveValue) : sequence(parts);
      });
      return { keys, values: scopes.map((inner) => evaluatePart(expr.body, inner)) };
    }
    case 'functions':
      return setOf(allFunctions(asSet(evaluatePart(expr.from)), asSet(evaluatePart(expr.to))));
    case 'record':
      return {
        keys: expr.fields.map(({ name }) => name),
        values: expr.fields.map(({ value }) => evaluatePart(value)),
      };
    case 'field':
      return applyFunction(evaluatePart(expr.of), expr.name);
    case 'apply': {
      const args = expr.args.map((arg) => evaluatePart(arg));
      return applyFunction(
        evaluatePart(expr.of),
        args.length === 1 ? (args[0] as NaiveValue) : sequence(args),
      );
    }
    case 'except':
      return expr.updates.reduce<NaiveValue>((fn, { path, value }) => {
        const update = (old: NaiveValue, depth: number): NaiveValue => {
          if (depth === path.length)
            return evaluatePart(value, new Map([...scope, ['@', () => old]]));
          const key = evaluatePart(path[depth] as Expr);
          const { keys, values } = asFunction(old);
          const updateEntry = (element: NaiveValue, i: number) =>
            isEqual(keys[i] as NaiveValue, key) ? update(element, depth + 1) : element;
          return { keys, values: values.map(updateEntry) };
        };
        return update(fn, 0);
      }, evaluatePart(expr.of));
    case 'old':
      return (scope.get('@') as Thunk)();
    default:
      return fail(`the naive evaluator knows no ${expr.kind}`);
  }
}

function toArgument(expr: Expr, scope: Scope): Thunk | Operator {
  if (expr.kind === 'lambda')
    return (...args: readonly (Thunk | Operator)[]) =>
      evaluateNaively(expr.body, new Map([...scope, ...bindParams(expr.params, args)]));
  if (expr.kind === 'operation' && expr.args.length === 0) {
    const operator = scope.get(expr.name) ?? BUILT_IN[expr.name];
    if (operator !== undefined) return operator;
  }
  return () => evaluateNaively(expr, scope);
}

function bindParams(
  params: readonly { readonly name: string }[],
  args: readonly (Thunk | Operator)[],
): [string, Thunk | Operator][] {
  return params.map(({ name }, i) => [name, args[i] as Thunk]);
}

function withDefinitions(units: readonly DefinitionUnit[], outer: Scope): Scope {
  const scope = new Map(outer);
  for (const { kind, name, params, body } of units)
    if (kind === 'definition')
      scope.set(name, (...args: readonly (Thunk | Operator)[]) =>
        evaluateNaively(body, new Map([...scope, ...bindParams(params, args)])),
      );
  return scope;
}

/** The definitions of a module. */
export function scopeOf(module: Module): Scope {
  return withDefinitions(module.units as readonly DefinitionUnit[], new Map());
}
