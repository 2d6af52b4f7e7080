/** What happens to the region. You write this in part R. */
import type { Trigger } from './contract.ts';

const trigger: Trigger = [
  // TODO(R): one short event, after which no task starts any more, though the data is correct
  // again. This example does too little:
  { do: 'restart-tasks', share: 0.1, atMs: 60_000 },
];

export default trigger;
