/** What happens to the control plane. You write this in part R. */
import type { Trigger } from './contract.ts';

const trigger: Trigger = [
  // TODO(R): stall one process, so that endpoints are left without addresses although every
  // process is running. The stall in this example is too short:
  { do: 'stall-enactor', enactor: 1, afterChanges: 3, generations: 2, atMs: 60_000 },
];

export default trigger;
