/** Part D: anti-entropy. Whoever could have kept a hint is gone, and nobody reads, so only comparing helps. */
import type { Cluster, NodeId, Scenario } from 'faultlab';
import { powerFailure } from '../../kit/faults.ts';
import { BOOT_MS, clientsIn, script } from '../clients.ts';
import { QUIET_BYTES_PER_SECOND, SETTLE_MS } from '../contract.ts';
import { expectConverged } from '../copies.ts';
import { newKey, newKeys, placesOf } from '../placement.ts';
import { storm } from '../plans.ts';

const MANY_KEYS = 200;
const FEW_SEEDS = { test: 1, grade: 4 };

/** Each key gets a value on all its owners. */
function fill(cluster: Cluster, keys: readonly string[]): void {
  const clients = clientsIn(cluster);
  clients.succeed(keys.map((key) => clients.beginPut(placesOf(cluster, key)[0], key, 'all')));
}

/** Of the owners that remain, only `witness` has the new value. */
function updateAndVanish(
  cluster: Cluster,
  key: string,
  [writer, witness]: readonly [NodeId, NodeId, ...NodeId[]],
): void {
  cluster.partition([writer, witness]);
  clientsIn(cluster).update(writer, key, 'quorum');
  cluster.crash(writer);
  cluster.heal();
}

function replaceDisk(cluster: Cluster, node: NodeId): void {
  clientsIn(cluster).wiped.add(node);
  cluster.wipe(node);
  cluster.restart(node);
  cluster.run(BOOT_MS);
}

export const entropy: readonly Scenario[] = [
  {
    id: 'D1',
    title: 'an owner gets a put that it missed, though nobody reads it and its sender is gone',
    points: 3,
    nodes: 5,
    lookAt: 'who notices that two copies differ, and from what?',
    ...script((cluster, clients) => {
      const { key, owners } = newKey(cluster);
      clients.put(owners[0], key, 'all');
      cluster.run(3000);
      updateAndVanish(cluster, key, owners);
      expectConverged(cluster);
    }),
  },
  {
    id: 'D2',
    title: 'an owner with an empty disk gets everything back, and its new puts are new',
    points: 3,
    nodes: 5,
    lookAt: 'what do the others remember about this node that it has forgotten itself?',
    ...script((cluster, clients) => {
      const { key, owners } = newKey(cluster);
      const [a] = owners;
      fill(cluster, newKeys(cluster, 12));
      clients.update(a, key, 'all');
      clients.update(a, key, 'all');
      cluster.run(2000);
      // What the others know of their own keys has to come from their disks, too.
      powerFailure(cluster);
      cluster.isolate(a);
      replaceDisk(cluster, a);
      clients.put(a, key, 'one');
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
    ...script((cluster, clients) => {
      const keys = newKeys(cluster, MANY_KEYS).map(
        (key) => `${key}/of/a/customer/with/a/long/name`,
      );
      // Each owner learns of these siblings in another order.
      const puts = keys.slice(0, 30).flatMap((key) =>
        placesOf(cluster, key)
          .slice(1, 3)
          .map((node) => clients.beginPut(node, key, 'all')),
      );
      fill(cluster, keys);
      clients.succeed(puts);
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
    seeds: FEW_SEEDS,
  },
  {
    id: 'D4',
    title: 'one key that differs is found without listing the others',
    points: 3,
    nodes: 3,
    lookAt: 'the hashes over all keys differ: how can two nodes narrow down where?',
    ...script((cluster) => {
      const { key, owners } = newKey(cluster);
      fill(cluster, [key, ...newKeys(cluster, MANY_KEYS - 1)]);
      cluster.run(SETTLE_MS);
      const named = new Set<string>();
      const untilMs = cluster.nowMs + SETTLE_MS;
      cluster.filter(({ body }) => {
        // The gets that look at the copies afterwards may send what they like.
        if (cluster.nowMs < untilMs)
          for (const one of JSON.stringify([body]).match(/cart\d{4}/g) ?? []) named.add(one);
        return undefined;
      });
      updateAndVanish(cluster, key, owners);
      expectConverged(cluster);
      const evidence = `messages named ${named.size} of ${MANY_KEYS} keys to repair one`;
      cluster.expect(named.size <= MANY_KEYS / 4, {
        kind: 'contract',
        ruleId: 'lists-all',
        rule: 'To repair one key of 200, messages name at most 50 keys (handout, The contract)',
        evidence,
      });
      cluster.reportMetric(evidence);
    }),
    seeds: FEW_SEEDS,
  },
  {
    id: 'D5',
    title: 'after crashes, cuts and loss all owners agree, whatever the levels were',
    points: 4,
    lookAt: 'when did these owners last compare this key, and what did each take from the other?',
    ...storm({ levels: ['one', 'one', 'quorum'] }, expectConverged),
  },
];
