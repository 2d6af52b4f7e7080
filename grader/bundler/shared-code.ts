/**
 * Rewrites a bundle to use shared code: its classes and functions are created once per realm and
 * reused by all incarnations. V8 optimizes a method for the classes that it has seen, so a program
 * runs a third slower if each incarnation brings new ones.
 *
 * No data may survive a crash or pass from one node to another. Therefore:
 * - Shared values are frozen at once (`realm/modules.ts`), and a class that could still hold data
 *   is not shared.
 * - All other statements run once per incarnation.
 * - The variables that shared code refers to are hoisted out of the bundle's function. Each
 *   incarnation has its own values for them, which are swapped in when it runs.
 *
 * Every line keeps its number, so the source map stays valid. If in doubt, nothing is rewritten.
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

/** Parsing a larger bundle would cost more time than sharing saves. */
const CODE_CHARS_MAX = 500_000;
/** The identifier under which the bundle calls `Share` of `realm/modules.ts`. */
const SHARE = 'faultlab$share';
/**
 * Shared code must not use these parameters, because it would see those of the first incarnation.
 */
const MODULE_PARAMETERS = ['module', 'exports'];

/**
 * Returns an expression that evaluates to a `SharedCodeFactory`, or undefined if the bundle cannot
 * be rewritten safely.
 */
export function rewriteForSharedCode(bundle: string): string | undefined {
  if (bundle.length > CODE_CHARS_MAX) return undefined;
  try {
    return rewrite(bundle);
  } catch {
    // The bundle has syntax that only V8 knows, or is nested too deeply.
    return undefined;
  }
}

function rewrite(bundle: string): string | undefined {
  const [root] = parse(toOneByteString(bundle), { ecmaVersion: 'latest' }).body;
  if (root?.type !== 'ExpressionStatement' || root.expression.type !== 'FunctionExpression')
    return undefined;
  const statements = root.expression.body.body;
  const functions = statements.filter((statement) => statement.type === 'FunctionDeclaration');
  const variables = statements.filter(isVar);
  const names = [...functions.map(({ id }) => id.name), ...variables.flatMap(namesOf)];
  const written = namesWrittenIn(root);
  const isRewritable =
    statements.every(
      (statement) =>
        statement.type === 'FunctionDeclaration' || isVar(statement) || declaresNothing(statement),
    ) &&
    new Set(names).size === names.length &&
    !functions.some(({ id }) => written.has(id.name)) &&
    !namesReferencedIn([root]).has(SHARE);
  if (!isRewritable) return undefined;

  const classes = new Map<string, ClassExpression>();
  const constants = new Set<string>();
  const isSafeBase = (name: string) =>
    classes.has(name) || (name === 'Error' && !names.includes(name));
  for (const { declarations } of variables) {
    for (const { id, init } of declarations) {
      if (id.type !== 'Identifier' || !init || written.has(id.name)) continue;
      if (isConstant(init, constants)) constants.add(id.name);
      else if (init.type === 'ClassExpression' && declarations.length === 1) {
        if (isShareableClass(init, isSafeBase)) classes.set(id.name, init);
      }
    }
  }
  const referenced = namesReferencedIn([...functions, ...classes.values()]);
  if (classes.size === 0 || MODULE_PARAMETERS.some((name) => referenced.has(name)))
    return undefined;

  const hoistedStatements = variables.filter((statement) =>
    namesOf(statement).some((name) => referenced.has(name) || classes.has(name)),
  );
  const hoisted = hoistedStatements.flatMap(namesOf);
  const perIncarnation = hoisted.filter((name) => !constants.has(name) && !classes.has(name));
  // Reset the hoisted variables, so that an incarnation cannot see values that another has set.
  const prologue = [`${[...hoisted, 'void 0'].join(' = ')};`, ...functions.map(shareFunction)];
  let from =
    statements.find((statement) => !('directive' in statement && statement.directive))?.start ?? 0;
  let text = bundle.slice(0, from) + prologue.join(' ');
  for (const statement of hoistedStatements) {
    const assignments = bundle.slice(statement.start + 'var'.length, statement.end - ';'.length);
    const [name = ''] = namesOf(statement);
    text += bundle.slice(from, statement.start);
    text += classes.has(name)
      ? `(${name} = ${SHARE}("${name}")) ?? ${SHARE}("${name}",${assignments});`
      : `  (${assignments});`;
    from = statement.end;
  }
  const forEach = (step: (name: string, slot: string) => string) =>
    `(${SHARE}) => { ${perIncarnation.map((name, i) => step(name, `${SHARE}[${i}]`)).join('; ')} }`;
  const save = forEach((name, slot) => `${slot} = ${name}`);
  const restore = forEach((name, slot) => `${name} = ${slot}`);
  const evaluate = text + bundle.slice(from);
  return `(${SHARE} => { var ${hoisted}; return { evaluate: ${evaluate}, save: ${save}, restore: ${restore} }; })`;
}

/**
 * Converts the source to one byte per character, keeping all offsets. V8 interns a name in the
 * width in which it first sees it, and two-byte names slow down all JSON handling in a node. If a
 * replaced character was significant, the result no longer parses.
 */
const toOneByteString = (text: string) =>
  Buffer.from(
    text.replace(/[\u2028\u2029]/g, '\n').replace(/[\u0100-\uffff]/g, '\x7f'),
    'latin1',
  ).toString('latin1');

const shareFunction = ({ id: { name } }: FunctionDeclaration) =>
  `${name} = ${SHARE}("${name}") ?? ${SHARE}("${name}", ${name});`;

const isVar = (node: AnyNode): node is VariableDeclaration =>
  node.type === 'VariableDeclaration' && node.kind === 'var';

/** Whether the statement declares nothing that code outside it could refer to. */
function declaresNothing(statement: Statement): boolean {
  if (statement.type === 'ExpressionStatement') return true;
  if (statement.type.endsWith('Declaration')) return false;
  return !nodesOf(statement).some((node) => isVar(node) || node.type === 'FunctionDeclaration');
}

/** Whether the expression has the same primitive value in every incarnation. */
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
 * Whether a class is safe to share. Defining it must run no code, and its private fields must be
 * added only to new objects: a constructor that returns an object could add them to a long-lived
 * one, even if that is frozen.
 */
function isShareableClass(
  { superClass, body }: ClassExpression,
  isSafeBase: (name: string) => boolean,
): boolean {
  if (superClass && !(superClass.type === 'Identifier' && isSafeBase(superClass.name)))
    return false;
  return body.body.every((member) => {
    if (member.type === 'StaticBlock' || member.computed) return false;
    if (member.type === 'PropertyDefinition') return !member.static;
    return member.kind !== 'constructor' || !returnsValue(member.value);
  });
}

/** Whether a method returns a value, ignoring the functions nested in it. */
function returnsValue(method: AnyNode): boolean {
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

const namesReferencedIn = (roots: readonly AnyNode[]) =>
  new Set(roots.flatMap(nodesOf).flatMap((node) => (node.type === 'Identifier' ? node.name : [])));

/** The names that are assigned to, directly or through a member, in any scope. */
function namesWrittenIn(root: AnyNode): ReadonlySet<string> {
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

/** The root variables of an assignment target: `a` and `d` for `[a.b[c], ...d]`. */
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
