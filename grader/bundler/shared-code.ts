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
/** The identifier under which the bundle calls `ShareValue` of `realm/modules.ts`. */
const SHARE_FUNCTION = 'faultlab$share';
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
  const names = [...functions.map(({ id }) => id.name), ...variables.flatMap(declaredNamesOf)];
  const assignedNames = namesWrittenIn(root);
  const isRewritable =
    statements.every(
      (statement) =>
        statement.type === 'FunctionDeclaration' || isVar(statement) || declaresNothing(statement),
    ) &&
    new Set(names).size === names.length &&
    !functions.some(({ id }) => assignedNames.has(id.name)) &&
    !namesReferencedIn([root]).has(SHARE_FUNCTION);
  if (!isRewritable) return undefined;

  const classes = new Map<string, ClassExpression>();
  const constants = new Set<string>();
  const isSafeBase = (name: string) =>
    classes.has(name) || (name === 'Error' && !names.includes(name));
  for (const { declarations } of variables) {
    for (const { id, init } of declarations) {
      if (id.type !== 'Identifier' || !init || assignedNames.has(id.name)) continue;
      if (isConstant(init, constants)) constants.add(id.name);
      else if (init.type === 'ClassExpression' && declarations.length === 1) {
        if (isShareableClass(init, isSafeBase)) classes.set(id.name, init);
      }
    }
  }
  const referencedNames = namesReferencedIn([...functions, ...classes.values()]);
  if (classes.size === 0 || MODULE_PARAMETERS.some((name) => referencedNames.has(name)))
    return undefined;

  const hoistedStatements = variables.filter((statement) =>
    declaredNamesOf(statement).some((name) => referencedNames.has(name) || classes.has(name)),
  );
  const hoistedNames = hoistedStatements.flatMap(declaredNamesOf);
  const perIncarnationNames = hoistedNames.filter(
    (name) => !constants.has(name) && !classes.has(name),
  );
  // Reset the hoisted variables, so that an incarnation cannot see values that another has set.
  const prologue = [`${[...hoistedNames, 'void 0'].join(' = ')};`, ...functions.map(shareFunction)];
  let offset =
    statements.find((statement) => !('directive' in statement && statement.directive))?.start ?? 0;
  let text = bundle.slice(0, offset) + prologue.join(' ');
  for (const statement of hoistedStatements) {
    const assignments = bundle.slice(statement.start + 'var'.length, statement.end - ';'.length);
    const [name = ''] = declaredNamesOf(statement);
    text += bundle.slice(offset, statement.start);
    text += classes.has(name)
      ? `(${name} = ${SHARE_FUNCTION}("${name}")) ?? ${SHARE_FUNCTION}("${name}",${assignments});`
      : `  (${assignments});`;
    offset = statement.end;
  }
  const generateSlotCopier = (assignmentOf: (name: string, slot: string) => string) =>
    `(${SHARE_FUNCTION}) => { ${perIncarnationNames.map((name, i) => assignmentOf(name, `${SHARE_FUNCTION}[${i}]`)).join('; ')} }`;
  const saveCode = generateSlotCopier((name, slot) => `${slot} = ${name}`);
  const restoreCode = generateSlotCopier((name, slot) => `${name} = ${slot}`);
  const evaluateCode = text + bundle.slice(offset);
  return `(${SHARE_FUNCTION} => { var ${hoistedNames}; return { evaluate: ${evaluateCode}, save: ${saveCode}, restore: ${restoreCode} }; })`;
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
  `${name} = ${SHARE_FUNCTION}("${name}") ?? ${SHARE_FUNCTION}("${name}", ${name});`;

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
  const nestedFunctions = nodes.filter((node) => node !== method && node.type.includes('Function'));
  return nodes.some(
    (node) =>
      node.type === 'ReturnStatement' &&
      node.argument &&
      !nestedFunctions.some(({ start, end }) => start < node.start && node.end <= end),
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
      if (node.type === 'UpdateExpression') return rootVariablesOf(node.argument);
      const isWrite =
        node.type === 'AssignmentExpression' ||
        node.type === 'ForInStatement' ||
        node.type === 'ForOfStatement';
      return isWrite ? rootVariablesOf(node.left) : [];
    }),
  );
}

const declaredNamesOf = ({ declarations }: VariableDeclaration) =>
  declarations.flatMap(({ id }) => rootVariablesOf(id));

/** The root variables of an assignment target: `a` and `d` for `[a.b[c], ...d]`. */
function rootVariablesOf(target: AnyNode | null): string[] {
  switch (target?.type) {
    case 'Identifier':
      return [target.name];
    case 'MemberExpression':
      return rootVariablesOf(target.object);
    case 'ArrayPattern':
      return target.elements.flatMap(rootVariablesOf);
    case 'ObjectPattern':
      return target.properties.flatMap(rootVariablesOf);
    case 'Property':
      return rootVariablesOf(target.value);
    case 'AssignmentPattern':
      return rootVariablesOf(target.left);
    case 'RestElement':
      return rootVariablesOf(target.argument);
    default:
      return [];
  }
}
