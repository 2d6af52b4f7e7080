/**
 * Interrupts code that does not return. One timeout around a whole run is free, whereas one per
 * event would cost more than the events.
 */
import vm from 'node:vm';

const RUN = new vm.Script('globalThis.faultlabRun()');

let current: (() => void) | undefined;

/**
 * One function for all runs. V8 keeps a script's call targets in the old generation, so a new
 * closure per run would keep that run alive, to be copied by every scavenge.
 */
const runCurrent = () => current?.();

/** @throws {Error} with the code `ERR_SCRIPT_EXECUTION_TIMEOUT` */
export function withTimeout(script: () => void, timeoutMs: number): void {
  if (timeoutMs === Number.POSITIVE_INFINITY) {
    script();
    return;
  }
  const holder = globalThis as unknown as { faultlabRun?: () => void };
  holder.faultlabRun = runCurrent;
  current = script;
  try {
    RUN.runInThisContext({ timeout: Math.ceil(timeoutMs) });
  } finally {
    current = undefined;
    delete holder.faultlabRun;
  }
}
