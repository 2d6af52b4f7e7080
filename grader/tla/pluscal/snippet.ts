/**
 * Snippets of TLA+ source with their layout. Columns are significant in TLA+: a `/\` list ends
 * where the text moves left. So a snippet keeps its alignment when it is moved, and when names in
 * it are replaced by longer ones.
 */
import type { Token } from '../syntax/lex.ts';

export interface SnippetToken {
  /** The source text; a string includes its quotes. */
  readonly text: string;
  /** Counted from 0, with tabs expanded to multiples of 8. */
  readonly column: number;
  /** `builtin` marks `pc` and `stack` in generated code. */
  readonly kind: 'name' | 'builtin' | 'string' | 'symbol';
}

type Line = readonly SnippetToken[];

/** Lines of tokens, the first of which starts in column 0. Lines between may be empty. */
export type Snippet = readonly Line[];

export const EMPTY_SNIPPET: Snippet = [];

const spaces = (count: number) => ' '.repeat(Math.max(0, count));

const endOf = ({ column, text }: SnippetToken) => column + text.length;

const shiftLine = (line: Line, delta: number): SnippetToken[] =>
  line.map((token) => ({ ...token, column: token.column + delta }));

function flushLeft(lines: Snippet): Snippet {
  const margin = lines.reduce((min, [first]) => Math.min(min, first?.column ?? min), Infinity);
  return lines.map((line) => shiftLine(line, -margin));
}

export function snippetOf(tokens: readonly Token[]): Snippet {
  const firstLine = tokens[0]?.line ?? 0;
  const lines: SnippetToken[][] = [];
  for (const { source, line, indent, kind, offset, endOffset } of tokens) {
    while (lines.length <= line - firstLine) lines.push([]);
    lines.at(-1)?.push({
      text: source.text.slice(offset, endOffset),
      column: indent - 1,
      kind: kind === 'name' || kind === 'string' ? kind : 'symbol',
    });
  }
  return flushLeft(lines);
}

const TOKEN = /"[^"]*"|\\?\w+|<<|>>|\|->|\S/g;

/** A snippet of generated code. */
export function generateSnippet(...lines: readonly string[]): Snippet {
  return flushLeft(
    lines.map((line) =>
      [...line.matchAll(TOKEN)].map(({ 0: text, index }) => ({
        text,
        column: index,
        kind:
          text === 'pc' || text === 'stack'
            ? 'builtin'
            : text.startsWith('"')
              ? 'string'
              : /^\w/.test(text)
                ? 'name'
                : 'symbol',
      })),
    ),
  );
}

export function textOf(snippet: Snippet): string[] {
  return snippet.map((line) => {
    let text = '';
    let end = 0;
    for (const token of line) {
      text += spaces(token.column - end) + token.text;
      end = endOf(token);
    }
    return text;
  });
}

/** Joins the parts into lines. A snippet's continuation lines are indented to where it begins. */
export function join(...parts: readonly (string | Snippet)[]): string[] {
  const finishedLines: string[] = [];
  let current = '';
  for (const part of parts) {
    const lines = typeof part === 'string' ? [part] : textOf(part);
    const indent = spaces(current.length);
    for (const [index, line] of lines.entries()) {
      if (index > 0) finishedLines.push(current);
      current = index > 0 ? indent + line : current + line;
    }
  }
  return [...finishedLines, current];
}

/** Appends `next` to `snippet`, with `gap` spaces in between. */
export function concat(snippet: Snippet, next: Snippet, gap = 0): Snippet {
  const last = snippet.at(-1);
  const [first, ...rest] = next;
  if (last === undefined) return next;
  if (first === undefined) return snippet;
  const end = last.reduce((max, token) => Math.max(max, endOf(token)), 0) + gap;
  const aligner = new LineAligner(next);
  for (const token of first) aligner.recordColumn(token, token.column + end);
  const lines = rest.map((line, index) => {
    const delta = aligner.shiftOf(index + 1);
    for (const token of line) aligner.recordColumn(token, token.column + delta);
    return shiftLine(line, delta);
  });
  return [...snippet.slice(0, -1), [...last, ...shiftLine(first, end)], ...lines];
}

/** The snippet without its first token. */
export function dropFirstToken([first = [], ...rest]: Snippet): Snippet {
  const lines = [first.slice(1), ...rest];
  const firstNonEmpty = lines.findIndex((line) => line.length > 0);
  return firstNonEmpty < 0 ? EMPTY_SNIPPET : flushLeft(lines.slice(firstNonEmpty));
}

/** The tokens that may be variables, which excludes strings, field names and bound names. */
function freeTokens(snippet: Snippet): Set<SnippetToken> {
  const tokens = snippet.flat();
  const candidates = new Set<SnippetToken>();
  for (let index = 0; index < tokens.length; index++) {
    const token = tokens[index] as SnippetToken;
    const afterName = tokens[index + 2]?.text ?? '';
    if (token.text === '.') index++;
    else if ((token.text === '[' || token.text === ',') && [':', '|->', '↦'].includes(afterName))
      index += 2;
    else if (token.kind !== 'string') candidates.add(token);
  }
  return candidates;
}

export function namesIn(snippet: Snippet): SnippetToken[] {
  return [...freeTokens(snippet)].filter(({ kind }) => kind === 'name' || kind === 'builtin');
}

/** The token above that a line is aligned with, if any: when it moves, so does the line. */
function anchorOf(snippet: Snippet, index: number): SnippetToken | undefined {
  const column = snippet[index]?.[0]?.column;
  if (column === undefined) return undefined;
  for (let row = index - 1; row >= 0; row--) {
    const anchor = snippet[row]?.findLast((token) => token.column <= column);
    if (anchor !== undefined) return anchor;
  }
  return undefined;
}

/** Shifts the lines of a snippet by as much as their anchors have moved. */
class LineAligner {
  readonly #snippet: Snippet;
  readonly #columns = new Map<SnippetToken, number>();

  constructor(snippet: Snippet) {
    this.#snippet = snippet;
  }

  /** How far a line must move right. A negative shift never crosses the margin. */
  shiftOf(index: number): number {
    const anchor = anchorOf(this.#snippet, index);
    if (anchor === undefined) return 0;
    const delta = (this.#columns.get(anchor) ?? anchor.column) - anchor.column;
    return Math.max(delta, -(this.#snippet[index]?.[0]?.column ?? 0));
  }

  recordColumn(token: SnippetToken, column: number): void {
    this.#columns.set(token, column);
  }
}

/**
 * Substitutes snippets for names. With `parentheses`, a replacement is parenthesized unless it is a
 * single token or replaces the whole snippet.
 */
export function substitute(
  snippet: Snippet,
  replacements: ReadonlyMap<string, Snippet>,
  { parentheses }: { readonly parentheses: boolean },
): Snippet {
  const candidates = freeTokens(snippet);
  const replacementOf = (token: SnippetToken) =>
    candidates.has(token) ? replacements.get(token.text) : undefined;
  const [firstToken, ...others] = snippet.flat();
  if (firstToken === undefined) return snippet;
  if (others.length === 0) return replacementOf(firstToken) ?? snippet;

  const aligner = new LineAligner(snippet);
  const lines: SnippetToken[][] = [];
  for (const [index, line] of snippet.entries()) {
    let delta = aligner.shiftOf(index);
    let current: SnippetToken[] = [];
    lines.push(current);
    for (const token of line) {
      const column = token.column + delta;
      aligner.recordColumn(token, column);
      const replacement = replacementOf(token);
      if (replacement === undefined) {
        current.push({ ...token, column });
        continue;
      }
      const isSingleToken = replacement.flat().length === 1;
      const needsParentheses = parentheses && !isSingleToken;
      if (needsParentheses) current.push({ text: '(', column, kind: 'symbol' });
      const inner = new LineAligner(replacement);
      for (const [row, tokens] of replacement.entries()) {
        if (row > 0) {
          current = [];
          lines.push(current);
        }
        const shift = row === 0 ? column + (needsParentheses ? 1 : 0) : inner.shiftOf(row);
        for (const next of tokens) {
          inner.recordColumn(next, next.column + shift);
          current.push({ ...next, column: next.column + shift });
        }
      }
      let end = endOf(current.at(-1) as SnippetToken);
      if (needsParentheses) {
        current.push({ text: ')', column: end, kind: 'symbol' });
        end++;
      }
      delta = end - endOf(token);
    }
  }
  return lines;
}
