/** Hints for the error message about an unknown name. */
import { editDistance } from '../../text/edit-distance.ts';
import type { TlaLocation } from '../source.ts';

/** Recognizes syntax that is borrowed from a programming language. */
export function syntaxHintAt(name: string, { source, line, column }: TlaLocation): string {
  const linePrefix = source.text.split('\n')[line - 1]?.slice(0, column - 1);
  if (linePrefix?.trimEnd().endsWith('//')) return ': a comment begins with \\*';
  if (name === '&&' || name === '||') return ': "and" is /\\, and "or" is \\/';
  return source.text.includes(`"${name}"`) ? `; did you mean "${name}"?` : '';
}

/** The distance of two names takes quadratic time. */
const TYPED_NAME_CHARS_MAX = 60;

export function didYouMean(name: string, names: readonly string[]): string {
  const caseInsensitiveMatch = names.find((other) => other.toLowerCase() === name.toLowerCase());
  const isOneSlipAway = (other: string) =>
    name.length > 3 &&
    name.length <= TYPED_NAME_CHARS_MAX &&
    Math.abs(name.length - other.length) <= 1 &&
    editDistance(name, other) <= 1;
  const suggestion = caseInsensitiveMatch ?? names.find(isOneSlipAway);
  return suggestion === undefined ? '' : `; did you mean ${suggestion}?`;
}
