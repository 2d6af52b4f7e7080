/** Parses TypeScript, and walks its syntax tree without the types. */
import { tsPlugin } from '@sveltejs/acorn-typescript';
import { type AnyNode, Parser } from 'acorn';

const TypeScriptParser = Parser.extend(tsPlugin());

/** A node, with its ancestors. */
export interface NodePath {
  readonly node: AnyNode;
  readonly parent: NodePath | undefined;
}

/**
 * Returns the nodes of a file, each before its children, without types and without the subtrees
 * that `isSkipped` selects. Parentheses are nodes, so an operand's text can replace its parent
 * expression.
 *
 * @throws {SyntaxError} with line and column
 */
export function parseNodePaths(source: string, isSkipped: (node: AnyNode) => boolean): NodePath[] {
  const paths: NodePath[] = [];
  const visit = (node: AnyNode, parent: NodePath | undefined) => {
    if (isType(node) || isSkipped(node)) return;
    const path = { node, parent };
    paths.push(path);
    // A shorthand property holds the same node as its key and as its value.
    const children = new Set(Object.values(node).flat().filter(isNode));
    for (const child of [...children].sort((a, b) => a.start - b.start)) visit(child, path);
  };
  const program = TypeScriptParser.parse(source, {
    ecmaVersion: 'latest',
    sourceType: 'module',
    locations: true,
    preserveParens: true,
  });
  visit(program, undefined);
  return paths;
}

const isNode = (value: unknown): value is AnyNode =>
  typeof value === 'object' && value !== null && 'type' in value && 'start' in value;

/** `x as T` and `x!` are `TS…` nodes too, but wrap an `expression`, so they are not types. */
const isType = (node: AnyNode) =>
  node.type.startsWith('TS') && !('expression' in node && isNode(node.expression));

/** The node and all that contain it, innermost first. */
export const ancestryOf = ({ node, parent }: NodePath): AnyNode[] =>
  parent === undefined ? [node] : [node, ...ancestryOf(parent)];

export const isFunction = ({ type }: AnyNode): boolean => type.includes('Function');

/** Whether the node or one below it is of one of these types. Nested functions do not count. */
export function containsNodeType(node: AnyNode, ...types: readonly AnyNode['type'][]): boolean {
  if (types.includes(node.type)) return true;
  const children = Object.values(node).flat().filter(isNode);
  return children.some((child) => !isFunction(child) && containsNodeType(child, ...types));
}

/** The named classes and functions around a node, such as `Replica.#lead.beat`. */
export function scopeOf(path: NodePath): string {
  const names = ancestryOf(path).slice(1).flatMap(scopeNameOf);
  return names.reverse().join('.') || '(top)';
}

function scopeNameOf(node: AnyNode): string[] {
  switch (node.type) {
    case 'ClassDeclaration':
    case 'FunctionDeclaration':
      return nameOf(node.id);
    case 'MethodDefinition':
    case 'PropertyDefinition':
      return nameOf(node.key);
    case 'Property':
      return isFunction(node.value) ? nameOf(node.key) : [];
    case 'VariableDeclarator':
      return node.init && isFunction(node.init) ? nameOf(node.id) : [];
    default:
      return [];
  }
}

function nameOf(node: AnyNode | null): string[] {
  if (node?.type === 'PrivateIdentifier') return [`#${node.name}`];
  return node?.type === 'Identifier' ? [node.name] : [];
}
