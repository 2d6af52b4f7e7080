/** Waiting with deadlines. Every wait in `servers/` has one, and names what it waits for. */
import { ServerError, sleep } from './common.ts';

/** The machine is at fault, not the submission. The run is undecided, with exit code 3. */
export class InfrastructureError extends Error {
  override readonly name = 'InfrastructureError';
}

/** A deadline passed. The message says what was awaited, for how long, and what was last seen. */
export class DeadlineError extends ServerError {
  readonly waitedMs: number;

  constructor(description: string, waitedMs: number, seen?: string) {
    const last = seen === undefined ? '' : `; last seen: ${seen}`;
    // A deadline of zero polls only once.
    const verb =
      waitedMs === 0 ? 'expected' : `waited ${Number((waitedMs / 1000).toFixed(1))} s for`;
    super(`${verb} ${description}${last}`);
    this.waitedMs = waitedMs;
  }
}

export interface WaitOptions {
  readonly withinMs: number;
  /** @default 10 */
  readonly everyMs?: number;
  /** Describes the last observed state, for the error message. */
  readonly seen?: () => string | Promise<string>;
}

/** Polls until the result is neither false nor undefined. @throws {DeadlineError} */
export async function waitFor<T>(
  description: string,
  poll: () => Promise<T | false | undefined> | T | false | undefined,
  { withinMs, everyMs = 10, seen }: WaitOptions,
): Promise<T> {
  const startMs = performance.now();
  for (;;) {
    const result = await poll();
    if (result !== false && result !== undefined) return result;
    if (performance.now() - startMs > withinMs)
      throw new DeadlineError(description, withinMs, await seen?.());
    await sleep(everyMs);
  }
}

/** Settles like the promise, or rejects with {@link DeadlineError} after `ms`. */
export async function withDeadline<T>(
  description: string,
  ms: number,
  promise: Promise<T>,
): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new DeadlineError(description, ms)), ms);
  });
  return Promise.race([promise, timeout]).finally(() => clearTimeout(timer));
}
