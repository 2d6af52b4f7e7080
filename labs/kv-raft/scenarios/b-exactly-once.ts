/** Part B: each operation takes effect exactly once (Raft §8; thesis §6.3). */

import { type Cluster, definePlan, type Scenario } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { cutBetween, powerFailure } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { SLOWEST_FSYNC_MS } from '../checks/envelope.ts';
import { runFinalChecks } from '../checks/final-checks.ts';
import { ANSWER_WITHIN_MS } from '../checks/limits.ts';
import { actions, randomPlan } from '../checks/nemesis.ts';
import { drawOperations } from '../checks/operations.ts';
import { PART_B_RANDOM_SEEDS, RACE_SEEDS } from '../checks/seeds.ts';
import { stallsOf } from '../checks/stalls.ts';
import {
  delayNextRequest,
  dropReplies,
  healAndFinish,
  readAndFinish,
  SUCCESS_REPLIES,
  sendLateDuplicates,
  stallFollowersAndOperate,
  startWithLeader,
} from '../checks/steps.ts';
import type { KvRaftContract } from '../checks/types.ts';
import { kvWorkload } from '../checks/workload.ts';
import { staleEntries } from './b-stale-entries.ts';

/** Enough for the client to try the followers, wait out an election and find the new leader. */
const DUPLICATE_DELAY_MS = 5000;

function redeliverAfterNextIsApplied(cluster: Cluster<KvRaftContract>, key: string): void {
  const workload = kvWorkload(cluster);
  const { c1 } = cluster.ids;
  delayNextRequest(cluster, 'put');
  workload.putAndWait(c1, key);
  workload.appendAndWait(c1, key);
  cluster.run(2200);
}

/**
 * A new leader gets a client's next request, and then a copy of its last one, while it has applied
 * neither. The log has them as 5, 6, 5, and only `apply` can tell that the copy is old.
 */
function redeliverBeforeAnyIsApplied(cluster: Cluster<KvRaftContract>, key: string): void {
  const workload = kvWorkload(cluster);
  const { c1 } = cluster.ids;
  const arrivalMs = cluster.nowMs + DUPLICATE_DELAY_MS;
  const leader = stallFollowersAndOperate(cluster, (firstLeader) =>
    sendLateDuplicates(cluster, { client: c1, leader: firstLeader, arrivalMs }, () =>
      workload.appendAndWait(c1, key),
    ),
  );
  const followers = without(cluster.nodes, leader);
  cluster.crash(leader);
  cluster.note(`${leader} has answered the append of ${c1}; the others are slow to apply it`);
  workload.awaitLeader(followers);
  workload.append(c1, key);
  cluster.run(Math.max(0, arrivalMs - cluster.nowMs) + 100);
  cluster.note(`a copy of that append has arrived, behind the next one of ${c1}`);
  for (const node of followers) stallsOf(cluster).unstall(node);
  workload.settle();
  cluster.restart(leader);
}

/**
 * A failing cas, a put of its expected value and a duplicate of the cas all arrive before any is
 * applied, so only `apply` can detect the duplicate.
 */
function putBetweenDuplicates(cluster: Cluster<KvRaftContract>, key: string): void {
  const workload = kvWorkload(cluster);
  const { c1, c2 } = cluster.ids;
  const [from, to] = [workload.newValue(), workload.newValue()];
  for (const node of cluster.nodes) cluster.disk(node, { fsyncMs: SLOWEST_FSYNC_MS });
  const duplicateAfterMs = SLOWEST_FSYNC_MS / 2;
  cluster.duplicate({ from: c1 }, duplicateAfterMs);
  cluster.note(`the cas of ${c1} arrives twice, and a put of ${c2} between the two`);
  cluster.after(duplicateAfterMs / 2, () => workload.put(c2, key, from));
  workload.callAndWait(c1, { kind: 'cas', key, from, to });
  cluster.run(4 * SLOWEST_FSYNC_MS);
  workload.settle();
  cluster.endMessageFaults();
  for (const node of cluster.nodes) cluster.disk(node, { fsyncMs: 1 });
}

export const exactlyOnce: readonly Scenario<KvRaftContract>[] = [
  {
    id: 'B1',
    title: 'an append whose reply was lost happens once',
    points: 3,
    nodes: { n: 3, c: 2 },
    seeds: RACE_SEEDS,
    hint: 'how does a server know that it has done this request before?',
    run(cluster) {
      const { workload, x } = startWithLeader(cluster);
      const { c1 } = cluster.ids;
      const lostReplies = 3;
      dropReplies(cluster, lostReplies);
      // Each lost reply costs the client a timeout and another search for the leader.
      const withinMs = (lostReplies + 1) * ANSWER_WITHIN_MS;
      workload.callAndWait(c1, { kind: 'append', key: x, value: workload.newValue() }, withinMs);
      workload.appendAndWait(c1, x);
      workload.get(c1, x);
      cluster.sometimes('a reply was lost', cluster.faultCount('filtered') > 0);
      runFinalChecks(cluster);
    },
  },
  {
    id: 'B2',
    title: 'a cas whose reply was lost gives its first answer again',
    points: 3,
    nodes: { n: 3, c: 2 },
    seeds: RACE_SEEDS,
    hint: 'is it enough to remember that a request was done?',
    run(cluster) {
      const { workload, x } = startWithLeader(cluster);
      const { c1 } = cluster.ids;
      const from = workload.putAndWait(c1, x);
      for (let i = 0; i < 2; i++) {
        dropReplies(cluster, 1);
        workload.callAndWait(c1, { kind: 'cas', key: x, from, to: workload.newValue() });
      }
      readAndFinish(cluster, c1, x);
    },
  },
  {
    id: 'B3',
    title: 'an operation that a leader committed but could not answer happens once',
    points: 3,
    nodes: { n: 3, c: 2 },
    seeds: RACE_SEEDS,
    hint: 'who else must know what a client was answered, besides the leader of that moment?',
    run(cluster) {
      const { workload, x, leader } = startWithLeader(cluster);
      const { c1 } = cluster.ids;
      workload.putAndWait(c1, x);
      cluster.drop({ ...SUCCESS_REPLIES, from: leader });
      const appliedBefore = workload.state(leader)?.applied ?? 0;
      workload.append(c1, x);
      cluster.runUntil(
        () => cluster.nodes.every((n) => (workload.state(n)?.applied ?? 0) > appliedBefore),
        2000,
      );
      cluster.crash(leader);
      cluster.note(`${leader} has committed the append, and crashes before anybody hears of it`);
      workload.settle();
      cluster.endMessageFaults();
      workload.get(c1, x);
      workload.settle();
      cluster.restart(leader);
      runFinalChecks(cluster);
    },
  },
  {
    id: 'B4',
    title: 'a deposed leader does not answer a client because of the entry of another',
    points: 3,
    nodes: { n: 3, c: 3 },
    seeds: RACE_SEEDS,
    hint: 'is the entry that was applied at this index the one that this client waits for?',
    run(cluster) {
      const workload = kvWorkload(cluster);
      const { c1, c2, c3 } = cluster.ids;
      const [x, y, z] = workload.keys;
      const oldLeader = workload.awaitLeader();
      workload.putAndWait(c1, x);
      workload.putAndWait(c2, y);
      workload.putAndWait(c3, z);
      const others = without(cluster.nodes, oldLeader);
      const isolatedClients = [c1, c3];
      cluster.partition([oldLeader, ...isolatedClients], [...others, c2]);
      // Slow clocks keep these clients from timing out on the only server that they reach.
      for (const client of isolatedClients) cluster.clockRate(client, 0.05);
      // Two entries are needed, because the new leader may fill the first index with a no-op.
      workload.append(c1, x);
      cluster.run(30);
      workload.append(c3, z);
      cluster.run(30);
      cluster.note(
        `${oldLeader} has proposed the appends of ${c1} and ${c3}, which no other server gets`,
      );
      workload.awaitLeader(others);
      for (let i = 0; i < 3; i++) workload.appendAndWait(c2, y);
      cluster.heal();
      cutBetween(cluster, others, isolatedClients);
      cluster.note(`${oldLeader} hears of what the others have put in its place`);
      cluster.run(800);
      cluster.heal();
      for (const client of isolatedClients) cluster.clockRate(client, 1);
      workload.settle(60_000); // timers that were set on a slow clock stay slow
      readAndFinish(cluster, c2, x);
    },
  },
  {
    id: 'B5',
    title: 'an old request that arrives late changes nothing',
    points: 3,
    nodes: { n: 3, c: 2 },
    seeds: RACE_SEEDS,
    hint: 'what happens to a request older than the last one that was done?',
    run(cluster) {
      const { workload, x } = startWithLeader(cluster);
      const { c1 } = cluster.ids;
      workload.putAndWait(c1, x);
      pickBySeed(cluster, [redeliverAfterNextIsApplied, redeliverBeforeAnyIsApplied])(cluster, x);
      readAndFinish(cluster, c1, x);
    },
  },
  {
    id: 'B6',
    title: 'a power failure of all servers loses nothing and repeats nothing',
    points: 3,
    nodes: { n: 3, c: 2 },
    seeds: RACE_SEEDS,
    hint: 'how does a server that has just booted learn what clients were answered?',
    run(cluster) {
      const { workload, x } = startWithLeader(cluster);
      const { c1, c2 } = cluster.ids;
      workload.runRandomClients(800, { keyCount: 1 });
      workload.settle();
      cluster.drop(SUCCESS_REPLIES);
      workload.append(c1, x);
      cluster.run(200);
      powerFailure(cluster);
      cluster.endMessageFaults();
      // The retry reaches a leader that has the first entry in its log, and has not applied it.
      for (const node of cluster.nodes) stallsOf(cluster).stall(node);
      workload.awaitLeader();
      cluster.run(1500);
      for (const node of cluster.nodes) stallsOf(cluster).unstall(node);
      workload.settle();
      readAndFinish(cluster, c2, x);
    },
  },
  {
    id: 'B7',
    title: 'with a fifth of all messages lost there is one history',
    points: 2,
    nodes: { n: 3, c: 4 },
    seeds: PART_B_RANDOM_SEEDS,
    hint: 'which attempts belong together, and which of their answers counts?',
    ...definePlan(actions, (rng, ids) => [
      { atMs: 0, do: 'network', profile: { dropChance: 0.2, duplicateChance: 0.1 } },
      ...drawOperations([rng, ids], { durationMs: 4000 }),
    ]),
    run: healAndFinish,
  },
  {
    id: 'B8',
    title: 'through crashes, partitions, pauses and loss there is one history',
    points: 3,
    nodes: { n: 5, c: 4 },
    seeds: PART_B_RANDOM_SEEDS,
    hint: 'did a write take effect again, or was it lost, or did a server answer that no longer led?',
    ...definePlan(
      actions,
      randomPlan({
        durationMs: 5000,
        faults: ['crashLeader', 'isolateLeader', 'pauseLeader', 'powerCycle'],
      }),
    ),
    run: healAndFinish,
  },
  {
    id: 'B9',
    title: 'a repeated cas gives its first answer, whatever others have written since',
    points: 2,
    nodes: { n: 3, c: 2 },
    seeds: RACE_SEEDS,
    hint: 'does the answer to a repetition come from the first answer, or from the keys as they are now?',
    run(cluster) {
      const { workload, x } = startWithLeader(cluster);
      const { c1, c2 } = cluster.ids;
      const from = workload.putAndWait(c1, x);
      // After its cas is executed, c1 is cut off until c2 has read and overwritten the value.

      const answers = cluster.drop({ ...SUCCESS_REPLIES, to: c1 });
      cluster.drop(({ from, to }) => answers.count > 0 && (from === c1 || to === c1));
      workload.invoke(c1, { kind: 'cas', key: x, from, to: workload.newValue() });
      cluster.runUntil(() => answers.count > 0, 3000);
      workload.callAndWait(c2, { kind: 'get', key: x });
      workload.putAndWait(c2, x);
      cluster.endMessageFaults();
      cluster.note(`${c2} has overwritten what the cas of ${c1} wrote; ${c1} asks again`);
      workload.settle();
      cluster.sometimes('the reply to a cas was lost', answers.count > 0);
      runFinalChecks(cluster);
    },
  },
  {
    id: 'B10',
    title: 'a cas that has failed does not succeed later, when a copy of it arrives late',
    points: 1,
    nodes: { n: 3, c: 2 },
    seeds: RACE_SEEDS,
    hint: 'what does a server remember of an operation that changed nothing?',
    run(cluster) {
      const { workload, x } = startWithLeader(cluster);
      const { c1, c2 } = cluster.ids;
      for (const client of [c2, c1]) workload.putAndWait(client, x);
      const [from, to] = [workload.newValue(), workload.newValue()];
      delayNextRequest(cluster, 'cas');
      workload.callAndWait(c1, { kind: 'cas', key: x, from, to });
      workload.callAndWait(c2, { kind: 'put', key: x, value: from });
      cluster.note(`${x} holds now what the cas of ${c1} had looked for in vain`);
      cluster.run(2200);
      workload.getAndWait(c2, x);
      cluster.runCase('a put comes between two copies of a cas', () =>
        putBetweenDuplicates(cluster, x),
      );
      readAndFinish(cluster, c2, x);
    },
  },
  {
    id: 'B11',
    title: 'two equal operations are both done, and one number that is sent twice is done once',
    points: 1,
    nodes: { n: 3, c: 2 },
    seeds: RACE_SEEDS,
    hint: 'how does a server tell a repetition from a new operation that is equal to the last?',
    run(cluster) {
      const { workload, x } = startWithLeader(cluster);
      const { c1 } = cluster.ids;
      workload.putAndWait(c1, x);
      const value = workload.newValue();
      for (let i = 0; i < 3; i++) {
        dropReplies(cluster, i % 2);
        workload.callAndWait(c1, { kind: 'append', key: x, value });
      }
      // A server that proposes several requests at once may get both copies into one entry.
      cluster.duplicate({ request: 'request' }, 0.1);
      for (let i = 0; i < 8; i++) {
        for (const client of cluster.clients) workload.append(client, x);
        workload.settle();
      }
      readAndFinish(cluster, c1, x);
    },
  },
  ...staleEntries,
];
