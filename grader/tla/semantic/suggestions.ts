/** Hints for the error message about an unknown name. */
import type { TlaLocation } from '../source.ts';

/** Recognizes syntax that is borrowed from a programming language. */
export function programmerHintAt(name: string, { source, line, column }: TlaLocation): string {
  const before = source.text.split('\n')[line - 1]?.slice(0, column - 1);
  if (before?.trimEnd().endsWith('//')) return ': a comment begins with \\*';
  if (name === '&&' || name === '||') return ': "and" is /\\, and "or" is \\/';
  return source.text.includes(`"${name}"`) ? `; did you mean "${name}"?` : '';
}

export function didYouMean(name: string, names: readonly string[]): string {
  const same = names.find((other) => other.toLowerCase() === name.toLowerCase());
  const near = same ?? names.find((other) => name.length > 3 && editDistance(name, other) <= 1);
  return near === undefined ? '' : `; did you mean ${near}?`;
}

/** The edit distance if it is at most 1; otherwise some larger number. */
function editDistance(a: string, b: string): number {
  if (Math.abs(a.length - b.length) > 1) return 2;
  let i = 0;
  while (i < a.length && a[i] === b[i]) i++;
  let j = 0;
  while (j < Math.min(a.length, b.length) - i && a.at(-1 - j) === b.at(-1 - j)) j++;
  return Math.max(a.length, b.length) - i - j;
}
