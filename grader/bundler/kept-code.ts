/**
 * Rewrites a bundle so that its classes and functions are made once for a realm, and kept for all lives. V8 compiles
 * a method for the classes that it has met; if each life brings new ones, the program runs a third slower.
 *
 * No data may last, or pass from one node to another. So:
 * - What is kept is frozen at once (`realm/modules.ts`), and a class that could hold data all the same is not kept.
 * - All other statements run for each life, as before.
 * - The variables that kept code mentions move out of the bundle's function. Each life has its own values of them,
 *   which are put in place when its turn comes.
 *
 * Every line keeps its number, so that the source map still holds. In doubt there is no rewrite.
 */
import {
  type AnyNode,
  type ClassExpression,
  type FunctionDeclaration,
  parse,
  type Statement,
  type VariableDeclaration,
} from 'acorn';
import { full } from 'acorn-walk';

/** Reading more than this would take longer than it saves. */
const CODE_CHARS_MAX = 500_000;
/** The name of `Keep` in `realm/modules.ts`. */
const KEEP = 'faultlab$keep';
/** Kept code would see those of the first life. */
const PARAMETERS = ['module', 'exports'];

/** The text of an expression whose value is a `KeptFactory`; undefined for a bundle that is better left alone. */
export function withKeptCode(bundle: string): string | undefined {
  if (bundle.length > CODE_CHARS_MAX) return undefined;
  try {
    return rewrite(bundle);
  } catch {
    // Syntax that only V8 knows, or nesting without measure.
    return undefined;
  }
}

function rewrite(bundle: string): string | undefined {
  const [whole] = parse(narrowed(bundle), { ecmaVersion: 'latest' }).body;
  if (whole?.type !== 'ExpressionStatement' || whole.expression.type !== 'FunctionExpression')
    return undefined;
  const statements = whole.expression.body.body;
  const functions = statements.filter((one) => one.type === 'FunctionDeclaration');
  const variables = statements.filter(isVar);
  const names = [...functions.map(({ id }) => id.name), ...variables.flatMap(namesOf)];
  const written = writtenIn(whole);
  const isUsual =
    statements.every((one) => one.type === 'FunctionDeclaration' || isVar(one) || isPlain(one)) &&
    new Set(names).size === names.length &&
    !functions.some(({ id }) => written.has(id.name)) &&
    !mentionedIn([whole]).has(KEEP);
  if (!isUsual) return undefined;

  const classes = new Map<string, ClassExpression>();
  const constants = new Set<string>();
  const isSafeBase = (name: string) =>
    classes.has(name) || (name === 'Error' && !names.includes(name));
  for (const { declarations } of variables) {
    for (const { id, init } of declarations) {
      if (id.type !== 'Identifier' || !init || written.has(id.name)) continue;
      if (isConstant(init, constants)) constants.add(id.name);
      else if (init.type === 'ClassExpression' && declarations.length === 1) {
        if (holdsNoData(init, isSafeBase)) classes.set(id.name, init);
      }
    }
  }
  const mentioned = mentionedIn([...functions, ...classes.values()]);
  if (classes.size === 0 || PARAMETERS.some((name) => mentioned.has(name))) return undefined;

  const moved = variables.filter((one) =>
    namesOf(one).some((name) => mentioned.has(name) || classes.has(name)),
  );
  const outer = moved.flatMap(namesOf);
  const own = outer.filter((name) => !constants.has(name) && !classes.has(name));
  // No life may see that another has got further than itself.
  const beginning = [`${[...outer, 'void 0'].join(' = ')};`, ...functions.map(keptFunction)];
  let from = statements.find((one) => !('directive' in one && one.directive))?.start ?? 0;
  let text = bundle.slice(0, from) + beginning.join(' ');
  for (const statement of moved) {
    const assignments = bundle.slice(statement.start + 'var'.length, statement.end - ';'.length);
    const [name = ''] = namesOf(statement);
    text += bundle.slice(from, statement.start);
    text += classes.has(name)
      ? `(${name} = ${KEEP}("${name}")) ?? ${KEEP}("${name}",${assignments});`
      : `  (${assignments});`;
    from = statement.end;
  }
  const forEach = (step: (name: string, place: string) => string) =>
    `(${KEEP}) => { ${own.map((name, i) => step(name, `${KEEP}[${i}]`)).join('; ')} }`;
  const save = forEach((name, place) => `${place} = ${name}`);
  const restore = forEach((name, place) => `${name} = ${place}`);
  const evaluate = text + bundle.slice(from);
  return `(${KEEP} => { var ${outer}; return { evaluate: ${evaluate}, save: ${save}, restore: ${restore} }; })`;
}

/**
 * The same positions, with a byte for each character. V8 keeps a name as it has first seen it, and with wide names
 * all that a node makes of JSON is slower. Where a character mattered, this text no longer parses.
 */
const narrowed = (text: string) =>
  Buffer.from(
    text.replace(/[\u2028\u2029]/g, '\n').replace(/[\u0100-\uffff]/g, '\x7f'),
    'latin1',
  ).toString('latin1');

const keptFunction = ({ id: { name } }: FunctionDeclaration) =>
  `${name} = ${KEEP}("${name}") ?? ${KEEP}("${name}", ${name});`;

const isVar = (node: AnyNode): node is VariableDeclaration =>
  node.type === 'VariableDeclaration' && node.kind === 'var';

/** It declares nothing that code outside it could mention. */
function isPlain(statement: Statement): boolean {
  if (statement.type === 'ExpressionStatement') return true;
  if (statement.type.endsWith('Declaration')) return false;
  return !nodesOf(statement).some((node) => isVar(node) || node.type === 'FunctionDeclaration');
}

/** The same primitive in every life. */
function isConstant(node: AnyNode, constants: ReadonlySet<string>): boolean {
  switch (node.type) {
    case 'Literal':
      return !('regex' in node);
    case 'Identifier':
      return constants.has(node.name);
    case 'UnaryExpression':
      return isConstant(node.argument, constants);
    case 'BinaryExpression':
      return isConstant(node.left, constants) && isConstant(node.right, constants);
    default:
      return false;
  }
}

/**
 * Making it runs no code. And its private fields get onto new objects only: a constructor that returns an object
 * could have them added to one that lasts, frozen or not.
 */
function holdsNoData(
  { superClass, body }: ClassExpression,
  isSafeBase: (name: string) => boolean,
): boolean {
  if (superClass && !(superClass.type === 'Identifier' && isSafeBase(superClass.name)))
    return false;
  return body.body.every((member) => {
    if (member.type === 'StaticBlock' || member.computed) return false;
    if (member.type === 'PropertyDefinition') return !member.static;
    return member.kind !== 'constructor' || !returnsSomething(member.value);
  });
}

/** Not counting the functions within it. */
function returnsSomething(method: AnyNode): boolean {
  const nodes = nodesOf(method);
  const inner = nodes.filter((node) => node !== method && node.type.includes('Function'));
  return nodes.some(
    (node) =>
      node.type === 'ReturnStatement' &&
      node.argument &&
      !inner.some(({ start, end }) => start < node.start && node.end <= end),
  );
}

function nodesOf(root: AnyNode): AnyNode[] {
  const nodes: AnyNode[] = [];
  full(root, (node) => void nodes.push(node));
  return nodes;
}

const mentionedIn = (roots: readonly AnyNode[]) =>
  new Set(roots.flatMap(nodesOf).flatMap((node) => (node.type === 'Identifier' ? node.name : [])));

/** The names that are assigned to, themselves or a member of theirs, in whatever scope. */
function writtenIn(root: AnyNode): ReadonlySet<string> {
  return new Set(
    nodesOf(root).flatMap((node) => {
      if (node.type === 'UpdateExpression') return rootsOf(node.argument);
      const isWrite =
        node.type === 'AssignmentExpression' ||
        node.type === 'ForInStatement' ||
        node.type === 'ForOfStatement';
      return isWrite ? rootsOf(node.left) : [];
    }),
  );
}

const namesOf = ({ declarations }: VariableDeclaration) =>
  declarations.flatMap(({ id }) => rootsOf(id));

/** Of the target of an assignment: `a` and `d` for `[a.b[c], ...d]`. */
function rootsOf(target: AnyNode | null): string[] {
  switch (target?.type) {
    case 'Identifier':
      return [target.name];
    case 'MemberExpression':
      return rootsOf(target.object);
    case 'ArrayPattern':
      return target.elements.flatMap(rootsOf);
    case 'ObjectPattern':
      return target.properties.flatMap(rootsOf);
    case 'Property':
      return rootsOf(target.value);
    case 'AssignmentPattern':
      return rootsOf(target.left);
    case 'RestElement':
      return rootsOf(target.argument);
    default:
      return [];
  }
}
