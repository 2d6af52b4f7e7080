/** The clusters, faults and inputs that the contract allows, part by part. */

import type { Envelope } from 'faultlab';
import { CLOCK_JUMP_MS, MESSAGE_DELAY_MS_MAX } from './limits.ts';

/** One get or put. */
export type CallInput = {
  readonly kind: 'get' | 'put';
  /** `any` stands for one of many keys. */
  readonly key: string;
  /** The offset that a put adds to the last version that its client saw. */
  readonly versionOffset: number;
  /** Whether other puts have the same value. */
  readonly hasCommonValue: boolean;
};

/** A client takes the lock `turns` times. */
export type LockInput = {
  readonly turns: number;
  readonly holdMs: number;
  readonly restMs: number;
};

/** A client takes the lease, and writes and renews `renewals` times. */
export type LeaseInput = {
  readonly renewals: number;
  /** The pause before each renewal, in lease durations. Above 1, the lease may expire. */
  readonly pauseInLeases: number;
  /** `always` releases even a lease known to be lost. `never` lets the lease expire. */
  readonly releases: 'always' | 'ifHeld' | 'never';
};

const ROLES = { n: 'server', s: 'storage service', c: 'client' };
const LONGEST_FAULT_MS = 10_000;
const NETWORK_FAULTS = {
  partition: {},
  oneWayCut: {},
  loss: {},
  delay: { maxMs: MESSAGE_DELAY_MS_MAX },
};

export const callEnvelope: Envelope<CallInput> = {
  sizes: [
    { n: 1, c: 2 },
    { n: 1, c: 3 },
    { n: 1, c: 1 },
    { n: 1, c: 5 },
  ],
  roles: ROLES,
  faults: { ...NETWORK_FAULTS, pause: { nodeKinds: ['n', 'c'] } },
  longestFaultMs: LONGEST_FAULT_MS,
  inputs: {
    kind: ['get', 'put', 'put'],
    key: ['k1', 'k1', 'k2', 'any'],
    versionOffset: [0, 0, 0, 1, -1],
    hasCommonValue: [false, true],
  },
};

export const lockEnvelope: Envelope<LockInput> = {
  // With twelve clients, one name can be a prefix of another, such as c1 and c12.
  sizes: [...callEnvelope.sizes, { n: 1, c: 12 }],
  roles: ROLES,
  faults: callEnvelope.faults,
  longestFaultMs: LONGEST_FAULT_MS,
  inputs: { turns: [1, 2, 3], holdMs: [0, 20, 300, 1500], restMs: [0, 0, 100] },
};

export const leaseEnvelope: Envelope<LeaseInput> = {
  sizes: [
    { n: 1, s: 1, c: 2 },
    { n: 1, s: 1, c: 3 },
    { n: 1, s: 1, c: 1 },
    { n: 1, s: 1, c: 2 },
    { n: 1, s: 1, c: 5 },
  ],
  roles: ROLES,
  faults: {
    ...NETWORK_FAULTS,
    pause: { nodeKinds: ['n', 's', 'c'] },
    crash: { nodeKinds: ['c'] },
    clockJump: { nodeKinds: ['n', 's', 'c'], maxMs: CLOCK_JUMP_MS },
  },
  longestFaultMs: LONGEST_FAULT_MS,
  inputs: {
    renewals: [0, 1, 2, 5],
    pauseInLeases: [0, 0.25, 0.75, 1.05, 1.5],
    releases: ['always', 'ifHeld', 'never'],
  },
};

export const envelope: Envelope = {
  ...leaseEnvelope,
  sizes: [...lockEnvelope.sizes, ...leaseEnvelope.sizes],
  inputs: { ...callEnvelope.inputs, ...lockEnvelope.inputs, ...leaseEnvelope.inputs },
};
