/** Helpers for the time and memory limits that users set with `--timeout` and `--memory`. */
import { totalmem } from 'node:os';

export const BYTES_PER_MB = 2 ** 20;

/** Node fires a timer with a longer delay immediately. */
const DELAY_MAX_MS = 2 ** 31 - 1;

/** Caps a delay, such as Infinity, to the longest that a timer supports. */
export const clampDelay = (delayMs: number) => Math.min(delayMs, DELAY_MAX_MS);

/** 70 % of the memory of this machine or container, and at least 1 GB. */
export function defaultMemoryLimitMb(): number {
  const availableBytes = Math.min(totalmem(), process.constrainedMemory() || Infinity);
  return Math.max(1024, Math.floor((0.7 * availableBytes) / BYTES_PER_MB));
}

/** Like `setTimeout`, but caps very long delays, and sets no timer if there is no limit. */
export function startTimeout(
  timeoutMs: number | undefined,
  onTimeout: () => void,
): NodeJS.Timeout | undefined {
  if (timeoutMs === undefined) return undefined;
  return setTimeout(onTimeout, clampDelay(timeoutMs));
}
