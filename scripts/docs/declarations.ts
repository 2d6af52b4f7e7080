/**
 * Reads what a TypeScript module exports, with signatures and doc comments, for the references of
 * the API. It follows re-exports to the declarations.
 */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { tsPlugin } from '@sveltejs/acorn-typescript';
import { type Comment, Parser } from 'acorn';
import { ROOT } from '../../grader/os/paths.ts';

export interface Declaration {
  readonly name: string;
  /** The file that declares it. */
  readonly file: string;
  /** Its source text, without the body of a function. */
  readonly signature: string;
  /** The doc comment without its asterisks, or ''. */
  readonly doc: string;
  /** The members, if it is an interface. */
  readonly members: readonly Declaration[];
}

/** The fields of syntax nodes that are read here. Acorn's types lack TypeScript's nodes. */
interface SyntaxNode {
  readonly type: string;
  readonly start: number;
  readonly end: number;
  readonly name?: string;
  readonly id?: SyntaxNode | null;
  readonly key?: SyntaxNode;
  readonly body?: SyntaxNode | SyntaxNode[];
  readonly declaration?: SyntaxNode | null;
  readonly declarations?: SyntaxNode[];
  readonly specifiers?: { readonly local: SyntaxNode; readonly exported?: SyntaxNode }[];
  readonly source?: { readonly value: string } | null;
}

const TypeScriptParser = Parser.extend(tsPlugin());
const exportsByFile = new Map<string, readonly Declaration[]>();

/** The exports of a module, in the order of its source. */
export function exportsOf(file: string): readonly Declaration[] {
  return exportsByFile.getOrInsertComputed(file, () => readExports(file));
}

/** The overloads of a function become one. @throws {Error} if the module has no such export */
export function exportOf(file: string, name: string): Declaration {
  const overloads = exportsOf(file).filter((declaration) => declaration.name === name);
  const [first] = overloads;
  if (first === undefined) throw new Error(`${file} does not declare or re-export ${name}`);
  return { ...first, doc: overloads.map(({ doc }) => doc).join('\n') };
}

/** The doc comment that a file opens with. */
export const moduleDocOf = (file: string): string =>
  withoutAsterisks(/^\/\*(\*[\s\S]*?)\*\//.exec(readFileSync(file, 'utf8'))?.[1] ?? '');

const withoutAsterisks = (comment: string) => comment.replaceAll(/^ *\* ?/gm, '').trim();

function readExports(file: string): Declaration[] {
  const source = readFileSync(file, 'utf8');
  const comments: Comment[] = [];
  const program = TypeScriptParser.parse(source, {
    ecmaVersion: 'latest',
    sourceType: 'module',
    locations: true,
    onComment: comments,
  });

  const docBefore = ({ start }: SyntaxNode): string => {
    const comment = comments.findLast(({ end }) => end <= start);
    if (!comment?.value.startsWith('*') || source.slice(comment.end, start).trim() !== '')
      return '';
    return withoutAsterisks(comment.value);
  };
  const declarationOf = (node: SyntaxNode, doc: string): Declaration => {
    const [body] = childrenOf(node);
    const end = node.type === 'FunctionDeclaration' && body ? body.start : node.end;
    const members = node.type === 'TSInterfaceDeclaration' && body ? childrenOf(body) : [];
    return {
      name: (node.id ?? node.key ?? node.declarations?.[0]?.id)?.name ?? '',
      file,
      signature: source.slice(node.start, end).trim(),
      doc,
      members: members.map((member) => declarationOf(member, docBefore(member))),
    };
  };

  const statements = childrenOf(program as SyntaxNode);
  const moduleOf = (node: SyntaxNode | undefined) => {
    if (!node?.source) throw new Error(`${file} exports a name apart from its declaration`);
    if (node.source.value === 'faultlab') return join(ROOT, 'grader', 'index.ts');
    return join(dirname(file), node.source.value);
  };
  const importOf = (name: string) =>
    statements.find((node) => node.specifiers?.some(({ local }) => local.name === name));

  return statements.flatMap((node): readonly Declaration[] => {
    if (!node.type.startsWith('Export')) return [];
    if (node.declaration) return [declarationOf(node.declaration, docBefore(node))];
    if (node.specifiers === undefined) return exportsOf(moduleOf(node));
    return node.specifiers.map(({ local: { name = '' }, exported }) => ({
      ...exportOf(moduleOf(node.source ? node : importOf(name)), name),
      name: exported?.name ?? name,
    }));
  });
}

const childrenOf = ({ body = [] }: SyntaxNode): SyntaxNode[] => [body].flat();
