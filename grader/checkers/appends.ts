/**
 * What a value of the model `kv` is made of, and so which append a read lacks, has twice or has out of place. That is a
 * proof without a search. Appended texts can be parts of each other, as "0," is of "10,".
 */
import type { Core } from './core.ts';
import { byCall, isOver, type Operation } from './history.ts';
import { addTo, countWhile } from './lists.ts';
import type { Model } from './models.ts';

/** The text that an operation appends, if it does. */
export function appendedBy({ input }: Operation): string | undefined {
  const { kind, value } = (input ?? {}) as { kind?: string; value?: string };
  return kind === 'append' ? value : undefined;
}

export const hasAppends = (all: readonly Operation[]) =>
  all.some((o) => appendedBy(o) !== undefined);

export type Flaw<Op> =
  /** `appends` are all that asked for the piece. */
  | {
      readonly kind: 'duplicate';
      readonly piece: string;
      readonly times: number;
      readonly appends: readonly Op[];
    }
  | { readonly kind: 'lost'; readonly appends: readonly [Op, ...Op[]] }
  /** The only append of a piece began after the read was over. */
  | { readonly kind: 'early'; readonly appends: readonly [Op] }
  /** The first was over before the second began, and stands behind it. */
  | { readonly kind: 'swapped'; readonly appends: readonly [Op, Op] };

/** The appends and puts of one key, prepared so that a question about a read costs as much as its value is long. */
export class Appends<Input, Output> {
  /** Both in the order of their calls. */
  readonly #acknowledged: Operation<Input, Output>[] = [];
  readonly #puts: { readonly callAt: number; readonly allOverAt: number }[] = [];
  readonly #byPiece = new Map<string, Operation<Input, Output>[]>();
  readonly #starts: Set<string>;
  readonly #pieceLengths: readonly number[];
  readonly #startLengths: readonly number[];

  constructor(
    model: Pick<Model<unknown, Input, Output>, 'initial' | 'written'>,
    all: readonly Operation<Input, Output>[],
  ) {
    this.#starts = new Set([String(model.initial)]);
    for (const o of [...all].sort(byCall)) {
      const [piece, start] = [appendedBy(o), model.written?.(o.input)];
      if (piece) addTo(this.#byPiece, piece, o);
      if (piece && o.outcome === 'ok') this.#acknowledged.push(o);
      if (start === undefined) continue;
      this.#starts.add(start);
      const overAt = o.outcome === 'ok' ? o.returnAt : Infinity;
      this.#puts.push({
        callAt: o.callAt,
        allOverAt: Math.max(this.#puts.at(-1)?.allOverAt ?? -Infinity, overAt),
      });
    }
    this.#pieceLengths = lengthsOf(this.#byPiece.keys());
    this.#startLengths = lengthsOf(this.#starts);
  }

  /** No put can have come between a read and what was called after this time. */
  lastWipeBefore(read: Operation): number {
    const called = countWhile(this.#puts, ({ callAt }) => callAt <= read.returnAt);
    return this.#puts[called - 1]?.allOverAt ?? -Infinity;
  }

  flawOf(read: Operation, value: string): Flaw<Operation<Input, Output>> | undefined {
    const counts = this.#piecesOf(value);
    for (const [piece, times] of counts ?? []) {
      const appends = this.#byPiece.get(piece) ?? [];
      if (times > appends.length) return { kind: 'duplicate', piece, times, appends };
    }
    const isIn = (piece = '') => counts?.has(piece) ?? value.includes(piece);
    const calledBy = (time: number) =>
      countWhile(this.#acknowledged, ({ callAt }) => callAt <= time);
    const [first, ...more] = this.#acknowledged
      .slice(calledBy(this.lastWipeBefore(read)), calledBy(read.callAt))
      .filter((o) => isOver(o, read) && !isIn(appendedBy(o)));
    if (first !== undefined) return { kind: 'lost', appends: [first, ...more] };
    return counts && this.#misplaced(read, counts.keys());
  }

  #misplaced(
    read: Operation,
    pieces: Iterable<string>,
  ): Flaw<Operation<Input, Output>> | undefined {
    /** Of the appends so far, the one that began last. */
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
   * Reads a value as that of a put, followed by pieces, and counts these. Undefined when it cannot be read so, or in
   * several ways: then it does not tell what is in it.
   */
  #piecesOf(value: string): Map<string, number> | undefined {
    /** For each beginning of the value: in how many ways it can be read, up to 2, and the length of its last piece. */
    const ways = new Uint8Array(value.length + 1);
    const last = new Uint32Array(value.length + 1);
    for (const length of this.#startLengths)
      if (length <= value.length && this.#starts.has(value.slice(0, length))) ways[length] = 1;
    for (let at = 0; at < value.length; at++) {
      const count = ways[at] as number;
      if (count === 0) continue;
      for (const length of this.#pieceLengths) {
        const end = at + length;
        if (end > value.length || !this.#byPiece.has(value.slice(at, end))) continue;
        ways[end] = Math.min(2, (ways[end] as number) + count);
        last[end] = length;
      }
    }
    if (ways[value.length] !== 1) return undefined;
    const pieces: string[] = [];
    for (let end = value.length; last[end] !== 0; end -= last[end] as number)
      pieces.push(value.slice(end - (last[end] as number), end));
    const counts = new Map<string, number>();
    for (const piece of pieces.reverse()) counts.set(piece, (counts.get(piece) ?? 0) + 1);
    return counts;
  }
}

const lengthsOf = (texts: Iterable<string>) => [...new Set([...texts].map(({ length }) => length))];

/** The first read that has a flaw, with the appends that prove it. */
export function flawedCore<State, Input, Output>(
  model: Model<State, Input, Output>,
  all: readonly Operation<Input, Output>[],
): Core<Input, Output> | undefined {
  const appends = new Appends(model, all);
  const returned = all.filter(({ outcome }) => outcome === 'ok');
  for (const read of returned.sort((a, b) => a.returnAt - b.returnAt)) {
    const value = model.seen?.(read.input, read.output);
    const flaw = value === undefined ? undefined : appends.flawOf(read, value);
    if (flaw)
      return { operations: [...flaw.appends, read].sort(byCall), culprit: read, relaxed: [] };
  }
  return undefined;
}
