/** What happens to the two regions. You write this in part R. */
import type { Trigger } from './contract.ts';

const trigger: Trigger = [
  // TODO(R): one event, a minute at most. After it every machine runs and every link works, but no
  // database in the East can be used any more. This example does too little:
  { do: 'cut-east', atMs: 60_000, forMs: 8000 },
];

export default trigger;
