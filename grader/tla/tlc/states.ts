/** Parses states and values as TLC prints them: TLA+ in which every name is a model value. */
import { TlaError } from '../errors.ts';
import { parseExpression } from '../syntax/parse.ts';
import type { Expr } from '../syntax/tree.ts';
import { modelValue, string } from '../values/atoms.ts';
import {
  compare,
  domainOf,
  FunctionValue,
  SetValue,
  setOf,
  tuple,
  type Value,
} from '../values/value.ts';

const parse = (text: string) => parseExpression({ name: 'output of TLC', text });

/** `/\ x = 1 /\ y = {}`, by variable. @throws {TlaError} for other text */
export function readState(text: string): Map<string, Value> {
  // Split first, because the continuation lines of a long value may start left of its bullet.
  const equations = text.split(/^\/\\ /m).filter((part) => part !== '');
  return new Map(
    equations.map(parse).map((equation) => {
      const [variable, value] = operandsOf(equation, '=');
      return [
        variable.kind === 'operation' ? variable.name : failUnreadable(variable),
        toValue(value),
      ];
    }),
  );
}

/** `a, <<1, 2>>` @throws {TlaError} for other text */
export function readValues(text: string): readonly Value[] {
  return (toValue(parse(`<<${text}>>`)) as FunctionValue).values;
}

function toValue(expr: Expr): Value {
  switch (expr.kind) {
    case 'number':
      return expr.value;
    case 'string':
      return string(expr.value);
    case 'set':
      return setOf(expr.items.map(toValue));
    case 'tuple':
      return tuple(expr.items.map(toValue));
    case 'record':
      return functionOf(expr.fields.map(({ name, value }) => [string(name), toValue(value)]));
    case 'operation': {
      const { name, args } = expr;
      if (name === 'TRUE' || name === 'FALSE') return name === 'TRUE';
      if (args.length === 0) return modelValue(name);
      if (name !== '..') return functionOf(pairsOf(expr));
      const [low, high] = args.map(toValue) as [number, number];
      return new SetValue(Array.from({ length: high - low + 1 }, (_, i) => low + i));
    }
    default:
      return failUnreadable(expr);
  }
}

/** `a :> 1 @@ b :> 2` */
function pairsOf(expr: Expr): [Value, Value][] {
  if (expr.kind === 'operation' && expr.name === '@@') return expr.args.flatMap(pairsOf);
  const [key, value] = operandsOf(expr, ':>');
  return [[toValue(key), toValue(value)]];
}

function functionOf(pairs: [Value, Value][]): Value {
  pairs.sort(([a], [b]) => compare(a, b));
  const keys = new SetValue(pairs.map(([key]) => key));
  return new FunctionValue(
    domainOf(keys),
    pairs.map(([, value]) => value),
  );
}

function operandsOf(expr: Expr, symbol: string): [Expr, Expr] {
  return expr.kind === 'operation' && expr.name === symbol
    ? (expr.args as [Expr, Expr])
    : failUnreadable(expr);
}

function failUnreadable({ at }: Expr): never {
  throw new TlaError('syntax', 'this value cannot be read back; run TLC by itself to see it', at);
}
