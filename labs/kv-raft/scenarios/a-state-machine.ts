/** Part A: a replicated state machine (Raft §2, §8). */

import { type Cluster, type NodeId, planned, type Scenario } from 'faultlab';
import { expectSequentialResult } from '../../kit/clients.ts';
import { without } from '../../kit/nodes.ts';
import { drawOperations, invokeOperation } from '../checks/operations.ts';
import { RANDOM_A, SCRIPTED } from '../checks/seeds.ts';
import { startWithLeader } from '../checks/steps.ts';
import type { KvRaftContract } from '../checks/types.ts';
import { describeOperation, kvWorkload } from '../checks/workload.ts';
import type { Operation, Result } from '../contract.ts';

function expectResult(cluster: Cluster<KvRaftContract>, input: Operation, expected: Result): void {
  const actual = kvWorkload(cluster).callAndWait(cluster.ids.c1, input);
  const lookAt =
    'what does each kind of operation do to a key that holds something, and to one that is empty?';
  expectSequentialResult(cluster, describeOperation(input), { actual, expected }, lookAt);
}

export const stateMachine: readonly Scenario<KvRaftContract>[] = [
  {
    id: 'A1',
    title: 'a single client sees the results of its own operations',
    points: 3,
    nodes: { n: 3, c: 2 },
    seeds: SCRIPTED,
    lookAt: 'how does a request get into the log, and its result back to the client?',
    run(cluster) {
      const workload = kvWorkload(cluster);
      const [x, y, z] = workload.keys;
      const expect = (input: Operation, expected: Result) => expectResult(cluster, input, expected);
      const value = () => workload.newValue();
      const [a, b, c, d] = [value(), value(), value(), value()];
      expect({ kind: 'get', key: x }, { value: '' });
      expect({ kind: 'put', key: x, value: a }, {});
      expect({ kind: 'append', key: x, value: b }, {});
      expect({ kind: 'append', key: y, value: c }, {});
      expect({ kind: 'get', key: x }, { value: `${a}${b}` });
      expect({ kind: 'cas', key: x, from: a, to: d }, { done: false });
      expect({ kind: 'cas', key: x, from: `${a}${b}`, to: d }, { done: true });
      expect({ kind: 'cas', key: z, from: '', to: a }, { done: true });
      expect({ kind: 'get', key: x }, { value: d });
      expect({ kind: 'get', key: y }, { value: c });
      expect({ kind: 'put', key: x, value: b }, {});
      expect({ kind: 'get', key: x }, { value: b });
      workload.finish();
    },
  },
  {
    id: 'A2',
    title: 'five clients see one history, and all servers come to one state',
    points: 3,
    nodes: { n: 3, c: 5 },
    seeds: RANDOM_A,
    lookAt:
      'what keeps clients apart, in the numbers of requests and among those who wait, and does each answer come from a server?',
    ...planned({ ask: invokeOperation }, (draw, ids) =>
      drawOperations([draw, ids], { durationMs: 2500 }),
    ),
    run(cluster) {
      kvWorkload(cluster).finish();
    },
  },
  {
    id: 'A3',
    title: 'an operation is answered as soon as its entry is applied',
    points: 3,
    nodes: { n: 3, c: 2 },
    seeds: SCRIPTED,
    lookAt: 'what does the server do between applying an entry and replying?',
    run(cluster) {
      const { workload, x } = startWithLeader(cluster);
      const { c1 } = cluster.ids;
      workload.putAndWait(c1, x);
      const before = workload.completedCount;
      for (let i = 0; i < 40; i++) workload.appendAndWait(c1, x);
      const latencies = workload.latenciesMs.slice(before).toSorted((a, b) => a - b);
      const median = latencies[latencies.length >> 1] ?? 0;
      cluster.expect(median <= 45, {
        kind: 'contract',
        ruleId: 'slow',
        rule: 'On a calm network half of all operations take at most 45 ms (handout, The contract)',
        evidence: `of 40 appends the median took ${median.toFixed(1)} ms`,
      });
      workload.finish();
    },
  },
  {
    id: 'A4',
    title: 'a client that knows the leader asks nobody else',
    points: 3,
    nodes: { n: 5, c: 3 },
    seeds: SCRIPTED,
    lookAt: 'which server does the next operation ask first?',
    run(cluster) {
      const { workload, x } = startWithLeader(cluster);
      for (const client of cluster.clients) workload.put(client, x);
      workload.settle();
      const [requests, answered] = [cluster.count('requests', 'request'), workload.completedCount];
      workload.runRandomClients(1500);
      workload.settle();
      const requestsPerOperation =
        (cluster.count('requests', 'request') - requests) / (workload.completedCount - answered);
      cluster.expect(requestsPerOperation <= 1.2, {
        kind: 'contract',
        ruleId: 'leader-forgotten',
        rule: 'While the leader stays, an operation takes one request (handout, The contract)',
        evidence: `${workload.completedCount - answered} operations took ${requestsPerOperation.toFixed(2)} requests each`,
      });
      workload.finish();
    },
  },
  {
    id: 'A5',
    title: 'a minority answers nobody, a majority everybody, and the two never differ',
    points: 4,
    nodes: { n: 5, c: 4 },
    seeds: SCRIPTED,
    lookAt: 'may a server answer when it has proposed, or only when the entry is committed?',
    run(cluster) {
      const workload = kvWorkload(cluster);
      const { c1, c2, c3, c4 } = cluster.ids;
      const [x, y] = workload.keys;
      const leader = workload.awaitLeader();
      for (const client of cluster.clients) workload.put(client, x);
      workload.settle();
      const follower = without(cluster.nodes, leader)[0] as NodeId;
      const others = without(cluster.nodes, leader, follower);
      cluster.partition([leader, follower, c1, c2], [...others, c3, c4]);
      // The put uses a separate key, where a duplicate is harmless: deduplication is part B.
      workload.put(c1, y);
      workload.get(c2, x);
      workload.awaitLeader(others);
      // These clients may first have to time out on the old leader.
      workload.runRandomClients(4000, { clients: [c3, c4], keyCount: 1 });
      cluster.expect(![c3, c4].some((c) => workload.isBusy(c)) || workload.completedCount > 6, {
        kind: 'liveness',
        ruleId: 'majority-stuck',
        rule: 'A majority continues without the others (Raft §2)',
        evidence: `${c3} and ${c4} reach ${others.join(',')} and were answered ${workload.completedCount - 4} times in 4 s`,
      });
      cluster.expect(workload.isBusy(c1) && workload.isBusy(c2), {
        kind: 'safety',
        ruleId: 'minority-answered',
        rule: 'Without a majority nothing is committed, so nothing is answered (Raft §8)',
        evidence: `${workload.isBusy(c1) ? `the get of ${c2}` : `the put of ${c1}`} was answered, and ${c1} and ${c2} reach only ${leader} and ${follower}`,
        lookAt: workload.isBusy(c1)
          ? 'how can a server that leads know that it still does?'
          : 'who said that the put was done, and what had been committed by then?',
      });
      cluster.heal();
      workload.finish();
    },
  },
  {
    id: 'A6',
    title: 'while no server leads, clients keep asking, but do not flood',
    points: 3,
    nodes: { n: 3, c: 3 },
    seeds: SCRIPTED,
    lookAt: 'how long does a client wait when every server has said that it does not lead?',
    run(cluster) {
      const workload = kvWorkload(cluster);
      workload.awaitLeader();
      for (const client of cluster.clients) workload.put(client, client);
      workload.settle();
      // Clients reach all servers; servers do not reach one another.
      for (const from of cluster.nodes)
        for (const to of cluster.nodes) if (from !== to) cluster.cut(from, to);
      cluster.run(500);
      const before = cluster.count('requests', 'request');
      for (const client of cluster.clients) workload.put(client, client);
      cluster.run(4000);
      const requestsPerSecond =
        (cluster.count('requests', 'request') - before) / 4 / cluster.clients.length;
      cluster.expect(requestsPerSecond <= 80, {
        kind: 'contract',
        ruleId: 'flood',
        rule: 'A client sends at most 80 requests a second (handout, The contract)',
        evidence: `while no server led, each client sent ${requestsPerSecond.toFixed(0)} requests a second`,
      });
      cluster.heal();
      workload.finish();
    },
  },
  {
    id: 'A7',
    title: 'of several clients that compare and set the same key at once, one succeeds',
    points: 1,
    nodes: { n: 3, c: 5 },
    seeds: SCRIPTED,
    lookAt: 'what may happen between comparing and setting, and who decides that it was done?',
    run(cluster) {
      const { workload, x } = startWithLeader(cluster);
      // All clients write the same value, as for a lock, so the value does not reveal the winner.
      for (let round = 0; round < 4; round++) {
        const from = workload.putAndWait(cluster.ids.c1, x);
        const to = workload.newValue();
        for (const client of cluster.clients)
          workload.invoke(client, { kind: 'cas', key: x, from, to });
        workload.settle();
      }
      workload.finish();
    },
  },
];
