/** One enactor stalls until its plan is about to be removed, and then resumes applying it. */
import type { Trigger } from './contract.ts';

const trigger: Trigger = [
  { do: 'stall-enactor', enactor: 1, afterChanges: 2, generations: 11, atMs: 60_000 },
];

export default trigger;
