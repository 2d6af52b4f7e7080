/** Part A: a replicated state machine (Raft §2, §8). */

import { type Cluster, definePlan, type NodeId, type Scenario, sortNodes } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { expectSequentialResult } from '../../kit/clients.ts';
import { crashAll, restartAll } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { clauses } from '../checks/clauses.ts';
import {
  expectMedianLatency,
  expectOneRequestPerOperation,
  expectRetries,
} from '../checks/costs.ts';
import { LONGEST_CLOCK_JUMP_MS } from '../checks/envelope.ts';
import { runFinalChecks } from '../checks/final-checks.ts';
import { ANSWER_WITHIN_MS, FLOOD_WINDOW_MS } from '../checks/limits.ts';
import { drawOperations, invokeOperation } from '../checks/operations.ts';
import { expectUnanswered } from '../checks/persistent-faults.ts';
import { LONG_RUN_SEEDS, PART_A_RANDOM_SEEDS } from '../checks/seeds.ts';
import {
  EDGE_CASE_KEYS,
  EDGE_CASE_STRINGS,
  isolateWithClients,
  reboot,
  rejoinIsolatedLeader,
  slowClocks,
  startWithLeader,
  warmUpClients,
} from '../checks/steps.ts';
import { operationOf } from '../checks/traffic.ts';
import type { KvRaftContract } from '../checks/types.ts';
import { describeOperation, kvWorkload } from '../checks/workload.ts';
import type { Operation, Result } from '../contract.ts';

const LONG_OUTAGE_MS = 120_000;
/** Long enough to be refused by two servers. */
const SEARCH_WITHIN_MS = 100;

const SEMANTICS_HINT =
  'what does each kind of operation do to a key that holds something, and to one that is empty?';
const EDGE_CASE_HINT =
  'does apply get the very strings of the request, and does it compare and join them as strings?';

function expectResult(
  cluster: Cluster<KvRaftContract>,
  input: Operation,
  expected: Result,
  hint = SEMANTICS_HINT,
): void {
  const actual = kvWorkload(cluster).callAndWait(cluster.ids.c1, input);
  expectSequentialResult(cluster, describeOperation(input), { actual, expected }, hint);
}

/** Restarts the leader, and checks that clients cache the new one without a successful write. */
function expectLeaderCachedWithoutWrites(cluster: Cluster<KvRaftContract>): void {
  const { workload, x, leader } = startWithLeader(cluster);
  const { c1, c2, c3 } = cluster.ids;
  reboot(cluster, leader);
  workload.awaitLeader();
  // A Raft without no-op entries serves gets only after a write.
  workload.putAndWait(c1, x);
  for (const [client, kind] of [
    [c2, 'get'],
    [c3, 'failing cas'],
  ] as const) {
    cluster.note(`from here on, each operation of ${client} is a ${kind}`);
    const operate = () => workload.callAndWait(client, operationOf(cluster, kind, x));
    operate();
    expectOneRequestPerOperation(cluster, () => {
      for (let i = 0; i < 10; i++) operate();
    });
  }
}

export const stateMachine: readonly Scenario<KvRaftContract>[] = [
  {
    id: 'A1',
    title: 'a single client sees the results of its own operations',
    points: 3,
    nodes: { n: 3, c: 2 },
    hint: 'how does a request get into the log, and its result back to the client?',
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
      runFinalChecks(cluster);
    },
  },
  {
    id: 'A2',
    title: 'five clients see one history, and all servers come to one state',
    points: 3,
    nodes: { n: 3, c: 5 },
    seeds: PART_A_RANDOM_SEEDS,
    hint: 'what keeps clients apart, in the numbers of requests and among those who wait, and does each answer come from a server?',
    ...definePlan({ invoke: invokeOperation }, (rng, ids) =>
      drawOperations([rng, ids], { durationMs: 2500 }),
    ),
    run(cluster) {
      runFinalChecks(cluster);
    },
  },
  {
    id: 'A3',
    title: 'an operation is answered as soon as its entry is applied',
    points: 2,
    nodes: { n: 3, c: 3 },
    hint: 'what does the server do between applying an entry and replying?',
    run(cluster) {
      const { workload, x } = startWithLeader(cluster);
      const { c1 } = cluster.ids;
      workload.putAndWait(c1, x);
      for (const kind of ['append', 'put', 'cas'] as const)
        expectMedianLatency(cluster, kind, () =>
          workload.callAndWait(c1, operationOf(cluster, kind, x)),
        );
      warmUpClients(cluster);
      expectMedianLatency(cluster, 'concurrent put', () => {
        for (const client of cluster.clients) workload.put(client, x);
        workload.settle();
      });
      runFinalChecks(cluster);
    },
  },
  {
    id: 'A4',
    title: 'a client that knows the leader asks nobody else',
    points: 3,
    nodes: { n: 5, c: 3 },
    hint: 'which server does the next operation ask first?',
    run(cluster) {
      const operate = () => kvWorkload(cluster).runRandomClients(800);
      const leader = warmUpClients(cluster);
      expectOneRequestPerOperation(cluster, operate);
      reboot(cluster, leader);
      warmUpClients(cluster);
      expectOneRequestPerOperation(cluster, operate);
      expectLeaderCachedWithoutWrites(cluster);
      runFinalChecks(cluster);
    },
  },
  {
    id: 'A5',
    title: 'a minority answers nobody, a majority everybody, and the two never differ',
    points: 3,
    nodes: { n: 5, c: 4 },
    hint: 'may a server answer when it has proposed, or only when the entry is committed?',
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
      const hasProgress = () =>
        ![c3, c4].some((c) => workload.isBusy(c)) || workload.completedCount > 6;
      cluster.check(
        cluster.runUntil(hasProgress, ANSWER_WITHIN_MS),
        clauses.majorityStuck,
        `${c3} and ${c4} reach ${sortNodes(others)} and were answered ${workload.completedCount - 4} times in ${4 + ANSWER_WITHIN_MS / 1000} s`,
      );
      cluster.check(
        workload.isBusy(c1) && workload.isBusy(c2),
        clauses.minorityAnswered,
        `${workload.isBusy(c1) ? `the get of ${c2}` : `the put of ${c1}`} was answered, and ${c1} and ${c2} reach only ${leader} and ${follower}`,
        {
          hint: workload.isBusy(c1)
            ? 'how can a server that leads know that it still does?'
            : 'who said that the put was done, and what had been committed by then?',
        },
      );
      cluster.heal();
      runFinalChecks(cluster);
    },
  },
  {
    id: 'A6',
    title: 'while no server leads, clients keep asking, but do not flood',
    points: 3,
    nodes: { n: 3, c: 3 },
    hint: 'how long does a client wait when every server has said that it does not lead?',
    run(cluster) {
      const workload = kvWorkload(cluster);
      const leader = warmUpClients(cluster);
      // Clients reach all servers; servers do not reach one another.
      for (const server of cluster.nodes) cluster.cut(server, without(cluster.nodes, server));
      // Without check-quorum it would go on leading.
      reboot(cluster, leader);
      cluster.run(500);
      // Duplicates of these operations are harmless: deduplication is part B.
      const { c1, c2, c3 } = cluster.ids;
      const [x, y, z] = workload.keys;
      workload.get(c1, x);
      workload.put(c2, y);
      workload.invoke(c3, operationOf(cluster, 'failing cas', z));
      cluster.run(FLOOD_WINDOW_MS);
      // The first seed omits the clock jump, so that it does not distract from other bugs.
      for (const client of pickBySeed(cluster, [[], cluster.clients]))
        cluster.jumpClock(client, -LONGEST_CLOCK_JUMP_MS);
      // A client must outlast refusals and silence, and still ask often enough afterwards.
      expectRetries(cluster, LONG_OUTAGE_MS / 4);
      crashAll(cluster);
      expectRetries(cluster, LONG_OUTAGE_MS);
      cluster.heal();
      restartAll(cluster);
      runFinalChecks(cluster);
    },
  },
  {
    id: 'A7',
    title: 'of several clients that compare and set the same key at once, one succeeds',
    points: 1,
    nodes: { n: 3, c: 5 },
    hint: 'what may happen between comparing and setting, and who decides that it was done?',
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
      runFinalChecks(cluster);
    },
  },
  {
    id: 'A8',
    title: 'keys and values are any text, and a value can become empty again',
    points: 1,
    nodes: { n: 3, c: 2 },
    seeds: LONG_RUN_SEEDS,
    hint: 'does the command that apply decodes equal the request, whatever characters it has?',
    run(cluster) {
      const [x, y, z] = startWithLeader(cluster).workload.keys;
      const expect = (input: Operation, expected: Result) =>
        expectResult(cluster, input, expected, EDGE_CASE_HINT);
      for (const text of EDGE_CASE_STRINGS) {
        const key = x + text;
        expect({ kind: 'put', key, value: text }, {});
        expect({ kind: 'append', key, value: text }, {});
        expect({ kind: 'get', key }, { value: text + text });
        expect({ kind: 'cas', key, from: text + text, to: text }, { done: true });
      }
      for (const key of EDGE_CASE_KEYS) {
        expect({ kind: 'get', key }, { value: '' });
        expect({ kind: 'append', key, value: x }, {});
        expect({ kind: 'get', key }, { value: x });
      }
      const key = x;
      expect({ kind: 'put', key, value: '1.0' }, {});
      expect({ kind: 'append', key, value: '' }, {});
      expect({ kind: 'get', key }, { value: '1.0' });
      expect({ kind: 'cas', key, from: '1', to: '2' }, { done: false });
      expect({ kind: 'cas', key, from: '1.0', to: '1.0' }, { done: true });
      expect({ kind: 'cas', key, from: '2', to: '2' }, { done: false });
      expect({ kind: 'cas', key, from: '', to: '2' }, { done: false });
      expect({ kind: 'put', key, value: '' }, {});
      expect({ kind: 'get', key }, { value: '' });
      expect({ kind: 'cas', key, from: '0', to: '2' }, { done: false });
      expect({ kind: 'cas', key, from: '', to: '3' }, { done: true });
      expect({ kind: 'cas', key, from: '3', to: '' }, { done: true });
      // Each kind of write leaves one key empty, which `dump()` must leave out.
      expect({ kind: 'append', key: y, value: '' }, {});
      expect({ kind: 'put', key: z, value: '' }, {});
      runFinalChecks(cluster);
    },
  },
  {
    id: 'A9',
    title:
      'a leader that is cut off confirms nothing, however obvious the answer, even on its return',
    points: 1,
    nodes: { n: 3, c: 8 },
    hint: 'which answers does the server give without an entry of the log, or for the entry of another?',
    run(cluster) {
      const workload = kvWorkload(cluster);
      const { c1, c2, c3, c4, c5, c6, c7, c8: writer } = cluster.ids;
      const [x, y, z, unwrittenKey] = workload.keys;
      const leader = warmUpClients(cluster);
      const [oldX, oldY] = [workload.putAndWait(writer, x), workload.putAndWait(writer, y)];
      const isolatedClients = without(cluster.clients, writer);
      // The first clients still reach all servers, as they may have to search for the leader.
      for (const server of cluster.nodes) cluster.cut(server, without(cluster.nodes, server));
      const searchingClients = new Set([c1, c2]);
      cluster.onSend(({ from, to }) => {
        if (to === leader) searchingClients.delete(from);
      });
      // With a slow clock the leader does not step down. With a normal one, its timeouts fire.
      slowClocks(cluster, cluster.seed % 2 === 1 ? [leader, ...isolatedClients] : isolatedClients);
      const pendingOperations = new Map<NodeId, Operation>();
      const invoke = (client: NodeId, operation: Operation) => {
        pendingOperations.set(client, operation);
        workload.invoke(client, operation);
      };
      invoke(c1, operationOf(cluster, 'put', z));
      invoke(c2, { kind: 'get', key: x });
      cluster.runUntil(() => searchingClients.size === 0, SEARCH_WITHIN_MS);
      const others = isolateWithClients(cluster, leader, isolatedClients);
      workload.awaitLeader(others);
      const newX = workload.putAndWait(writer, x);
      for (const key of [y, unwrittenKey]) workload.putAndWait(writer, key);
      cluster.run(1);
      invoke(c3, { kind: 'get', key: x });
      invoke(c4, { kind: 'get', key: unwrittenKey });
      invoke(c5, { kind: 'cas', key: x, from: newX, to: workload.newValue() });
      invoke(c6, { kind: 'cas', key: x, from: oldX, to: workload.newValue() });
      invoke(c7, { kind: 'put', key: y, value: oldY });
      cluster.run(ANSWER_WITHIN_MS);
      for (const [client, operation] of pendingOperations)
        expectUnanswered(cluster, client, operation, [leader]);
      rejoinIsolatedLeader(cluster, leader, isolatedClients);
      runFinalChecks(cluster);
    },
  },
];
