/** Part E: unique names that several leaders hand out without coordination. */

import { definePlan, randomName, type Scenario } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { allNameHistories } from '../checks/histories.ts';
import { randomNameRuns } from '../checks/random-runs.ts';
import { SCRIPTED_SEEDS } from '../checks/seeds.ts';
import { actions, stateChecker } from '../checks/states.ts';
import { drainDelayedMessages } from '../checks/steps.ts';
import type { CrdtContract } from '../checks/types.ts';

/** Accounts that tie in an order that ignores case. */
const CASE_VARIANTS = ['ann', 'Ann', 'ANN'];
/** Accounts that differ, but that `localeCompare` calls equal. */
const UNICODE_VARIANTS = ['d\u00e9d\u00e9', 'de\u0301d\u00e9', 'de\u0301de\u0301'];

export const names: readonly Scenario<CrdtContract>[] = [
  {
    id: 'E1',
    title: 'leaders that hear of each other give each name once',
    points: 1,
    nodes: { l: 2 },
    seeds: SCRIPTED_SEEDS,
    hint: 'which names does a leader know that it has not given out itself?',
    run(cluster) {
      const { l1, l2 } = cluster.ids;
      const checker = stateChecker(cluster);
      const [name = '', first = '', second = ''] = ['name', 'one', 'two'].map((each) =>
        randomName(cluster, each),
      );
      checker.operateAndWait(l1, 'names', 'claim', name, first);
      checker.sync('names', l1, l2);
      checker.operateAndWait(l2, 'names', 'claim', name, second);
      checker.operateAndWait(l2, 'names', 'claim', randomName(cluster, 'other'), second);
      checker.syncAll('names');
    },
  },
  {
    id: 'E2',
    title: 'of two accounts with one name, one keeps it, and the other one is told',
    points: 3,
    nodes: { l: 3 },
    seeds: { test: 4, grade: 20 },
    hint: 'which facts do all leaders have when they decide, and who knows the one that loses?',
    run(cluster) {
      const { l1, l2, l3 } = cluster.ids;
      const checker = stateChecker(cluster);
      const name = randomName(cluster, 'name');
      const accounts = pickBySeed(cluster, [[], CASE_VARIANTS, [], UNICODE_VARIANTS]);
      for (const [i, leader] of cluster.rng.shuffle([l1, l2, l3]).entries()) {
        const account = accounts[i] ?? randomName(cluster, `account${i}`);
        checker.operateAndWait(leader, 'names', 'claim', name, account);
        cluster.run(10);
      }
      checker.sync('names', l1, l2);
      checker.sync('names', l3, l1);
      checker.syncAll('names');
      checker.syncAll('names');
    },
  },
  {
    id: 'E3',
    title: 'with old, late and repeated states, each loss is told once, and nobody else is told',
    points: 2,
    nodes: { l: 3 },
    seeds: { test: 4, grade: 60 },
    hint: 'what does a leader conclude from a state that is older than what it knows?',
    ...definePlan(actions, (rng, { l1, l2, l3 }) => {
      let atMs = 1;
      const steps = Array.from({ length: 40 }, (_, i) => {
        atMs += rng.pick([0, 1, 5, 20]);
        const [node = '', to = ''] = rng.shuffle([l1, l2, l3]);
        if (rng.chance(0.5)) return { atMs, do: 'send', type: 'names', from: node, to } as const;
        const args = [`name${rng.int(1, 5)}`, `account${i}`];
        return { atMs, do: 'operate', node, type: 'names', method: 'claim', args } as const;
      });
      const profile = { duplicateChance: 0.3, tailChance: 0.3, tailMs: 200 };
      return [{ atMs: 0, do: 'network', profile }, ...steps];
    }),
    run(cluster) {
      drainDelayedMessages(cluster);
      stateChecker(cluster).syncAll('names');
    },
  },
  {
    id: 'E4',
    title: 'every short history of one name and four leaders ends as it must',
    points: 1,
    nodes: { l: 4 },
    hint: 'which of the claims does this leader know, and from whom has it heard of them?',
    ...allNameHistories,
  },
  {
    id: 'E5',
    title: 'an account may have many names, and claims may have the same time',
    points: 1,
    seeds: { test: 45, grade: 90 },
    hint: 'by what does your code tell two claims apart, and two losses?',
    ...randomNameRuns,
  },
];
