/**
 * Searches for a serial order of the transactions that explains every read. It treats all registers
 * as one object and uses the checkers for linearizability and sequential consistency. This is for
 * histories whose reads leave the version order open. It is exponential at worst, and may give up.
 */
import type { Operation } from '../history.ts';
import { checkLinearizability } from '../linearizability/check.ts';
import { type MultiRegisterInput, multiRegister } from '../models.ts';
import { checkSequential } from '../sequential/check.ts';
import type { Columns } from './columns.ts';
import type { ClientOrder } from './levels.ts';

const TRANSACTIONS_MAX = 2_000;
/** The default step limit of each search. */
export const SERIAL_STEPS_MAX = 50_000;

type MultiRegisterOperation = Operation<MultiRegisterInput, readonly unknown[]>;

/** @param tookEffect transaction → 1 if it took effect */
export function hasSerialOrder(
  columns: Columns,
  tookEffect: Uint8Array,
  order: ClientOrder,
  stepsMax: number,
): 'yes' | 'no' | 'unknown' {
  if (columns.count > TRANSACTIONS_MAX) return 'unknown';
  const initial = Object.fromEntries(columns.keys.map((_, k) => [k, columns.initial]));
  const model = multiRegister(initial);
  const operations = operationsOf(columns, tookEffect);
  const limits = { stepsMax };
  if (order === 'realtime') {
    const result = checkLinearizability(model, operations, limits);
    if (result.verdict !== 'ok') return result.verdict === 'violated' ? 'no' : 'unknown';
    return [...result.orders.values()].every(keepsSessions) ? 'yes' : 'unknown';
  }
  const inOwnSession = (operation: MultiRegisterOperation, i: number) => ({
    ...operation,
    client: `${i}`,
  });
  const sessions = order === 'none' ? operations.map(inOwnSession) : operations;
  const result = checkSequential(model, sessions, limits);
  if (result.verdict !== 'ok') return result.verdict === 'violated' ? 'no' : 'unknown';
  return keepsSessions(result.order) ? 'yes' : 'unknown';
}

function operationsOf(columns: Columns, tookEffect: Uint8Array): MultiRegisterOperation[] {
  const { history, count, start, writes, key, value } = columns;
  const operations: MultiRegisterOperation[] = [];
  for (let t = 0; t < count; t++) {
    if (tookEffect[t] === 0) continue;
    const input: MultiRegisterInput[number][] = [];
    const output: unknown[] = [];
    for (let row = start[t]!; row < start[t + 1]!; row++) {
      const name = String(key[row]);
      const isWrite = writes[row] === 1;
      input.push(
        isWrite ? { kind: 'write', key: name, value: value[row] } : { kind: 'read', key: name },
      );
      output.push(isWrite ? null : (value[row] ?? null));
    }
    const { client, outcome, callAt, returnAt } = history[t]!;
    operations.push({ client, outcome, callAt, returnAt, line: t, input, output });
  }
  return operations;
}

/**
 * Whether an order respects sessions, which neither search fully guarantees: one treats a call and
 * a return at the same time as concurrent, and the other lets indeterminate operations float. Here
 * `line` is the index of the transaction.
 */
function keepsSessions(order: readonly MultiRegisterOperation[]): boolean {
  const latest = new Map<string, MultiRegisterOperation>();
  return order.every((operation) => {
    const { client, outcome, callAt, line } = operation;
    const before = latest.get(client);
    const isLater =
      before === undefined ||
      callAt > before.callAt ||
      (callAt === before.callAt && line! > before.line!);
    if (isLater) latest.set(client, operation);
    return isLater || outcome !== 'ok';
  });
}
