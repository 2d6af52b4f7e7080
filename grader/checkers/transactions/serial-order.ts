/**
 * Transactions that never overlap have only one order in real time. Replaying it decides strict
 * serializability of registers, even if the version order search has a step limit of 0.
 */
import { serialOrderOf } from '../linearizability/check.ts';
import type { AnomalyInstance } from './anomaly-log.ts';
import type { Columns } from './columns.ts';

/** Returns an anomaly if there is only one order, and it does not explain every read. */
export function checkSerialOrder(
  { history, initial }: Columns,
  tookEffect: Uint8Array,
): AnomalyInstance | undefined {
  const order = serialOrderOf(history.filter((_, t) => tookEffect[t] === 1)) ?? [];
  const registers = new Map<unknown, unknown>();
  const isLegal = order.every(({ output = [] }) =>
    output.every(([f, key, value = null]) =>
      f === 'r'
        ? value === (registers.has(key) ? registers.get(key) : initial)
        : registers.set(key, value),
    ),
  );
  if (isLegal) return undefined;
  const sentence = `All orders of the ${history.length} transactions that keep the order of real time were tried; none explains every read.`;
  return { name: 'no-order-realtime', transactions: [], argument: () => [sentence] };
}
