/**
 * Part D: anti-entropy. Any node that could hold a hint is down and nobody reads, so only comparing
 * replicas can repair them.
 */

import type { Cluster, NodeId, Scenario } from 'faultlab';
import { powerFailure } from '../../kit/faults.ts';
import { expectConverged } from '../checks/copies.ts';
import { randomScenario } from '../checks/nemesis.ts';
import { newKey, newKeys, preferenceListOf } from '../checks/placement.ts';
import { MEASUREMENT } from '../checks/seeds.ts';
import type { LeaderlessContract } from '../checks/types.ts';
import { BOOT_MS, scriptedScenario, workloadOf } from '../checks/workload.ts';
import { QUIET_BYTES_PER_SECOND, SETTLE_MS } from '../contract.ts';

const MANY_KEYS = 200;

/** Puts a value for each key on all its owners. */
function populate(cluster: Cluster<LeaderlessContract>, keys: readonly string[]): void {
  const workload = workloadOf(cluster);
  workload.expectSuccess(
    keys.map((key) => workload.beginPut(preferenceListOf(cluster, key)[0], key, 'all')),
  );
}

/**
 * Updates a key and crashes the coordinator, leaving `survivor` as the only live owner with the new
 * value.
 */
function updateAndCrashWriter(
  cluster: Cluster<LeaderlessContract>,
  key: string,
  [writer, survivor]: readonly [NodeId, NodeId, ...NodeId[]],
): void {
  cluster.partition([writer, survivor]);
  workloadOf(cluster).update(writer, key, 'quorum');
  cluster.crash(writer);
  cluster.heal();
}

function replaceDisk(cluster: Cluster<LeaderlessContract>, node: NodeId): void {
  workloadOf(cluster).wiped.add(node);
  cluster.wipe(node);
  cluster.restart(node);
  cluster.run(BOOT_MS);
}

export const antiEntropy: readonly Scenario<LeaderlessContract>[] = [
  {
    id: 'D1',
    title: 'an owner gets a put that it missed, though nobody reads it and its sender is gone',
    points: 3,
    nodes: 5,
    lookAt: 'who notices that two copies differ, and from what?',
    ...scriptedScenario((cluster, workload) => {
      const { key, owners } = newKey(cluster);
      workload.put(owners[0], key, 'all');
      cluster.run(3000);
      updateAndCrashWriter(cluster, key, owners);
      expectConverged(cluster);
    }),
  },
  {
    id: 'D2',
    title: 'an owner with an empty disk gets everything back, and its new puts are new',
    points: 3,
    nodes: 5,
    lookAt: 'what do the others remember about this node that it has forgotten itself?',
    ...scriptedScenario((cluster, workload) => {
      const { key, owners } = newKey(cluster);
      const [a] = owners;
      populate(cluster, newKeys(cluster, 12));
      workload.update(a, key, 'all');
      workload.update(a, key, 'all');
      cluster.run(2000);
      // After this, the other nodes must rebuild their state from disk, too.
      powerFailure(cluster);
      cluster.isolate(a);
      replaceDisk(cluster, a);
      workload.put(a, key, 'one');
      cluster.heal();
      expectConverged(cluster);
    }),
  },
  {
    id: 'D3',
    title: 'owners that agree send little, and still notice when one of them loses its disk',
    points: 3,
    nodes: 5,
    lookAt: 'do two owners with the same values compute the same hash, and over the same keys?',
    ...scriptedScenario((cluster, workload) => {
      const keys = newKeys(cluster, MANY_KEYS).map(
        (key) => `${key}/of/a/customer/with/a/long/name`,
      );
      // Each owner learns of these siblings in another order.
      const puts = keys.slice(0, 30).flatMap((key) =>
        preferenceListOf(cluster, key)
          .slice(1, 3)
          .map((node) => workload.beginPut(node, key, 'all')),
      );
      populate(cluster, keys);
      workload.expectSuccess(puts);
      cluster.run(SETTLE_MS);
      const before = cluster.count('bytes');
      cluster.run(10_000);
      const rate = Math.round((cluster.count('bytes') - before) / 10 / cluster.nodes.length);
      cluster.expect(rate <= QUIET_BYTES_PER_SECOND, {
        kind: 'contract',
        ruleId: 'chatty',
        rule: 'While no copies differ, a node sends at most 1000 bytes a second (contract, QUIET_BYTES_PER_SECOND)',
        evidence: `from 10 s to 20 s after the last put, with ${MANY_KEYS} keys, each node sent ${rate} bytes a second`,
      });
      cluster.reportMetric(`at rest, a node sends ${rate} bytes a second`);
      replaceDisk(cluster, cluster.ids.n1);
      expectConverged(cluster);
    }),
    seeds: MEASUREMENT,
  },
  {
    id: 'D4',
    title: 'one key that differs is found without listing the others',
    points: 3,
    nodes: 3,
    lookAt: 'the hashes over all keys differ: how can two nodes narrow down where?',
    ...scriptedScenario((cluster) => {
      const { key, owners } = newKey(cluster);
      populate(cluster, [key, ...newKeys(cluster, MANY_KEYS - 1)]);
      cluster.run(SETTLE_MS);
      const mentionedKeys = new Set<string>();
      const untilMs = cluster.nowMs + SETTLE_MS;
      cluster.filter(({ body }) => {
        // The gets that check the copies afterwards do not count.
        if (cluster.nowMs < untilMs)
          for (const name of JSON.stringify([body]).match(/cart\d{4}/g) ?? [])
            mentionedKeys.add(name);
        return undefined;
      });
      updateAndCrashWriter(cluster, key, owners);
      expectConverged(cluster);
      const evidence = `messages named ${mentionedKeys.size} of ${MANY_KEYS} keys to repair one`;
      cluster.expect(mentionedKeys.size <= MANY_KEYS / 4, {
        kind: 'contract',
        ruleId: 'lists-all',
        rule: 'To repair one key of 200, messages name at most 50 keys (handout, The contract)',
        evidence,
      });
      cluster.reportMetric(evidence);
    }),
    seeds: MEASUREMENT,
  },
  {
    id: 'D5',
    title: 'after crashes, cuts and loss all owners agree, whatever the levels were',
    points: 4,
    lookAt: 'when did these owners last compare this key, and what did each take from the other?',
    ...randomScenario({ levels: ['one', 'one', 'quorum'] }, expectConverged),
  },
];
