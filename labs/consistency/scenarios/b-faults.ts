/**
 * Part B: stores with one flaw, which a fault brings out. The control is the same store without it.
 */

import { experimentScenario } from '../checks/experiment-scenario.ts';
import { FLAWED_STORES, LEADER_STORE, QUORUM_STORE } from '../checks/stores.ts';
import type { Claim } from '../checks/verdict.ts';

const budget = { operationsMax: 24, faultsMax: 10, hasTransactions: false };

function setupForFlaw(experiment: keyof typeof FLAWED_STORES, claim: Claim) {
  const store = FLAWED_STORES[experiment];
  return {
    experiment,
    budget,
    weakStores: [{ store, claim }],
    control: store.config.kind === 'quorum' ? QUORUM_STORE : LEADER_STORE,
  };
}

export const faults = [
  {
    id: 'B1',
    title: 'a sloppy quorum serves a stale read; a strict one does not',
    points: 4,
    question: 'does a node have to answer while it reaches no other?',
    ...setupForFlaw('sloppyQuorum', 'linearizable'),
  },
  {
    id: 'B2',
    title: 'stamps from wall clocks lose a write; stamps that count do not',
    points: 4,
    question: 'which of two writes is the later, and which has the higher stamp?',
    ...setupForFlaw('wallClock', 'no-lost-writes'),
  },
  {
    id: 'B3',
    title: 'an fsync after the answer loses a write; one before it does not',
    points: 4,
    question: 'was the write acknowledged, and which memory or disk still has it after the fault?',
    ...setupForFlaw('lateFsync', 'no-lost-writes'),
  },
  {
    id: 'B4',
    title: 'a deposed leader serves a stale read, unless it asks a majority',
    points: 4,
    question: 'who led, what made another node take over, and was its write over before the read?',
    ...setupForFlaw('localReads', 'linearizable'),
  },
  {
    id: 'B5',
    title: 'a failover loses a write, unless it was copied before the answer',
    points: 4,
    question: 'does another node take over without the write, and would the last read miss it?',
    ...setupForFlaw('earlyAck', 'no-lost-writes'),
  },
  {
    id: 'B6',
    title: 'a half-done write comes and goes, unless reads write back',
    points: 5,
    question: 'does the write end on exactly one node, and which majority does each read ask?',
    ...setupForFlaw('noWriteBack', 'linearizable'),
  },
  {
    id: 'B7',
    title: 'a write that is tried again happens twice, unless it is recognised',
    points: 5,
    question:
      'what in the history shows that the write took effect both before another and after it?',
    ...setupForFlaw('blindRetry', 'linearizable'),
  },
].map(experimentScenario);
