/** Prints a syntax tree as TLA+ on one line, with parentheses around everything. */
import { INFIX, POSTFIX, PREFIX } from '../syntax/operators.ts';
import type { Bound, Expr, ExprOf, Name, Param, Unit } from '../syntax/tree.ts';

/**
 * Prints a subexpression.
 * @param boundNames the names newly in scope; undefined if they are not all plain values
 */
type PrintPart = (part: Expr, boundNames: readonly string[] | undefined) => string;

const namesOf = (names: readonly Name[]) => names.map(({ name }) => name);
const boundNamesOf = (bounds: readonly Bound[]) => bounds.flatMap(({ names }) => namesOf(names));

export const declarationOf = ({ name, arity }: Param) =>
  arity === 0 ? name : `${name}(${new Array(arity).fill('_')})`;

export function printUnit(unit: Unit, print: PrintPart): string {
  switch (unit.kind) {
    case 'constant':
    case 'recursive':
      return `${unit.kind.toUpperCase()} ${declarationOf(unit)}`;
    case 'variable':
      return `VARIABLE ${unit.name}`;
    case 'assumption':
    case 'theorem': {
      const keyword = unit.kind === 'theorem' ? 'THEOREM' : unit.axiom ? 'AXIOM' : 'ASSUME';
      return `${keyword} ${unit.name === undefined ? '' : `${unit.name} ==`} ${print(unit.body, [])}`;
    }
    case 'instance': {
      const { name, params, module, substitutions } = unit;
      const fields = substitutions.map(
        (field) => `${field.name} <- ${print(field.value, namesOf(params))}`,
      );
      const head =
        name === undefined ? '' : `${printApplication(name, params.map(declarationOf))} ==`;
      return `${head} INSTANCE ${module} ${fields.length > 0 ? `WITH ${fields}` : ''}`;
    }
    case 'definition': {
      const { name, params, body } = unit;
      if (body.kind === 'function' && body.self !== undefined)
        return `${name}[${printBounds(body.bounds, print)}] == ${print(body.body, undefined)}`;
      const boundNames = params.every(({ arity }) => arity === 0) ? namesOf(params) : undefined;
      return `${printApplication(name, params.map(declarationOf))} == ${print(body, boundNames)}`;
    }
    case 'module':
      throw new Error('a submodule cannot be printed');
  }
}

function printApplication(name: string, args: readonly string[]): string {
  if (args.length === 0) return name;
  if (name === '-.' || (PREFIX.has(name) && args.length === 1))
    return `${name.replace('.', '')} ${args}`;
  if (INFIX.has(name)) return args.join(` ${name} `);
  return POSTFIX.has(name) ? `${args}${name}` : `${name}(${args.join(', ')})`;
}

function printBounds(bounds: readonly Bound[], print: PrintPart): string {
  return bounds
    .map(
      ({ names, tuple, set }) =>
        `${tuple ? `<<${namesOf(names)}>>` : namesOf(names)} \\in ${print(set, [])}`,
    )
    .join(', ');
}

function printOperation(
  { path, name, args, selectors }: ExprOf<'operation'>,
  printChild: (expr: Expr) => string,
): string {
  const prefix = path
    .map((step) => `${printApplication(step.name, step.args.map(printChild))}!`)
    .join('');
  const text = [prefix + printApplication(name, args.map(printChild)), ...selectors].join('!');
  return args.length === 0 ? text : `(${text})`;
}

export function printExpression(expr: Expr, print: PrintPart): string {
  const printChild = (inner: Expr) => print(inner, []);
  switch (expr.kind) {
    case 'number':
      return `(${expr.value})`;
    case 'decimal':
      return expr.text;
    case 'string':
      return JSON.stringify(expr.value);
    case 'operation':
      return printOperation(expr, printChild);
    case 'and':
    case 'or':
    case 'times':
      return `(${expr.items.map(printChild).join({ and: ' /\\ ', or: ' \\/ ', times: ' \\X ' }[expr.kind])})`;
    case 'set':
      return `{${expr.items.map(printChild)}}`;
    case 'tuple':
      return `<< ${expr.items.map(printChild)} >>`;
    case 'if':
      return `(IF ${printChild(expr.test)} THEN ${printChild(expr.whenTrue)} ELSE ${printChild(expr.whenFalse)})`;
    case 'case': {
      const arms = expr.arms.map(
        ({ test, value }) => `${printChild(test)} -> ${printChild(value)}`,
      );
      return `(CASE ${[...arms, ...(expr.other ? [`OTHER -> ${printChild(expr.other)}`] : [])].join(' [] ')})`;
    }
    case 'let': {
      const printInLet = (body: Expr) => print(body, undefined);
      return `(LET ${expr.units.map((unit) => printUnit(unit, printInLet)).join(' ')} IN ${printInLet(expr.body)})`;
    }
    case 'quantifier': {
      const { symbol, bounds, unboundedNames, body } = expr;
      return `(${symbol} ${printBounds(bounds, print)}${namesOf(unboundedNames)} : ${print(body, [...boundNamesOf(bounds), ...namesOf(unboundedNames)])})`;
    }
    case 'choose': {
      const { names, tuple, set, body } = expr;
      const bound =
        set === undefined ? namesOf(names) : printBounds([{ names, tuple, set }], print);
      return `(CHOOSE ${bound} : ${print(body, namesOf(names))})`;
    }
    case 'lambda':
      return `LAMBDA ${namesOf(expr.params)} : ${print(expr.body, namesOf(expr.params))}`;
    case 'filter':
      return `{${printBounds([expr.bound], print)} : ${print(expr.body, boundNamesOf([expr.bound]))}}`;
    case 'map':
      return `{${print(expr.body, boundNamesOf(expr.bounds))} : ${printBounds(expr.bounds, print)}}`;
    case 'record':
    case 'records':
      return `[${expr.fields.map(({ name, value }) => `${name} ${expr.kind === 'record' ? '|->' : ':'} ${printChild(value)}`)}]`;
    case 'functions':
      return `[${printChild(expr.from)} -> ${printChild(expr.to)}]`;
    case 'function':
      return `[${printBounds(expr.bounds, print)} |-> ${print(expr.body, boundNamesOf(expr.bounds))}]`;
    case 'apply':
      return `${printChild(expr.of)}[${expr.args.map(printChild)}]`;
    case 'field':
      return `${printChild(expr.of)}.${expr.name}`;
    case 'except':
      return `[${printChild(expr.of)} EXCEPT ${expr.updates.map(({ path, value }) => `![${path.map(printChild).join('][')}] = ${print(value, undefined)}`)}]`;
    case 'old':
      return '(@)';
    case 'prime':
      return `(${printChild(expr.body)}')`;
    case 'enabled':
    case 'unchanged':
      return `(${expr.kind.toUpperCase()} ${printChild(expr.body)})`;
    case 'always':
    case 'eventually':
      return `(${expr.kind === 'always' ? '[]' : '<>'} ${printChild(expr.body)})`;
    case 'box':
      return `([${printChild(expr.action)}]_(${printChild(expr.subscript)}))`;
    case 'angle':
      return `(<< ${printChild(expr.action)} >>_(${printChild(expr.subscript)}))`;
    case 'fair':
      return `${expr.strong ? 'SF' : 'WF'}_(${printChild(expr.subscript)})(${printChild(expr.action)})`;
  }
}
