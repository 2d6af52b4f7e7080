/** The clusters, faults and requests under which the contract holds. */
import type { Envelope } from 'faultlab';

export type OperatorRequest =
  | 'propose'
  | 'add learner'
  | 'promote'
  | 'demote or remove'
  | 'replace voters'
  | 'snapshot'
  | 'transfer';

export type MembershipInput = {
  /** Each step of a series is one of these. */
  readonly requests: readonly OperatorRequest[];
  /** The length of the series. */
  readonly count: number;
};

export const MESSAGE_DELAY_MAX_MS = 1500;

export const SINGLE_CHANGE_MIXES: readonly OperatorRequest[][] = [
  ['propose'],
  ['add learner', 'promote', 'promote', 'demote or remove'],
  ['propose', 'add learner', 'promote', 'demote or remove'],
];
export const JOINT_CHANGE_MIXES: readonly OperatorRequest[][] = [
  ['add learner', 'add learner', 'replace voters'],
  ['propose', 'add learner', 'add learner', 'replace voters', 'promote'],
];
export const SNAPSHOT_MIXES: readonly OperatorRequest[][] = [
  ['snapshot', 'add learner', 'replace voters', 'promote', 'propose'],
  ['snapshot', 'snapshot', 'add learner', 'promote', 'demote or remove'],
];
const TRANSFER_MIXES: readonly OperatorRequest[][] = [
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
    requests: [...SINGLE_CHANGE_MIXES, ...JOINT_CHANGE_MIXES, ...SNAPSHOT_MIXES, ...TRANSFER_MIXES],
    count: [1, 4, 12],
  },
} satisfies Envelope<MembershipInput>;
