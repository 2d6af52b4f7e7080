/**
 * Lists the mutations of a file, and gives each a key that is stable under edits elsewhere in the
 * file.
 */

import { type NodePath, parseNodePaths, scopeOf } from '../../submission/syntax.ts';
import { isDiagnosticText, OPERATORS, type Range, type SourceChange } from './operators.ts';

export interface SourceFile {
  /** The path below the folder of the solution. */
  readonly name: string;
  readonly text: string;
  /** For a file that exists only as patches: the file of the reference that it stands in for. */
  readonly replaces?: string;
}

export interface Mutation extends SourceChange {
  readonly file: SourceFile;
  /** The node that the operator was applied to. */
  readonly path: NodePath;
  readonly line: number;
  /** `replica.ts Replica.#apply: from >= before -> true`, with ` (2)` for a second of its kind. */
  readonly key: string;
}

/** A literal or a name is shown inside its parent, if that is at most this long. */
const CONTEXT_CHARS_MAX = 70;
/** In a key, longer code is truncated in the middle. */
const CODE_CHARS_MAX = 90;

export const mutatedText = ({
  file: { text },
  start,
  end,
  replacement,
}: Pick<Mutation, 'file' | 'start' | 'end' | 'replacement'>): string =>
  `${text.slice(0, start)}${replacement}${text.slice(end)}`;

/** Returns all mutations, in the order of the source. @throws {SyntaxError} */
export function mutationsOf(file: SourceFile): Mutation[] {
  const textOf = ({ start, end }: Range) => file.text.slice(start, end);
  const seenChanges = new Set<string>();
  const keyCounts = new Map<string, number>();
  const mutations: Mutation[] = [];
  for (const path of parseNodePaths(file.text, (node) => isDiagnosticText(node, textOf))) {
    for (const change of OPERATORS.flatMap((operator) => operator(path, textOf))) {
      const changeId = `${change.start} ${change.end} ${change.replacement}`;
      if (change.replacement === textOf(change) || seenChanges.has(changeId)) continue;
      seenChanges.add(changeId);
      const key = `${file.name} ${scopeOf(path)}: ${describeChange(change, path, textOf)}`;
      const count = (keyCounts.get(key) ?? 0) + 1;
      keyCounts.set(key, count);
      const line = file.text.slice(0, change.start).split('\n').length;
      mutations.push({ ...change, file, path, line, key: count === 1 ? key : `${key} (${count})` });
    }
  }
  return mutations;
}

function describeChange(
  change: SourceChange,
  path: NodePath,
  textOf: (range: Range) => string,
): string {
  const { start, end } = contextOf(change, path);
  const prefix = textOf({ start, end: change.start });
  const suffix = textOf({ start: change.end, end });
  const [code, replacement] = [textOf(change), change.label ?? change.replacement];
  return [code, replacement]
    .map((text) => truncateMiddle(`${prefix}${text}${suffix}`))
    .join(' -> ');
}

/** Adds surrounding code, because a bare `0 -> 1` is uninformative and matches many mutations. */
function contextOf(change: SourceChange, { node, parent }: NodePath): Range {
  const context = node.type === 'Literal' ? parent?.node : node.type === 'CallExpression' && node;
  return context && context.end - context.start <= CONTEXT_CHARS_MAX ? context : change;
}

function truncateMiddle(code: string): string {
  const characters = [...code.replace(/\s+/g, ' ').trim()];
  if (characters.length <= CODE_CHARS_MAX) return characters.join('');
  const sliceText = (from: number, to?: number) => characters.slice(from, to).join('').trim();
  return `${sliceText(0, CODE_CHARS_MAX / 2)} ... ${sliceText(-CODE_CHARS_MAX / 3)}`;
}
