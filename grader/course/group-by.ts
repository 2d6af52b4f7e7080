/** Groups items by their keys, in order. An item with several keys is in several groups. */
export function groupBy<T, K>(items: readonly T[], keysOf: (item: T) => readonly K[]): Map<K, T[]> {
  const groups = new Map<K, T[]>();
  for (const item of items) {
    for (const key of keysOf(item)) {
      groups.getOrInsert(key, []).push(item);
    }
  }
  return groups;
}
