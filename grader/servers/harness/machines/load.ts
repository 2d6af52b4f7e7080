/** Whether a busy machine can explain that something has not happened in time. */
import { availableParallelism, loadavg } from 'node:os';

/** No step of a correct runbook takes longer on a machine that has nothing else to do. */
const USUAL_MS = 2000;
/** Up to this load deadlines hold as they are. */
const LOAD_PER_CORE_MAX = 8;

/** Why it says nothing that this took longer than `waitedMs`; undefined when it was time enough. */
export function tooBusyFor(
  waitedMs: number,
  [load = 0] = loadavg(),
  cores = availableParallelism(),
): string | undefined {
  const perCore = load / cores;
  if (perCore <= LOAD_PER_CORE_MAX || perCore * USUAL_MS <= waitedMs) return undefined;
  return `this machine is too busy to tell who is slow: ${load.toFixed(0)} processes want its ${cores} cores`;
}
