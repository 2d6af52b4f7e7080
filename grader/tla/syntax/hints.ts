/** Hints for syntax errors caused by writing TLA+ like a programming language. */
import type { Token } from './lex.ts';

/** @returns what to write instead, if the token at `index` looks like such a mistake */
export function syntaxHintFor(tokens: readonly Token[], index: number): string | undefined {
  const [previous, token, next] = [-1, 0, 1].map((offset) => tokens[index + offset]);
  if (token === undefined) return undefined;
  const { text, line } = token;
  let lineStart = index;
  while (tokens[lineStart - 1]?.line === line) lineStart--;
  const precedingOnLine = tokens.slice(lineStart, index);
  if (text === '!') return next?.text === '=' ? '"not equal" is #' : '"not" is ~';
  if (text === '==' && precedingOnLine.length > 0)
    return "== only defines a name; to compare, or to say what x' is, write =";
  if (text === '=' && precedingOnLine[0]?.column === 1) return 'a definition has two: Name == …';
  if (text === ',' && precedingOnLine.at(-2)?.text === 'UNCHANGED')
    return 'several variables stand in << >>: UNCHANGED <<a, b>>';
  if (text === ')' && previous?.text === '(') return 'without arguments there are no parentheses';
  if (text === ';') return 'no line ends with ; and conditions are joined by /\\';
  return undefined;
}
