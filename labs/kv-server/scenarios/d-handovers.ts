/** Part D, continued: how soon a lease passes on, at any length and after a lost message. */

import type { NodeId, Scenario } from 'faultlab';
import { pickBySeed, seedsFor } from '../../kit/cases.ts';
import { without } from '../../kit/nodes.ts';
import { leaseWorkload } from '../checks/lease-workload.ts';
import {
  ACQUIRE_WITHIN_MS,
  ANSWER_WITHIN_MS,
  CLOCK_JUMP_MS,
  LEASE_MS_MAX,
  LONG_WAIT_MS,
  TAKEOVER_GRACE_MS,
} from '../checks/limits.ts';
import type { KvServerCluster, KvServerContract } from '../checks/types.ts';

const LEASE_DURATIONS_MS = [1490, 6000, LEASE_MS_MAX];
/** Too short to cause timeouts, but the round trips of a long wait add up to seconds. */
const SLOW_MESSAGE_MS = 25;

/** Long enough for a holder to renew in time despite a lost message. */
const LONG_LEASE_MS = 8000;
const CALLS = ['acquire', 'renew', 'release'] as const;
const SINGLE_FAULTS = CALLS.flatMap((call) =>
  [{ request: 'put' } as const, { reply: 'put' } as const].flatMap((messages) =>
    [undefined, 900].flatMap((delayMs) =>
      // Further renewals would repair a stale version before the release uses it.
      (call === 'renew' ? [5, 0] : [5]).map((renewals) => ({ call, messages, delayMs, renewals })),
    ),
  ),
);

/** The lease passes on after a crash, after mere silence, after a release, and once more. */
function handOverLease(cluster: KvServerCluster): void {
  const { c1 } = cluster.ids;
  const leaseMs = pickBySeed(cluster, LEASE_DURATIONS_MS);
  const lease = leaseWorkload(cluster, { leaseMs });
  lease.acquireAndWait(c1);
  // What the holder does with a lease of another name has no effect on this one.
  leaseWorkload(cluster, { leaseMs, name: 'other' }).expectLeaseCycle(c1);
  lease.keepRenewing(c1);
  let waiters: readonly NodeId[] = without(cluster.clients, c1);
  for (const client of waiters) lease.acquire(client);
  const awaitNextHolder = (withinMs?: number) => {
    const holder = lease.awaitHolder(waiters, withinMs);
    waiters = without(waiters, holder);
    return holder;
  };
  cluster.run(cluster.rng.int(2 * leaseMs, 3 * leaseMs));
  cluster.crash(c1);
  cluster.after(leaseMs / 2, () => {
    for (const client of waiters) cluster.jumpClock(client, -CLOCK_JUMP_MS);
  });
  cluster.note(`${awaitNextHolder()} has the lease, and never renews it`);
  const thirdHolder = awaitNextHolder();
  cluster.run(leaseMs / 4);
  lease.release(thirdHolder);
  const holder = awaitNextHolder(ACQUIRE_WITHIN_MS);
  cluster.restart(c1);
  lease.acquire(c1);
  // A long wait is costly to simulate, so only one length of lease has it.
  if (leaseMs === LEASE_DURATIONS_MS[0]) {
    cluster.note(`${c1} begins to wait, while ${holder} renews for minutes`);
    lease.keepRenewing(holder);
    cluster.run(LONG_WAIT_MS / 2);
    cluster.crash(holder);
    lease.awaitHolder([c1]);
    return;
  }
  // A renewal restarts the full duration, however late or soon it follows the last one.
  for (const pauseInLeases of [3 / 4, 1 / 8]) {
    cluster.run(pauseInLeases * leaseMs);
    lease.expectRenewal(holder, true);
  }
  cluster.note(`${holder} has renewed twice in quick succession, and falls silent`);
  cluster.delay({}, SLOW_MESSAGE_MS);
  // The takeover itself may take a few of these round trips.
  lease.awaitHolder([c1], leaseMs + TAKEOVER_GRACE_MS + 20 * SLOW_MESSAGE_MS);
}

/** One put of the holder, or its reply, is lost or late. All other calls must work normally. */
function holdThroughOneFault(cluster: KvServerCluster): void {
  const { c1, c2 } = cluster.ids;
  const { call, messages, delayMs, renewals } = pickBySeed(cluster, SINGLE_FAULTS);
  const lease = leaseWorkload(cluster, { leaseMs: LONG_LEASE_MS });
  const strikeIn = (nextCall: (typeof CALLS)[number]) => {
    if (nextCall !== call) return;
    if (delayMs === undefined) cluster.drop(messages, { times: 1 });
    else cluster.delay(messages, delayMs, { times: 1 });
  };
  // After an indeterminate put, a client may wait for its own lease to expire.
  const worstCaseWaitMs = ANSWER_WITHIN_MS + LONG_LEASE_MS + TAKEOVER_GRACE_MS;
  strikeIn('acquire');
  lease.acquireAndWait(c1, worstCaseWaitMs);
  lease.acquire(c2);
  strikeIn('renew');
  // The contract lets an indeterminate renewal return false. The holder then stops renewing.
  if (call !== 'renew') lease.expectRenewal(c1, true);
  const isHeld = call !== 'renew' || lease.awaitRenewal(c1);
  // The network is calm only once the delayed message has arrived.
  if (renewals === 0) cluster.run(1000);
  for (let i = 0; isHeld && i < renewals; i++) {
    cluster.run(LONG_LEASE_MS / 4);
    lease.expectRenewal(c1, true);
  }
  strikeIn('release');
  lease.release(c1);
  lease.awaitHolder([c2], isHeld && call !== 'release' ? ACQUIRE_WITHIN_MS : worstCaseWaitMs);
  cluster.run(ANSWER_WITHIN_MS);
  lease.expectRenewal(c2, true);
}

export const handoverScenarios: readonly Scenario<KvServerContract>[] = [
  {
    id: 'D7',
    title: 'a lease of any length lasts that long, and then passes to the next of several',
    points: 2,
    nodes: { n: 1, s: 1, c: 4 },
    seeds: seedsFor(LEASE_DURATIONS_MS),
    hint: 'from which moment does a waiting client count, and up to what?',
    run: handOverLease,
  },
  {
    id: 'D8',
    title: 'after one lost or late message, a holder keeps its lease or gives it up',
    points: 2,
    nodes: { n: 1, s: 1, c: 2 },
    seeds: seedsFor(SINGLE_FAULTS),
    hint: 'a put said maybe: at which version is the key now?',
    run: holdThroughOneFault,
  },
];
