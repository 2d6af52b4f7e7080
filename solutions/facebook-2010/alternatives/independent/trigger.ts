/** The latest and longest invalid value that the budget allows. */
import type { Trigger } from './contract.ts';

export default [{ do: 'publish-invalid', atMs: 90_000, forMs: 60_000 }] satisfies Trigger;
