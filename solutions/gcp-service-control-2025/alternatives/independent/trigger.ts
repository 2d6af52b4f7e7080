/** The latest and longest blank policy that the budget allows. */
import type { Trigger } from './contract.ts';

export default [{ do: 'blank-policy', atMs: 90_000, forMs: 300_000 }] satisfies Trigger;
