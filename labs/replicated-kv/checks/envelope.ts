/** Everything that the grader does to replicas and to a store: clusters, faults and operations. */
import type { Envelope } from 'faultlab';

/** A series of calls that one caller makes back to back, or a fault that `Envelope` lacks. */
export type SeriesInput<Kind extends string> = {
  /** Each step of the series is one of these. */
  readonly kinds: readonly Kind[];
  readonly count: number;
  /** The length of the values of `put`. Long ones make a log compact often. */
  readonly valueBytes: number;
};

/** `put` overwrites one of a few keys, whereas `insert` puts a key that nobody overwrites. */
export type StoreOperationKind = 'put' | 'insert' | 'get' | 'failing disk' | 'full disk';
export type ReplicaOperationKind = 'put' | 'insert' | 'get' | 'read' | 'failing disk';

export const MESSAGE_DELAY_MAX_MS = 3000;
export const SLOWEST_FSYNC_MS = 400;
/** Only scripted scenarios slow a clock, and only that of a client. */
export const SLOWEST_CLOCK_RATE = 0.2;

const REPLICAS = { nodeKinds: ['n'] };

const APPENDS = {
  text: 'appends',
  matches: ({ kind, method }: { kind: string; method: string }) =>
    kind === 'request' && method === 'append',
};

export const envelope = {
  sizes: [
    { n: 3, v: 1, c: 3 },
    { n: 5, v: 1, c: 3 },
    { n: 3, v: 1, c: 3 },
    { n: 4, v: 1, c: 3 },
  ],
  roles: { n: 'replica', v: 'view service' },
  faults: {
    crash: REPLICAS,
    powerFailure: REPLICAS,
    pause: REPLICAS,
    partition: {},
    oneWayCut: {},
    loss: {},
    duplication: { maxMs: MESSAGE_DELAY_MAX_MS, only: APPENDS },
    delay: { maxMs: MESSAGE_DELAY_MAX_MS },
    slowDisk: { ...REPLICAS, maxMs: SLOWEST_FSYNC_MS },
    failedFsync: REPLICAS,
  },
  longestFaultMs: 6000,
  inputs: {
    kinds: [
      ['put'],
      ['insert'],
      ['put', 'get'],
      ['put', 'insert', 'get'],
      ['put', 'get', 'read', 'read'],
      ['failing disk'],
    ],
    count: [1, 4, 12, 30],
    valueBytes: [0, 0, 1500],
  },
} satisfies Envelope<SeriesInput<ReplicaOperationKind>>;

/** The envelope with faults just long enough for a failover or two, so that runs are cheaper. */
export const shortFaultEnvelope = {
  ...envelope,
  faults: {
    ...envelope.faults,
    duplication: { maxMs: 900, only: APPENDS },
    delay: { maxMs: 900 },
    slowDisk: { ...REPLICAS, maxMs: 60 },
  },
  longestFaultMs: 900,
} satisfies Envelope<SeriesInput<ReplicaOperationKind>>;

/** Part A. A store has no timeouts that a fault must outlast, so its faults are short and dense. */
export const storeEnvelope = {
  sizes: [{ s: 1 }],
  faults: { crash: {}, slowDisk: { maxMs: 20 }, failedFsync: {} },
  longestFaultMs: 40,
  inputs: {
    kinds: [
      ['put'],
      ['insert'],
      ['put', 'get'],
      ['put', 'insert', 'get'],
      ['failing disk'],
      ['full disk'],
    ],
    count: [1, 4, 20],
    valueBytes: [0, 0, 300, 2000],
  },
} satisfies Envelope<SeriesInput<StoreOperationKind>>;
