/**
 * The lexer. It can read any range of a source, because PlusCal uses the same tokens inside a
 * comment.
 */
import { TlaError } from '../errors.ts';
import { locationAt, type Source, type TlaLocation } from '../source.ts';
import { ALIASES, BACKSLASH_WORDS, SYMBOLS_BY_FIRST_CHARACTER, UNICODE } from './operators.ts';

export type TokenKind =
  | 'name'
  | 'number'
  | 'string'
  /** Normalized to one spelling: `#` for `/=`, `<=` for `\leq`. */
  | 'symbol'
  /** `----`, which begins a module or separates parts of it. */
  | 'rule'
  /** `====`, which ends a module. */
  | 'end'
  | 'eof';

export interface Token extends TlaLocation {
  readonly kind: TokenKind;
  /** The value of a string, without its quotes. */
  readonly text: string;
  readonly offset: number;
  readonly endOffset: number;
  /** The column with tabs expanded to multiples of 8, by which bulleted lists are aligned. */
  readonly indent: number;
  readonly firstOnLine: boolean;
}

export interface LexOptions {
  readonly from?: number;
  readonly to?: number;
  /** Stop after the `====` that ends the module which begins at `from`. */
  readonly module?: boolean;
}

const SPACE = /[ \t\r\f]+/y;
const WORD = /[A-Za-z0-9_]+/y;
const DECIMAL = /\d+\.\d+(?![.\w])/y;
const RADIX_NUMBER = /\\(?:[bB][01]+|[oO][0-7]+|[hH][0-9a-fA-F]+)\b/y;
const BACKSLASH_WORD = /\\[A-Za-z]+/y;
const HORIZONTAL_RULE = /-{4,}/y;
const MODULE_END = /={4,}/y;
/** `<1>2.` begins a step of a proof. */
const PROOF_STEP = /<(?:\d+|[*+])>\w*\.*/y;
const ESCAPES: Readonly<Record<string, string>> = {
  n: '\n',
  t: '\t',
  r: '\r',
  f: '\f',
  '"': '"',
  '\\': '\\',
};
const BASES: Readonly<Record<string, number>> = { b: 2, o: 8, h: 16 };

/** @throws {TlaError} for an invalid token */
export function lex(source: Source, options: LexOptions = {}): Token[] {
  const { text } = source;
  const endPosition = options.to ?? text.length;
  const tokens: Token[] = [];
  let position = options.from ?? 0;
  const origin = locationAt(source, position);
  let { line } = origin;
  let lineStart = position - origin.column + 1;
  let lastLine = 0;
  let moduleDepth = 0;

  const locate = (offset: number): TlaLocation => ({
    source,
    line,
    column: offset - lineStart + 1,
  });
  /** The first tab that has not been counted, and the columns that those of `lastLine` have added. */
  let nextTab = text.indexOf('\t', lineStart);
  let tabColumns = 0;
  const indentOf = (offset: number) => {
    if (line !== lastLine) tabColumns = 0;
    for (; nextTab >= 0 && nextTab < offset; nextTab = text.indexOf('\t', nextTab + 1))
      if (nextTab >= lineStart) tabColumns += 7 - ((nextTab - lineStart + tabColumns) % 8);
    return offset - lineStart + tabColumns + 1;
  };
  const push = (kind: TokenKind, value: string, start: number) => {
    tokens.push({
      source,
      line,
      column: start - lineStart + 1,
      kind,
      text: value,
      offset: start,
      endOffset: position,
      indent: indentOf(start),
      firstOnLine: line !== lastLine,
    });
    lastLine = line;
  };
  const match = (pattern: RegExp): string | undefined => {
    pattern.lastIndex = position;
    return pattern.exec(text)?.[0];
  };
  const skipBlockComment = () => {
    const commentStart = locate(position);
    let commentDepth = 1;
    position += 2;
    while (commentDepth > 0) {
      if (position >= endPosition)
        throw new TlaError('syntax', 'this comment is never closed', commentStart);
      if (text.startsWith('(*', position)) {
        commentDepth++;
        position += 2;
      } else if (text.startsWith('*)', position)) {
        commentDepth--;
        position += 2;
      } else {
        if (text.charCodeAt(position) === 10) {
          line++;
          lineStart = position + 1;
        }
        position++;
      }
    }
  };
  const scanString = () => {
    const start = position;
    let value = '';
    position++;
    while (text[position] !== '"') {
      if (position >= endPosition || text[position] === '\n')
        throw new TlaError('syntax', 'this string is never closed', locate(start));
      if (text[position] === '\\') {
        const escaped = ESCAPES[text[++position] ?? ''];
        if (escaped === undefined)
          throw new TlaError(
            'syntax',
            'a backslash in a string begins one of \\" \\\\ \\n \\t \\r \\f',
            locate(position - 1),
          );
        value += escaped;
      } else value += text[position];
      position++;
    }
    position++;
    push('string', value, start);
  };

  while (position < endPosition) {
    const start = position;
    const char = text[position] as string;
    if (char === '\n') {
      position++;
      line++;
      lineStart = position;
      continue;
    }
    const space = match(SPACE);
    if (space !== undefined) {
      position += space.length;
      continue;
    }
    if (text.startsWith('\\*', position)) {
      const newline = text.indexOf('\n', position);
      position = newline < 0 ? endPosition : newline;
      continue;
    }
    if (text.startsWith('(*', position)) {
      skipBlockComment();
      continue;
    }
    if (char === '"') {
      scanString();
      continue;
    }
    const step = line === lastLine ? undefined : match(PROOF_STEP);
    if (step !== undefined) {
      position += step.length;
      push('symbol', step, start);
      continue;
    }
    const rule = match(HORIZONTAL_RULE);
    if (rule !== undefined) {
      position += rule.length;
      push('rule', rule, start);
      continue;
    }
    const end = match(MODULE_END);
    if (end !== undefined) {
      position += end.length;
      push('end', end, start);
      moduleDepth--;
      if (options.module && moduleDepth <= 0) break;
      continue;
    }
    if (text.startsWith('WF_', position) || text.startsWith('SF_', position)) {
      position += 3;
      push('symbol', text.slice(start, position), start);
      continue;
    }
    const word = match(DECIMAL) ?? match(WORD);
    if (word !== undefined) {
      position += word.length;
      if (word === '_') push('symbol', word, start);
      else if (/^[\d.]+$/.test(word)) push('number', word, start);
      else {
        if (word === 'MODULE' && tokens.at(-1)?.kind === 'rule') moduleDepth++;
        push('name', word, start);
      }
      continue;
    }
    const radixNumber = match(RADIX_NUMBER);
    if (radixNumber !== undefined) {
      position += radixNumber.length;
      const base = BASES[radixNumber.slice(1, 2).toLowerCase()];
      push('number', `${Number.parseInt(radixNumber.slice(2), base)}`, start);
      continue;
    }
    const backslashName = match(BACKSLASH_WORD);
    if (backslashName !== undefined && BACKSLASH_WORDS.has(backslashName)) {
      position += backslashName.length;
      push('symbol', ALIASES.get(backslashName) ?? backslashName, start);
      continue;
    }
    const unicode = UNICODE.get(char);
    if (unicode !== undefined) {
      position++;
      const hasSubscript = unicode === '>>' && text[position] === '_';
      if (hasSubscript) position++;
      push('symbol', hasSubscript ? '>>_' : unicode, start);
      continue;
    }
    if (char === 'ℕ' || char === 'ℤ') {
      position++;
      push('name', char === 'ℕ' ? 'Nat' : 'Int', start);
      continue;
    }
    const symbol = SYMBOLS_BY_FIRST_CHARACTER.get(char)?.find((candidate) =>
      text.startsWith(candidate, position),
    );
    if (symbol === undefined)
      throw new TlaError(
        'syntax',
        `${describeCharacter(text.codePointAt(position) ?? 0)} is no symbol of TLA+`,
        locate(position),
      );
    position += symbol.length;
    push('symbol', ALIASES.get(symbol) ?? symbol, start);
  }
  push('eof', 'the end of the file', position);
  return tokens;
}

/** A character beyond ASCII may be invisible, or look like another. */
function describeCharacter(code: number): string {
  const quoted = JSON.stringify(String.fromCodePoint(code));
  return code < 127 ? quoted : `${quoted} (U+${code.toString(16).toUpperCase().padStart(4, '0')})`;
}

/** The offset of the next module header. Text before and between modules is ignored. */
export function moduleStart(text: string, from: number): number | undefined {
  const header = /(?<!-)-{4,}[ \t]*MODULE\b/g;
  header.lastIndex = from;
  return header.exec(text)?.index;
}
