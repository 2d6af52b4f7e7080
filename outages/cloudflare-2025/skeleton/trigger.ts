/** What happens to the network. You write this in part R. */
import type { Trigger } from './contract.ts';

const trigger: Trigger = [
  // TODO(R): one change, rolled out step by step. After it the whole network fails and recovers,
  // and at last stays down. This example changes too little:
  { do: 'change-permissions', shards: 1, atMs: 60_000, everyMs: 0 },
];

export default trigger;
