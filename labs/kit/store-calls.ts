/** For stores on Raft: relates an operation to the call of the client method that performs it. */
import { callOf, type RunEvent, type RunRecord } from 'faultlab';

/** The arguments of the method: the fields of the operation after `kind`, in order. */
export const argsOf = (operation: object): unknown[] => Object.values(operation).slice(1);

export const isReturnOf = (method: string) => (event: RunEvent, run: RunRecord) =>
  event.kind === 'return' && callOf(run, event)?.details.called?.method === method;
