/**
 * Snippets of TLA+ source with their layout. Columns are significant in TLA+: a `/\` list ends
 * where the text moves left. So a snippet keeps its alignment when it is moved, and when names in
 * it are replaced by longer ones.
 */
import type { Token } from '../syntax/lex.ts';

export interface SourceWord {
  /** The source text; a string includes its quotes. */
  readonly text: string;
  /** Counted from 0, with tabs expanded to multiples of 8. */
  readonly column: number;
  /** `builtin` marks `pc` and `stack` in generated code. */
  readonly kind: 'name' | 'builtin' | 'string' | 'symbol';
}

type Line = readonly SourceWord[];

/** Lines of words, the first of which starts in column 0. Lines between may be empty. */
export type Snippet = readonly Line[];

export const EMPTY_SNIPPET: Snippet = [];

const blanks = (count: number) => ' '.repeat(Math.max(0, count));

const endOf = ({ column, text }: SourceWord) => column + text.length;

const shifted = (line: Line, by: number): SourceWord[] =>
  line.map((word) => ({ ...word, column: word.column + by }));

function flushLeft(lines: Snippet): Snippet {
  const margin = Math.min(...lines.flatMap(([first]) => first?.column ?? []));
  return lines.map((line) => shifted(line, -margin));
}

export function snippetOf(tokens: readonly Token[]): Snippet {
  const firstLine = tokens[0]?.line ?? 0;
  const lines: SourceWord[][] = [];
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

const WORD = /"[^"]*"|\\?\w+|<<|>>|\|->|\S/g;

/** A snippet of generated code. */
export function generated(...lines: readonly string[]): Snippet {
  return flushLeft(
    lines.map((line) =>
      [...line.matchAll(WORD)].map(({ 0: text, index }) => ({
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
    for (const word of line) {
      text += blanks(word.column - end) + word.text;
      end = endOf(word);
    }
    return text;
  });
}

/** Joins the parts into lines. A snippet's continuation lines are indented to where it begins. */
export function join(...parts: readonly (string | Snippet)[]): string[] {
  const done: string[] = [];
  let current = '';
  for (const part of parts) {
    const lines = typeof part === 'string' ? [part] : textOf(part);
    const indent = blanks(current.length);
    for (const [index, line] of lines.entries()) {
      if (index > 0) done.push(current);
      current = index > 0 ? indent + line : current + line;
    }
  }
  return [...done, current];
}

/** Appends `next` to `snippet`, with `gap` spaces in between. */
export function concat(snippet: Snippet, next: Snippet, gap = 0): Snippet {
  const last = snippet.at(-1);
  const [first, ...rest] = next;
  if (last === undefined) return next;
  if (first === undefined) return snippet;
  const end = Math.max(0, ...last.map(endOf)) + gap;
  const aligner = new LineAligner(next);
  for (const word of first) aligner.note(word, word.column + end);
  const lines = rest.map((line, index) => {
    const by = aligner.shiftOf(index + 1);
    for (const word of line) aligner.note(word, word.column + by);
    return shifted(line, by);
  });
  return [...snippet.slice(0, -1), [...last, ...shifted(first, end)], ...lines];
}

/** The snippet without its first word. */
export function withoutFirst([first = [], ...rest]: Snippet): Snippet {
  const lines = [first.slice(1), ...rest];
  const from = lines.findIndex((line) => line.length > 0);
  return from < 0 ? EMPTY_SNIPPET : flushLeft(lines.slice(from));
}

/** The words that may be variables, which excludes strings, field names and bound names. */
function freeWords(snippet: Snippet): Set<SourceWord> {
  const words = snippet.flat();
  const free = new Set<SourceWord>();
  for (let at = 0; at < words.length; at++) {
    const word = words[at] as SourceWord;
    const afterName = words[at + 2]?.text ?? '';
    if (word.text === '.') at++;
    else if ((word.text === '[' || word.text === ',') && [':', '|->', '↦'].includes(afterName))
      at += 2;
    else if (word.kind !== 'string') free.add(word);
  }
  return free;
}

export function namesIn(snippet: Snippet): SourceWord[] {
  return [...freeWords(snippet)].filter(({ kind }) => kind === 'name' || kind === 'builtin');
}

/** The word above that a line is aligned with, if any: when it moves, so does the line. */
function anchorOf(snippet: Snippet, index: number): SourceWord | undefined {
  const column = snippet[index]?.[0]?.column;
  if (column === undefined) return undefined;
  for (let above = index - 1; above >= 0; above--) {
    const anchor = snippet[above]?.findLast((word) => word.column <= column);
    if (anchor !== undefined) return anchor;
  }
  return undefined;
}

/** Shifts the lines of a snippet by as much as their anchors have moved. */
class LineAligner {
  readonly #snippet: Snippet;
  readonly #columns = new Map<SourceWord, number>();

  constructor(snippet: Snippet) {
    this.#snippet = snippet;
  }

  /** How far a line must move right. A negative shift never crosses the margin. */
  shiftOf(index: number): number {
    const anchor = anchorOf(this.#snippet, index);
    if (anchor === undefined) return 0;
    const by = (this.#columns.get(anchor) ?? anchor.column) - anchor.column;
    return Math.max(by, -(this.#snippet[index]?.[0]?.column ?? 0));
  }

  note(word: SourceWord, column: number): void {
    this.#columns.set(word, column);
  }
}

/**
 * Substitutes snippets for names. With `parentheses`, a replacement is parenthesized unless it is a
 * single word or replaces the whole snippet.
 */
export function substitute(
  snippet: Snippet,
  replacements: ReadonlyMap<string, Snippet>,
  { parentheses }: { readonly parentheses: boolean },
): Snippet {
  const free = freeWords(snippet);
  const replaced = (word: SourceWord) => (free.has(word) ? replacements.get(word.text) : undefined);
  const [only, ...others] = snippet.flat();
  if (only === undefined) return snippet;
  if (others.length === 0) return replaced(only) ?? snippet;

  const aligner = new LineAligner(snippet);
  const lines: SourceWord[][] = [];
  for (const [index, line] of snippet.entries()) {
    let by = aligner.shiftOf(index);
    let current: SourceWord[] = [];
    lines.push(current);
    for (const word of line) {
      const column = word.column + by;
      aligner.note(word, column);
      const replacement = replaced(word);
      if (replacement === undefined) {
        current.push({ ...word, column });
        continue;
      }
      const isWord = replacement.flat().length === 1;
      const open = parentheses && !isWord;
      if (open) current.push({ text: '(', column, kind: 'symbol' });
      const inner = new LineAligner(replacement);
      for (const [row, words] of replacement.entries()) {
        if (row > 0) {
          current = [];
          lines.push(current);
        }
        const shift = row === 0 ? column + (open ? 1 : 0) : inner.shiftOf(row);
        for (const next of words) {
          inner.note(next, next.column + shift);
          current.push({ ...next, column: next.column + shift });
        }
      }
      let end = endOf(current.at(-1) as SourceWord);
      if (open) {
        current.push({ text: ')', column: end, kind: 'symbol' });
        end++;
      }
      by = end - endOf(word);
    }
  }
  return lines;
}
