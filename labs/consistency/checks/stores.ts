/**
 * The stores of the lab, and the exact guarantees of each.
 * `tests/contract/consistency-stores.test.ts` verifies them with random experiments.
 */
import { GUARANTEES, type Guarantee, ISOLATIONS, type Isolation } from '../contract.ts';
import type { Design, DesignOf, SessionGuarantee } from '../stores/protocol.ts';

export interface Store {
  /** Fits into a sentence: `the causal store`. */
  readonly name: string;
  readonly design: Design;
  /** The guarantees that hold under any faults. A store with a flaw has none. */
  readonly keeps: readonly (Guarantee | Isolation)[];
}

export const SESSION_GUARANTEES = GUARANTEES.slice(0, 4) as readonly SessionGuarantee[];

export const causal: Store = {
  name: 'the causal store',
  design: { kind: 'sessions', keeps: SESSION_GUARANTEES },
  keeps: [...SESSION_GUARANTEES, 'causal'],
};

export function storeWithout(...lacks: readonly SessionGuarantee[]): Store {
  if (lacks.length === 0) return causal;
  const keeps = SESSION_GUARANTEES.filter((guarantee) => !lacks.includes(guarantee));
  const name = `the store without ${keeps.length === 0 ? 'session guarantees' : lacks.join(', ')}`;
  return { name, design: { kind: 'sessions', keeps }, keeps };
}

/** One for each of the 16 sets of session guarantees. */
export const SESSION_STORES = Array.from({ length: 2 ** SESSION_GUARANTEES.length }, (_, bits) =>
  storeWithout(...SESSION_GUARANTEES.filter((_, i) => bits & (1 << i))),
);

export const sequential: Store = {
  name: 'the sequential store',
  design: { kind: 'sessions', keeps: SESSION_GUARANTEES, hasOneLog: true },
  keeps: [...causal.keeps, 'sequential'],
};

export const quorum: Store = {
  name: 'the sound quorum store',
  design: { kind: 'quorum' },
  keeps: GUARANTEES,
};
export const leader: Store = {
  name: 'the sound leader store',
  design: { kind: 'leader' },
  keeps: GUARANTEES,
};

const flawed = (what: string, design: Design): Store => ({
  name: `the store with ${what}`,
  design,
  keeps: [],
});

export const FLAWED = {
  sloppyQuorum: flawed('a sloppy quorum', { kind: 'quorum', flaw: 'sloppy' }),
  wallClock: flawed('stamps from wall clocks', { kind: 'quorum', flaw: 'wall-clock' }),
  lateFsync: flawed('a late fsync', { kind: 'leader', flaw: 'late-fsync' }),
  localReads: flawed('local reads', { kind: 'leader', flaw: 'local-reads' }),
  earlyAck: flawed('early acknowledgements', { kind: 'leader', flaw: 'early-ack' }),
  noWriteBack: flawed('no write-back', { kind: 'quorum', flaw: 'no-write-back' }),
  blindRetry: flawed('blind retries', { kind: 'leader', flaw: 'blind-retry' }),
};

const ISOLATION_DESIGNS: Readonly<Record<string, Omit<DesignOf<'transactions'>, 'kind'>>> = {
  'read-uncommitted': { copies: 'leader', sees: 'uncommitted', guards: 'nothing' },
  'read-committed': { copies: 'leader', sees: 'committed', guards: 'nothing' },
  'read-atomic': { copies: 'leader', sees: 'snapshot', guards: 'nothing' },
  'parallel-snapshot': { copies: 'causal-order', sees: 'snapshot', guards: 'written' },
  snapshot: { copies: 'leader', sees: 'snapshot', guards: 'written' },
  serializable: { copies: 'commit-order', sees: 'snapshot', guards: 'read' },
  strict: { copies: 'leader', sees: 'snapshot', guards: 'read' },
};

/** Each keeps one more of `ISOLATIONS` than the one before. */
export const TRANSACTIONAL = Object.entries(ISOLATION_DESIGNS).map(
  ([name, design], i): Store => ({
    name: `the ${name} store`,
    design: { kind: 'transactions', ...design },
    keeps: ISOLATIONS.slice(0, i),
  }),
);
