/** All shards, as late and as slowly as the budget allows. */
import type { Trigger } from './contract.ts';

export default [
  { do: 'change-permissions', shards: 10, atMs: 90_000, everyMs: 120_000 },
] satisfies Trigger;
