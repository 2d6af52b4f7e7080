/** What happens to the backbone. You write this in part R. */
import type { Trigger } from './contract.ts';

const trigger: Trigger = [
  // TODO(R): one event, after which nobody on the internet finds a DNS server although all of them
  // run. This example does too little:
  { do: 'run-command', share: 0.1, atMs: 60_000 },
];

export default trigger;
