/** The latest and longest cut that the budget allows. */
import type { Trigger } from './contract.ts';

export default [{ do: 'cut-east', atMs: 90_000, forMs: 60_000 }] satisfies Trigger;
