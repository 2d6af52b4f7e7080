/** Formats stamps for evidence and stories. A submission may put any value in them. */

/** The number of vector entries that fit on a line. */
const ENTRIES_MAX = 5;

/** `{v1 2, v2 1}`. A long vector is cut down to `relevantNodes`, by default the first ones. */
export function formatVector(
  vector: Readonly<Record<string, number>>,
  relevantNodes: readonly string[] = Object.keys(vector),
): string {
  const nodes = Object.keys(vector);
  const isLong = nodes.length > ENTRIES_MAX;
  const visibleNodes = isLong ? [...new Set(relevantNodes)].slice(0, ENTRIES_MAX - 1) : nodes;
  const entries = visibleNodes.map((node) => `${node} ${vector[node] ?? 0}`);
  return `{${[...entries, ...(isLong ? ['…'] : [])].join(', ')}}`;
}

/** Formats milliseconds since 1970 as `00:00:01.204`. */
export function timeOfDay(ms: number): string {
  const date = new Date(ms);
  return Number.isNaN(date.getTime()) ? String(ms) : date.toISOString().slice(11, 23);
}
