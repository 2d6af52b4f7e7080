/** Decides whether the load on this machine can explain a missed deadline. */
import { availableParallelism, loadavg } from 'node:os';
import { DeadlineError, type WaitOptions, waitFor } from '../../wait.ts';

/** The longest that a step of a correct runbook takes on an idle machine. */
const IDLE_STEP_MS = 2000;
/** The highest load average per core at which deadlines are not extended. */
const LOAD_PER_CORE_MAX = 8;
/** On a busy machine a deadline is extended in steps of this length, up to the factor below. */
const EXTENSION_MS = 5000;
const EXTENSION_FACTOR_MAX = 4;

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

/**
 * Polls like {@link waitFor}, and extends the deadline for as long as the load explains the delay.
 * @throws {DeadlineError} with the whole time waited
 */
export async function waitAllowingForLoad(
  description: string,
  condition: () => Promise<boolean>,
  options: WaitOptions,
  isOverloaded = (waitedMs: number) => describeOverload(waitedMs) !== undefined,
): Promise<void> {
  let waitedMs = 0;
  do {
    const withinMs = waitedMs === 0 ? options.withinMs : EXTENSION_MS;
    try {
      await waitFor(description, condition, { ...options, withinMs });
      return;
    } catch (error) {
      if (!(error instanceof DeadlineError)) throw error;
      waitedMs += withinMs;
    }
  } while (waitedMs < EXTENSION_FACTOR_MAX * options.withinMs && isOverloaded(waitedMs));
  throw new DeadlineError(description, waitedMs, await options.seen?.());
}
