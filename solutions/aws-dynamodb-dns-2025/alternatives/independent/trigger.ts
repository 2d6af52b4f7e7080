/** The last enactor stalls late, after its first change. */
import type { Trigger } from './contract.ts';

export default [
  { do: 'stall-enactor', enactor: 3, afterChanges: 1, generations: 11, atMs: 90_000 },
] satisfies Trigger;
