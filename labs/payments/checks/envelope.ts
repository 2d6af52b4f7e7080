/** The cluster size, faults and inputs under which the contract must hold. */
import type { Envelope } from 'faultlab';

export const envelope: Envelope<{ customer: string; dollars: number }> = {
  sizes: [{ s: 2, b: 1 }],
  roles: { s: 'shop', b: 'bank' },
  faults: {
    crash: { nodeKinds: ['b'] },
    partition: {},
    loss: {},
    duplication: { maxMs: 30_000 },
    delay: { maxMs: 30_000 },
  },
  longestFaultMs: 30_000,
  areFaultsBounded: true,
  inputs: { customer: ['Ada', 'Leslie', 'Barbara'], dollars: [5, 42] },
};
