/** Part D: holders stop, crash, and come back. A lease ends, and a fence keeps late writers out. */

import { type Actions, type Cluster, definePlan, type Scenario } from 'faultlab';
import { leaseWorkload } from '../checks/lease-workload.ts';
import { RANDOM_SEEDS, SCRIPTED_SEEDS } from '../checks/seeds.ts';
import type { KvServerContract } from '../checks/types.ts';

const faults = {
  crashHolder: (cluster) => suspendHolder(cluster, 'crash'),
  pauseHolder: (cluster) => suspendHolder(cluster, 'pause'),
  jumpClientClock(cluster) {
    const client = cluster.rng.pick(cluster.clients);
    cluster.jumpClock(client, cluster.rng.int(-100_000, 100_000));
  },
} satisfies Actions;

const FAULTS = ['crashHolder', 'pauseHolder', 'jumpClientClock'] as const;

export const leaseScenarios: readonly Scenario<KvServerContract>[] = [
  {
    id: 'D1',
    title: 'holders take turns, and each token is higher than the one before',
    points: 4,
    nodes: { n: 1, s: 1, c: 3 },
    seeds: SCRIPTED_SEEDS,
    hint: 'what grows with each holder, and is known to all?',
    run(cluster) {
      const workload = leaseWorkload(cluster);
      for (let round = 0; round < 9; round++) {
        const client = cluster.clients[round % 3] ?? '';
        workload.acquire(client);
        workload.expectHolder(client);
        workload.write(client);
        cluster.run(60);
        workload.expectWritten(client);
        workload.release(client);
        cluster.run(60);
      }
    },
  },
  {
    id: 'D2',
    title: 'the lease of a crashed holder ends, and another client gets the lock',
    points: 4,
    nodes: { n: 1, s: 1, c: 2 },
    seeds: SCRIPTED_SEEDS,
    hint: 'how does a waiting client notice that the holder is silent?',
    run(cluster) {
      const { c1, c2 } = cluster.ids;
      const workload = leaseWorkload(cluster);
      workload.acquire(c1);
      workload.expectHolder(c1);
      workload.acquire(c2);
      cluster.run(100);
      cluster.crash(c1);
      workload.expectHolder(c2);
      workload.write(c2);
      cluster.run(100);
      workload.expectWritten(c2);
      // c1 comes back, and remembers nothing.
      cluster.restart(c1);
      workload.release(c2);
      workload.acquire(c1);
      workload.expectHolder(c1);
      // Now c1 restarts before its lease expires, so it finds its own name under the key, written
      // by its previous incarnation.
      cluster.crash(c1);
      cluster.restart(c1);
      workload.acquire(c1);
      workload.expectHolder(c1);
    },
  },
  {
    id: 'D3',
    title: 'a holder that renews in time keeps the lock, whatever the wall clocks say',
    points: 4,
    nodes: { n: 1, s: 1, c: 3 },
    seeds: SCRIPTED_SEEDS,
    hint: 'which clock says that a lease is over, and whose?',
    run(cluster) {
      const { c1, c2, c3 } = cluster.ids;
      const workload = leaseWorkload(cluster);
      workload.acquire(c1);
      workload.expectHolder(c1);
      workload.renewEvery(c1, workload.leaseMs / 4);
      workload.acquire(c2);
      workload.acquire(c3);
      // The first round has no clock jump, so a failure there is not blamed on a clock.
      for (const ms of [0, 120_000, -3_600_000, 5000, -700, 60_000]) {
        if (ms !== 0) {
          cluster.jumpClock(c2, ms);
          cluster.jumpClock(c1, -ms);
        }
        cluster.run(800);
        workload.write(c1);
        cluster.run(100);
        workload.expectWritten(c1);
      }
    },
  },
  {
    id: 'D4',
    title: 'a holder that was paused beyond its lease does no damage when it continues',
    points: 5,
    nodes: { n: 1, s: 1, c: 2 },
    seeds: SCRIPTED_SEEDS,
    hint: 'who is able to notice that this writer is late?',
    run(cluster) {
      const { c1, c2 } = cluster.ids;
      const workload = leaseWorkload(cluster);
      workload.acquire(c1);
      workload.expectHolder(c1);
      workload.write(c1);
      cluster.run(100);
      cluster.pause(c1);
      workload.acquire(c2);
      workload.expectHolder(c2);
      workload.write(c2);
      cluster.run(100);
      workload.expectWritten(c2);
      cluster.resume(c1);
      workload.write(c1); // c1 still believes that it holds the lease; `fence` judges the reply
      cluster.run(200);
      // On even seeds the client must retry, and the reply to a retry is less conclusive.
      let shouldDrop = cluster.seed % 2 === 0;
      cluster.filter((message) => {
        const isPutReply =
          message.kind === 'reply' && message.method === 'put' && message.to === c1;
        if (!shouldDrop || !isPutReply) return undefined;
        shouldDrop = false;
        cluster.note(`the reply to the put of ${c1} is lost`);
        return 'drop';
      });
      workload.renewAndExpect(c1, false);
      workload.write(c2);
      cluster.run(200);
      workload.expectWritten(c2);
      // A lease that was lost or released cannot be regained by renewing it.
      workload.renewAndExpect(c1, false);
      workload.release(c2);
      cluster.run(200);
      workload.renewAndExpect(c2, false);
    },
  },
  {
    id: 'D5',
    title: 'delayed writes are refused once the lock has a new holder',
    points: 3,
    nodes: { n: 1, s: 1, c: 2 },
    seeds: SCRIPTED_SEEDS,
    hint: 'what does the storage remember, and since when?',
    run(cluster) {
      const { c1, c2 } = cluster.ids;
      const workload = leaseWorkload(cluster);
      workload.acquire(c1);
      workload.expectHolder(c1);
      cluster.filter((message) =>
        message.method === 'write' && message.from === c1 && message.kind === 'request'
          ? 2500
          : undefined,
      );
      workload.write(c1);
      workload.write(c1);
      cluster.run(50);
      workload.release(c1);
      workload.acquire(c2);
      workload.expectHolder(c2);
      workload.write(c2);
      cluster.run(100);
      workload.expectWritten(c2);
      // The delayed writes arrive now, and the invariant `fence` checks them.
      cluster.run(3000);
      workload.write(c2);
      cluster.run(100);
      workload.expectWritten(c2);
      cluster.filter(undefined);
      // c2 is paused beyond its lease, and then releases a lock that it no longer holds.
      cluster.pause(c2);
      workload.acquire(c1);
      workload.expectHolder(c1);
      workload.renewEvery(c1, workload.leaseMs / 4);
      cluster.run(workload.leaseMs / 2);
      cluster.resume(c2);
      workload.release(c2);
      cluster.note(`${c2} wakes up, and releases what it no longer has`);
      cluster.run(100);
      workload.acquire(c2);
      cluster.run(2 * workload.leaseMs);
      workload.write(c1);
      cluster.run(100);
      workload.expectWritten(c1);
    },
  },
  {
    id: 'D6',
    title: 'through crashes, pauses, loss and clock jumps the fence holds, and work continues',
    points: 2,
    nodes: { n: 1, s: 1, c: 4 },
    seeds: RANDOM_SEEDS,
    hint: 'what is true of a holder when its write arrives?',
    // The workload also starts a client when it boots, so the first boots must be over.
    prepare: (cluster) => cluster.after(100, () => leaseWorkload(cluster).startClients()),
    ...definePlan(faults, (rng) => [
      {
        atMs: 0,
        do: 'network',
        profile: {
          dropChance: rng.pick([0, 0.1, 0.2]),
          tailChance: rng.pick([0.05, 0.2]),
          tailMs: rng.pick([200, 1500]),
        },
      },
      ...Array.from({ length: 8 }, (_, i) => {
        return { atMs: 500 + 700 * i, do: rng.pick(FAULTS) };
      }),
    ]),
    run(cluster) {
      const workload = leaseWorkload(cluster);
      cluster.network({ dropChance: 0, tailChance: 0 });
      cluster.run(2000);
      for (const client of cluster.clients) {
        cluster.resume(client);
        cluster.restart(client);
      }
      workload.expectProgress(5000);
    },
  },
];

/** Crashes or pauses the holder for longer than its lease. */
function suspendHolder(cluster: Cluster<KvServerContract>, fault: 'crash' | 'pause'): void {
  const holder = leaseWorkload(cluster).holder ?? cluster.rng.pick(cluster.clients);
  if (fault === 'crash') cluster.crash(holder);
  else cluster.pause(holder);
  cluster.after(1200, () => {
    cluster.resume(holder);
    cluster.restart(holder);
  });
}
