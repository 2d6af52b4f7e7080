/**
 * Part B: stores with one flaw, which a fault brings out. The control is the same store without it.
 */

import { experimentScenario } from '../checks/experiment-scenario.ts';
import { FLAWED, leader, quorum } from '../checks/stores.ts';
import type { Claim } from '../checks/verdict.ts';

const budget = { operationsMax: 24, faultsMax: 10, hasTransactions: false };

function flaw(experiment: keyof typeof FLAWED, claim: Claim) {
  const store = FLAWED[experiment];
  return {
    experiment,
    budget,
    suspects: [{ store, claim }],
    control: store.design.kind === 'quorum' ? quorum : leader,
  };
}

export const faults = [
  {
    id: 'B1',
    title: 'a sloppy quorum serves a stale read; a strict one does not',
    points: 4,
    lookAt: 'does a node have to answer while it reaches no other?',
    ...flaw('sloppyQuorum', 'linearizable'),
  },
  {
    id: 'B2',
    title: 'stamps from wall clocks lose a write; stamps that count do not',
    points: 4,
    lookAt: 'which of two writes is the later, and which has the higher stamp?',
    ...flaw('wallClock', 'no-lost-writes'),
  },
  {
    id: 'B3',
    title: 'an fsync after the answer loses a write; one before it does not',
    points: 4,
    lookAt: 'was the write acknowledged, and which memory or disk still has it after the fault?',
    ...flaw('lateFsync', 'no-lost-writes'),
  },
  {
    id: 'B4',
    title: 'a deposed leader serves a stale read, unless it asks a majority',
    points: 4,
    lookAt: 'who led, what made another node take over, and was its write over before the read?',
    ...flaw('localReads', 'linearizable'),
  },
  {
    id: 'B5',
    title: 'a failover loses a write, unless it was copied before the answer',
    points: 4,
    lookAt: 'does another node take over without the write, and would the last read miss it?',
    ...flaw('earlyAck', 'no-lost-writes'),
  },
  {
    id: 'B6',
    title: 'a half-done write comes and goes, unless reads write back',
    points: 5,
    lookAt: 'does the write end on exactly one node, and which majority does each read ask?',
    ...flaw('noWriteBack', 'linearizable'),
  },
  {
    id: 'B7',
    title: 'a write that is tried again happens twice, unless it is recognised',
    points: 5,
    lookAt:
      'what in the history shows that the write took effect both before another and after it?',
    ...flaw('blindRetry', 'linearizable'),
  },
].map(experimentScenario);
