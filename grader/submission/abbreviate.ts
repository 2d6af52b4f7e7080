import { sanitizeLine } from '../results/sanitize.ts';

/** Joins untrusted names, and shortens a long list to `a, b, c and 4 more`. */
export function abbreviateList(names: readonly string[], max = 3): string {
  const shownNames = names.slice(0, max).map((name) => sanitizeLine(name, 100));
  const overflowSuffix = names.length > max ? ` and ${names.length - max} more` : '';
  return shownNames.join(', ') + overflowSuffix;
}
