/**
 * Finds the core of a stale read without a search. A read is stale if every write of its value
 * returned before another write was called, and that write returned before the read was called.
 * This serves histories that are too long to minimise.
 */

import type { Operation } from '../history.ts';
import { partitionPoint } from '../lists.ts';
import type { Model } from '../models.ts';
import type { ViolatingCore } from './core.ts';

/**
 * Returns the first stale read; undefined if there is none, or the model lacks the hooks needed.
 */
export function staleReadCore<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: readonly Operation<Input, Output>[],
): ViolatingCore<Input, Output> | undefined {
  type Op = Operation<Input, Output>;
  const { isBlind, written, seen } = model;
  if (isBlind === undefined || written === undefined || seen === undefined) return undefined;
  const opsByCall = [...history].sort((a, b) => a.callAt - b.callAt);
  const writers = new Map<string, { readonly callAt: number; readonly latestReturnAt: number }[]>();
  for (const { input, callAt, returnAt } of opsByCall) {
    const value = written(input);
    if (value === undefined) continue;
    const earlierOps = writers.get(value) ?? [];
    if (earlierOps.length === 0) writers.set(value, earlierOps);
    // `latestReturnAt` is when this write and all earlier ones of the value had returned.
    earlierOps.push({
      callAt,
      latestReturnAt: Math.max(earlierOps.at(-1)?.latestReturnAt ?? returnAt, returnAt),
    });
  }
  const writes = opsByCall.filter(({ input, outcome }) => outcome === 'ok' && isBlind(input));
  /** For each suffix of `writes`, the write that returns first. */
  const earliestReturning: Op[] = [];
  for (let i = writes.length - 1; i >= 0; i--) {
    const [write, next] = [writes[i] as Op, earliestReturning[i + 1]];
    earliestReturning[i] = next !== undefined && next.returnAt < write.returnAt ? next : write;
  }
  let staleRead: { readonly read: Op; readonly newerWrite: Op; readonly value: string } | undefined;
  for (const read of opsByCall) {
    const value = read.outcome === 'ok' ? seen(read.input, read.output) : undefined;
    if (value === undefined || (staleRead && staleRead.read.returnAt <= read.returnAt)) continue;
    const valueWriters = writers.get(value) ?? [];
    const latestReturnAt =
      valueWriters[countCalledBy(valueWriters, read.returnAt) - 1]?.latestReturnAt ??
      Number.NEGATIVE_INFINITY;
    const newerWrite = earliestReturning[countCalledBy(writes, latestReturnAt)];
    if (newerWrite !== undefined && newerWrite.returnAt < read.callAt)
      staleRead = { read, newerWrite, value };
  }
  if (staleRead === undefined) return undefined;
  const { read, newerWrite, value } = staleRead;
  const isNeeded = (op: Op) => op === read || op === newerWrite || written(op.input) === value;
  const earlierOps = opsByCall.slice(0, countCalledBy(opsByCall, read.returnAt));
  return {
    operations: earlierOps.filter(isNeeded),
    culprit: read,
    relaxed: earlierOps.filter((op) => !isNeeded(op)),
  };
}

/** Counts the operations called by `time`, in a list in call order. */
const countCalledBy = (list: readonly { readonly callAt: number }[], time: number) =>
  partitionPoint(list, ({ callAt }) => callAt <= time);
