/** Part C: deposed primaries, and their leftover entries and messages. */

import type { Cluster, NodeId, Scenario } from 'faultlab';
import { pickBySeed, seedsFor } from '../../kit/cases.ts';
import { formatSeconds } from '../../kit/format.ts';
import { clauses } from '../checks/clauses.ts';
import { SLOWEST_FSYNC_MS } from '../checks/envelope.ts';
import { CONVERGE_WITHIN_MS, RECOVERY_WITHIN_MS, REPLICATION_LAG_MS } from '../checks/limits.ts';
import { expectRecovered } from '../checks/recovery.ts';
import { replicaWorkload } from '../checks/replica-workload.ts';
import { SCRIPTED_SEEDS } from '../checks/seeds.ts';
import {
  awaitNextView,
  awaitPut,
  cutLink,
  expectConsistent,
  expectNothingLost,
  healLink,
  powerCycle,
  powerCycleReplicas,
  putMany,
  putUntilCompacted,
  replacePrimary,
  restartSlowly,
  startInMode,
} from '../checks/steps.ts';
import type { Message, ReplicatedKvContract, ScriptedCase } from '../checks/types.ts';
import { VIEW_SERVICE } from '../contract.ts';

const THREE_REPLICAS = { n: 3, v: 1, c: 2 };

const LATE_FENCE_MS = 2500;

/**
 * A follower gets the fence of one epoch after it has promised the next. Then it hears only the
 * primary of the earlier one, which it must still refuse. With `isBooting` the fence arrives while
 * it reads its log, and it reboots once more.
 */
function deliverFenceLate(
  cluster: Cluster<ReplicatedKvContract>,
  { isBooting = false } = {},
): void {
  const workload = replicaWorkload(cluster);
  const [follower = ''] = workload.replicasExcept(workload.primary);
  let fenceSentMs = 0;
  const delay = cluster.delay({ request: 'fence', to: follower }, () => {
    fenceSentMs = cluster.nowMs;
    return LATE_FENCE_MS;
  });
  const secondPrimary = replacePrimary(cluster);
  const arrivalMs = cluster.nowMs + LATE_FENCE_MS;
  delay.end();
  workload.expectPut(cluster.ids.c1, 'k1', `${secondPrimary} is primary`, RECOVERY_WITHIN_MS);
  // A cut would also lose the late fence, so only what is sent from now on is lost.
  const dropMessagesOf = (...nodes: readonly NodeId[]) => {
    cluster.endMessageFaults();
    cluster.drop({ from: nodes });
    cluster.drop({ to: nodes });
  };
  dropMessagesOf(secondPrimary);
  awaitNextView(cluster, workload.view?.epoch ?? 0);
  dropMessagesOf(secondPrimary, follower);
  if (isBooting) {
    cluster.run(Math.max(0, fenceSentMs + LATE_FENCE_MS - 10 - cluster.nowMs));
    cluster.crash(follower);
    restartSlowly(cluster, follower);
    cluster.note(`an outdated fence reaches ${follower} while it reads its log`);
  }
  cluster.run(Math.max(0, arrivalMs - cluster.nowMs));
  if (isBooting) powerCycle(cluster, follower);
  dropMessagesOf(VIEW_SERVICE, ...workload.replicasExcept(secondPrimary, follower));
  cluster.run(500);
}

/** Longer than a poll interval, but shorter than the view service's timeout for a fence. */
const FENCE_DELAY_MS = 80;

/**
 * A replica learns that it is primary `viewLagMs` after the next fence has reached it, or before if
 * that is negative. The third replica misses this fence, and would still follow that primary.
 */
function fenceDuringTakeover(cluster: Cluster<ReplicatedKvContract>, viewLagMs: number): void {
  const workload = replicaWorkload(cluster);
  const { primary: firstPrimary, view } = workload;
  cluster.isolate(firstPrimary);
  const secondPrimary = awaitNextView(cluster, view?.epoch ?? 0);
  const [thirdReplica = ''] = workload.replicasExcept(firstPrimary, secondPrimary);
  cluster.heal();
  for (const node of [secondPrimary, thirdReplica]) cutLink(cluster, firstPrimary, node);
  cutLink(cluster, thirdReplica, VIEW_SERVICE);
  cluster.disk(secondPrimary, { fsyncMs: 20 });
  let arrivalMs = 0;
  const fromViewService = { from: VIEW_SERVICE, to: secondPrimary };
  const delayOf = ({ method }: Message) => {
    if (method === 'fence') arrivalMs ||= cluster.nowMs + FENCE_DELAY_MS;
    return arrivalMs + (method === 'view' ? viewLagMs : 0) - cluster.nowMs;
  };
  cluster.drop({ ...fromViewService, where: (message: Message) => delayOf(message) <= 0 });
  cluster.delay(fromViewService, delayOf);
  cluster.runUntil(() => arrivalMs > 0, RECOVERY_WITHIN_MS);
  cluster.note(`${secondPrimary} hears that it is primary just as the next fence reaches it`);
  for (let i = 1; i <= 10; i++) {
    workload.put(cluster.ids.c2, `a${i}`);
    cluster.run(30);
  }
  cluster.disk(secondPrimary, { fsyncMs: 1 });
  if (viewLagMs > 0) {
    // Its answer to one more fence shows whether the late view has changed its log.
    cluster.endMessageFaults();
    cluster.drop({ method: 'view' });
    awaitNextView(cluster, workload.view?.epoch ?? 0);
  }
  cluster.endMessageFaults();
  cluster.heal();
  expectRecovered(cluster);
  expectNothingLost(cluster);
}

/** An append of the new epoch overtakes the fence, which finds the promise not yet durable. */
function fenceDuringFsync(cluster: Cluster<ReplicatedKvContract>): void {
  const workload = replicaWorkload(cluster);
  const [follower = ''] = workload.replicasExcept(workload.primary);
  cluster.disk(follower, { fsyncMs: SLOWEST_FSYNC_MS });
  const delay = cluster.delay({ request: 'fence', to: follower }, SLOWEST_FSYNC_MS);
  replacePrimary(cluster);
  delay.end();
  cluster.run(2 * SLOWEST_FSYNC_MS);
}

/** A follower gets a fence while it reads its log. Then it hears only the old primary. */
function fenceDuringBoot(cluster: Cluster<ReplicatedKvContract>): void {
  const workload = replicaWorkload(cluster);
  const { primary } = workload;
  const [follower = ''] = workload.replicasExcept(primary);
  cluster.crash(follower);
  cluster.isolate(primary);
  cluster.drop({
    to: follower,
    where: ({ method }) => method !== 'fence',
    label: `messages to ${follower} but fences`,
  });
  const fences = cluster.delay({ request: 'fence', to: follower }, 10);
  cluster.runUntil(() => fences.count > 0, RECOVERY_WITHIN_MS);
  restartSlowly(cluster, follower);
  cluster.run(200);
  cluster.endMessageFaults();
  cluster.partition([primary, follower]);
  cluster.run(500);
}

const FENCE_CASES: readonly ScriptedCase[] = [
  deliverFenceLate,
  deliverFenceLate,
  fenceDuringBoot,
  (cluster) => deliverFenceLate(cluster, { isBooting: true }),
  fenceDuringFsync,
];

/** The primary is promoted again, and only then gets the refusals of its earlier appends. */
function deliverRejectionsLate(cluster: Cluster<ReplicatedKvContract>): void {
  cluster.delay({ request: 'fence', to: replicaWorkload(cluster).primary }, 60);
  cluster.delay(
    {
      reply: 'append',
      where: ({ args, body }) => body.epoch > args.epoch,
      label: 'refusals of old appends',
    },
    90,
  );
  replacePrimary(cluster);
  cluster.run(200);
  cluster.endMessageFaults();
  expectRecovered(cluster);
}

/** A primary with a pending put learns of its successor only from appends that overwrite it. */
function deposeByAppend(cluster: Cluster<ReplicatedKvContract>): void {
  const workload = replicaWorkload(cluster);
  const { c2 } = cluster.ids;
  const { primary, view } = workload;
  cluster.drop({ request: true, from: primary });
  cluster.drop({ reply: true, to: primary });
  cluster.drop({ request: true, from: VIEW_SERVICE, to: primary });
  cluster.run(300);
  workload.put(c2, 'k1');
  awaitNextView(cluster, view?.epoch ?? 0);
  workload.awaitPendingCalls();
  cluster.endMessageFaults();
  expectRecovered(cluster);
}

/**
 * The entries that a primary inherits, and whether all are copied or only the first batch. Batches
 * of the usual sizes end exactly at the 100th, without an entry of the new epoch.
 */
const INHERITED_TAILS = [
  { count: 250, isFullyCopied: false },
  { count: 250, isFullyCopied: false },
  { count: 100, isFullyCopied: true },
];

export const deposedPrimaryScenarios: readonly Scenario<ReplicatedKvContract>[] = [
  {
    id: 'C11',
    title: 'entries of an older epoch are not committed merely because they are on enough disks',
    points: 1,
    nodes: THREE_REPLICAS,
    seeds: SCRIPTED_SEEDS,
    hint: 'an old entry is on two disks, and a third replica has a later epoch: who is promoted next?',
    run(cluster) {
      const { c1, c2, n1, n2, n3 } = cluster.ids;
      const workload = startInMode(cluster, 'quorum');
      workload.expectPut(c1, 'k1', 'all is well');
      const { count, isFullyCopied } = pickBySeed(cluster, INHERITED_TAILS);
      if (isFullyCopied) cluster.run(REPLICATION_LAG_MS);
      // n1 has a long tail, of epoch 1, that nobody else has.
      cluster.partition([n1, c1], [n2, VIEW_SERVICE, c2], [n3]);
      for (let i = 1; i <= count; i++) workload.put(c1, `tail${i}`);
      cluster.run(100);
      healLink(cluster, n3, VIEW_SERVICE);
      // The next primary has an entry of epoch 2 that nobody else has.
      const secondPrimary = awaitNextView(cluster, 1);
      const [thirdReplica = ''] = workload.replicasExcept(n1, secondPrimary);
      healLink(cluster, secondPrimary, c2);
      workload.put(c2, 'k2');
      cluster.run(200);
      cluster.setCrashMode(secondPrimary, 'keep');
      cluster.crash(secondPrimary);
      // n1 is promoted again. Its old entries reach the third replica, and its new ones do not.
      let isOldEntryAcked = false;
      cluster.onSend(({ kind, method, from, args, body }) => {
        if (kind === 'reply' && method === 'append' && from === thirdReplica && body.ok)
          isOldEntryAcked ||= (args.entries.at(-1)?.epoch ?? args.epoch) < args.epoch;
      });
      cluster.drop({
        request: 'append',
        from: n1,
        where: ({ body }) =>
          isOldEntryAcked &&
          !(isFullyCopied && body.entries.every(({ epoch }) => epoch < body.epoch)),
        label: `further appends of ${n1}`,
      });
      cluster.partition([n1, thirdReplica, VIEW_SERVICE, c1, c2]);
      awaitNextView(cluster, 2);
      cluster.runUntil(() => isOldEntryAcked, 500);
      cluster.run(100);
      cluster.setCrashMode(n1, 'lose');
      cluster.crash(n1);
      cluster.endMessageFaults();
      cluster.heal();
      cluster.restart(secondPrimary);
      awaitNextView(cluster, workload.view?.epoch ?? 0);
      workload.expectPut(c2, 'k3', `${n1} is lost, ${secondPrimary} is back`, RECOVERY_WITHIN_MS);
      cluster.restart(n1);
      workload.awaitPendingCalls();
      for (const key of ['k1', 'k2', 'tail1']) workload.get(c2, key);
      workload.awaitPendingCalls();
      expectConsistent(cluster);
    },
  },
  {
    id: 'C12',
    title: 'a primary that has promised itself to a later epoch takes nothing more',
    points: 1,
    nodes: THREE_REPLICAS,
    seeds: SCRIPTED_SEEDS,
    hint: 'what does a primary do, at once, when it answers a fence?',
    run(cluster) {
      const { c1, c2, n1, n2 } = cluster.ids;
      const workload = startInMode(cluster, 'quorum');
      workload.expectPut(c1, 'k1', 'all is well');
      // n3 will become primary, because its log is longer than n2's.
      cutLink(cluster, n1, n2);
      workload.expectPut(c1, 'k2', `only ${n2} is away`);
      cluster.crash(n1);
      const oldPrimary = awaitNextView(cluster, 1);
      cluster.heal();
      cluster.restart(n1);
      workload.expectPut(c2, 'k1', 'all is well again', RECOVERY_WITHIN_MS);
      workload.expectConverged();
      // That primary and n1 are fenced. The third replica hears neither the view service nor n1.
      const [thirdReplica = ''] = workload.replicasExcept(n1, oldPrimary);
      for (const node of [oldPrimary, thirdReplica] as NodeId[]) cutLink(cluster, n1, node);
      cutLink(cluster, thirdReplica, VIEW_SERVICE);
      cluster.drop({ request: 'view', from: oldPrimary });
      awaitNextView(cluster, workload.view?.epoch ?? 0);
      const put = workload.put(c2, 'k3');
      cluster.run(400);
      cluster.check(
        workload.primary === oldPrimary || put.result?.ok !== true,
        clauses.takenAfterPromise,
        `${oldPrimary} promised itself to epoch ${workload.view?.epoch}; then ${put.key}=${put.value} was put and acknowledged, at ${formatSeconds(put.completedAtMs)}, and ${workload.primary}, the new primary, has not heard of it`,
      );
      cluster.endMessageFaults();
      cluster.heal();
      cluster.isolate(oldPrimary);
      workload.expectPut(c1, 'k2', `${oldPrimary} is away`, RECOVERY_WITHIN_MS);
      cluster.heal();
      workload.awaitPendingCalls();
      for (const key of ['k1', 'k2', 'k3']) workload.get(c1, key);
      workload.awaitPendingCalls();
      expectConsistent(cluster);
      fenceDuringTakeover(cluster, pickBySeed(cluster, [-5, 28, -15]));
    },
  },
  {
    id: 'C13',
    title: 'a put whose primary was replaced meanwhile may be done, but not twice',
    points: 1,
    nodes: THREE_REPLICAS,
    seeds: SCRIPTED_SEEDS,
    hint: 'the entry is in some logs: what can a replaced primary say of it?',
    run(cluster) {
      const { c1, c2, n1, n2, n3 } = cluster.ids;
      const workload = startInMode(cluster, 'quorum');
      workload.expectPut(c1, 'k1', 'all is well');
      // n1 still reaches the others but hears nobody. A slow clock keeps c1 from timing out.
      for (const other of [n2, n3]) cluster.cut(other, n1);
      cutLink(cluster, n1, VIEW_SERVICE);
      workload.slowDownClock(c1);
      workload.put(c1, 'k1');
      cluster.run(50);
      const secondPrimary = awaitNextView(cluster, 1);
      workload.expectPut(c2, 'k2', `${secondPrimary} has replaced ${n1}`, RECOVERY_WITHIN_MS);
      cluster.heal();
      workload.awaitPendingCalls();
      cluster.clockRate(c1, 1);
      workload.expectPut(c2, 'k3', 'all is well again', RECOVERY_WITHIN_MS);
      workload.get(c2, 'k1');
      workload.awaitPendingCalls();
      expectConsistent(cluster);
      // The first change of view promotes the replica that `choose` prefers among equals.
      for (let i = 0; i < 3; i++)
        cluster.runCase('refusals arrive after the primary is promoted again', () =>
          deliverRejectionsLate(cluster),
        );
      cluster.runCase('a primary learns of its successor from an append', () =>
        deposeByAppend(cluster),
      );
    },
  },
  {
    id: 'C14',
    title: 'a replica that has followed a new primary does not go back to an old one after a crash',
    points: 1,
    nodes: { n: 5, v: 1, c: 2 },
    seeds: SCRIPTED_SEEDS,
    hint: 'a replica learns of a new epoch from an append: where does it keep that?',
    run(cluster) {
      const { c1, c2, n1, n2, n3, n4, n5 } = cluster.ids;
      const workload = startInMode(cluster, 'quorum');
      workload.expectPut(c1, 'k1', 'all is well');
      // n1 is cut off with a put of its own. n5 hears the next primary, but not the view service.
      cluster.partition([n1, c1], [n2, n3, n4, n5, VIEW_SERVICE, c2]);
      cutLink(cluster, n5, VIEW_SERVICE);
      workload.put(c1, 'alone');
      const secondPrimary = awaitNextView(cluster, 1);
      const [thirdReplica = '', unreachableReplica = ''] = workload.replicasExcept(
        n1,
        n5,
        secondPrimary,
      );
      let isFollowing = false;
      cluster.onSend(({ kind, method, from, args, body }) => {
        if (kind === 'reply' && from === n5 && (method === 'append' || method === 'install'))
          isFollowing ||= body.ok && args.epoch > 1;
      });
      // A replica may refuse a new epoch until the view service has named it.
      const awaitFollowing = () => {
        if (isFollowing || cluster.runUntil(() => isFollowing, RECOVERY_WITHIN_MS)) return;
        healLink(cluster, n5, VIEW_SERVICE);
        cluster.runUntil(() => isFollowing, RECOVERY_WITHIN_MS);
        cutLink(cluster, n5, VIEW_SERVICE);
      };
      // In these runs n5 first learns of the new epoch from a snapshot.
      if (cluster.seed % 3 === 2) cutLink(cluster, secondPrimary, n5);
      workload.expectPut(c2, 'k2', `${secondPrimary} has replaced ${n1}`, RECOVERY_WITHIN_MS);
      if (cluster.seed % 3 !== 1) {
        // The snapshot that n5 gets must not replace its promise.
        cutLink(cluster, secondPrimary, n5);
        putUntilCompacted(cluster, c2);
        healLink(cluster, secondPrimary, n5);
        awaitFollowing();
        workload.expectConverged([secondPrimary, n5]);
      } else awaitFollowing();
      for (const node of [secondPrimary, thirdReplica, n5])
        cutLink(cluster, unreachableReplica, node);
      for (const key of ['k3', 'k4']) {
        workload.expectPut(
          c2,
          key,
          `${secondPrimary}, ${thirdReplica} and ${n5} hear each other`,
          RECOVERY_WITHIN_MS,
        );
      }
      // After a crash n5 hears nobody but n1, which does not know that it was replaced.
      for (const node of [secondPrimary, thirdReplica]) cutLink(cluster, n5, node);
      cluster.setCrashMode(n5, 'lose');
      cluster.crash(n5);
      healLink(cluster, n1, n5);
      restartSlowly(cluster, n5, 300);
      cluster.run(600);
      const { epoch = 0 } = workload.view ?? {};
      for (const node of [secondPrimary, thirdReplica]) cluster.crash(node);
      cluster.heal();
      awaitNextView(cluster, epoch);
      workload.expectPut(
        c2,
        'k5',
        `${secondPrimary} and ${thirdReplica} are lost`,
        RECOVERY_WITHIN_MS,
      );
      expectNothingLost(cluster);
      for (const node of [secondPrimary, thirdReplica]) cluster.restart(node);
      workload.awaitPendingCalls();
      expectConsistent(cluster);
    },
  },
  {
    id: 'C15',
    title: 'a promise to an epoch holds against old messages and late fences, also during a boot',
    points: 1,
    nodes: THREE_REPLICAS,
    seeds: seedsFor(FENCE_CASES),
    hint: 'an append or a snapshot comes late: which epoch is it of, and what was promised since?',
    run(cluster) {
      const { c1, c2, n1, n3 } = cluster.ids;
      const workload = startInMode(cluster, 'quorum');
      workload.expectPut(c1, 'k1', 'all is well');
      // n3 misses so much that it may need a snapshot, or so little that entries will do.
      cluster.isolate(n3);
      putMany(cluster, c1, cluster.seed % 2 ? 450 : 5);

      const late = cluster.delay(
        {
          from: n1,
          to: n3,
          where: ({ kind, method, body }) =>
            kind === 'request' &&
            (method === 'install' || (method === 'append' && body.entries.length > 0)),
          label: `entries and snapshots from ${n1} to ${n3}`,
        },
        1500,
      );
      cluster.heal();
      cluster.runUntil(() => late.count > 0, CONVERGE_WITHIN_MS);
      cluster.crash(n1);
      cluster.note(`the last that ${n1} has sent to ${n3} is still under way`);
      awaitNextView(cluster, 1);
      // n3 is cut off from the other replica until the delayed message arrives.
      for (const other of workload.replicasExcept(n1, n3)) cutLink(cluster, n3, other);
      cluster.run(1500);
      cluster.endMessageFaults();
      cluster.heal();
      cluster.restart(n1);
      workload.expectPut(c2, 'k5', 'all is well again', RECOVERY_WITHIN_MS);
      for (let i = 1; i <= 4; i++) workload.get(c2, `k${i}`);
      workload.awaitPendingCalls();
      expectConsistent(cluster);
      cluster.sometimes('something came late', late.count > 0);
      pickBySeed(cluster, FENCE_CASES)(cluster);
    },
  },
  {
    id: 'C16',
    title: 'a new primary answers no get before it knows what was acknowledged',
    points: 1,
    nodes: THREE_REPLICAS,
    seeds: SCRIPTED_SEEDS,
    hint: 'the last primary knew which entries are committed: since when does this one?',
    run(cluster) {
      const { c1, c2, n1, n2, n3 } = cluster.ids;
      const workload = startInMode(cluster, 'quorum');
      workload.expectPut(c1, 'k1', 'all is well');
      // In these runs n3 lags, so the first answer that the next primary gets is a refusal.
      const isLagging = cluster.seed % 3 === 0;
      if (isLagging) for (const node of [n1, n2]) cutLink(cluster, node, n3);
      // The short delay is for a primary that gives up on a reply after 100 ms.
      const replyDelayMs = pickBySeed(cluster, [120, 40]);
      // The others get this entry, and never hear from n1 that it is committed.
      const lastValue = workload.newValue();
      let index = Number.POSITIVE_INFINITY;

      const loss = cluster.drop({
        request: 'append',
        where({ body: { entries, commit } }) {
          index = entries.find(({ value }) => value === lastValue)?.index ?? index;
          return commit >= index;
        },
        label: 'appends that call the last put committed',
      });
      const put = workload.put(c1, 'k1', lastValue);
      awaitPut(cluster, put, 1000);
      cluster.crash(n1);
      loss.end();
      // So the new primary cannot commit at once.
      cluster.delay({ reply: 'append' }, replyDelayMs);
      awaitNextView(cluster, 1);
      if (isLagging) cluster.after(100, () => cluster.heal());
      for (let ms = 1; ms < 300; ms += 15) cluster.after(ms, () => workload.get(c2, 'k1'));
      cluster.run(300);
      cluster.endMessageFaults();
      cluster.restart(n1);
      workload.expectPut(c2, 'k2', `${n1} was lost, and is back`, RECOVERY_WITHIN_MS);
      workload.awaitPendingCalls();
      powerCycleReplicas(cluster);
      workload.expectPut(c2, 'k3', 'all have lost power', RECOVERY_WITHIN_MS);
      workload.get(c2, 'k1');
      workload.awaitPendingCalls();
      expectConsistent(cluster);
      cluster.sometimes('the put was acknowledged', put.result?.ok === true);
    },
  },
];
