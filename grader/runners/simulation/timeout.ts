/** Cuts off code that does not return. One timeout around a whole run costs nothing; one per event would cost more than the events. */
import vm from 'node:vm';

const RUN = new vm.Script('globalThis.faultlabRun()');

let current: (() => void) | undefined;

/**
 * Always the same function. V8 remembers what a script has called among its old objects, so a new one for each run
 * would keep that run alive, to be copied by every collection of garbage.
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
