/**
 * The stores of the lab, and the exact guarantees of each.
 * `tests/contract/consistency-stores.test.ts` verifies them with random experiments.
 */
import { GUARANTEES, type Guarantee, ISOLATIONS, type Isolation } from '../contract.ts';
import type { SessionGuarantee, StoreConfig, StoreConfigOf } from '../stores/protocol.ts';

export interface Store {
  /** The name as it appears in a sentence: `the causal store`. */
  readonly name: string;
  readonly config: StoreConfig;
  /** The guarantees that hold under any faults. A store with a flaw has none. */
  readonly guarantees: readonly (Guarantee | Isolation)[];
}

export const SESSION_GUARANTEES = GUARANTEES.slice(0, 4) as readonly SessionGuarantee[];

export const CAUSAL_STORE: Store = {
  name: 'the causal store',
  config: { kind: 'sessions', guarantees: SESSION_GUARANTEES },
  guarantees: [...SESSION_GUARANTEES, 'causal'],
};

export function storeWithout(...missingGuarantees: readonly SessionGuarantee[]): Store {
  if (missingGuarantees.length === 0) return CAUSAL_STORE;
  const guarantees = SESSION_GUARANTEES.filter(
    (guarantee) => !missingGuarantees.includes(guarantee),
  );
  const name = `the store without ${guarantees.length === 0 ? 'session guarantees' : missingGuarantees.join(', ')}`;
  return { name, config: { kind: 'sessions', guarantees }, guarantees };
}

/** One for each of the 16 sets of session guarantees. */
export const SESSION_STORES = Array.from({ length: 2 ** SESSION_GUARANTEES.length }, (_, bits) =>
  storeWithout(...SESSION_GUARANTEES.filter((_, i) => bits & (1 << i))),
);

export const SEQUENTIAL_STORE: Store = {
  name: 'the sequential store',
  config: { kind: 'sessions', guarantees: SESSION_GUARANTEES, hasTotalOrder: true },
  guarantees: [...CAUSAL_STORE.guarantees, 'sequential'],
};

export const QUORUM_STORE: Store = {
  name: 'the sound quorum store',
  config: { kind: 'quorum' },
  guarantees: GUARANTEES,
};
export const LEADER_STORE: Store = {
  name: 'the sound leader store',
  config: { kind: 'leader' },
  guarantees: GUARANTEES,
};

const flawedStore = (flawDescription: string, config: StoreConfig): Store => ({
  name: `the store with ${flawDescription}`,
  config,
  guarantees: [],
});

export const FLAWED_STORES = {
  sloppyQuorum: flawedStore('a sloppy quorum', { kind: 'quorum', flaw: 'sloppy' }),
  wallClock: flawedStore('stamps from wall clocks', { kind: 'quorum', flaw: 'wall-clock' }),
  lateFsync: flawedStore('a late fsync', { kind: 'leader', flaw: 'late-fsync' }),
  localReads: flawedStore('local reads', { kind: 'leader', flaw: 'local-reads' }),
  earlyAck: flawedStore('early acknowledgements', { kind: 'leader', flaw: 'early-ack' }),
  noWriteBack: flawedStore('no write-back', { kind: 'quorum', flaw: 'no-write-back' }),
  blindRetry: flawedStore('blind retries', { kind: 'leader', flaw: 'blind-retry' }),
};

const ISOLATION_CONFIGS: Readonly<Record<string, Omit<StoreConfigOf<'transactions'>, 'kind'>>> = {
  'read-uncommitted': {
    replication: 'leader',
    readVisibility: 'uncommitted',
    conflictCheck: 'nothing',
  },
  'read-committed': {
    replication: 'leader',
    readVisibility: 'committed',
    conflictCheck: 'nothing',
  },
  'read-atomic': { replication: 'leader', readVisibility: 'snapshot', conflictCheck: 'nothing' },
  'parallel-snapshot': {
    replication: 'causal-order',
    readVisibility: 'snapshot',
    conflictCheck: 'written',
  },
  snapshot: { replication: 'leader', readVisibility: 'snapshot', conflictCheck: 'written' },
  serializable: { replication: 'commit-order', readVisibility: 'snapshot', conflictCheck: 'read' },
  strict: { replication: 'leader', readVisibility: 'snapshot', conflictCheck: 'read' },
};

/** The transactional stores. Each provides one more of `ISOLATIONS` than the previous one. */
export const TRANSACTIONAL_STORES = Object.entries(ISOLATION_CONFIGS).map(
  ([name, config], i): Store => ({
    name: `the ${name} store`,
    config: { kind: 'transactions', ...config },
    guarantees: ISOLATIONS.slice(0, i),
  }),
);
