/** A legend explains the abbreviations in a failure or a trace, and only those that occur in it. */

export interface LegendEntry {
  /** Matches the abbreviation: `/\bt\d+\b/`. */
  readonly pattern: RegExp;
  /** An example and its meaning: `t3 = term 3`. */
  readonly text: string;
}

/** Returns the entries that `lines` need as one paragraph, or '' if they need none. */
export function explainNotation(legend: readonly LegendEntry[], lines: readonly string[]): string {
  // An abbreviation may have been wrapped.
  const joinedText = lines.map((line) => line.trim()).join(' ');
  const matchingEntries = legend.filter(({ pattern }) => joinedText.search(pattern) >= 0);
  return matchingEntries.map(({ text }) => text).join('; ');
}
