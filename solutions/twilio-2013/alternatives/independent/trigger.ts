/**
 * The store restarts empty and read-only: late, and for half of the time that the budget allows.
 */
import type { Trigger } from './contract.ts';

export default [
  { do: 'restart-store', loads: 0, writable: 0, atMs: 90_000, forMs: 60_000 },
] satisfies Trigger;
