/**
 * The state of a key without version vectors: its values, and the exact set of replaced puts as
 * ranges. The set may have gaps, so a put can be sent without its siblings.
 */
type Range = readonly [series: string, first: number, last: number];
type Entry = readonly [series: string, serial: number, value: string];

export interface KeyState {
  readonly live: readonly Entry[];
  readonly replaced: readonly Range[];
  /** The wall clock at the latest put. */
  readonly atMs: number;
}

const inOrder = (a: Range | Entry, b: Range | Entry) =>
  a[0] === b[0] ? a[1] - b[1] : a[0] < b[0] ? -1 : 1;

function compact(ranges: Range[]): Range[] {
  const result: Range[] = [];
  for (const range of ranges.sort(inOrder)) {
    const before = result.at(-1);
    if (before?.[0] !== range[0] || before[2] + 1 < range[1]) result.push(range);
    else result[result.length - 1] = [range[0], before[1], Math.max(before[2], range[2])];
  }
  return result;
}

/** Merges states into a canonical form: equal states have equal JSON. */
export function merge(all: readonly KeyState[]): KeyState {
  const replaced = compact(all.flatMap((state) => state.replaced));
  const entries = new Map(
    all.flatMap((state) => state.live).map((entry) => [`${entry[0]} ${entry[1]}`, entry]),
  );
  const live = [...entries.values()]
    .filter(
      ([series, serial]) =>
        !replaced.some(
          ([name, first, last]) => name === series && first <= serial && serial <= last,
        ),
    )
    .sort(inOrder);
  return { live, replaced, atMs: Math.max(0, ...all.map((state) => state.atMs)) };
}

export const isSame = (a: KeyState, b: KeyState) => JSON.stringify(a) === JSON.stringify(b);

export const contextOf = ({ live, replaced }: KeyState) =>
  JSON.stringify(
    compact([...replaced, ...live.map(([series, serial]): Range => [series, serial, serial])]),
  );
