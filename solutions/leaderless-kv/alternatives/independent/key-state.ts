/**
 * The state of a key without version vectors: its values, and the exact set of replaced puts as
 * ranges. The set may have gaps, so a put can be sent without its siblings.
 */
type Range = readonly [writer: string, first: number, last: number];
type Entry = readonly [writer: string, counter: number, value: string];

export interface KeyState {
  readonly live: readonly Entry[];
  readonly replaced: readonly Range[];
  /** The wall clock at the latest put. */
  readonly atMs: number;
}

const compareDots = (a: Range | Entry, b: Range | Entry) =>
  a[0] === b[0] ? a[1] - b[1] : a[0] < b[0] ? -1 : 1;

function compact(ranges: Range[]): Range[] {
  const result: Range[] = [];
  for (const range of ranges.sort(compareDots)) {
    const before = result.at(-1);
    if (before?.[0] !== range[0] || before[2] + 1 < range[1]) result.push(range);
    else result[result.length - 1] = [range[0], before[1], Math.max(before[2], range[2])];
  }
  return result;
}

/** Merges states into a canonical form: equal states have equal JSON. */
export function merge(states: readonly KeyState[]): KeyState {
  const replaced = compact(states.flatMap((state) => state.replaced));
  const entries = new Map(
    states.flatMap((state) => state.live).map((entry) => [`${entry[0]} ${entry[1]}`, entry]),
  );
  const live = [...entries.values()]
    .filter(
      ([writer, counter]) =>
        !replaced.some(
          ([name, first, last]) => name === writer && first <= counter && counter <= last,
        ),
    )
    .sort(compareDots);
  return { live, replaced, atMs: Math.max(0, ...states.map((state) => state.atMs)) };
}

export const isSame = (a: KeyState, b: KeyState) => JSON.stringify(a) === JSON.stringify(b);

export const contextOf = ({ live, replaced }: KeyState) =>
  JSON.stringify(
    compact([...replaced, ...live.map(([writer, counter]): Range => [writer, counter, counter])]),
  );
