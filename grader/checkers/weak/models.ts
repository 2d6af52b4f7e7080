/**
 * Consistency models weaker than those of `transactions/levels.ts`, defined by what a read must
 * see. Each requires one order of the transactions (the arbitration order) in which every read
 * returns the newest write that is visible to it. They differ in which writes must be visible, and
 * in what the order must respect.
 *
 * Sources: Terry et al. 1994 (session guarantees); Viotti and Vukolić 2016 (their formal
 * statement); Biswas and Enea 2019 (read committed, read atomic and causal as axioms on one commit
 * order); Møldrup and Pavlogiannis 2025 (AWDIT: deciding these by inferred edges and a cycle
 * search).
 */
import type { InternalAnomalyKind } from './internal.ts';

/** A rule that says which writes of a key must be visible to a read of it. */
export type VisibilityRule =
  /** Earlier writes of the reader's session. */
  | 'own writes'
  /** Writes that the reader's session has read before. */
  | 'earlier reads'
  /** Writes of transactions that the reader has already read from. */
  | 'monotonic atomic view'
  /** Writes of transactions that the reader reads from at any point. */
  | 'atomic visibility'
  /** Earlier writes in the session of a transaction that the reader reads from. */
  | 'prefix'
  /** Writes read earlier in the session of a transaction that the reader reads from. */
  | 'read dependencies'
  /** Writes that precede the reader in the transitive closure of session order and wr edges. */
  | 'causal past';

export interface WeakModelSpec {
  /** Which part of session order the arbitration order must respect. */
  readonly sessionOrderScope: 'all' | 'writes' | 'no';
  /** Whether the writes that a session has read must precede its later writes. */
  readonly writesFollowReads?: boolean;
  readonly visibilityRules: readonly VisibilityRule[];
  /** The internal anomalies that the model forbids. */
  readonly forbids?: readonly InternalAnomalyKind[];
  /** The guarantee in words, for messages. */
  readonly guarantee: string;
}

/** The anomalies that break atomic visibility, or hide a transaction's own writes from it. */
const ATOMICITY_ANOMALIES = ['missed', 'replaced', 'intermediate'] as const;

export const WEAK_MODELS = {
  'read-your-writes': {
    sessionOrderScope: 'no',
    visibilityRules: ['own writes'],
    forbids: ['missed'],
    guarantee: 'a session sees its own writes',
  },
  'monotonic-reads': {
    sessionOrderScope: 'no',
    visibilityRules: ['earlier reads'],
    forbids: ['non-monotonic read'],
    guarantee: 'a session never sees less than it has seen before',
  },
  'monotonic-writes': {
    sessionOrderScope: 'writes',
    visibilityRules: ['prefix'],
    guarantee: 'the writes of a session take effect in order',
  },
  'writes-follow-reads': {
    sessionOrderScope: 'no',
    writesFollowReads: true,
    visibilityRules: ['read dependencies'],
    guarantee: 'whoever sees a write also sees what its writer had read',
  },
  'monotonic-read-committed': {
    sessionOrderScope: 'all',
    visibilityRules: ['monotonic atomic view'],
    forbids: ATOMICITY_ANOMALIES,
    guarantee: 'a transaction reads only committed data, and never goes backwards',
  },
  'session-read-atomic': {
    sessionOrderScope: 'all',
    visibilityRules: ['own writes', 'atomic visibility'],
    forbids: ATOMICITY_ANOMALIES,
    guarantee: 'a transaction sees all of another, or nothing of it',
  },
  causal: {
    sessionOrderScope: 'all',
    visibilityRules: ['causal past'],
    forbids: ATOMICITY_ANOMALIES,
    guarantee: 'whoever sees a write also sees everything that could have caused it',
  },
} as const satisfies Record<string, WeakModelSpec>;

/** The name of a session guarantee or another weak model. */
export type WeakModel = keyof typeof WEAK_MODELS;

export const isWeak = (level: string): level is WeakModel => level in WEAK_MODELS;
