/** Part A: stores that lack a guarantee even when nothing fails. */

import { experimentScenario } from '../checks/experiment-scenario.ts';
import {
  CAUSAL_STORE,
  LEADER_STORE,
  SEQUENTIAL_STORE,
  SESSION_GUARANTEES,
  storeWithout,
} from '../checks/stores.ts';
import type { SessionGuarantee } from '../stores/protocol.ts';

const budget = { operationsMax: 8, faultsMax: 0, hasTransactions: false };

const storesWithout = (...claims: readonly SessionGuarantee[]) => ({
  weakStores: claims.map((claim) => ({ store: storeWithout(claim), claim })),
  control: CAUSAL_STORE,
});

/** The store under test keeps the other three, so any causal violation is due to this one. */
const storesWithoutOnly = (claim: SessionGuarantee) => ({
  ...storesWithout(claim),
  fallbackClaim: 'causal' as const,
});

export const guarantees = [
  {
    id: 'A1',
    title: 'a client misses its own write, but not on a causal store',
    points: 3,
    question: 'which nodes have a write when it is acknowledged, and when do the others get it?',
    experiment: 'readYourWrites',
    ...storesWithoutOnly('read-your-writes'),
  },
  {
    id: 'A2',
    title: 'a client sees a write and then misses it, but not on a causal store',
    points: 3,
    question: 'who reads twice, and does another guarantee make a node wait for that client?',
    experiment: 'monotonicReads',
    ...storesWithoutOnly('monotonic-reads'),
  },
  {
    id: 'A3',
    title: 'a second write shows without the first, but not on a causal store',
    points: 3,
    question: 'which one read shows both that a write is there and that another is not?',
    experiment: 'monotonicWrites',
    ...storesWithoutOnly('monotonic-writes'),
  },
  {
    id: 'A4',
    title: 'an answer shows without its question, but not on a causal store',
    points: 4,
    question: 'what in the history shows that the second writer knew of the first write?',
    experiment: 'writesFollowReads',
    ...storesWithoutOnly('writes-follow-reads'),
  },
  {
    id: 'A5',
    title: 'clients of a causal store disagree on an order; with one log they agree',
    points: 4,
    question: 'can you put all operations into one order, if you ignore the times?',
    experiment: 'sequential',
    weakStores: [{ store: CAUSAL_STORE, claim: 'sequential' } as const],
    control: SEQUENTIAL_STORE,
  },
  {
    id: 'A6',
    title: 'a sequential store serves a stale read; a linearizable one does not',
    points: 3,
    question: 'was the write over when the read began, and can the node that was asked be behind?',
    experiment: 'linearizable',
    weakStores: [{ store: SEQUENTIAL_STORE, claim: 'linearizable' } as const],
    control: LEADER_STORE,
  },
  {
    id: 'A7',
    title: 'one experiment singles out whichever session guarantee is missing',
    points: 5,
    question: 'which operation waits on this store, and what has reached the other nodes by then?',
    experiment: 'anySession',
    ...storesWithout(...SESSION_GUARANTEES),
  },
].map((definition) => experimentScenario({ ...definition, budget }));
