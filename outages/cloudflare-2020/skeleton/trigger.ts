/** What the switch does to the links between the members. You write this in part R. */
import type { Trigger } from './contract.ts';

const trigger: Trigger = [
  // TODO(R): at most four events, for a minute at most. Every member is up and can reach most
  // others, yet no leader lasts long. This example does too little:
  { do: 'cut', a: 1, b: 3, atMs: 10_000, forMs: 40_000 },
];

export default trigger;
