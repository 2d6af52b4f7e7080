/**
 * Helpers for lists as long as a history, where a scan or copy per operation would be quadratic.
 */

/** Counts by binary search the items that satisfy `predicate`. They must all come first. */
export function partitionPoint<T>(list: readonly T[], predicate: (item: T) => boolean): number {
  let [low, high] = [0, list.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (predicate(list[middle] as T)) low = middle + 1;
    else high = middle;
  }
  return low;
}

export function addTo<Key, T>(lists: Map<Key, T[]>, key: Key, item: T): void {
  lists.getOrInsert(key, []).push(item);
}
