/**
 * What is known about a key, without version vectors: values, and the exact set of replaced puts, as ranges.
 * A set may have gaps, so a put can travel alone, without its siblings.
 */
type Range = readonly [series: string, first: number, last: number];
type Entry = readonly [series: string, serial: number, value: string];

export interface Facts {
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

/** Equal knowledge gives equal JSON. */
export function unite(all: readonly Facts[]): Facts {
  const replaced = compact(all.flatMap((facts) => facts.replaced));
  const entries = new Map(
    all.flatMap((facts) => facts.live).map((entry) => [`${entry[0]} ${entry[1]}`, entry]),
  );
  const live = [...entries.values()]
    .filter(
      ([series, serial]) =>
        !replaced.some(
          ([name, first, last]) => name === series && first <= serial && serial <= last,
        ),
    )
    .sort(inOrder);
  return { live, replaced, atMs: Math.max(0, ...all.map((facts) => facts.atMs)) };
}

export const same = (a: Facts, b: Facts) => JSON.stringify(a) === JSON.stringify(b);

export const contextOf = ({ live, replaced }: Facts) =>
  JSON.stringify(
    compact([...replaced, ...live.map(([series, serial]): Range => [series, serial, serial])]),
  );
