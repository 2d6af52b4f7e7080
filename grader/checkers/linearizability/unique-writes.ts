/**
 * Linearizes a register whose writes have unique values, without a search (Gibbons and Korach
 * 1997). A write and its reads are adjacent in any linearization, and form a cluster. A cluster
 * must precede another if its first return is before the other's last call, and sorting by the sum
 * of these two times satisfies all such constraints that can be satisfied.
 *
 * The order is then verified. If it fails, as it may if a value was written twice, the search takes
 * over.
 */
import { byCall, type History, knownOutput, type Operation } from '../history.ts';
import type { Model } from '../model.ts';
import type { FastPathChecker } from './fast-path.ts';
import { isLinearization } from './verify-order.ts';

/** A read's write is sought among this many writes that were recorded around it, before all others. */
const NEARBY_WRITES = 16;

interface WriteCluster<State, Input, Output> {
  readonly value: State;
  readonly write: Operation<Input, Output>;
  reads: Operation<Input, Output>[] | undefined;
  firstReturnAt: number;
  lastCallAt: number;
}

/** Applies to any model with only blind writes, and reads for which `needs` returns a state. */
export function createUniqueWritesChecker<State, Input, Output>(
  model: Model<State, Input, Output>,
): FastPathChecker<Input, Output> {
  return (operations) => {
    const order = proposeOrder(model, operations);
    return order && isLinearization(model, order, operations)
      ? { verdict: 'ok', order }
      : undefined;
  };
}

function proposeOrder<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: History<Input, Output>,
): History<Input, Output> | undefined {
  const clusters: WriteCluster<State, Input, Output>[] = [];
  const reads: Operation<Input, Output>[] = [];
  /** read → the number of writes that were recorded before it */
  const writeCounts: number[] = [];
  // The operations of a key lie far apart in memory. Short loops let the CPU fetch many at once.
  const outputs = operations.map(knownOutput);
  const areReads = operations.map(({ input }, i) => model.isRead?.(input, outputs[i]));
  for (let i = 0; i < operations.length; i++) {
    const operation = operations[i]!;
    const { input, outcome, callAt, returnAt } = operation;
    if (!areReads[i]) {
      const value = model.isBlind?.(input) ? model.leaves?.(input, outputs[i]) : undefined;
      if (value === undefined) return undefined;
      clusters.push({
        value,
        write: operation,
        reads: undefined,
        firstReturnAt: returnAt,
        lastCallAt: callAt,
      });
    } else if (outcome === 'ok') {
      reads.push(operation);
      writeCounts.push(clusters.length);
    }
  }

  const findCluster = clusterFinder(clusters);
  // The reads of the initial value come first.
  const order: Operation<Input, Output>[] = [];
  for (let i = 0; i < reads.length; i++) {
    const read = reads[i]!;
    const value = model.needs?.(read.input, read.output);
    if (value === model.initial) {
      order.push(read);
      continue;
    }
    const cluster = findCluster(value, writeCounts[i]!);
    if (cluster === undefined) return undefined;
    if (cluster.reads === undefined) cluster.reads = [read];
    else cluster.reads.push(read);
    cluster.firstReturnAt = Math.min(cluster.firstReturnAt, read.returnAt);
    cluster.lastCallAt = Math.max(cluster.lastCallAt, read.callAt);
  }

  sortIfNeeded(order, byCall);
  // A write that never returned and was never read need not have taken effect.
  const applied = clusters.filter(({ firstReturnAt }) => firstReturnAt < Infinity);
  sortIfNeeded(
    applied,
    (a, b) => a.firstReturnAt + a.lastCallAt - (b.firstReturnAt + b.lastCallAt),
  );
  for (const cluster of applied) {
    order.push(cluster.write);
    if (cluster.reads !== undefined)
      for (const read of sortIfNeeded(cluster.reads, byCall)) order.push(read);
  }
  return order;
}

/** Most reads see a recent write, so the index of all values is built only if one does not. */
function clusterFinder<Cluster extends { readonly value: unknown }>(clusters: readonly Cluster[]) {
  let byValue: Map<unknown, Cluster> | undefined;
  return (value: unknown, writeCount: number): Cluster | undefined => {
    for (let distance = 0; distance < NEARBY_WRITES / 2; distance++) {
      const [earlier, later] = [writeCount - 1 - distance, writeCount + distance];
      if (earlier >= 0 && clusters[earlier]!.value === value) return clusters[earlier];
      if (later < clusters.length && clusters[later]!.value === value) return clusters[later];
    }
    byValue ??= new Map(clusters.map((cluster) => [cluster.value, cluster]));
    return byValue.get(value);
  };
}

/** Calling `sort` costs far more than comparing a few neighbours. */
function sortIfNeeded<Item>(items: Item[], compare: (a: Item, b: Item) => number): Item[] {
  for (let i = 1; i < items.length; i++)
    if (compare(items[i - 1]!, items[i]!) > 0) return items.sort(compare);
  return items;
}
