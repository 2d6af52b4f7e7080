const DELAY_MS_MAX = 2 ** 31 - 1;

/** Caps a submission's delay. Node fires a longer timer, such as Infinity, after 1 ms. */
export const clampDelay = (delayMs: number) => Math.min(delayMs, DELAY_MS_MAX);
