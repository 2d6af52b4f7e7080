/**
 * Part C: a deposed primary still receives acknowledgements that seem to confirm its leadership.
 */
import type { Cluster, Scenario } from 'faultlab';
import { pickBySeed, seedsFor } from '../../kit/cases.ts';
import { awaitMessage } from '../../kit/watch.ts';
import { RECOVERY_WITHIN_MS, REPLICATION_LAG_MS } from '../checks/limits.ts';
import { expectRecovered } from '../checks/recovery.ts';
import { replicaWorkload } from '../checks/replica-workload.ts';
import { awaitNextView, cutLink, healLink, powerCycle, startInMode } from '../checks/steps.ts';
import type { Message, ReplicatedKvContract, ScriptedCase } from '../checks/types.ts';
import { VIEW_SERVICE } from '../contract.ts';

/** The view service names the next primary this long after a fence that one replica ignores. */
const FENCE_TIMEOUT_MS = 200;
/** Delays the fence to the followers, leaving them just enough time to promise. */
const FENCE_DELAY_MS = 188;
/** Replies to the old primary are delayed, starting this long after the fence. */
const ACK_DELAY_START_MS = 170;

/**
 * Replaces n1 within a fraction of an RPC timeout. The last acknowledgements of n1's leadership are
 * delayed, and arrive `delayMs` after the new view: after a put to the new primary, and after gets
 * to n1.
 */
function delayAcksPastFailover(cluster: Cluster<ReplicatedKvContract>, delayMs: number): void {
  const workload = replicaWorkload(cluster);
  const { c1, c2, n1 } = cluster.ids;
  const pollLoss = cluster.drop({ request: 'view', from: n1 });
  cluster.drop({ request: 'fence', to: n1 });
  cluster.delay({ request: 'fence' }, FENCE_DELAY_MS);
  awaitMessage(cluster, ({ method }) => method === 'fence', 1000);
  pollLoss.end();
  const fencedAtMs = cluster.nowMs;
  const sinceFenceMs = () => cluster.nowMs - fencedAtMs;
  cluster.drop({ request: true, from: cluster.nodes, to: n1 });
  cluster.delay({}, ({ kind, method, from }) => {
    // The followers' last polls wait for the new view, so that its primary begins at once.
    const isPoll = method === 'view' && kind === 'request' && from !== n1;
    const untilViewMs = FENCE_TIMEOUT_MS + 1 - sinceFenceMs();
    return isPoll && untilViewMs > 1 && untilViewMs < 70 ? untilViewMs : 1;
  });
  cluster.run(ACK_DELAY_START_MS);
  const isOfOldEpoch = ({ body }: Message) => (body as { epoch?: number } | undefined)?.epoch === 1;
  cluster.drop({
    reply: true,
    to: n1,
    where: (message: Message) => !isOfOldEpoch(message),
    label: `replies that would tell ${n1} of a later epoch`,
  });
  cluster.delay({ reply: true, to: n1 }, () =>
    Math.max(1, FENCE_TIMEOUT_MS + delayMs - sinceFenceMs()),
  );
  for (let ms = ACK_DELAY_START_MS; ms < FENCE_TIMEOUT_MS + delayMs + 20; ms += 4) {
    workload.get(c1, 'k1');
    if (ms > FENCE_TIMEOUT_MS) workload.put(c2, 'k1');
    cluster.run(4);
  }
  cluster.endMessageFaults();
}

/** Pauses n1 with a request in flight. When it resumes, the reply is as old as the pause. */
function pauseBeforeReply(cluster: Cluster<ReplicatedKvContract>, rpc: 'append' | 'view'): void {
  const workload = replicaWorkload(cluster);
  const { c1, c2, n1 } = cluster.ids;
  awaitMessage(
    cluster,
    ({ kind, method, from }) => kind === 'request' && method === rpc && from === n1,
    300,
  );
  cluster.pause(n1);
  cluster.run(30);
  for (const other of [...workload.replicasExcept(n1), VIEW_SERVICE]) cutLink(cluster, n1, other);
  awaitNextView(cluster, 1);
  workload.expectPut(c2, 'k1', `${n1} has stopped`, RECOVERY_WITHIN_MS);
  cluster.run(1);
  workload.get(c1, 'k1');
  cluster.run(30);
  cluster.resume(n1);
  cluster.run(100);
  cluster.heal();
}

const STALE_ACK_CASES: readonly ScriptedCase[] = [
  (cluster) => delayAcksPastFailover(cluster, 30),
  (cluster) => pauseBeforeReply(cluster, 'append'),
  (cluster) => pauseBeforeReply(cluster, 'view'),
  (cluster) => delayAcksPastFailover(cluster, 60),
];

/**
 * The uncommitted entries of the minority. The long tails make it compact before they are replaced.
 */
const UNCOMMITTED_TAILS = [
  { count: 20, valueBytes: 0, reboots: false },
  { count: 20, valueBytes: 2500, reboots: true },
  { count: 250, valueBytes: 60, reboots: true },
  { count: 0, valueBytes: 0, reboots: false },
];

/** n1 is primary of two epochs, and each time only one follower is left to confirm it. */
function leavePrimaryInMinority(
  cluster: Cluster<ReplicatedKvContract>,
  tail: (typeof UNCOMMITTED_TAILS)[number],
): void {
  const { c1, c2, c3, n1, n2, n3, n4, n5 } = cluster.ids;
  const { count, valueBytes, reboots } = tail;
  // Without a tail, n1 is cut off from n5 from the start, and its first get blocks until it times
  // out.
  const hasNoTail = count === 0;
  if (hasNoTail) cutLink(cluster, n1, n5);
  const workload = startInMode(cluster, 'quorum');
  const situation = hasNoTail ? `only ${n5} is away` : 'all is well';
  workload.expectPut(c1, 'k1', situation);
  if (hasNoTail) workload.expectPut(c3, 'k1', situation);
  else workload.expectGet(c3, 'k1', situation);
  // n2 keeps acknowledging n1's appends, including a tail that the next primary will overwrite.
  cluster.partition([n1, n2, c1, c3], [n3, n4, n5, VIEW_SERVICE, c2]);
  for (let i = 1; i <= count; i++) workload.put(c1, `tail${i}`, workload.newValue(valueBytes));
  const secondPrimary = awaitNextView(cluster, 1);
  workload.expectPut(c2, 'k1', `${n1} and ${n2} are cut off`, RECOVERY_WITHIN_MS);
  cluster.run(1);
  for (let i = 0; i < 3; i++) workload.get(c3, 'k1');
  cluster.run(300);
  if (hasNoTail) workload.awaitPendingCalls();
  if (reboots) for (const node of [n1, n2]) powerCycle(cluster, node);
  cluster.heal();
  workload.expectPut(c2, 'k2', 'all is well again', RECOVERY_WITHIN_MS);
  workload.expectConverged();
  workload.expectLinearizable();
  // n1 gets the longest log and is promoted again. Then only one follower hears it.
  const [thirdReplica] = workload.replicasExcept(n1, n2, secondPrimary);
  cluster.drop({
    request: ['append', 'install'],
    where: ({ from, to }: Message) => to !== (from === secondPrimary ? n1 : thirdReplica),
    label: 'the appends and installs of each primary to all followers but one',
  });
  const { epoch = 0 } = workload.view ?? {};
  workload.put(c2, 'k3');
  cluster.run(150);
  cluster.crash(secondPrimary);
  awaitNextView(cluster, epoch);
  cluster.run(150);
  for (const client of cluster.clients) workload.put(client, 'k1');
  cluster.run(600);
  cluster.endMessageFaults();
  cluster.restart(secondPrimary);
  expectRecovered(cluster);
}

/**
 * A primary's takeover spans several view polls. Later, while one follower still answers its
 * heartbeats, it gets an append from its successor. No leftover replication task may forward these
 * entries.
 */
function deposeIdlePrimary(cluster: Cluster<ReplicatedKvContract>): void {
  const { c1, n1 } = cluster.ids;
  cluster.disk(n1, { fsyncMs: 130 });
  const workload = startInMode(cluster, 'quorum');
  cluster.disk(n1, { fsyncMs: 1 });
  workload.expectPut(c1, 'k1', `the disk of ${n1} was slow`, RECOVERY_WITHIN_MS);
  workload.expectConverged();
  const { primary, view } = workload;
  const [follower = '', ...majority] = workload.replicasExcept(primary);
  cluster.partition([primary, follower], [...majority, VIEW_SERVICE]);
  cluster.healLink(awaitNextView(cluster, view?.epoch ?? 0), primary);
  cluster.run(500);
  cluster.heal();
  expectRecovered(cluster);
}

/**
 * Figure 8 of the Raft paper: a put is on n1 and n5. The next primary overwrites it on n1 alone,
 * and n5 then commits it. So n1 must not have reported a definite failure to the client.
 */
function commitOverwrittenPut(cluster: Cluster<ReplicatedKvContract>): void {
  const { c1, c2, c3, n1, n2, n3, n4, n5 } = cluster.ids;
  const workload = startInMode(cluster, 'quorum');
  workload.expectPut(c1, 'k1', 'all is well');
  workload.expectConverged();
  cluster.partition([n1, n5, c1], [n2, n3, n4, VIEW_SERVICE, c2, c3]);
  // A slow clock keeps c1 from timing out.
  workload.slowDownClock(c1);
  workload.put(c1, 'k2');
  const secondPrimary = awaitNextView(cluster, 1);
  cluster.cut(secondPrimary, workload.replicasExcept(n1, secondPrimary));
  healLink(cluster, secondPrimary, n1);
  workload.put(c2, 'k3');
  cluster.run(REPLICATION_LAG_MS);
  cluster.clockRate(c1, 1);
  for (const node of [n1, secondPrimary]) cluster.crash(node);
  cluster.heal();
  cluster.isolate(c1);
  workload.expectPut(c3, 'k4', `${n1} and ${secondPrimary} are lost`, RECOVERY_WITHIN_MS);
  cluster.heal();
  workload.awaitPendingCalls();
  for (const node of [n1, secondPrimary]) cluster.restart(node);
  expectRecovered(cluster);
}

const MINORITY_CASES: readonly ScriptedCase[] = [
  ...UNCOMMITTED_TAILS.map(
    (tail): ScriptedCase =>
      (cluster) =>
        leavePrimaryInMinority(cluster, tail),
  ),
  deposeIdlePrimary,
  commitOverwrittenPut,
];

export const stalePrimaryScenarios: readonly Scenario<ReplicatedKvContract>[] = [
  {
    id: 'C17',
    title: 'two of five replicas are no majority: they commit nothing, and decide no put or get',
    points: 1,
    nodes: { n: 5, v: 1, c: 3 },
    seeds: seedsFor(MINORITY_CASES),
    hint: 'whose answers does this primary count, how often, and from which epoch?',
    run: (cluster) => pickBySeed(cluster, MINORITY_CASES)(cluster),
  },
  {
    id: 'C18',
    title: 'a get is not confirmed by an answer that was given before the get came',
    points: 1,
    nodes: { n: 3, v: 1, c: 2 },
    seeds: seedsFor(STALE_ACK_CASES),
    hint: 'the answer that let the old primary go ahead: when was the question sent?',
    run(cluster) {
      const workload = startInMode(cluster, 'quorum');
      workload.expectPut(cluster.ids.c1, 'k1', 'all is well');
      pickBySeed(cluster, STALE_ACK_CASES)(cluster);
      expectRecovered(cluster);
    },
  },
];
