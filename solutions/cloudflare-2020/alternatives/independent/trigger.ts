/** Three links that die one after another, and come back at different times. */
import type { Trigger } from './contract.ts';

export default [
  { do: 'cut', a: 5, b: 1, atMs: 10_000, forMs: 60_000 },
  { do: 'cut', a: 4, b: 2, atMs: 15_000, forMs: 60_000 },
  { do: 'cut', a: 3, b: 5, atMs: 20_000, forMs: 60_000 },
] satisfies Trigger;
