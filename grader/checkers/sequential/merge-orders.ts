/**
 * Merges several orders into one that respects them all, by topological sort. Returns undefined if
 * they contradict each other. No order may contain an item twice.
 */
export function mergeOrders<Item>(orders: Iterable<readonly Item[]>): Item[] | undefined {
  const successors = new Map<Item, Item[]>();
  const inDegree = new Map<Item, number>();
  for (const order of orders)
    for (const [i, item] of order.entries()) {
      if (!inDegree.has(item)) inDegree.set(item, 0);
      if (i === 0) continue;
      const predecessor = order[i - 1] as Item;
      const successor = successors.get(predecessor);
      if (successor) successor.push(item);
      else successors.set(predecessor, [item]);
      inDegree.set(item, (inDegree.get(item) as number) + 1);
    }
  const merged = [...inDegree.keys()].filter((item) => inDegree.get(item) === 0);
  for (const item of merged)
    for (const successor of successors.get(item) ?? []) {
      const remaining = (inDegree.get(successor) as number) - 1;
      inDegree.set(successor, remaining);
      if (remaining === 0) merged.push(successor);
    }
  return merged.length === inDegree.size ? merged : undefined;
}
