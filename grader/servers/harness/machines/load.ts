/** Decides whether the load on this machine can explain a missed deadline. */
import { availableParallelism, loadavg } from 'node:os';

/** The longest that a step of a correct runbook takes on an idle machine. */
const IDLE_STEP_MS = 2000;
/** Up to this load, deadlines apply unchanged. */
const LOAD_PER_CORE_MAX = 8;

/** Explains why a wait of `waitedMs` was too short for the load. Undefined if it was enough. */
export function describeOverload(
  waitedMs: number,
  [load = 0] = loadavg(),
  cores = availableParallelism(),
): string | undefined {
  const perCore = load / cores;
  if (perCore <= LOAD_PER_CORE_MAX || perCore * IDLE_STEP_MS <= waitedMs) return undefined;
  return `this machine is too busy to tell who is slow: ${load.toFixed(0)} processes want its ${cores} cores`;
}
