/** Everything that the grader does to a store: its clusters, faults and operations. */
import type { Envelope } from 'faultlab';

/** A client operation, or the `stall` of a server's state machine. */
export type OperationKind = 'get' | 'put' | 'append' | 'cas' | 'failing cas' | 'clear' | 'stall';

export type KvInput = {
  /** The kinds of a series of operations, which one client performs back to back. */
  readonly kinds: readonly OperationKind[];
  /** The length of the series. */
  readonly count: number;
  /** How many keys it uses. */
  readonly keyCount: number;
};

export const SLOWEST_CLOCK_RATE = 0.01;
export const MESSAGE_DELAY_MS_MAX = 65_000;
export const LONGEST_CLOCK_JUMP_MS = 3_600_000;
export const SLOWEST_FSYNC_MS = 40;

const ALL_NODE_KINDS = ['n', 'c'];

export const envelope = {
  sizes: [
    { n: 3, c: 3 },
    { n: 5, c: 4 },
    { n: 3, c: 5 },
    { n: 4, c: 3 },
  ],
  roles: { n: 'server' },
  faults: {
    crash: { nodeKinds: ['n'] },
    powerFailure: { nodeKinds: ['n'] },
    pause: { nodeKinds: ['n'] },
    partition: {},
    oneWayCut: {},
    loss: {},
    duplication: { maxMs: MESSAGE_DELAY_MS_MAX },
    delay: { maxMs: MESSAGE_DELAY_MS_MAX },
    slowDisk: { nodeKinds: ['n'], maxMs: SLOWEST_FSYNC_MS },
    clockDrift: { nodeKinds: ALL_NODE_KINDS, minRate: SLOWEST_CLOCK_RATE, maxRate: 1 },
    clockJump: { nodeKinds: ALL_NODE_KINDS, maxMs: LONGEST_CLOCK_JUMP_MS },
  },
  longestFaultMs: 10_000,
  inputs: {
    kinds: [
      ['get'],
      ['append'],
      ['get', 'append', 'put'],
      ['cas', 'failing cas'],
      ['get', 'put', 'append', 'cas', 'failing cas', 'clear'],
      ['stall'],
    ],
    count: [1, 3, 10, 40],
    keyCount: [1, 3, 24],
  },
} satisfies Envelope<KvInput>;

/** The envelope with short faults, where a run costs a tenth as much. */
export const shortFaultEnvelope = {
  ...envelope,
  faults: {
    ...envelope.faults,
    duplication: { maxMs: 1000 },
    delay: { maxMs: 1000 },
    clockDrift: { ...envelope.faults.clockDrift, minRate: 0.5 },
  },
  longestFaultMs: 1200,
} satisfies Envelope<KvInput>;
