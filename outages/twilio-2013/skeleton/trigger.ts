/** What happens to the billing system. You write this in part R. */
import type { Trigger } from './contract.ts';

const trigger: Trigger = [
  // TODO(R): one event, two minutes at most. After it nothing is broken any more, but every
  // customer has been charged repeatedly. This example is harmless, as the store restarts intact:
  { do: 'restart-store', loads: 1, writable: 1, atMs: 60_000, forMs: 120_000 },
];

export default trigger;
