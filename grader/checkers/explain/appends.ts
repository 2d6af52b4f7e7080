/**
 * Parses a value of the `kv` model into the appends that built it, and so finds an append that a
 * read lacks, has twice or has out of order. Each of these proves a violation without a search. One
 * appended string may be a substring of another, as "0," is of "10,".
 */

import { byCall, type Operation, precedes } from '../history.ts';
import { addTo, partitionPoint } from '../lists.ts';
import type { Model } from '../models.ts';
import type { ViolatingCore } from './core.ts';

/** The string that an operation appends, if it is an append. */
export function appendedBy({ input }: Operation): string | undefined {
  const { kind, value } = (input ?? {}) as { kind?: string; value?: string };
  return kind === 'append' ? value : undefined;
}

export const hasAppends = (operations: readonly Operation[]) =>
  operations.some((op) => appendedBy(op) !== undefined);

export type AppendAnomaly<Op> =
  /** The piece occurs more often than `appends`, which are all appends of it. */
  | {
      readonly kind: 'duplicate';
      readonly piece: string;
      readonly times: number;
      readonly appends: readonly Op[];
    }
  | { readonly kind: 'lost'; readonly appends: readonly [Op, ...Op[]] }
  /** The only append of a piece was called after the read returned. */
  | { readonly kind: 'early'; readonly appends: readonly [Op] }
  /** The first append returned before the second was called, but comes after it in the value. */
  | { readonly kind: 'swapped'; readonly appends: readonly [Op, Op] };

/** The appends and puts of one key, indexed so that checking a read is linear in its value. */
export class AppendIndex<Input, Output> {
  /** Both lists are in call order. */
  readonly #acknowledgedAppends: Operation<Input, Output>[] = [];
  readonly #puts: { readonly callAt: number; readonly latestReturnAt: number }[] = [];
  readonly #byPiece = new Map<string, Operation<Input, Output>[]>();
  readonly #baseValues: Set<string>;
  readonly #pieceLengths: readonly number[];
  readonly #baseLengths: readonly number[];

  constructor(
    model: Pick<Model<unknown, Input, Output>, 'initial' | 'written'>,
    operations: readonly Operation<Input, Output>[],
  ) {
    this.#baseValues = new Set([String(model.initial)]);
    for (const op of [...operations].sort(byCall)) {
      const [piece, base] = [appendedBy(op), model.written?.(op.input)];
      if (piece) addTo(this.#byPiece, piece, op);
      if (piece && op.outcome === 'ok') this.#acknowledgedAppends.push(op);
      if (base === undefined) continue;
      this.#baseValues.add(base);
      const returnAt = op.outcome === 'ok' ? op.returnAt : Infinity;
      this.#puts.push({
        callAt: op.callAt,
        latestReturnAt: Math.max(this.#puts.at(-1)?.latestReturnAt ?? -Infinity, returnAt),
      });
    }
    this.#pieceLengths = lengthsOf(this.#byPiece.keys());
    this.#baseLengths = lengthsOf(this.#baseValues);
  }

  /** No put can take effect between the read and an operation that is called after this time. */
  lastOverwriteBefore(read: Operation): number {
    const putsCalled = partitionPoint(this.#puts, ({ callAt }) => callAt <= read.returnAt);
    return this.#puts[putsCalled - 1]?.latestReturnAt ?? -Infinity;
  }

  anomalyOf(read: Operation, value: string): AppendAnomaly<Operation<Input, Output>> | undefined {
    const counts = this.#parse(value);
    for (const [piece, times] of counts ?? []) {
      const appends = this.#byPiece.get(piece) ?? [];
      if (times > appends.length) return { kind: 'duplicate', piece, times, appends };
    }
    const contains = (piece = '') => counts?.has(piece) ?? value.includes(piece);
    const countCalledBy = (time: number) =>
      partitionPoint(this.#acknowledgedAppends, ({ callAt }) => callAt <= time);
    const [first, ...more] = this.#acknowledgedAppends
      .slice(countCalledBy(this.lastOverwriteBefore(read)), countCalledBy(read.callAt))
      .filter((op) => precedes(op, read) && !contains(appendedBy(op)));
    if (first !== undefined) return { kind: 'lost', appends: [first, ...more] };
    return counts && this.#findMisplaced(read, counts.keys());
  }

  #findMisplaced(
    read: Operation,
    pieces: Iterable<string>,
  ): AppendAnomaly<Operation<Input, Output>> | undefined {
    /** The append with the latest call so far. */
    let latest: Operation<Input, Output> | undefined;
    for (const piece of pieces) {
      const appends = this.#byPiece.get(piece);
      const append = appends?.length === 1 ? appends[0] : undefined;
      if (append === undefined) continue;
      if (append.callAt > read.returnAt) return { kind: 'early', appends: [append] };
      if (latest !== undefined && append.returnAt < latest.callAt)
        return { kind: 'swapped', appends: [append, latest] };
      if (latest === undefined || append.callAt > latest.callAt) latest = append;
    }
    return undefined;
  }

  /**
   * Parses a value as the value of a put followed by appended pieces, and counts the pieces.
   * Returns undefined unless there is exactly one parse.
   */
  #parse(value: string): Map<string, number> | undefined {
    /** For each prefix: the number of parses, capped at 2, and the length of its last piece. */
    const parseCounts = new Uint8Array(value.length + 1);
    const lastPieceLength = new Uint32Array(value.length + 1);
    for (const length of this.#baseLengths)
      if (length <= value.length && this.#baseValues.has(value.slice(0, length)))
        parseCounts[length] = 1;
    for (let at = 0; at < value.length; at++) {
      const count = parseCounts[at] as number;
      if (count === 0) continue;
      for (const length of this.#pieceLengths) {
        const end = at + length;
        if (end > value.length || !this.#byPiece.has(value.slice(at, end))) continue;
        parseCounts[end] = Math.min(2, (parseCounts[end] as number) + count);
        lastPieceLength[end] = length;
      }
    }
    if (parseCounts[value.length] !== 1) return undefined;
    const pieces: string[] = [];
    for (let end = value.length; lastPieceLength[end] !== 0; end -= lastPieceLength[end] as number)
      pieces.push(value.slice(end - (lastPieceLength[end] as number), end));
    const counts = new Map<string, number>();
    for (const piece of pieces.reverse()) counts.set(piece, (counts.get(piece) ?? 0) + 1);
    return counts;
  }
}

const lengthsOf = (strings: Iterable<string>) => [
  ...new Set([...strings].map(({ length }) => length)),
];

/** The first read with an anomaly, and the appends that prove it. */
export function appendAnomalyCore<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
): ViolatingCore<Input, Output> | undefined {
  const appends = new AppendIndex(model, operations);
  const completedOps = operations.filter(({ outcome }) => outcome === 'ok');
  for (const read of completedOps.sort((a, b) => a.returnAt - b.returnAt)) {
    const value = model.seen?.(read.input, read.output);
    const anomaly = value === undefined ? undefined : appends.anomalyOf(read, value);
    if (anomaly)
      return { operations: [...anomaly.appends, read].sort(byCall), culprit: read, relaxed: [] };
  }
  return undefined;
}
