/** Compares an output file with that of a sequential run. */

/** How an output differs from what it should be. */
export interface Difference {
  /** A phrase that follows the name of the file: `lacks "tomi 4"`. */
  readonly description: string;
  /** The file is correct so far, but incomplete. */
  readonly isPartial: boolean;
}

/** Compares an output with the expected one, in any line order. Returns undefined if equal. */
export function diffOutput(expected: string, text: string | undefined): Difference | undefined {
  if (text === undefined) return { description: 'is not there', isPartial: false };
  if (text === expected) return undefined;
  const linesOf = (content: string) => content.split('\n').filter((line) => line !== '');
  const [expectedLines, actualLines] = [linesOf(expected), linesOf(text)];
  const unmatchedCounts = new Map<string, number>();
  for (const line of expectedLines) unmatchedCounts.set(line, (unmatchedCounts.get(line) ?? 0) + 1);
  const extraLines = actualLines.filter((line) => {
    const count = unmatchedCounts.get(line) ?? 0;
    unmatchedCounts.set(line, count - 1);
    return count <= 0;
  });
  const [missingLine] = expectedLines.filter((line) => (unmatchedCounts.get(line) ?? 0) > 0);
  if (missingLine === undefined && extraLines.length === 0) return undefined;
  const countText = `has ${actualLines.length} lines instead of ${expectedLines.length}`;
  if (missingLine === undefined)
    return { description: `${countText}: "${extraLines[0]}" is one too many`, isPartial: false };
  // The last line may have been cut off.
  const isPartial =
    actualLines.length <= expectedLines.length && extraLines.every((line) => text.endsWith(line));
  if (isPartial) return { description: countText, isPartial };
  const [key = ''] = missingLine.split(' ');
  const wrongLine = extraLines.find((line) => line.startsWith(`${key} `));
  const mismatchText = wrongLine
    ? `has "${wrongLine}" instead of "${missingLine}"`
    : `lacks "${missingLine}"`;
  return {
    description:
      actualLines.length === expectedLines.length
        ? mismatchText
        : `${countText}, and ${mismatchText}`,
    isPartial,
  };
}
