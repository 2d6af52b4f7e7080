/**
 * Part C: stores with transactions. The control is one isolation level above the store under test.
 */

import { experimentScenario } from '../checks/experiment-scenario.ts';
import { TRANSACTIONAL_STORES } from '../checks/stores.ts';
import { ISOLATIONS, type Isolation } from '../contract.ts';

const budget = { operationsMax: 6, faultsMax: 0, hasTransactions: true };

function setupForLevel(claim: Isolation) {
  const level = ISOLATIONS.indexOf(claim);
  return {
    budget,
    weakStores: [{ store: TRANSACTIONAL_STORES[level]!, claim }],
    control: TRANSACTIONAL_STORES[level + 1]!,
  };
}

export const isolation = [
  {
    id: 'C1',
    title: 'a value is read that is never committed, but not at read committed',
    points: 3,
    question: 'if nothing is ever aborted, which value of a transaction is still never committed?',
    experiment: 'dirtyRead',
    ...setupForLevel('read-committed'),
  },
  {
    id: 'C2',
    title: 'a part of a transaction is seen, but not from a snapshot',
    points: 3,
    question: 'does the commit of the writer fall between two reads of one transaction?',
    experiment: 'fracturedRead',
    ...setupForLevel('read-atomic'),
  },
  {
    id: 'C3',
    title: 'an update is lost, unless the first to commit wins',
    points: 3,
    question: 'do two transactions read the same version of the key that they write?',
    experiment: 'lostUpdate',
    ...setupForLevel('no-lost-updates'),
  },
  {
    id: 'C4',
    title: 'two commits are seen in both orders, but not at snapshot isolation',
    points: 4,
    question: 'are there two snapshots of which each has a commit that the other lacks?',
    experiment: 'longFork',
    ...setupForLevel('snapshot-isolation'),
  },
  {
    id: 'C5',
    title: 'snapshot isolation allows write skew; a serializable store does not',
    points: 4,
    question: 'do both commit, and does each miss a write of the other?',
    experiment: 'writeSkew',
    ...setupForLevel('serializable'),
  },
  {
    id: 'C6',
    title: 'a serializable store reads from the past; a strict one does not',
    points: 3,
    question: 'which transactions does the leader never check, and was the writer done by then?',
    experiment: 'staleSnapshot',
    ...setupForLevel('strict-serializable'),
  },
].map(experimentScenario);
