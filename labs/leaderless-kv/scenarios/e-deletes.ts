/** Part E: deletes. A tombstone must reach every owner, and outlive every old copy. */

import type { NodeId, Scenario } from 'faultlab';
import { crashAll, restartAll } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import {
  copiesOn,
  expectConverged,
  expectHandedOff,
  expectRepaired,
  expectReplicated,
} from '../checks/copies.ts';
import { randomScenario } from '../checks/nemesis.ts';
import { OUTAGE_KINDS, runOutage } from '../checks/outages.ts';
import { writeAsPair } from '../checks/pairs.ts';
import { newKey, newKeys, newKeysOf } from '../checks/placement.ts';
import { LONG_RUN, SWARM } from '../checks/seeds.ts';
import { swarmFor } from '../checks/swarm.ts';
import { expectNotStored, FORGOTTEN, pollUntil, stores } from '../checks/tables.ts';
import type { LeaderlessCluster, LeaderlessContract } from '../checks/types.ts';
import { BOOT_MS, scriptedScenario } from '../checks/workload.ts';
import { ANSWER_MS, OUTAGE_MS, PROPAGATION_MS, SETTLE_MS, TOMBSTONE_GC_MS } from '../contract.ts';
import { garbageCollection } from './e-garbage-collection.ts';

const DELETE = { isDelete: true };

/** Returns as soon as the tombstones of these keys are gone, when old hints are still young. */
function awaitTombstoneCollection(
  cluster: LeaderlessCluster,
  owners: readonly NodeId[],
  keys: readonly string[],
): void {
  const isStored = () => owners.some((node) => keys.some((key) => stores(cluster, node, key)));
  // The removal of an encoded row cannot be observed.
  if (isStored())
    pollUntil(cluster, () => !isStored(), { everyMs: 250, withinMs: TOMBSTONE_GC_MS });
  else cluster.run(TOMBSTONE_GC_MS);
  expectNotStored(cluster, owners, keys, FORGOTTEN);
  cluster.note(`the owners have forgotten ${keys.join(', ')}`);
}

export const deletes: readonly Scenario<LeaderlessContract>[] = [
  {
    id: 'E1',
    title: 'a delete removes what its client had seen, and nothing else',
    points: 1,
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
      workload.update(b, key, 'quorum', DELETE);
      cluster.partition([a, c]);
      workload.get(c, key, 'quorum');
      workload.put(a, key, 'quorum');
      cluster.heal();
      cluster.note('a delete with an empty context follows');
      workload.put(b, key, 'all', DELETE);
      workload.get(b, key, 'all');
      // This delete reaches two owners before its value does, and before they know the key.
      const [unknown = key] = newKeysOf(cluster, owners, 1);
      cluster.partition([b, c]);
      workload.put(a, unknown, 'one');
      workload.put(b, unknown, 'quorum', { basedOn: workload.get(a, unknown, 'one'), ...DELETE });
      cluster.partition([a, c]);
      workload.get(a, unknown, 'quorum');
    }),
  },
  {
    id: 'E2',
    title: 'an owner that missed a delete does not undo it, and in the end all forget the key',
    points: 2,
    nodes: 3,
    lookAt:
      'from when does each owner count the age of a tombstone, and who can still send it a copy?',
    ...scriptedScenario((cluster, workload) => {
      const [a, b, c] = newKey(cluster).owners;
      const rounds = OUTAGE_KINDS.map((how) => ({ how, keys: newKeys(cluster, 2) }));
      const allKeys = rounds.flatMap(({ keys }) => keys);
      workload.populate(allKeys);
      // Let the values age, so that the age of a tombstone differs from that of its value.
      cluster.run(TOMBSTONE_GC_MS + cluster.draw.int(0, SETTLE_MS));
      for (const { how, keys } of rounds) {
        const [missed = '', deletedInMinority = ''] = keys;
        runOutage(cluster, { how, nodes: [c] }, () => {
          workload.update(a, missed, 'quorum', DELETE);
          cluster.note(`${missed} is deleted`);
          if (how !== 'cut') return;
          workload.update(c, deletedInMinority, 'one', DELETE);
          crashAll(cluster, [a, b]);
          restartAll(cluster, [a, b]);
        });
        expectConverged(cluster);
      }
      cluster.run(TOMBSTONE_GC_MS);
      const deleted = allKeys.filter((key) => workload.get(c, key, 'one').values.length === 0);
      expectNotStored(cluster, cluster.nodes, deleted, FORGOTTEN);
      for (const key of allKeys) workload.get(c, key, 'all');
    }),
  },
  {
    id: 'E3',
    title: 'a forgotten key can be used again, and an old context does not replace its new value',
    points: 1,
    nodes: 3,
    lookAt: 'the nodes have forgotten the names of the old puts: who has not?',
    ...scriptedScenario((cluster, workload) => {
      const { key, owners } = newKey(cluster);
      const [a, b, c] = owners;
      const [other = ''] = newKeys(cluster, 1);
      const oldGets = [key, other].map((each) => {
        workload.put(a, each, 'all');
        const basedOn = workload.get(b, each, 'all');
        workload.update(a, each, 'all', DELETE);
        return basedOn;
      });
      cluster.note(`${key} and ${other} are deleted, and a minute passes`);
      cluster.run(TOMBSTONE_GC_MS);
      expectNotStored(cluster, owners, [key, other], FORGOTTEN);
      workload.put(a, key, 'all');
      workload.put(b, key, 'all', { basedOn: oldGets[0] });
      copiesOn(cluster, key, owners);
      // Here the old context comes first, so the new dot meets it in a stored clock.
      cluster.partition([b, c]);
      workload.put(b, other, 'quorum', { basedOn: oldGets[1], ...DELETE });
      workload.put(a, other, 'one');
      cluster.heal();
      workload.get(c, other, 'all');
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
      const { key, owners, others } = newKey(cluster);
      const [a, b] = owners;
      const [d] = others;
      workload.put(a, key, 'all');
      const basedOn = workload.get(a, key, 'all');
      cluster.partition(owners, others);
      workload.put(d, key, 'sloppy', { basedOn, isDelete: true });
      crashAll(cluster, others);
      restartAll(cluster, others);
      cluster.heal();
      expectHandedOff(cluster);

      // A get gives the stand-ins their last chance to copy a value that was deleted long before.
      const [stale = key] = newKeysOf(cluster, owners, 1);
      workload.put(a, stale, 'all');
      const endMs = cluster.nowMs + OUTAGE_MS;
      cluster.partition([a, ...others], without(owners, a));
      workload.update(b, stale, 'quorum', DELETE);
      cluster.run(endMs - ANSWER_MS - PROPAGATION_MS - cluster.nowMs);
      workload.expectSuccess([a, d].map((node) => workload.beginGet(node, stale, 'sloppy')));
      cluster.run(PROPAGATION_MS);
      crashAll(cluster, others);
      cluster.heal();
      expectConverged(cluster);
      awaitTombstoneCollection(cluster, owners, [stale]);
      restartAll(cluster, others);
      expectConverged(cluster);

      const [viaFallback = key, reused = key] = newKeysOf(cluster, owners, 2);
      const keys = [...new Set([key, viaFallback, reused])];
      cluster.partition([a, ...others]);
      workload.expectSuccess(
        keys.map((each) => workload.beginPut(each === key ? a : d, each, 'sloppy')),
      );
      cluster.run(PROPAGATION_MS);
      const onOwner = keys.filter((each) => workload.get(a, each, 'one').values.length > 0);
      crashAll(cluster, others);
      cluster.heal();
      for (const each of onOwner) workload.update(a, each, 'all', DELETE);
      cluster.note(`${onOwner.join(', ')}: deleted`);
      awaitTombstoneCollection(cluster, owners, onOwner);
      restartAll(cluster, others);
      cluster.run(BOOT_MS);
      cluster.note(`${d} is called for ${reused} at once`);
      workload.areOwnersReachable = true;
      workload.get(d, reused, 'sloppy');
      workload.put(d, reused, 'sloppy');
      cluster.run(SETTLE_MS);
      for (const each of keys) copiesOn(cluster, each, owners);
      cluster.run(TOMBSTONE_GC_MS);
      const untouched = onOwner.filter((each) => each !== reused);
      expectNotStored(cluster, cluster.nodes, untouched, FORGOTTEN);
    }),
  },
  {
    id: 'E5',
    title: 'through crashes, cuts and loss no delete is undone, and none takes too much',
    points: 1,
    lookAt: 'does a copy without values travel on every path on which other copies do?',
    ...randomScenario(
      { levels: ['one', 'sloppy', 'sloppy', 'quorum'], hasDeletes: true },
      expectConverged,
    ),
  },
  {
    id: 'E6',
    title: 'a delete is replicated, repaired and kept by stand-ins like any other put',
    points: 1,
    nodes: 5,
    lookAt: 'where is a copy without values taken for no copy at all?',
    ...scriptedScenario((cluster, workload) => {
      const { key, owners, others } = newKey(cluster);
      const [a, b, c] = owners;
      for (const level of ['one', 'quorum', 'all', 'sloppy'] as const) {
        workload.put(b, key, 'all');
        workload.update(level === 'sloppy' ? others[0] : a, key, level, DELETE);
        expectReplicated(cluster, key);
      }
      for (const deleter of [a, b, c, b, a]) {
        workload.put(a, key, 'all');
        const answering = deleter === c ? owners : [a, b];
        const before = copiesOn(cluster, key, answering);
        cluster.partition();
        workload.update(deleter, key, 'one', DELETE);
        cluster.run(1000);
        cluster.partition(answering);
        const get = workload.get(a, key, deleter === c ? 'all' : 'quorum');
        expectRepaired(cluster, get, { answering, before });
        cluster.heal();
      }
      writeAsPair(cluster, { endsWithDelete: true });
    }),
    seeds: LONG_RUN,
  },
  ...garbageCollection,
  {
    id: 'E10',
    title: 'under any mix of faults, the whole store keeps all its promises',
    points: 2,
    lookAt: 'where was a copy of this key when the faults ended, and what became of each?',
    seeds: SWARM,
    ...swarmFor({ hasHandoff: true, hasAntiEntropy: true, hasDeletes: true }),
  },
];
