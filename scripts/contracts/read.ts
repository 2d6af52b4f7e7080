/**
 * Reads a lab's `contract.ts` into a model that belongs to no language. Whatever the model cannot
 * hold is an error that names the line, unless a tag in its comment says what to do:
 *
 * - `@byHand`: each language's given files define this, so it is left out.
 * - `@float`: this number need not be whole.
 * - `@neverEmpty`: this optional field may be left out when it is empty.
 * - `@goField name`: in Go, where all variants of a union share a struct, the field has this name.
 * - `@goType type`: in Go, this field, parameter or result has this type, and is never left out.
 */
import ts from 'typescript-6';

export type Type =
  | { readonly kind: 'string' | 'int' | 'float' | 'bool' | 'unknown' | 'void' }
  | { readonly kind: 'literal'; readonly value: string | boolean; readonly doc: string }
  | { readonly kind: 'named'; readonly name: string }
  | { readonly kind: 'list' | 'nullable'; readonly of: Type }
  | { readonly kind: 'map'; readonly key: Type; readonly of: Type }
  | { readonly kind: 'tuple' | 'union'; readonly parts: readonly Type[] }
  | { readonly kind: 'record'; readonly fields: readonly Member[]; readonly doc: string };

/** A field, a parameter, or a method with its result as `type`. */
export interface Member {
  readonly name: string;
  readonly doc: string;
  readonly type: Type;
  readonly tags: ReadonlyMap<string, string>;
  readonly isOptional: boolean;
  readonly isAsync: boolean;
  readonly parameters: readonly Member[] | undefined;
}

export type Declaration = { readonly name: string; readonly doc: string } & (
  | { readonly kind: 'constant'; readonly value: string | number; readonly isNode: boolean }
  | { readonly kind: 'type'; readonly type: Type }
  | { readonly kind: 'interface' | 'rpcs' | 'outputs'; readonly members: readonly Member[] }
);

export interface Contract {
  readonly doc: string;
  readonly declarations: readonly Declaration[];
}

const PRIMITIVES = new Map<ts.SyntaxKind, Type>([
  [ts.SyntaxKind.StringKeyword, { kind: 'string' }],
  [ts.SyntaxKind.NumberKeyword, { kind: 'int' }],
  [ts.SyntaxKind.BooleanKeyword, { kind: 'bool' }],
  [ts.SyntaxKind.UnknownKeyword, { kind: 'unknown' }],
  [ts.SyntaxKind.VoidKeyword, { kind: 'void' }],
]);

/** Whatever has a comment that begins with one of `withoutParts`, as in "Part E.", is left out. */
export function readContract(file: string, text: string, withoutParts = ''): Contract {
  const source = ts.createSourceFile(file, text, ts.ScriptTarget.Latest, true);
  const isWanted = (node: ts.Node) =>
    !tagsOf(node).has('byHand') &&
    !withoutParts.includes(/^Part (\w)\b/.exec(docOf(node))?.[1] ?? '-');
  const statements = source.statements.filter(
    (each) => !ts.isImportDeclaration(each) && isWanted(each),
  );
  const types = statements.filter(
    (each) => ts.isInterfaceDeclaration(each) || ts.isTypeAliasDeclaration(each),
  );
  const named = (name: string) => types.find((each) => each.name.text === name);

  function refuse(node: ts.Node): never {
    const line = source.getLineAndCharacterOfPosition(node.getStart()).line + 1;
    const [start] = node.getText().split('\n');
    throw new Error(
      `${file}:${line}: cannot translate "${start}". Simplify it, or mark it @byHand.`,
    );
  }

  function readType(node: ts.TypeNode): Type {
    if (ts.isTypeOperatorNode(node) && node.operator === ts.SyntaxKind.ReadonlyKeyword)
      return readType(node.type);
    if (ts.isParenthesizedTypeNode(node) || ts.isNamedTupleMember(node)) return readType(node.type);
    if (ts.isArrayTypeNode(node)) return { kind: 'list', of: readType(node.elementType) };
    if (ts.isTupleTypeNode(node)) return { kind: 'tuple', parts: node.elements.map(readType) };
    if (ts.isTypeLiteralNode(node))
      return { kind: 'record', fields: readMembers(node), doc: variantDocOf(node) };
    if (ts.isIntersectionTypeNode(node))
      return { kind: 'record', fields: node.types.flatMap(readMembers), doc: '' };
    if (ts.isTypeReferenceNode(node)) return readReference(node);
    if (ts.isUnionTypeNode(node)) return readUnion(node);
    if (ts.isLiteralTypeNode(node)) {
      const value = ts.isStringLiteral(node.literal)
        ? node.literal.text
        : { true: true, false: false }[node.getText()];
      return { kind: 'literal', value: value ?? refuse(node), doc: variantDocOf(node) };
    }
    const isFloat = node.kind === ts.SyntaxKind.NumberKeyword && tagsOf(node.parent).has('float');
    return isFloat ? { kind: 'float' } : (PRIMITIVES.get(node.kind) ?? refuse(node));
  }

  function readReference(node: ts.TypeReferenceNode): Type {
    const name = node.typeName.getText();
    const [first, second] = (node.typeArguments ?? []).map(readType);
    if (first && (name === 'Readonly' || name === 'Promise')) return first;
    if (first && second && name === 'Record') return { kind: 'map', key: first, of: second };
    return !first && (name === 'NodeId' || named(name)) ? { kind: 'named', name } : refuse(node);
  }

  function readUnion(node: ts.UnionTypeNode): Type {
    const parts = node.types
      .filter((part) => part.getText() !== 'null' && isWanted(part))
      .map(readType);
    const type: Type = parts.length === 1 && parts[0] ? parts[0] : { kind: 'union', parts };
    return node.types.some((part) => part.getText() === 'null')
      ? { kind: 'nullable', of: type }
      : type;
  }

  function readMember(node: ts.TypeElement | ts.ParameterDeclaration): Member {
    if (!ts.isPropertySignature(node) && !ts.isMethodSignature(node) && !ts.isParameter(node))
      refuse(node);
    return {
      name: node.name.getText(),
      doc: docOf(node),
      type: readType(node.type ?? refuse(node)),
      tags: tagsOf(node),
      isOptional: node.questionToken !== undefined,
      isAsync: node.type?.getText().startsWith('Promise<') ?? false,
      parameters: ts.isMethodSignature(node) ? node.parameters.map(readMember) : undefined,
    };
  }

  /** The members of an object type, an interface or its name. Inherited ones come first. */
  function readMembers(node: ts.Node): Member[] {
    if (ts.isTypeLiteralNode(node)) return node.members.filter(isWanted).map(readMember);
    if (!ts.isInterfaceDeclaration(node)) return readMembers(named(node.getText()) ?? refuse(node));
    const inherited = (node.heritageClauses?.[0]?.types ?? []).flatMap(readMembers);
    return [...inherited, ...node.members.filter(isWanted).map(readMember)];
  }

  function readDeclaration(node: ts.Statement): Declaration | [] {
    const doc = docOf(node);
    if (ts.isTypeAliasDeclaration(node) && !node.typeParameters) {
      // Each language's library has its own type for a node.
      if (node.type.getText().startsWith('NodeContext<')) return [];
      return { kind: 'type', name: node.name.text, doc, type: readType(node.type) };
    }
    if (ts.isInterfaceDeclaration(node) && !node.typeParameters) {
      const [name, members] = [node.name.text, readMembers(node)];
      if (name.endsWith('Rpcs')) return { kind: 'rpcs', name, doc, members };
      if (name.endsWith('Outputs')) return { kind: 'outputs', name, doc, members };
      if (members.some(({ parameters }) => parameters))
        return { kind: 'interface', name, doc, members };
      return { kind: 'type', name, doc, type: { kind: 'record', fields: members, doc: '' } };
    }
    const constant = ts.isVariableStatement(node)
      ? node.declarationList.declarations[0]
      : undefined;
    if (!constant?.initializer || !ts.isLiteralExpression(constant.initializer)) refuse(node);
    const { initializer, name, type } = constant;
    const value = ts.isNumericLiteral(initializer) ? Number(initializer.text) : initializer.text;
    return {
      kind: 'constant',
      name: name.getText(),
      doc,
      value,
      isNode: type?.getText() === 'NodeId',
    };
  }

  return {
    doc: commentIn(text.slice(0, text.indexOf('*/') + 2)),
    declarations: statements.flatMap(readDeclaration),
  };
}

/** The text of the last doc comment in a piece of source, with a line for each paragraph or item. */
function commentIn(source: string): string {
  const body =
    source
      .match(/\/\*\*[\s\S]*?\*\//g)
      ?.at(-1)
      ?.slice(3, -2) ?? '';
  return body
    .replace(/^ *\* ?/gm, '')
    .trim()
    .replace(/\{@link (\w+)\}/g, '`$1`')
    .replace(/(?<!\n)\n(?!\n|- ) */g, ' ');
}

/** The comment of a variant of a union stands before its `|`. */
function commentOf(node: ts.Node): string {
  const siblings: readonly ts.Node[] = ts.isUnionTypeNode(node.parent) ? node.parent.types : [node];
  const start =
    siblings[siblings.indexOf(node) - 1]?.end ?? (siblings.length > 1 ? node.parent : node).pos;
  return commentIn(node.getSourceFile().text.slice(start, node.getStart()));
}

const docOf = (node: ts.Node) => commentOf(node).replace(/(^|\s+)@\w[\s\S]*/, '');
const variantDocOf = (node: ts.Node) => (ts.isUnionTypeNode(node.parent) ? docOf(node) : '');

function tagsOf(node: ts.Node): Map<string, string> {
  const tags = commentOf(node).matchAll(/@(\w+) ?([^@]*)/g);
  return new Map(tags.map(([, name = '', value = '']) => [name, value.trim()]));
}
