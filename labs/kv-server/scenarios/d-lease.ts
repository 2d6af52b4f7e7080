/** Part D: holders stop, crash, and come back. A lease ends, and a fence keeps late writers out. */

import { driverOf, randomName, type Scenario } from 'faultlab';
import { leaseWorkload } from '../checks/lease-workload.ts';
import { LONG_WAIT_MS } from '../checks/limits.ts';
import type { KvServerContract } from '../checks/types.ts';

/** Offsets from the first token. The tokens sort differently as strings or as 32-bit integers. */
const TOKEN_OFFSETS = [0, 0, 2, 1, 1, 2, 8, 10, 8, 100, 20, 2 ** 31, 100, 2 ** 32 + 5, 2 ** 32 + 4];

export const leaseScenarios: readonly Scenario<KvServerContract>[] = [
  {
    id: 'D1',
    title: 'holders take turns, and each token is higher than the one before',
    points: 4,
    nodes: { n: 1, s: 1, c: 3 },
    hint: 'what grows with each holder, and is known to all?',
    run(cluster) {
      const lease = leaseWorkload(cluster);
      for (const client of [...cluster.clients, ...cluster.clients, ...cluster.clients]) {
        lease.acquireAndWait(client);
        lease.expectWrite(client, 60);
        lease.release(client);
        cluster.run(60);
      }
    },
  },
  {
    id: 'D2',
    title: 'the lease of a crashed holder ends, and another client gets the lock',
    points: 4,
    nodes: { n: 1, s: 1, c: 2 },
    hint: 'how does a waiting client notice that the holder is silent?',
    run(cluster) {
      const { c1, c2 } = cluster.ids;
      const lease = leaseWorkload(cluster);
      lease.acquireAndWait(c1);
      lease.acquire(c2);
      cluster.run(100);
      cluster.crash(c1);
      lease.awaitHolder([c2]);
      lease.expectWrite(c2);
      // c1 comes back, and remembers nothing.
      cluster.restart(c1);
      lease.release(c2);
      lease.acquireAndWait(c1);
      // Now c1 restarts before its lease expires, so it finds its own name under the key, written
      // by its previous incarnation.
      cluster.crash(c1);
      cluster.restart(c1);
      lease.acquireAndWait(c1);
    },
  },
  {
    id: 'D3',
    title: 'a holder that renews in time keeps the lock, whatever the wall clocks say',
    points: 4,
    nodes: { n: 1, s: 1, c: 3 },
    hint: 'which clock says that a lease is over, and whose?',
    run(cluster) {
      const { c1, c2, c3 } = cluster.ids;
      const lease = leaseWorkload(cluster);
      lease.acquireAndWait(c1);
      lease.keepRenewing(c1);
      lease.acquire(c2);
      lease.acquire(c3);
      // The first round has no clock jump, so a failure there is not blamed on a clock.
      for (const ms of [0, 120_000, -3_600_000, 5000, -700, 60_000]) {
        if (ms !== 0) {
          cluster.jumpClock(c2, ms);
          cluster.jumpClock(c1, -ms);
        }
        cluster.run(800);
        lease.expectWrite(c1);
      }
    },
  },
  {
    id: 'D4',
    title: 'a holder that was paused beyond its lease does no damage when it continues',
    points: 5,
    nodes: { n: 1, s: 1, c: 2 },
    hint: 'who is able to notice that this writer is late?',
    run(cluster) {
      const { c1, c2 } = cluster.ids;
      const lease = leaseWorkload(cluster);
      lease.acquireAndWait(c1);
      lease.write(c1);
      cluster.run(100);
      cluster.pause(c1);
      lease.acquireAndWait(c2);
      lease.expectWrite(c2);
      cluster.resume(c1);
      lease.write(c1); // c1 still believes that it holds the lease; `fence` judges the reply
      cluster.run(200);
      // On even seeds the client must retry, and the reply to a retry is less conclusive.
      if (cluster.seed % 2 === 0) cluster.drop({ reply: 'put', to: c1 }, { times: 1 });
      lease.expectRenewal(c1, false);
      lease.expectWrite(c2, 200);
      // A lease that was lost or released cannot be regained by renewing it.
      lease.expectRenewal(c1, false);
      lease.release(c2);
      cluster.run(200);
      lease.expectRenewal(c2, false);
      lease.awaitIdle();
    },
  },
  {
    id: 'D5',
    title: 'a holder whose lease is over cannot release the lease of the next',
    points: 2,
    nodes: { n: 1, s: 1, c: 2 },
    hint: 'which version does a release name, and whose lease can that be?',
    run(cluster) {
      const { c1, c2 } = cluster.ids;
      const lease = leaseWorkload(cluster);
      lease.acquireAndWait(c1);
      lease.acquireAndWait(c2);
      cluster.note(`${c1} has been silent for too long, and releases what it no longer has`);
      lease.release(c1);
      lease.awaitIdle([c1]);
      lease.expectRenewal(c2, true);
    },
  },
  {
    id: 'D9',
    title: 'the storage judges a write by its token alone, however late it comes',
    points: 2,
    nodes: { n: 1, s: 1, c: 2 },
    hint: 'which two numbers does the storage compare?',
    run(cluster) {
      const { c1 } = cluster.ids;
      const lease = leaseWorkload(cluster);
      const grant = lease.acquire(c1);
      lease.awaitHolder([c1]);
      lease.expectWrite(c1);
      const value = randomName(cluster, 'value');
      // In the second round all writes are sent at once, and arrive in any order.
      for (const { base, gapMs } of [
        { base: 0, gapMs: 50 },
        { base: 2 ** 33, gapMs: 0 },
      ]) {
        for (const offset of TOKEN_OFFSETS) {
          const token = (grant.result ?? 0) + base + offset;
          const text = cluster.rng.pick([value, value, '']);
          const writer = cluster.rng.pick(cluster.clients);
          driverOf(cluster).start(writer, (client) => lease.send(client, token, text));
          cluster.run(gapMs);
        }
        cluster.run(LONG_WAIT_MS);
        lease.write(c1);
        cluster.run(100);
      }
      lease.awaitIdle();
    },
  },
];
