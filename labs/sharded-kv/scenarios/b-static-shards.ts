/** Part B: a sharded store with a static configuration. */

import { type Cluster, definePlan, driverOf, type NodeId, type Scenario } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { expectSequentialResult } from '../../kit/clients.ts';
import { interleaveDuplicates } from '../../kit/duplicates.ts';
import { crashAll, restartAll } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { clauses } from '../checks/clauses.ts';
import { expectOneRequestEach, FLOOD_WINDOW_MS } from '../checks/costs.ts';
import { readWithDelayedAcks, writeToDeposedLeader } from '../checks/deposed-leader.ts';
import { expectDumped } from '../checks/dump.ts';
import { redeliverAfterNextRequest, SAFE_DELAY_MS } from '../checks/late-requests.ts';
import { expectLatency, measureLatency } from '../checks/latency.ts';
import { dropRepliesForAMinute, invokeDuringTotalOutage } from '../checks/long-outages.ts';
import { answersTo, CONFIG_UPDATES } from '../checks/messages.ts';
import { actions, healAllFaults, randomPlan } from '../checks/nemesis.ts';
import { CONTROLLERS, nodesOf, observedState } from '../checks/observed-state.ts';
import {
  COSTLY_RANDOM_SEEDS,
  LONG_RUN_SEEDS,
  RANDOM_SEEDS,
  STAGED_SEEDS,
  VERY_LONG_RUN_SEEDS,
} from '../checks/seeds.ts';
import type { ShardedKvContract } from '../checks/types.ts';
import { leaveWriteUnanswered } from '../checks/unanswered-writes.ts';
import {
  ALL_SHARDS,
  describeOperation,
  type KeyOperation,
  keyIn,
  keyOperation,
  shardWorkload,
} from '../checks/workload.ts';
import { type Result, SHARDS, type Shard, shardOf } from '../contract.ts';

/** How long the grader waits to confirm that a leader without a majority does not answer. */
const ISOLATION_MS = 500;

const OPERATION_KINDS = ['get', 'put', 'append', 'cas'] as const;

const ALPHANUMERIC_CHARS = [...'0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz'];

/** A key of this shard with a random first character. */
const anyKeyIn = (cluster: Cluster<ShardedKvContract>, shard: Shard): string => {
  const first = cluster.rng.pick(ALPHANUMERIC_CHARS.filter((letter) => shardOf(letter) === shard));
  return `${first}${keyIn(cluster, shard, '2').slice(1)}`;
};

function expectResult(
  cluster: Cluster<ShardedKvContract>,
  input: KeyOperation,
  expected: Result,
): void {
  const actual = shardWorkload(cluster).callAndWait(cluster.ids.c1, input);
  const hint = 'which shard executes this operation, and what does apply do with one of its kind?';
  expectSequentialResult(cluster, describeOperation(input), { actual, expected }, hint);
}

/** Delays duplicates until their client has moved on and they would have a different result. */
function sendLateDuplicates(cluster: Cluster<ShardedKvContract>, key: string): void {
  const { c1, c2 } = cluster.ids;
  const workload = shardWorkload(cluster);
  // The network makes the copy, as a client with a long timeout would not retry in time.
  const callWithDuplicates = (operation: KeyOperation) => {
    const copies = cluster.duplicate({ from: c1 }, SAFE_DELAY_MS);
    workload.callAndWait(c1, operation);
    copies.end();
  };
  callWithDuplicates({ kind: 'append', key, value: workload.newValue() });
  workload.appendAndWait(c1, key);
  cluster.run(SAFE_DELAY_MS);
  workload.callAndWait(c2, { kind: 'get', key });
  const from = workload.newValue();
  callWithDuplicates({ kind: 'cas', key, from, to: workload.newValue() });
  workload.callAndWait(c2, { kind: 'put', key, value: from });
  cluster.run(SAFE_DELAY_MS);
}

function raceDuplicateEntries(cluster: Cluster<ShardedKvContract>, key: string): void {
  const replicas = [...nodesOf(cluster, 'p'), ...nodesOf(cluster, 'q')];
  const fsyncMs = 40;
  for (const node of replicas) cluster.disk(node, { fsyncMs });
  interleaveDuplicates(cluster, shardWorkload(cluster), { key, fsyncMs });
  for (const node of replicas) cluster.disk(node, { fsyncMs: 1 });
}

/** Leaves these nodes without a leader, so that they refuse each request at once. */
function disconnectAndRestart(cluster: Cluster<ShardedKvContract>, nodes: readonly NodeId[]): void {
  for (const node of nodes) cluster.cut(node, without(nodes, node));
  crashAll(cluster, nodes);
  restartAll(cluster, nodes);
}

/** Checks the request rate of clients while the groups, and then the controllers, have no leader. */
function waitWithoutLeaders(cluster: Cluster<ShardedKvContract>): void {
  const { c1, c2 } = cluster.ids;
  const workload = shardWorkload(cluster);
  disconnectAndRestart(cluster, [...nodesOf(cluster, 'p'), ...nodesOf(cluster, 'q')]);
  workload.append(c2, keyIn(cluster, 0));
  cluster.run(FLOOD_WINDOW_MS);
  disconnectAndRestart(cluster, nodesOf(cluster, CONTROLLERS));
  workload.invoke(c1, { kind: 'query', num: -1 });
  cluster.run(FLOOD_WINDOW_MS);
  cluster.heal();
}

export const staticShards: readonly Scenario<ShardedKvContract>[] = [
  {
    id: 'B1',
    title: 'a single client sees the results of its own operations in all shards',
    points: 1,
    nodes: { k: 3, p: 3, q: 3, c: 2 },
    seeds: STAGED_SEEDS,
    hint: 'how does a client find the group that owns a key, and how does a group know what it owns?',
    run(cluster) {
      const workload = shardWorkload(cluster);
      workload.join('p', 'q');
      const expect = (input: KeyOperation, result: Result) => expectResult(cluster, input, result);
      const value = () => workload.newValue();
      const expectedValues = new Map<string, string>();
      for (const shard of ALL_SHARDS) {
        const [key, casKey] = [keyIn(cluster, shard), anyKeyIn(cluster, shard)];
        const [a, b, c] = [value(), value(), value()];
        expect({ kind: 'get', key }, { value: '' });
        expect({ kind: 'put', key, value: a }, {});
        expect({ kind: 'append', key, value: b }, {});
        expect({ kind: 'cas', key: casKey, from: a, to: b }, { done: false });
        expect({ kind: 'cas', key: casKey, from: '', to: c }, { done: true });
        expectedValues.set(key, `${a}${b}`).set(casKey, c);
      }
      for (const [key, value] of expectedValues) {
        expect({ kind: 'get', key }, { value });
        expectDumped(cluster, key, value);
      }
      workload.runFinalChecks();
    },
  },
  {
    id: 'B2',
    title: 'an operation that comes before there is a group waits for one',
    points: 1,
    nodes: { k: 3, p: 3, q: 3, c: 3 },
    hint: "what does a client do when a shard is nobody's, or its group has not heard of it yet?",
    run(cluster) {
      const { c2, c3 } = cluster.ids;
      const workload = shardWorkload(cluster);
      workload.awaitLeaders();
      workload.append(c2, keyIn(cluster, 0));
      workload.invoke(c3, { kind: 'get', key: keyIn(cluster, 7) });
      cluster.run(1000);
      cluster.check(
        workload.isBusy(c2) && workload.isBusy(c3),
        clauses.nobodyAnswered,
        `there is no configuration yet, and ${workload.isBusy(c2) ? `the get of ${c3}` : `the append of ${c2}`} was answered`,
      );
      // Clients hear of the configuration at once, the groups a while later.
      const loss = cluster.drop(CONFIG_UPDATES);
      workload.join('p', 'q');
      cluster.run(600);
      loss.end();
      workload.runFinalChecks();
    },
  },
  {
    id: 'B3',
    title: 'with many clients and two groups each key has one history',
    points: 1,
    nodes: { k: 3, p: 3, q: 3, c: 5 },
    seeds: COSTLY_RANDOM_SEEDS,
    hint: 'who executes a request: every replica, when its entry is applied?',
    run(cluster) {
      const workload = shardWorkload(cluster);
      workload.join('p', 'q');
      workload.runRandomClients(1800, { shards: [0, 1, 8, 9] });
      workload.runFinalChecks();
    },
  },
  {
    id: 'B4',
    title: 'an operation happens once, though its reply is lost or a copy of it is late',
    points: 1,
    nodes: { k: 3, p: 3, q: 3, c: 2 },
    seeds: STAGED_SEEDS,
    hint: 'how does a shard know that it has done this request before?',
    run(cluster) {
      const { c1, c2 } = cluster.ids;
      const workload = shardWorkload(cluster);
      workload.join('p', 'q');
      workload.appendToShards([0, 1, 2, 3]);
      for (const shard of [0, 3, 1, 2, 0]) {
        cluster.drop(answersTo(c1), { times: 2 });
        workload.appendAndWait(c1, keyIn(cluster, shard));
        workload.appendAndWait(c2, keyIn(cluster, shard));
      }
      cluster.runCase('copies arrive after the client has moved on', () =>
        sendLateDuplicates(cluster, keyIn(cluster, 4)),
      );
      // Check these steps now, so that the story of a failure does not include the next step.
      for (const shard of [0, 1, 2, 3, 4])
        workload.callAndWait(c2, { kind: 'get', key: keyIn(cluster, shard) });
      workload.expectLinearizable();
      cluster.runCase('two copies are in the log together', () =>
        raceDuplicateEntries(cluster, keyIn(cluster, 5)),
      );
      workload.runFinalChecks();
    },
  },
  {
    id: 'B5',
    title: 'a client asks one node if it knows the way, and does not flood if it has to wait',
    points: 1,
    nodes: { k: 3, p: 3, q: 3, c: 3 },
    hint: 'what does a client remember from one operation to the next, and of which group?',
    run(cluster) {
      const { c2, c3 } = cluster.ids;
      const workload = shardWorkload(cluster);
      workload.awaitLeaders();
      workload.append(c2, keyIn(cluster, 0));
      workload.invoke(c3, { kind: 'get', key: keyIn(cluster, 7) });
      cluster.run(FLOOD_WINDOW_MS);
      workload.join('p', 'q');
      workload.settle();
      for (const client of cluster.clients) workload.appendToShards(ALL_SHARDS, client);
      // Use one kind of operation per run, or the average would hide a kind that takes more
      // requests.
      const kind = pickBySeed(cluster, OPERATION_KINDS);
      driverOf(cluster).repeat(cluster.clients, { forMs: 1200, thinkMs: [1, 40] }, (client) => {
        const value = workload.newValue();
        // Each cas gets a new key, so that it succeeds.
        const key = keyIn(cluster, cluster.rng.pick(ALL_SHARDS), kind === 'cas' ? value : '');
        return workload.perform(client, keyOperation(kind, { key, from: '', value }));
      });
      expectOneRequestEach(cluster, kind, () => {
        cluster.run(1200);
        workload.settle();
      });
      cluster.runCase('there is no leader', () => waitWithoutLeaders(cluster));
      workload.runFinalChecks();
    },
  },
  {
    id: 'B6',
    title: 'a group without a majority stops nobody else',
    points: 1,
    nodes: { k: 3, p: 3, q: 3, c: 3 },
    hint: "what do the groups, and a client's requests to them, have to do with each other?",
    run(cluster) {
      const { c1, c2, c3 } = cluster.ids;
      const workload = shardWorkload(cluster);
      workload.join('p', 'q');
      workload.appendToShards();
      const shardsOf = (group: string) =>
        observedState(cluster).latestConfig.shards.flatMap((owner, shard) =>
          owner === group ? [shard] : [],
        );
      const probe = { clients: [c1, c2], shards: shardsOf('q') };
      const baselineMs = measureLatency(cluster, probe);
      const leader = workload.leader('p');
      const crashedNodes = observedState(cluster)
        .nodesOf('p')
        .filter((node) => node !== leader);
      crashAll(cluster, crashedNodes);
      workload.invoke(c3, {
        kind: 'append',
        key: keyIn(cluster, shardsOf('p')[0] as number),
        value: 'p.',
      });
      expectLatency(cluster, probe, {
        rule: clauses.othersStuck,
        faultDescription: `${crashedNodes.join(' and ')} are down`,
        baselineMs,
      });
      cluster.run(ISOLATION_MS);
      cluster.check(
        workload.isBusy(c3),
        clauses.minorityAnswered,
        `${leader} alone answered the append of ${c3}`,
      );
      restartAll(cluster, crashedNodes);
      workload.runFinalChecks();
    },
  },
  {
    id: 'B7',
    title: 'any string is a key or a value, and a power failure loses nothing and repeats nothing',
    points: 1,
    nodes: { k: 3, p: 3, q: 3, c: 2 },
    hint: 'what does a snapshot of a replica hold besides keys?',
    run(cluster) {
      const { c1 } = cluster.ids;
      const workload = shardWorkload(cluster);
      workload.join('p', 'q');
      workload.appendToShards();
      workload.writeEdgeCaseStrings(c1);
      // No put overwrites this key, so a repeated write stays visible.
      const loss = leaveWriteUnanswered(cluster, keyIn(cluster, 1, '2'));
      for (let i = 0; i < 110; i++)
        workload.callAndWait(c1, {
          kind: i % 4 === 0 ? 'append' : 'put',
          key: keyIn(cluster, i % SHARDS),
          value: workload.newValue(),
        });
      crashAll(cluster);
      cluster.run(20);
      restartAll(cluster);
      loss.end();
      workload.runFinalChecks();
    },
  },
  {
    id: 'B8',
    title: 'through crashes, partitions and loss each key has one history',
    points: 1,
    nodes: { k: 3, p: 3, q: 3, c: 4 },
    seeds: RANDOM_SEEDS,
    hint: 'which replica believed that it led, and what had the majority of its group done by then?',
    ...definePlan(
      actions,
      randomPlan({
        durationMs: 4000,
        groups: ['k', 'p', 'q'],
        faults: ['crashLeader', 'isolateLeader', 'pauseLeader', 'powerCycle'],
      }),
    ),
    run(cluster) {
      healAllFaults(cluster);
      shardWorkload(cluster).runFinalChecks();
    },
  },
  {
    id: 'B9',
    title: 'when the leader changes, no old request is repeated, and no get misses a write',
    points: 1,
    nodes: { k: 3, p: 3, c: 3 },
    seeds: LONG_RUN_SEEDS,
    hint: 'what does a leader decide when a request arrives, and since when does it know that it leads?',
    run(cluster) {
      const { c1, c2 } = cluster.ids;
      const workload = shardWorkload(cluster);
      const key = keyIn(cluster, 0);
      workload.join('p');
      for (const client of [c2, c1]) workload.appendToShards([0], client);
      const get = { kind: 'get', key } as const;
      const write = (kind: 'put' | 'append') => ({ kind, key, value: workload.newValue() });
      for (const [first, second, secondClient] of [
        [write('append'), write('append'), c1],
        [write('put'), write('append'), c1],
        [write('append'), get, c2],
      ] as const) {
        redeliverAfterNextRequest(cluster, { group: 'p', client: c1, first, second, secondClient });
        workload.callAndWait(c1, get);
      }
      readWithDelayedAcks(cluster, { group: 'p', key });
      workload.callAndWait(c1, get);
      writeToDeposedLeader(cluster, { group: 'p', client: c1, write: write('append') });
      workload.runFinalChecks();
    },
  },
  {
    id: 'B10',
    title: 'a client that was cut off for a minute gets its first answer, and gets it soon',
    points: 1,
    nodes: { k: 3, p: 3, c: 20 },
    seeds: VERY_LONG_RUN_SEEDS,
    hint: 'when does a shard forget a client, and how long does a client wait between attempts?',
    run(cluster) {
      const { c2 } = cluster.ids;
      const workload = shardWorkload(cluster);
      const key = keyIn(cluster, 0);
      workload.join('p');
      workload.callAndWait(c2, { kind: 'put', key, value: '' });
      const operation = { kind: 'cas', key, from: '', to: workload.newValue() } as const;
      // A shard that forgets idle clients may do so only as it applies entries, or at a snapshot.
      dropRepliesForAMinute(cluster, { group: 'p', client: c2, operation }, () => {
        for (let round = 0; round < 3; round++)
          for (const client of without(cluster.clients, c2)) workload.appendAndWait(client, key);
      });
      invokeDuringTotalOutage(cluster, {
        groups: [CONTROLLERS, 'p'],
        client: c2,
        operation: { kind: 'get', key },
      });
      workload.runFinalChecks();
    },
  },
];
