/** Part E: deletes. A tombstone must outlive every old copy, and then be garbage-collected. */

import type { Cluster, Scenario } from 'faultlab';
import { crashAll, restartAll } from '../../kit/faults.ts';
import { copiesOn, expectConverged, expectHandedOff, expectNotStored } from '../checks/copies.ts';
import { randomScenario } from '../checks/nemesis.ts';
import { newKey } from '../checks/placement.ts';
import { LONG_RUN } from '../checks/seeds.ts';
import type { LeaderlessContract } from '../checks/types.ts';
import { scriptedScenario, workloadOf } from '../checks/workload.ts';
import { AWAY_MS, FORGET_MS, SETTLE_MS } from '../contract.ts';

const POLL_EVERY_MS = 1000;

function expectPurged(cluster: Cluster<LeaderlessContract>, key: string): void {
  expectNotStored(
    cluster,
    cluster.nodes.filter((node) => cluster.isUp(node)),
    [key],
    {
      ruleId: 'not-forgotten',
      rule: '60 s after all owners have its delete, no node stores a key (contract, FORGET_MS)',
    },
  );
}

/**
 * Deletes a key and returns as soon as the owners have dropped its tombstone, so that any
 * longer-lived old copy will resurface.
 */
function deleteAndAwaitPurge(
  cluster: Cluster<LeaderlessContract>,
  { key, owners }: ReturnType<typeof newKey>,
): void {
  workloadOf(cluster).update(owners[0], key, 'all', { isDelete: true });
  cluster.note(`${key} is deleted`);
  const isStored = () => owners.some((owner) => cluster.invoke(owner, 'rowWith', [key]));
  for (let ms = 0; ms < FORGET_MS && isStored(); ms += POLL_EVERY_MS) cluster.run(POLL_EVERY_MS);
  expectPurged(cluster, key);
  cluster.note(`the owners have forgotten ${key}`);
}

export const deletes: readonly Scenario<LeaderlessContract>[] = [
  {
    id: 'E1',
    title: 'a delete removes what its client had seen, and nothing else',
    points: 2,
    nodes: 5,
    lookAt: 'in what does a delete differ from any other put?',
    ...scriptedScenario((cluster, workload) => {
      const { key, owners } = newKey(cluster);
      const [a, b, c] = owners;
      workload.put(a, key, 'all');
      const basedOn = workload.get(a, key, 'quorum');
      workload.put(b, key, 'all');
      workload.put(a, key, 'quorum', { basedOn, isDelete: true });
      cluster.partition([a, b]);
      workload.update(b, key, 'quorum', { isDelete: true });
      cluster.partition([a, c]);
      workload.get(c, key, 'quorum');
      workload.put(a, key, 'quorum');
      cluster.heal();
      workload.get(b, key, 'all');
    }),
  },
  {
    id: 'E2',
    title: 'an owner that missed a delete does not undo it, and in the end all forget the key',
    points: 3,
    nodes: 3,
    lookAt:
      'from when does each owner count the age of a tombstone, and who can still send it a copy?',
    ...scriptedScenario((cluster, workload) => {
      const { key, owners } = newKey(cluster);
      const [a, b, c] = owners;
      workload.put(a, key, 'all');
      // Let the value age, so that the tombstone's age differs from the value's.
      cluster.run(FORGET_MS);
      const backAtMs = cluster.nowMs + AWAY_MS;
      cluster.isolate(c);
      workload.update(a, key, 'quorum', { isDelete: true });
      cluster.note(`${key} is deleted`);
      crashAll(cluster, [a, b]);
      restartAll(cluster, [a, b]);
      cluster.run(backAtMs - cluster.nowMs);
      cluster.heal();
      expectConverged(cluster);
      cluster.run(FORGET_MS);
      expectPurged(cluster, key);
      workload.get(c, key, 'all');
    }),
    seeds: LONG_RUN,
  },
  {
    id: 'E3',
    title: 'a forgotten key can be used again, and an old context does not replace its new value',
    points: 2,
    nodes: 3,
    lookAt: 'the nodes have forgotten the names of the old puts: who has not?',
    ...scriptedScenario((cluster, workload) => {
      const { key, owners } = newKey(cluster);
      const [a, b] = owners;
      workload.put(a, key, 'all');
      const basedOn = workload.get(b, key, 'all');
      workload.update(a, key, 'all', { isDelete: true });
      cluster.note(`${key} is deleted, and a minute passes`);
      cluster.run(FORGET_MS);
      expectPurged(cluster, key);
      workload.put(a, key, 'all');
      workload.put(b, key, 'all', { basedOn });
      copiesOn(cluster, key, owners);
    }),
    seeds: LONG_RUN,
  },
  {
    id: 'E4',
    title: 'stand-ins hand off a delete, but no value that was deleted and forgotten meanwhile',
    points: 2,
    nodes: 5,
    lookAt: 'which hints are sent, and can one be older than a tombstone gets?',
    ...scriptedScenario((cluster, workload) => {
      const placement = newKey(cluster);
      const { key, owners, others } = placement;
      workload.put(owners[0], key, 'all');
      const basedOn = workload.get(owners[0], key, 'all');
      cluster.partition(owners, others);
      workload.put(others[0], key, 'sloppy', { basedOn, isDelete: true });
      crashAll(cluster, others);
      restartAll(cluster, others);
      cluster.heal();
      expectHandedOff(cluster);
      cluster.partition([owners[0], ...others]);
      workload.put(owners[0], key, 'sloppy');
      crashAll(cluster, others);
      cluster.heal();
      deleteAndAwaitPurge(cluster, placement);
      restartAll(cluster, others);
      cluster.run(SETTLE_MS);
      copiesOn(cluster, key, owners);
    }),
    seeds: LONG_RUN,
  },
  {
    id: 'E5',
    title: 'through crashes, cuts and loss no delete is undone, and none takes too much',
    points: 5,
    lookAt: 'does a copy without values travel on every path on which other copies do?',
    ...randomScenario(
      { levels: ['one', 'sloppy', 'sloppy', 'quorum'], hasDeletes: true },
      expectConverged,
    ),
  },
];
