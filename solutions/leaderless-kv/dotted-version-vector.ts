/** A node's copy of one key as a dotted version vector, and the merge of two copies. */

/** Maps each writer to a count: all its puts up to that count have been seen. */
export type VersionVector = Readonly<Record<string, number>>;

/** A value with its dot: `writer` and `count` identify the put that wrote it. */
interface Sibling {
  readonly writer: string;
  readonly count: number;
  readonly value: string;
}

/**
 * A put that the clock covers but that is not among the siblings has been replaced. A copy without
 * siblings is a tombstone.
 */
export interface KeyState {
  readonly clock: VersionVector;
  readonly siblings: readonly Sibling[];
  /** The wall clock at the last put. It decides when a copy expires, never which value wins. */
  readonly putAtMs: number;
}

export const EMPTY: KeyState = { clock: {}, siblings: [], putAtMs: 0 };

const covers = (clock: VersionVector, { writer, count }: Sibling) => count <= (clock[writer] ?? 0);
const dotOf = ({ writer, count }: Sibling) => `${writer}:${count}`;
const hasSibling = ({ siblings }: KeyState, { writer, count }: Sibling) =>
  siblings.some((other) => other.writer === writer && other.count === count);

function join(a: VersionVector, b: VersionVector): VersionVector {
  const clock = { ...a };
  for (const [writer, count] of Object.entries(b)) clock[writer] = Math.max(count, a[writer] ?? 0);
  return clock;
}

export function merge(a: KeyState, b: KeyState): KeyState {
  const kept = a.siblings.filter((sibling) => hasSibling(b, sibling) || !covers(b.clock, sibling));
  const added = b.siblings.filter((sibling) => !covers(a.clock, sibling));
  const putAtMs = Math.max(a.putAtMs, b.putAtMs);
  return { clock: join(a.clock, b.clock), siblings: [...kept, ...added], putAtMs };
}

/**
 * The copy after a put. `own` must include all earlier puts of `writer`, because the new clock
 * covers them.
 */
export function applyPut(
  own: KeyState,
  writer: string,
  value: string | null,
  context: VersionVector,
): KeyState {
  const clock = join(own.clock, context);
  const count = (clock[writer] ?? 0) + 1;
  const siblings = own.siblings.filter((sibling) => !covers(context, sibling));
  if (value !== null) siblings.push({ writer, count, value });
  return { clock: { ...clock, [writer]: count }, siblings, putAtMs: Date.now() };
}

/** A canonical string: equal copies have the same one, in whichever order they were merged. */
export const fingerprintOf = ({ clock, siblings }: KeyState) =>
  `${Object.entries(clock)
    .map(([writer, count]) => `${writer}:${count}`)
    .sort()} ${siblings.map(dotOf).sort()}`;
