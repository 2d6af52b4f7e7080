/**
 * Finds the core of a stale read without a search. A read is stale if every write of its value
 * returned before another write was called, and that write returned before the read was called.
 * This serves histories that are too long to minimise.
 */

import type { Operation } from '../history.ts';
import { countWhile } from '../lists.ts';
import type { Model } from '../models.ts';
import type { ViolatingCore } from './core.ts';

/** Returns the first stale read; undefined if there is none, or values do not identify writers. */
export function staleReadCore<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: readonly Operation<Input, Output>[],
): ViolatingCore<Input, Output> | undefined {
  type Op = Operation<Input, Output>;
  const { isBlind, written, seen } = model;
  if (isBlind === undefined || written === undefined || seen === undefined) return undefined;
  const all = [...history].sort((a, b) => a.callAt - b.callAt);
  const writers = new Map<string, { readonly callAt: number; readonly latestReturnAt: number }[]>();
  for (const { input, callAt, returnAt } of all) {
    const value = written(input);
    if (value === undefined) continue;
    const before = writers.get(value) ?? [];
    if (before.length === 0) writers.set(value, before);
    // `latestReturnAt` is when this write and all earlier ones of the value had returned.
    before.push({
      callAt,
      latestReturnAt: Math.max(before.at(-1)?.latestReturnAt ?? returnAt, returnAt),
    });
  }
  const writes = all.filter(({ input, outcome }) => outcome === 'ok' && isBlind(input));
  /** For each suffix of `writes`, the write that returns first. */
  const earliestReturning: Op[] = [];
  for (let i = writes.length - 1; i >= 0; i--) {
    const [write, next] = [writes[i] as Op, earliestReturning[i + 1]];
    earliestReturning[i] = next !== undefined && next.returnAt < write.returnAt ? next : write;
  }
  let found: { readonly read: Op; readonly newer: Op; readonly value: string } | undefined;
  for (const read of all) {
    const value = read.outcome === 'ok' ? seen(read.input, read.output) : undefined;
    if (value === undefined || (found && found.read.returnAt <= read.returnAt)) continue;
    const valueWriters = writers.get(value) ?? [];
    const latestReturnAt =
      valueWriters[countCalledBy(valueWriters, read.returnAt) - 1]?.latestReturnAt ??
      Number.NEGATIVE_INFINITY;
    const newer = earliestReturning[countCalledBy(writes, latestReturnAt)];
    if (newer !== undefined && newer.returnAt < read.callAt) found = { read, newer, value };
  }
  if (found === undefined) return undefined;
  const { read, newer, value } = found;
  const isNeeded = (op: Op) => op === read || op === newer || written(op.input) === value;
  const before = all.slice(0, countCalledBy(all, read.returnAt));
  return {
    operations: before.filter(isNeeded),
    culprit: read,
    relaxed: before.filter((op) => !isNeeded(op)),
  };
}

/** Counts the operations called by `time`, in a list in call order. */
const countCalledBy = (list: readonly { readonly callAt: number }[], time: number) =>
  countWhile(list, ({ callAt }) => callAt <= time);
