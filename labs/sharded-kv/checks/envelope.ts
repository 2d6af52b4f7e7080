/** Everything that the grader does to a sharded store: its clusters, faults and operations. */
import type { Envelope } from 'faultlab';

/** What a client does next, or a jump of clocks within their bound. */
export type OperationKind =
  | 'get'
  | 'put'
  | 'append'
  | 'cas'
  | 'unanswered write'
  | 'move'
  | 'join or leave'
  | 'split'
  | 'putAt'
  | 'snapshot'
  | 'snapshotAt'
  | 'transact'
  | 'transact on own keys'
  | 'get beside transactions'
  | 'append beside transactions'
  | 'snapshot beside transactions'
  | 'jump';

export type ShardInput = {
  /** The kinds of a series of operations, which one client performs back to back. */
  readonly kinds: readonly OperationKind[];
  /** The length of the series. */
  readonly count: number;
  /** How many keys it uses. */
  readonly keyCount: number;
};

type OperationMixes = readonly ShardInput['kinds'][];

/**
 * Most mixes include configuration changes, so that a run that draws only some mixes still moves
 * shards.
 */
export const MIGRATION_MIXES: OperationMixes = [
  ['append', 'append', 'get', 'move'],
  ['get', 'put', 'append', 'cas', 'cas', 'move', 'join or leave'],
  ['get', 'append', 'unanswered write', 'move'],
  ['move', 'join or leave'],
];
export const TIMESTAMP_MIXES: OperationMixes = [
  ['putAt', 'putAt', 'snapshot', 'snapshotAt', 'jump', 'move'],
  ['putAt', 'snapshot', 'jump'],
  ['putAt', 'putAt', 'snapshotAt', 'move', 'join or leave'],
];
export const TRANSACTION_MIXES: OperationMixes = [
  ['transact', 'transact', 'transact', 'jump', 'move'],
  ['transact', 'get beside transactions', 'append beside transactions', 'jump'],
  ['transact', 'transact', 'snapshot beside transactions', 'join or leave'],
];
export const SPLIT_MIXES: OperationMixes = [
  ['append', 'cas', 'unanswered write', 'get', 'split', 'move'],
  ['putAt', 'putAt', 'snapshot', 'snapshotAt', 'jump', 'split', 'move'],
  ['transact', 'transact', 'append beside transactions', 'split', 'move'],
  ['transact', 'snapshot beside transactions', 'split', 'join or leave'],
];

export const envelope = {
  sizes: [
    { k: 3, p: 3, q: 3, c: 5 },
    { k: 3, p: 3, q: 3, r: 3, c: 5 },
    { k: 3, p: 3, q: 3, c: 5 },
    { k: 5, p: 5, q: 3, c: 4 },
  ],
  roles: { k: 'controller', p: 'p replica', q: 'q replica', r: 'r replica' },
  faults: {
    crash: {},
    powerFailure: {},
    pause: {},
    partition: {},
    oneWayCut: {},
    loss: {},
    duplication: { maxMs: 10_000 },
    delay: { maxMs: 10_000 },
    slowDisk: { maxMs: 40 },
  },
  longestFaultMs: 10_000,
  inputs: {
    kinds: [...MIGRATION_MIXES, ...TIMESTAMP_MIXES, ...TRANSACTION_MIXES, ...SPLIT_MIXES],
    count: [2, 5, 15],
    keyCount: [1, 2, 3, 6],
  },
} satisfies Envelope<ShardInput>;

/** The envelope with short faults, where a run costs a fifth as much. */
export const shortFaultEnvelope = {
  ...envelope,
  faults: { ...envelope.faults, duplication: { maxMs: 900 }, delay: { maxMs: 900 } },
  longestFaultMs: 1000,
} satisfies Envelope<ShardInput>;

/**
 * The envelope with many clients whose transactions do not conflict, and with few kinds of faults.
 */
export const failoverEnvelope = {
  ...envelope,
  sizes: [{ k: 3, p: 3, q: 3, c: 12 }],
  faults: { crash: { nodeKinds: ['p', 'q'] }, loss: {}, slowDisk: envelope.faults.slowDisk },
  longestFaultMs: 7000,
  inputs: { kinds: [['transact on own keys']], count: [5], keyCount: [3, 4] },
} satisfies Envelope<ShardInput>;
