/** The clusters, faults and requests under which the contract holds. */
import type { Envelope } from 'faultlab';

export type Request =
  | 'propose'
  | 'add learner'
  | 'promote'
  | 'demote or remove'
  | 'replace voters'
  | 'snapshot'
  | 'transfer';

export type MembershipInput = {
  /** Each step of a series is one of these. */
  readonly requests: readonly Request[];
  /** The length of the series. */
  readonly count: number;
};

export const MESSAGE_DELAY_MAX_MS = 1500;

export const SINGLE_CHANGES: readonly Request[][] = [
  ['propose'],
  ['add learner', 'promote', 'promote', 'demote or remove'],
  ['propose', 'add learner', 'promote', 'demote or remove'],
];
export const JOINT_CHANGES: readonly Request[][] = [
  ['add learner', 'add learner', 'replace voters'],
  ['propose', 'add learner', 'add learner', 'replace voters', 'promote'],
];
export const SNAPSHOTS: readonly Request[][] = [
  ['snapshot', 'add learner', 'replace voters', 'promote', 'propose'],
  ['snapshot', 'snapshot', 'add learner', 'promote', 'demote or remove'],
];
const TRANSFERS: readonly Request[][] = [
  ['transfer', 'propose', 'propose'],
  ['transfer', 'add learner', 'add learner', 'promote', 'replace voters'],
];

export const envelope = {
  sizes: [5, 6, 4, 7],
  faults: {
    crash: {},
    powerFailure: {},
    pause: {},
    partition: {},
    oneWayCut: {},
    loss: {},
    duplication: { maxMs: MESSAGE_DELAY_MAX_MS },
    delay: { maxMs: MESSAGE_DELAY_MAX_MS },
    slowDisk: { maxMs: 100 },
  },
  longestFaultMs: 2000,
  inputs: {
    requests: [...SINGLE_CHANGES, ...JOINT_CHANGES, ...SNAPSHOTS, ...TRANSFERS],
    count: [1, 4, 12],
  },
} satisfies Envelope<MembershipInput>;
