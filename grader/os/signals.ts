/** Lets a process clean up before a signal terminates it. */
import { setImmediate } from 'node:timers/promises';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

const cleanups = new Set<() => void>();

/**
 * Runs `work`, then `cleanup`. A signal also runs `cleanup`, so it must be idempotent. Acquire the
 * resource inside `work`: until then there is no listener, and a signal kills at once.
 */
export async function withCleanup<T>(cleanup: () => void, work: () => Promise<T>): Promise<T> {
  if (cleanups.size === 0) for (const name of SIGNALS) process.on(name, onSignal);
  cleanups.add(cleanup);
  try {
    return await work().finally(cleanup);
  } finally {
    await deliverPendingSignals();
    cleanups.delete(cleanup);
    if (cleanups.size === 0) for (const name of SIGNALS) process.off(name, onSignal);
  }
}

/**
 * Node drops a pending signal whose listener is removed. Signals are delivered in the poll phase of
 * the event loop, and awaiting `setImmediate` twice lets one complete poll phase run.
 */
async function deliverPendingSignals(): Promise<void> {
  await setImmediate();
  await setImmediate();
}

function onSignal(name: NodeJS.Signals): void {
  for (const cleanup of cleanups) cleanup();
  for (const signal of SIGNALS) process.off(signal, onSignal);
  // Without the listener, the signal has its usual effect.
  process.kill(process.pid, name);
}
