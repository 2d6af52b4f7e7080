/**
 * Finds the short histories that are the same for a text. A text never sees a merge, only the edits
 * that it brings. So histories are the same if each replica makes and applies the same edits in the
 * same order, including those that it gets when all merge the last state.
 */
import type { ShortHistory } from '../../kit/short-histories.ts';

type Shape = ShortHistory<unknown>;

/** A history of one replica has a second, which merges the last state. */
export const replicaCountOf = (steps: Shape): number =>
  Math.max(2, ...steps.map(({ replica }) => replica + 1));

/** Of all ways to merge that deliver the same, keeps the first, with each choice of edits. */
export function withDistinctDeliveries<Edit>(
  histories: readonly ShortHistory<Edit>[],
): ShortHistory<Edit>[] {
  const shapeOf = (steps: Shape) => JSON.stringify(steps, ['replica', 'do', 'stateOf']);
  const kept = new Map<string, ShortHistory<Edit>[]>();
  for (const group of Map.groupBy(histories, shapeOf).values()) {
    const key = deliveryKeyOf(group[0] ?? []);
    kept.getOrInsert(key, group);
  }
  return [...kept.values()].flat();
}

/** The same for all numberings of the replicas. */
function deliveryKeyOf(steps: Shape): string {
  const keys = permutationsOf(replicaCountOf(steps)).map((numbers) =>
    deliveriesOf(steps.map((step) => ({ ...step, replica: numbers[step.replica] ?? 0 }))),
  );
  return keys.sort()[0] ?? '';
}

function permutationsOf(count: number): number[][] {
  if (count === 0) return [[]];
  return permutationsOf(count - 1).flatMap((shorter) =>
    Array.from({ length: count }, (_, at) => shorter.toSpliced(at, 0, count - 1)),
  );
}

/** Lists what each replica sees. An edit is named by its author, and its place in that list. */
function deliveriesOf(steps: Shape): string {
  const replicas = Array.from({ length: replicaCountOf(steps) }, () => ({
    seen: [] as string[],
    known: new Set<string>(),
  }));
  type Replica = (typeof replicas)[number];
  const deliver = ({ seen, known }: Replica, edits: readonly string[] = []) => {
    for (const edit of edits.filter((each) => !known.has(each))) {
      seen.push(edit);
      known.add(edit);
    }
  };
  const states: string[][] = [];
  for (const step of steps) {
    const replica = replicas[step.replica] as Replica;
    if (step.do === 'restart') {
      replica.seen.push('restart');
      replica.known.clear();
    }
    if (step.do === 'operate') deliver(replica, [`${step.replica}.${replica.seen.length}`]);
    else deliver(replica, states[step.stateOf ?? -1]);
    states.push([...replica.known]);
  }
  for (const replica of replicas) deliver(replica, states.at(-1));
  return replicas.map(({ seen }) => seen.join(' ')).join(' / ');
}
