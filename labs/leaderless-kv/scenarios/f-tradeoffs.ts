/** Part F: what three settings of R and W cost, with a partition (CAP) and without one (PACELC). */

import type { ChartSeries, NodeId, Scenario } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { without } from '../../kit/nodes.ts';
import { aboutCall, type Call, describeCall, type Get } from '../checks/history.ts';
import { setLinkLatency } from '../checks/network.ts';
import { newKey, newKeys } from '../checks/placement.ts';
import { MEASUREMENT } from '../checks/seeds.ts';
import type { LeaderlessCluster, LeaderlessContract } from '../checks/types.ts';
import { BOOT_MS, scriptedScenario, workloadOf } from '../checks/workload.ts';
import { type Level, REPLIES_NEEDED } from '../contract.ts';

const SETTINGS = [
  { name: 'R=1 W=1', get: 'one', put: 'one' },
  { name: 'R=2 W=2', get: 'quorum', put: 'quorum' },
  { name: 'R=1 W=3', get: 'one', put: 'all' },
] as const;

/** The rounds in each of a scenario's three phases. A round is one column of the chart. */
const ROUNDS = 12;
/** The time for a call that does not need the owner that is cut off. */
const CUT_OFF_LIMIT_MS = 100;
const common = { nodes: 3, points: 2, seeds: MEASUREMENT };

const mean = (values: readonly number[]) =>
  Math.round(values.reduce((sum, value) => sum + value, 0) / Math.max(1, values.length));
const percentOf = <Item>(items: readonly Item[], predicate: (item: Item) => boolean) =>
  mean(items.map((item) => (predicate(item) ? 100 : 0)));
const isOk = ({ answer }: Call) => answer?.ok === true;
const latencyMsOf = ({ answer, callAtMs }: Call) => (answer?.atMs ?? callAtMs) - callAtMs;
const levelSeries = (name: string, unit: string, read: () => number): ChartSeries => ({
  name,
  unit,
  of: 'level',
  read,
});

/** The percentage of successful gets that missed an earlier successful put. */
const percentStale = (cluster: LeaderlessCluster, gets: readonly Get[]) =>
  percentOf(
    gets.filter(isOk),
    (get) => workloadOf(cluster).historyOf(get.key).missedBy(get).length > 0,
  );

function expectLatencyBelow(
  cluster: LeaderlessCluster,
  call: Call,
  limitMs = Number.POSITIVE_INFINITY,
): void {
  cluster.expect(latencyMsOf(call) < limitMs, {
    kind: 'liveness',
    ruleId: 'waits-too-long',
    rule: 'A call does not wait for more owners than its level needs (handout, The contract)',
    evidence: `${describeCall(call)} began at ${formatSeconds(call.callAtMs)} and took ${Math.round(latencyMsOf(call))} ms; it has to take less than ${limitMs} ms`,
    about: aboutCall(call),
  });
}

/** Each setting has a key. In each round, a client at each node writes it and then reads it. */
function measurePartition(cluster: LeaderlessCluster): void {
  const workload = workloadOf(cluster);
  const { nodes, ids } = cluster;
  const roundMs = 250;
  const trials = SETTINGS.map((setting) => ({
    ...setting,
    key: newKeys(cluster, 1).join(),
    puts: [] as Call[],
    gets: [] as Get[],
  }));
  const lastRounds = <Item>(calls: readonly Item[], rounds = 1) =>
    calls.slice(-rounds * nodes.length);
  cluster.chart(
    roundMs,
    trials.flatMap(({ name, puts, gets }) => [
      levelSeries(`${name} puts ok`, '%', () => percentOf(lastRounds(puts), isOk)),
      levelSeries(`${name} gets ok`, '%', () => percentOf(lastRounds(gets), isOk)),
      levelSeries(`${name} stale`, '%', () => percentStale(cluster, lastRounds(gets))),
    ]),
  );
  const runPhase = () => {
    for (let round = 0; round < ROUNDS; round++) {
      cluster.run(BOOT_MS);
      for (const { key, put, puts, gets } of trials)
        for (const node of nodes) {
          const basedOn = gets.findLast((get) => get.node === node && isOk(get));
          puts.push(workload.beginPut(node, key, put, { basedOn }));
        }
      cluster.run(roundMs - BOOT_MS - CUT_OFF_LIMIT_MS);
      for (const { key, get, gets } of trials)
        gets.push(...nodes.map((node) => workload.beginGet(node, key, get)));
      cluster.run(CUT_OFF_LIMIT_MS);
    }
    return trials.flatMap(({ puts, gets }) => [
      ...lastRounds(puts, ROUNDS),
      ...lastRounds(gets, ROUNDS),
    ]);
  };
  const canSucceed = ({ node, level }: Call) => REPLIES_NEEDED[level] <= (node === ids.n3 ? 1 : 2);

  cluster.network({ tailChance: 0 });
  // A call that is still pending when the partition begins may fail.
  const before = runPhase().filter((call) => call.answer !== undefined || canSucceed(call));
  cluster.markChart(`${ids.n3} is cut off from ${ids.n1} and ${ids.n2}`);
  cluster.isolate(ids.n3);
  const during = runPhase();
  const summary = trials.map(({ name, puts, gets }) => {
    const [written, read] = [lastRounds(puts, ROUNDS), lastRounds(gets, ROUNDS)];
    return `${name} in the partition: puts ${percentOf(written, isOk)} % ok, gets ${percentOf(read, isOk)} % ok, ${percentStale(cluster, read)} % stale`;
  });
  cluster.markChart('the network is whole again');
  cluster.heal();
  workload.expectSuccess([...before, ...during.filter(canSucceed), ...runPhase()]);
  workload.awaitAll(during);
  for (const call of during.filter(canSucceed)) expectLatencyBelow(cluster, call, CUT_OFF_LIMIT_MS);
  for (const line of summary) cluster.reportMetric(line);
}

const NEAR_MS = 15;
const FAR_MS = 70;
/** The round trip to the nearest owner that a level does not need. */
const LATENCY_LIMITS_MS: Partial<Record<Level, number>> = { one: 2 * NEAR_MS, quorum: 2 * FAR_MS };

/**
 * In each round a client writes a new key, and as soon as that has succeeded, another reads it on
 * the near node.
 */
function measureLatency(cluster: LeaderlessCluster): void {
  const workload = workloadOf(cluster);
  const { n1, n2, n3 } = cluster.ids;
  const roundMs = 500;
  const puts: Call[] = [];
  const gets: Get[] = [];
  const meanMs = (calls: readonly Call[], rounds: number) =>
    mean(calls.slice(-rounds).map(latencyMsOf));
  setLinkLatency(cluster, n1, n2, NEAR_MS);
  for (const node of [n1, n2]) setLinkLatency(cluster, node, n3, FAR_MS);
  cluster.chart(roundMs, [
    levelSeries('a put takes', 'ms', () => meanMs(puts, 1)),
    { ...levelSeries('a get takes', 'ms', () => meanMs(gets, 1)), scaledAs: 'a put takes' },
    levelSeries('stale gets', '%', () => percentStale(cluster, gets.slice(-1))),
  ]);
  for (const [i, setting] of SETTINGS.entries()) {
    if (i > 0) cluster.markChart(`from ${SETTINGS[i - 1]?.name} to ${setting.name}`);
    for (const key of newKeys(cluster, ROUNDS)) {
      cluster.run(BOOT_MS);
      const [put, get] = [workload.put(n1, key, setting.put), workload.get(n2, key, setting.get)];
      for (const call of [put, get])
        expectLatencyBelow(cluster, call, LATENCY_LIMITS_MS[call.level]);
      puts.push(put);
      gets.push(get);
      cluster.run(roundMs - (cluster.nowMs % roundMs));
    }
    cluster.reportMetric(
      `${setting.name}: a put takes ${meanMs(puts, ROUNDS)} ms, a get ${meanMs(gets, ROUNDS)} ms, ${percentStale(cluster, gets.slice(-ROUNDS))} % stale`,
    );
  }
}

/** Each owner in turn is cut off, and then far away. The others must not wait for it. */
function avoidEachOwner(cluster: LeaderlessCluster): void {
  const workload = workloadOf(cluster);
  const { key, owners } = newKey(cluster);
  const expectFast = (node: NodeId, level: Level, limitMs: number | undefined) => {
    const basedOn = workload.get(node, key, level);
    const put = workload.put(node, key, level, { basedOn });
    for (const call of [basedOn, put]) expectLatencyBelow(cluster, call, limitMs);
  };
  cluster.network({ tailChance: 0 });
  for (const isolated of owners) {
    cluster.isolate(isolated);
    const blockedCalls = owners.flatMap((node) => [
      workload.beginPut(node, key, 'all'),
      workload.beginGet(node, key, 'all'),
    ]);
    for (const node of owners) expectFast(node, 'one', CUT_OFF_LIMIT_MS);
    for (const node of without(owners, isolated)) {
      expectFast(node, 'quorum', CUT_OFF_LIMIT_MS);
      // This part does not need part C, so a sloppy call may fail.
      const sloppy = [
        workload.beginGet(node, key, 'sloppy'),
        workload.beginPut(node, key, 'sloppy'),
      ];
      workload.awaitAll(sloppy);
      for (const call of sloppy.filter(isOk)) expectLatencyBelow(cluster, call, CUT_OFF_LIMIT_MS);
    }
    workload.awaitAll(blockedCalls);
    cluster.heal();
  }
  for (const far of owners) {
    const [a = far, b = far] = without(owners, far);
    setLinkLatency(cluster, a, b, NEAR_MS);
    for (const node of [a, b]) setLinkLatency(cluster, node, far, FAR_MS);
    cluster.run(1000);
    for (const node of [a, b])
      for (const level of ['one', 'quorum'] as const)
        expectFast(node, level, LATENCY_LIMITS_MS[level]);
  }
}

export const tradeoffs: readonly Scenario<LeaderlessContract>[] = [
  {
    ...common,
    id: 'F1',
    title: 'in a partition, each setting gives up answers or freshness, and no more than it must',
    lookAt: 'which calls can each side finish alone, and do they wait behind those that it cannot?',
    run: measurePartition,
  },
  {
    ...common,
    id: 'F2',
    title: 'without a partition, a call waits only for the nearest owners that it needs',
    lookAt: 'are all owners asked at once, and which answer ends the wait?',
    run: measureLatency,
  },
  {
    ...common,
    id: 'F3',
    title: 'no call waits for an owner that it does not need, whichever owner that is',
    nodes: 5,
    lookAt: 'is one owner asked before the others, or does a call wait behind another?',
    ...scriptedScenario(avoidEachOwner),
  },
];
