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

export function didYouMean(name: string, names: readonly string[]): string {
  const caseInsensitiveMatch = names.find((other) => other.toLowerCase() === name.toLowerCase());
  const suggestion =
    caseInsensitiveMatch ??
    names.find((other) => name.length > 3 && editDistance(name, other) <= 1);
  return suggestion === undefined ? '' : `; did you mean ${suggestion}?`;
}
