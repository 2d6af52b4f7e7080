/**
 * The groups and faults under which members must keep the contract. The contract allows pauses,
 * partitions and loss only in certain shapes, and the checks must know when they begin. So these
 * are drawn as events of the workload, and not as faults of the grader's nemesis.
 */
import type { Envelope } from 'faultlab';
import { TOLERATED_SILENCE_MS } from '../contract.ts';

export const FAULT_EVENTS = [
  'a member is paused',
  'the network is cut in parts',
  'a tenth of all messages is lost',
] as const;
const MEMBERSHIP_EVENTS = ['a member leaves', 'a member joins or returns'] as const;

export type GroupEvent = {
  readonly event: (typeof FAULT_EVENTS)[number] | (typeof MEMBERSHIP_EVENTS)[number];
  /** How long a fault lasts, or how long a member keeps running after it has left. */
  readonly forMs: number;
};

type Sizes = Envelope['sizes'];

export const STATIC_GROUP_SIZES: Sizes = [3, 5, 2, 4, 8];
export const DYNAMIC_GROUP_SIZES: Sizes = [
  { n: 3, j: 2 },
  { n: 5, j: 3 },
  { n: 2, j: 1 },
  { n: 4, j: 2 },
];
export const LARGE_GROUP_SIZES: Sizes = [32, { n: 8, j: 56 }];

export const envelope: Envelope<GroupEvent> = {
  sizes: [...STATIC_GROUP_SIZES, ...DYNAMIC_GROUP_SIZES, ...LARGE_GROUP_SIZES],
  roles: { n: 'initial member', j: 'newcomer' },
  faults: { crash: {}, powerFailure: {}, duplication: { maxMs: 300 } },
  longestFaultMs: 20_000,
  inputs: {
    event: [...FAULT_EVENTS, 'a member is paused', ...MEMBERSHIP_EVENTS, ...MEMBERSHIP_EVENTS],
    forMs: [0, TOLERATED_SILENCE_MS, TOLERATED_SILENCE_MS, 3000, 5000, 8000, 20_000],
  },
  inputLabels: { event: 'At any time' },
};
