/** Compares an output file with that of a sequential run. */

/** How an output differs from what it should be. */
export interface Difference {
  /** A phrase that follows the name of the file: `lacks "tomi 4"`. */
  readonly description: string;
  /** The file is correct so far, but incomplete. */
  readonly isPartial: boolean;
}

/** Compares an output with the expected one, in any line order. Returns undefined if equal. */
export function differenceOf(expected: string, text: string | undefined): Difference | undefined {
  if (text === undefined) return { description: 'is not there', isPartial: false };
  const linesOf = (all: string) => all.split('\n').filter((line) => line !== '');
  const [expectedLines, actualLines] = [linesOf(expected), linesOf(text)];
  const left = new Map<string, number>();
  for (const line of expectedLines) left.set(line, (left.get(line) ?? 0) + 1);
  const extra = actualLines.filter((line) => {
    const count = left.get(line) ?? 0;
    left.set(line, count - 1);
    return count <= 0;
  });
  const [missing] = expectedLines.filter((line) => (left.get(line) ?? 0) > 0);
  if (missing === undefined && extra.length === 0) return undefined;
  const count = `has ${actualLines.length} lines instead of ${expectedLines.length}`;
  if (missing === undefined)
    return { description: `${count}: "${extra[0]}" is one too many`, isPartial: false };
  // The last line may have been cut off.
  const isPartial =
    actualLines.length <= expectedLines.length && extra.every((line) => text.endsWith(line));
  if (isPartial) return { description: count, isPartial };
  const [key = ''] = missing.split(' ');
  const instead = extra.find((line) => line.startsWith(`${key} `));
  const lacks = instead ? `has "${instead}" instead of "${missing}"` : `lacks "${missing}"`;
  return {
    description: actualLines.length === expectedLines.length ? lacks : `${count}, and ${lacks}`,
    isPartial,
  };
}
