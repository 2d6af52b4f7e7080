/** The wall clock as a hybrid timestamp, and the check that rejects requests with clock skew. */
import { MAX_OFFSET_MS, type RequestArgs, TICKS, type Timestamp } from '../../contract.ts';
import { RPC_TIMEOUT_MS } from './protocol.ts';

export const wallTime = (): Timestamp => Math.floor(Date.now()) * TICKS;

/** Whether the client's clock and timestamps are within the maximum offset of this node's clock. */
export function isWithinMaxOffset({
  nowMs = Date.now(),
  after = 0,
  operation,
}: RequestArgs): boolean {
  const aheadMs = nowMs - Date.now();
  // A request that has not timed out has been in flight for at most RPC_TIMEOUT_MS.
  if (aheadMs > MAX_OFFSET_MS || aheadMs < -MAX_OFFSET_MS - RPC_TIMEOUT_MS) return false;
  const latest = Math.max(after, operation.kind === 'read' ? operation.at : 0);
  return latest <= wallTime() + MAX_OFFSET_MS * TICKS;
}
