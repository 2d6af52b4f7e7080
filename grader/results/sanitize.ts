/**
 * Sanitizes untrusted text before it reaches a terminal, a CI log, XML or a spreadsheet. Ordinary
 * text is unchanged. Escaping that is specific to one format is left to that format's writer.
 */
import type { BuildProblem } from './report.ts';

/** The longest text for one test in a result file. No platform truncates below this length. */
const TEXT_CHARS_MAX = 16_000;
/** The longest single line, such as a name or a message. */
const LINE_CHARS_MAX = 400;
const SOURCE_CHARS_MAX = 160;

/** A fast check: nearly all text matches none of the patterns below. */
const NEEDS_CLEANING = /[^\t\n -~]|##|::/;
/** The escape sequences of ECMA-48: an operating system command, a control sequence, any other. */
const TERMINAL_ESCAPE =
  // biome-ignore lint/suspicious/noControlCharactersInRegex: finding them is the purpose.
  /\x1b\][^\x07\x1b\x9c\n]*(?:\x07|\x1b\\|\x9c)|(?:\x1b\[|\x9b)[0-?]*[ -/]*[@-~]|\x1b[ -/]*[0-~]/g;
/** Control characters except tab and line feed, bidirectional controls, and noncharacters. */
const INVISIBLE_CHARACTER = /(?![\t\n])\p{Cc}|\p{Bidi_Control}|\p{Noncharacter_Code_Point}/gu;
/** Lone surrogates break JSON and XML parsers. */
const LONE_SURROGATE = /\p{Surrogate}/gu;
/** CI runners obey `##[error]` and `##vso[…]` anywhere in a line, and `::error::` at its start. */
const CI_COMMAND = /(?<=#)#(?=\w*\[)|(?<=(?:^|\s):):(?=[a-z])/gi;

/**
 * Removes terminal escapes and control characters, defuses CI commands, and truncates to
 * `charsMax`.
 */
export function sanitize(text: string, charsMax = TEXT_CHARS_MAX): string {
  const clean = NEEDS_CLEANING.test(text) ? stripUnsafe(text) : text;
  if (clean.length <= charsMax) return clean;
  return `${clean.slice(0, charsMax).replace(LONE_SURROGATE, '')}\n[cut]`;
}

const stripUnsafe = (text: string) =>
  text
    .replaceAll('\r\n', '\n')
    .replace(TERMINAL_ESCAPE, '')
    .replace(INVISIBLE_CHARACTER, '')
    .replace(LONE_SURROGATE, '\ufffd')
    .replace(CI_COMMAND, (commandPrefix) => ` ${commandPrefix}`);

/** Shortens a long run of one character, which is only padding, to `xxx…`. */
export const collapseRepeats = (text: string) => text.replace(/(\S)\1{11,}/g, '$1$1$1…');

/** Sanitizes a string and collapses it to one line. */
export const sanitizeLine = (text: string, charsMax = LINE_CHARS_MAX) =>
  sanitize(text.replace(/\s+/g, ' '), charsMax).replaceAll('\n', ' ');

/** Sanitizes every string in a value, at any depth. */
export function sanitizeDeep<T>(value: T): T {
  if (typeof value === 'string') return sanitize(value) as T;
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(sanitizeDeep) as T;
  return Object.fromEntries(
    Object.entries(value).map(([key, member]) => [key, sanitizeDeep(member)]),
  ) as T;
}

/**
 * Sanitizes a build problem. The source line keeps its tabs, so that it looks as it does in the
 * file.
 */
export function sanitizeProblem({ where, text, line, advice }: BuildProblem): BuildProblem {
  const source = line && sanitize(line.trim().replaceAll('\n', ' '), SOURCE_CHARS_MAX);
  return {
    where: sanitizeLine(where),
    text: sanitizeLine(text),
    ...(source === undefined ? {} : { line: source.replace('\n[cut]', ' …') }),
    ...(advice === undefined ? {} : { advice: sanitizeLine(advice) }),
  };
}
