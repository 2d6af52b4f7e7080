/**
 * Pieces of TLA+ as they stand on the page. In TLA+ columns have a meaning: a list of `/\` ends where the
 * text moves left. So a piece keeps its shape wherever it is put, and when names in it grow longer.
 */
import type { Token } from '../syntax/lex.ts';

export interface Word {
  /** As it is written: a string has its quotes. */
  readonly text: string;
  /** From 0, with tabs drawn up to the next multiple of 8. */
  readonly column: number;
  /** `own` is `pc` or `stack` where the translation itself uses them. */
  readonly kind: 'name' | 'own' | 'string' | 'symbol';
}

type Line = readonly Word[];

/** Lines of words, the first of which starts in column 0. Lines between may be empty. */
export type Piece = readonly Line[];

export const NOTHING: Piece = [];

const blanks = (count: number) => ' '.repeat(Math.max(0, count));

const endOf = ({ column, text }: Word) => column + text.length;

const shifted = (line: Line, by: number): Word[] =>
  line.map((word) => ({ ...word, column: word.column + by }));

function flushLeft(lines: Piece): Piece {
  const margin = Math.min(...lines.flatMap(([first]) => first?.column ?? []));
  return lines.map((line) => shifted(line, -margin));
}

export function pieceOf(tokens: readonly Token[]): Piece {
  const firstLine = tokens[0]?.line ?? 0;
  const lines: Word[][] = [];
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

/** A piece that the translation writes itself. */
export function phrase(...lines: readonly string[]): Piece {
  return flushLeft(
    lines.map((line) =>
      [...line.matchAll(WORD)].map(({ 0: text, index }) => ({
        text,
        column: index,
        kind:
          text === 'pc' || text === 'stack'
            ? 'own'
            : text.startsWith('"')
              ? 'string'
              : /^\w/.test(text)
                ? 'name'
                : 'symbol',
      })),
    ),
  );
}

export function textOf(piece: Piece): string[] {
  return piece.map((line) => {
    let text = '';
    let end = 0;
    for (const word of line) {
      text += blanks(word.column - end) + word.text;
      end = endOf(word);
    }
    return text;
  });
}

/** Writes one part after the other; lines after the first of a piece start below its first word. */
export function join(...parts: readonly (string | Piece)[]): string[] {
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

/** `next` after `piece`, with so many blanks between. */
export function followed(piece: Piece, next: Piece, gap = 0): Piece {
  const last = piece.at(-1);
  const [first, ...rest] = next;
  if (last === undefined) return next;
  if (first === undefined) return piece;
  const end = Math.max(0, ...last.map(endOf)) + gap;
  const movement = new Movement(next);
  for (const word of first) movement.note(word, word.column + end);
  const lines = rest.map((line, index) => {
    const by = movement.ofLine(index + 1);
    for (const word of line) movement.note(word, word.column + by);
    return shifted(line, by);
  });
  return [...piece.slice(0, -1), [...last, ...shifted(first, end)], ...lines];
}

/** What is left of a piece without its first word. */
export function withoutFirst([first = [], ...rest]: Piece): Piece {
  const lines = [first.slice(1), ...rest];
  const from = lines.findIndex((line) => line.length > 0);
  return from < 0 ? NOTHING : flushLeft(lines.slice(from));
}

/** The words that can be variables: not strings, nor the names of fields and bound names. */
function freeWords(piece: Piece): Set<Word> {
  const words = piece.flat();
  const free = new Set<Word>();
  for (let at = 0; at < words.length; at++) {
    const word = words[at] as Word;
    const afterName = words[at + 2]?.text ?? '';
    if (word.text === '.') at++;
    else if ((word.text === '[' || word.text === ',') && [':', '|->', '↦'].includes(afterName))
      at += 2;
    else if (word.kind !== 'string') free.add(word);
  }
  return free;
}

export function namesIn(piece: Piece): Word[] {
  return [...freeWords(piece)].filter(({ kind }) => kind === 'name' || kind === 'own');
}

/** The word above that a line is aligned with, if any: when it moves, so does the line. */
function anchorOf(piece: Piece, index: number): Word | undefined {
  const column = piece[index]?.[0]?.column;
  if (column === undefined) return undefined;
  for (let above = index - 1; above >= 0; above--) {
    const anchor = piece[above]?.findLast((word) => word.column <= column);
    if (anchor !== undefined) return anchor;
  }
  return undefined;
}

/** Moves lines of a piece as their anchors were moved. */
class Movement {
  readonly #piece: Piece;
  readonly #columns = new Map<Word, number>();

  constructor(piece: Piece) {
    this.#piece = piece;
  }

  /** How far a line has to go to the right; to the left at most until it reaches the margin. */
  ofLine(index: number): number {
    const anchor = anchorOf(this.#piece, index);
    if (anchor === undefined) return 0;
    const by = (this.#columns.get(anchor) ?? anchor.column) - anchor.column;
    return Math.max(by, -(this.#piece[index]?.[0]?.column ?? 0));
  }

  note(word: Word, column: number): void {
    this.#columns.set(word, column);
  }
}

/**
 * Puts pieces in the place of names. In parentheses, unless what is put there is one word, or is all that
 * there is.
 */
export function substitute(
  piece: Piece,
  replacements: ReadonlyMap<string, Piece>,
  { parentheses }: { readonly parentheses: boolean },
): Piece {
  const free = freeWords(piece);
  const replaced = (word: Word) => (free.has(word) ? replacements.get(word.text) : undefined);
  const [only, ...others] = piece.flat();
  if (only === undefined) return piece;
  if (others.length === 0) return replaced(only) ?? piece;

  const movement = new Movement(piece);
  const lines: Word[][] = [];
  for (const [index, line] of piece.entries()) {
    let by = movement.ofLine(index);
    let current: Word[] = [];
    lines.push(current);
    for (const word of line) {
      const column = word.column + by;
      movement.note(word, column);
      const replacement = replaced(word);
      if (replacement === undefined) {
        current.push({ ...word, column });
        continue;
      }
      const isWord = replacement.flat().length === 1;
      const open = parentheses && !isWord;
      if (open) current.push({ text: '(', column, kind: 'symbol' });
      const inner = new Movement(replacement);
      for (const [row, words] of replacement.entries()) {
        if (row > 0) {
          current = [];
          lines.push(current);
        }
        const shift = row === 0 ? column + (open ? 1 : 0) : inner.ofLine(row);
        for (const next of words) {
          inner.note(next, next.column + shift);
          current.push({ ...next, column: next.column + shift });
        }
      }
      let end = endOf(current.at(-1) as Word);
      if (open) {
        current.push({ text: ')', column: end, kind: 'symbol' });
        end++;
      }
      by = end - endOf(word);
    }
  }
  return lines;
}
