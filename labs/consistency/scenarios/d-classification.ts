/**
 * Part D: unknown stores, in an order that the seed draws. Each list has sound stores and weak
 * ones.
 */

import type { Scenario } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { expectClassified } from '../checks/classification.ts';
import type { Procedure } from '../checks/procedures.ts';
import {
  areAllNodesUp,
  LAG_MAX_MS,
  LAG_MIN_MS,
  leaderFor,
  NODE_COUNTS,
} from '../checks/run-experiment.ts';
import { CLASSIFICATION_SEEDS } from '../checks/seeds.ts';
import {
  CAUSAL_STORE,
  FLAWED_STORES,
  LEADER_STORE,
  QUORUM_STORE,
  SEQUENTIAL_STORE,
  SESSION_GUARANTEES,
  SESSION_STORES,
  type Store,
  storeWithout,
  TRANSACTIONAL_STORES,
} from '../checks/stores.ts';
import type { ConsistencyContract } from '../checks/types.ts';

/**
 * Each lag is used for three seeds, so that each store meets it under all three leaders.
 * `undefined` stands for a random lag.
 */
const LAGS_MS = [LAG_MIN_MS, LAG_MAX_MS, undefined].flatMap((lagMs) => [lagMs, lagMs, lagMs]);

const classificationScenario = (
  procedure: Procedure,
  stores: readonly Store[],
): Pick<Scenario, 'nodes' | 'seeds' | 'run'> => ({
  nodes: NODE_COUNTS,
  seeds: CLASSIFICATION_SEEDS,
  run(cluster) {
    cluster.sometimes('all nodes are there', areAllNodesUp(cluster));
    if (!areAllNodesUp(cluster)) return;
    const lagMs = pickBySeed(cluster, LAGS_MS);
    for (const [i, store] of cluster.rng.shuffle([...stores.entries()]))
      expectClassified(cluster, procedure, { store, leader: leaderFor(cluster.seed + i), lagMs });
  },
});

export const classification: readonly Scenario<ConsistencyContract>[] = [
  {
    id: 'D1',
    title: 'six stores, from eventual to linearizable, get what they keep and no more',
    points: 6,
    question: 'which experiment tells this store from the next stronger one, and was it run?',
    ...classificationScenario('classify', [
      storeWithout(...SESSION_GUARANTEES),
      storeWithout(...SESSION_GUARANTEES.slice(1)),
      CAUSAL_STORE,
      SEQUENTIAL_STORE,
      QUORUM_STORE,
      LEADER_STORE,
    ]),
  },
  {
    id: 'D2',
    title: 'all sixteen sets of session guarantees are told apart',
    points: 6,
    question: 'does one session guarantee say anything about another?',
    ...classificationScenario('classify', SESSION_STORES),
  },
  {
    id: 'D3',
    title: 'seven stores with transactions get what they keep and no more',
    points: 6,
    question: 'does the experiment for this level also work on a store that is weaker still?',
    ...classificationScenario('classifyIsolation', TRANSACTIONAL_STORES),
  },
  {
    id: 'D4',
    title: 'an audit convicts each store with a flaw, and passes the sound ones',
    points: 7,
    question: 'in which state does one stage of an experiment leave the store for the next?',
    ...classificationScenario('audit', [
      ...Object.values(FLAWED_STORES),
      QUORUM_STORE,
      LEADER_STORE,
    ]),
  },
];
