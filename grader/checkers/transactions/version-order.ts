/**
 * Completes the version order where reads leave it open, in one plausible way. If the history
 * satisfies snapshot isolation in that order, the level is proven. If not, another order might
 * still work.
 */
import type { Columns } from './columns.ts';
import { CLIENT_EDGES, DATA } from './cycles.ts';
import { components, type Edges, graphOf, RW, WW, withoutAdjacentRw } from './graph.ts';
import type { ClientOrder } from './levels.ts';
import type { ListDependencies } from './list-append.ts';
import type { RegisterDependencies } from './rw-register.ts';

/** Whether there is no cycle that snapshot isolation forbids. */
export function satisfiesSnapshotIsolation(edges: Edges, order: ClientOrder): boolean {
  const mask = DATA | CLIENT_EDGES[order];
  return components(withoutAdjacentRw(graphOf(edges), mask), mask).cyclic === 0;
}

/** Maps a transaction to a rank that decreases along the edges that snapshot isolation respects. */
function ranks(edges: Edges, order: ClientOrder): (transaction: number) => number {
  const mask = DATA | CLIENT_EDGES[order];
  const { of } = components(withoutAdjacentRw(graphOf(edges), mask), mask);
  return (t) => of[2 * t]!;
}

/** Adds ww edges between unread appends, in an order consistent with the other edges. */
export function withListsOrdered(lists: ListDependencies, edges: Edges, order: ClientOrder): Edges {
  const rank = ranks(edges, order);
  const more = edges.copy();
  for (const writers of lists.unordered.values()) {
    const ordered = writers.toSorted((a, b) => rank(b) - rank(a));
    for (let i = 1; i < ordered.length; i++) more.add(ordered[i - 1]!, ordered[i]!, WW);
  }
  return more;
}

/** Orders the version trees of each key by their roots, and adds the resulting ww and rw edges. */
export function withRegistersOrdered(
  { owner }: Columns,
  registers: RegisterDependencies,
  edges: Edges,
  order: ClientOrder,
): Edges {
  const rank = ranks(edges, order);
  const more = edges.copy();
  for (const [k, trees] of registers.trees) {
    const versions = trees.toSorted((a, b) => rank(owner[b[0]!]!) - rank(owner[a[0]!]!)).flat();
    const indices = new Map(versions.map((row, i) => [row, i]));
    for (let i = 1; i < versions.length; i++)
      more.add(owner[versions[i - 1]!]!, owner[versions[i]!]!, WW);
    for (const [reader, version] of registers.readersOf(k)) {
      const next = versions[(indices.get(version) ?? -1) + 1];
      if (next !== undefined && owner[next] !== reader) more.add(reader, owner[next]!, RW);
    }
  }
  return more;
}
