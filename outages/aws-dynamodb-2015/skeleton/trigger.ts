/** What happens to the region. You write this in part R. */
import type { Trigger } from './contract.ts';

const trigger: Trigger = [
  // TODO(R): one disturbance, ten seconds at most, after which nothing is broken any more. Still,
  // the storage servers do not come back. This example does too little:
  { do: 'cut-network', share: 0.01, atMs: 60_000, forMs: 1000 },
];

export default trigger;
