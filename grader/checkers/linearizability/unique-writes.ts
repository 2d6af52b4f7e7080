/**
 * Linearizes a register whose writes have unique values, without a search (Gibbons and Korach
 * 1997). A write and its reads are adjacent in any linearization, and form a cluster. A cluster
 * must precede another if its first return is before the other's last call, and sorting by the sum
 * of these two times satisfies all such constraints that can be satisfied.
 *
 * The order is then verified. If it fails, the search takes over and explains the violation.
 */
import { byCall, type History, knownOutput, type Operation } from '../history.ts';
import type { Model } from '../model.ts';
import type { FastPathChecker } from './fast-path.ts';
import { isLinearization } from './verify-order.ts';

/** The search decides shorter histories in milliseconds. */
const OPERATIONS_MIN = 500;

interface WriteCluster<Input, Output> {
  /** The write, then its reads. The cluster of the initial value has no write. */
  readonly operations: Operation<Input, Output>[];
  firstReturnAt: number;
  lastCallAt: number;
}

/** Applies to any model with only blind writes, and reads for which `needs` returns a state. */
export function createUniqueWritesChecker<State, Input, Output>(
  model: Model<State, Input, Output>,
  operationsMin = OPERATIONS_MIN,
): FastPathChecker<Input, Output> {
  return (operations) => {
    if (operations.length < operationsMin) return undefined;
    const clusters = clustersOf(model, operations);
    if (clusters === undefined) return undefined;
    const order: Operation<Input, Output>[] = [];
    const rank = ({ firstReturnAt, lastCallAt }: WriteCluster<Input, Output>) =>
      firstReturnAt + lastCallAt;
    // A write that never returned and was never read need not have taken effect.
    const appliedClusters = clusters.filter(({ firstReturnAt }) => firstReturnAt < Infinity);
    for (const cluster of appliedClusters.sort((a, b) => rank(a) - rank(b)))
      for (const operation of cluster.operations) order.push(operation);
    return isLinearization(model, order, operations) ? { verdict: 'ok', order } : undefined;
  };
}

function clustersOf<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: History<Input, Output>,
): WriteCluster<Input, Output>[] | undefined {
  const initial: WriteCluster<Input, Output> = {
    operations: [],
    firstReturnAt: -Infinity,
    lastCallAt: 0,
  };
  const clusters = new Map<State | undefined, WriteCluster<Input, Output>>([
    [model.initial, initial],
  ]);
  const reads: Operation<Input, Output>[] = [];
  const writes: Operation<Input, Output>[] = [];
  for (const operation of operations) {
    if (!model.isRead?.(operation.input, knownOutput(operation))) writes.push(operation);
    else if (operation.outcome === 'ok') reads.push(operation);
  }
  for (const operation of writes) {
    const { input, callAt, returnAt } = operation;
    const value = model.isBlind?.(input)
      ? model.leaves?.(input, knownOutput(operation))
      : undefined;
    if (value === undefined || clusters.has(value)) return undefined;
    clusters.set(value, { operations: [operation], firstReturnAt: returnAt, lastCallAt: callAt });
  }
  for (const read of reads.sort(byCall)) {
    const cluster = clusters.get(model.needs?.(read.input, read.output));
    if (cluster === undefined) return undefined;
    cluster.operations.push(read);
    cluster.firstReturnAt = Math.min(cluster.firstReturnAt, read.returnAt);
    cluster.lastCallAt = Math.max(cluster.lastCallAt, read.callAt);
  }
  return [...clusters.values()];
}
