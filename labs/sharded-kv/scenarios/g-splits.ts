/** Part G: a hot shard is split, and one half moves to a less busy group. */

import {
  type Actions,
  type Cluster,
  definePlan,
  driverOf,
  type Scenario,
  type StepOf,
} from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { crashAll, cutBetween, restartAll } from '../../kit/faults.ts';
import { formatSeconds } from '../../kit/format.ts';
import { expectBalanced } from '../checks/balance.ts';
import { clauses } from '../checks/clauses.ts';
import { expectLowIdleTraffic } from '../checks/costs.ts';
import { formatConfig } from '../checks/format.ts';
import { expectDeleted } from '../checks/garbage.ts';
import { DELETED_WITHIN_MS } from '../checks/limits.ts';
import { describeLoad, formatComparison, LoadMeter } from '../checks/load.ts';
import { answersTo, CONFIG_UPDATES } from '../checks/messages.ts';
import { actions, backgroundFaults, healAllFaults } from '../checks/nemesis.ts';
import { nodesOf, observedState, shardsOwnedBy, splitsKey } from '../checks/observed-state.ts';
import {
  COSTLY_RANDOM_SEEDS,
  MEASUREMENT_SEEDS,
  SCRIPTED_MOVE_SEEDS,
  STAGED_SEEDS,
  WIDE_RACE_SEEDS,
} from '../checks/seeds.ts';
import { runTimestampChecks, setGroupPClocksAhead } from '../checks/timestamp-steps.ts';
import { timestampWorkload } from '../checks/timestamp-workload.ts';
import { runTransactionChecks } from '../checks/transaction-checks.ts';
import { transactionWorkload } from '../checks/transaction-workload.ts';
import type { ShardedKvContract } from '../checks/types.ts';
import { leaveWriteUnanswered } from '../checks/unanswered-writes.ts';
import { keyIn, shardWorkload } from '../checks/workload.ts';
import {
  type Config,
  type GroupId,
  HISTORY_MS,
  SHARDS,
  type Shard,
  SNAPSHOT_EVERY,
  type Split,
  shardIn,
  shardOf,
} from '../contract.ts';
import { interruptedSplits } from './g-interrupted-splits.ts';

const DURATION_MS = 2600;

/** A key of the hot shard. */
const hotKey = (cluster: Cluster<ShardedKvContract>, suffix: string) => keyIn(cluster, 0, suffix);

/** Four keys of the hot shard, in ascending order. */
const hotKeys = (cluster: Cluster<ShardedKvContract>) =>
  [hotKey(cluster, ''), hotKey(cluster, '3'), hotKey(cluster, '6'), hotKey(cluster, '9')] as const;

const currentShard = (cluster: Cluster<ShardedKvContract>, key: string): Shard =>
  shardIn(observedState(cluster).latestConfig, key);

/** Splits a shard after old versions expire. Each half must serve them correctly or refuse. */
function splitAfterVersionGc(cluster: Cluster<ShardedKvContract>): void {
  const { c1 } = cluster.ids;
  const timestampOps = timestampWorkload(cluster);
  const keys = [hotKey(cluster, '7'), hotKey(cluster, '9')];
  const writeBoth = () => Math.max(...keys.map((key) => timestampOps.writeAndWait(c1, key)));
  const oldTimestamp = writeBoth();
  writeBoth();
  cluster.run(1.4 * HISTORY_MS);
  writeBoth();
  split(cluster, hotKey(cluster, '8'));
  shardWorkload(cluster).expectConverged();
  cluster.note('each half is read at a time whose versions may be gone');
  timestampOps.mayRefuse = true;
  for (const key of keys) {
    timestampOps.snapshotAt(c1, oldTimestamp, [key]);
    timestampOps.wait(c1);
  }
  timestampOps.expectConsistent();
}

/** Appends a value to each key, sequentially. */
function appendToKeys(cluster: Cluster<ShardedKvContract>, keys: readonly string[]): void {
  const { c1 } = cluster.ids;
  const workload = shardWorkload(cluster);
  for (const key of keys) workload.appendAndWait(c1, key);
}

/** Splits the shard that contains `at`, and checks that one group owns both halves. */
function split(cluster: Cluster<ShardedKvContract>, at: string): Config {
  const before = observedState(cluster).latestConfig;
  const parentShard = shardIn(before, at);
  const after = shardWorkload(cluster).split(parentShard, at);
  const newSplit: Split = { of: parentShard, at, shard: before.shards.length };
  const expectedSplits = splitsKey({ ...before, splits: [...(before.splits ?? []), newSplit] });
  const owners = [...before.shards, before.shards[parentShard] ?? null];
  const isExpected = `${after.shards}` === `${owners}` && splitsKey(after) === expectedSplits;
  cluster.check(
    isExpected,
    clauses.wrongSplit,
    `split shard ${parentShard} at ${at} made ${formatConfig(after)} from ${formatConfig(before)}`,
    { about: { shards: [parentShard] } },
  );
  return after;
}

/** Makes a join or a leave, and checks that it balances all shards, including the split ones. */
function rebalance(
  cluster: Cluster<ShardedKvContract>,
  kind: 'join' | 'leave',
  group: GroupId,
): void {
  const { c1 } = cluster.ids;
  const workload = shardWorkload(cluster);
  const before = observedState(cluster).latestConfig;
  const change =
    kind === 'join'
      ? ({ kind, groups: workload.groupsOf(group) } as const)
      : ({ kind, groups: [group] } as const);
  const after = workload.changeAndWait(c1, change);
  expectBalanced(cluster, before, change, after);
  cluster.check(
    splitsKey(after) === splitsKey(before),
    clauses.splitForgotten,
    `${kind} ${group} made ${formatConfig(after)} from ${formatConfig(before)}`,
  );
}

/**
 * The plan actions of G7: clients use a hot shard while an operator splits it and moves its parts.
 */
const splitActions = {
  ...actions,
  startClients(cluster) {
    const ms = DURATION_MS - cluster.nowMs;
    const { c2, c3, c4, c5 } = cluster.ids;
    const keys = [
      ...['1', '4', '7'].map((suffix) => hotKey(cluster, suffix)),
      keyIn(cluster, 1, '7'),
    ];
    transactionWorkload(cluster).startRandomClients(ms, transactionKeys(cluster), [c2, c3]);
    shardWorkload(cluster).startRandomClients(ms, { clients: [c4, c5], keys });
  },
  splitAt(cluster, { key }: { key: string }) {
    const { c1 } = cluster.ids;
    if (shardWorkload(cluster).isBusy(c1)) return;
    const at = resolveKey(cluster, key);
    shardWorkload(cluster).invoke(c1, { kind: 'split', shard: currentShard(cluster, at), at });
  },
  moveKey(cluster, { key, group }: { key: string; group: GroupId }) {
    const { c1 } = cluster.ids;
    if (shardWorkload(cluster).isBusy(c1)) return;
    const shard = currentShard(cluster, resolveKey(cluster, key));
    shardWorkload(cluster).invoke(c1, { kind: 'move', shard, group });
  },
} satisfies Actions;

export const splitting: readonly Scenario<ShardedKvContract>[] = [
  {
    id: 'G1',
    title: 'a shard is split while it is used, its halves are shared out, and nothing is lost',
    points: 1,
    nodes: { k: 3, p: 3, q: 3, c: 4 },
    seeds: STAGED_SEEDS,
    hint: 'which shard is a key in, for the client, for the group, and at which entry?',
    run(cluster) {
      const { c1, c2, c3, c4 } = cluster.ids;
      const workload = shardWorkload(cluster);
      const hotShardKeys = hotKeys(cluster);
      workload.join('p', 'q');
      const keys = [...hotShardKeys, keyIn(cluster, 1), keyIn(cluster, 9)];
      appendToKeys(cluster, keys);
      const expectSplitRejected = (shard: Shard, at: string) =>
        workload.changeAndWait(c1, { kind: 'split', shard, at }, { newConfigs: 0 });
      workload.startRandomClients(700, { clients: [c2, c3, c4], keys });
      cluster.run(150);
      split(cluster, hotKey(cluster, '5'));
      cluster.run(100);
      for (const [shard, at] of [
        [0, hotKey(cluster, '5')],
        [10, hotKey(cluster, '5')],
        [10, hotKey(cluster, '3')],
        [1, hotKey(cluster, '7')],
        [12, hotKey(cluster, '7')],
      ] as const)
        expectSplitRejected(shard, at);
      // This split is at a key that has a value.
      split(cluster, hotKey(cluster, '9'));
      workload.expectConverged();
      cluster.run(300);
      workload.settle();
      // All shards move to p, and then half of them move back.
      rebalance(cluster, 'leave', 'q');
      appendToKeys(cluster, keys);
      rebalance(cluster, 'join', 'q');
      appendToKeys(cluster, keys);
      workload.expectConverged();
      expectDeleted(cluster, ['p', 'q']);
      workload.runFinalChecks();
    },
  },
  {
    id: 'G2',
    title: 'a write from before a split keeps its one outcome after it, in either half',
    points: 2,
    nodes: { k: 3, p: 3, q: 3, c: 3 },
    hint: 'what does a shard know that belongs to no single key, and which half needs it?',
    run(cluster) {
      const { c1, c2, c3 } = cluster.ids;
      const workload = shardWorkload(cluster);
      const hotShardKeys = hotKeys(cluster);
      const [first, lower, upper, last] = hotShardKeys;
      workload.join('p', 'q');
      appendToKeys(cluster, hotShardKeys);
      const splits = cluster.rng.shuffle([
        [lower, hotKey(cluster, '5')],
        [last, hotKey(cluster, '8')],
        [upper, hotKey(cluster, '55')],
        [first, hotKey(cluster, '1')],
      ] as const);
      for (const [key, at] of splits) {
        const loss = leaveWriteUnanswered(cluster, key, hotShardKeys.indexOf(key));
        if (key !== lower) cutBetween(cluster, [c2], nodesOf(cluster, 'k'));
        split(cluster, at);
        workload.expectConverged();
        cluster.note(`the shard is split; it has done the write of ${c2}, unheard`);
        if (key !== lower) {
          // The half with the key moves before c2 gets a reply or learns of the split.
          const shard = currentShard(cluster, key);
          workload.move(
            shard,
            observedState(cluster).latestConfig.shards[shard] === 'p' ? 'q' : 'p',
          );
          workload.expectConverged();
          cluster.run(500);
        }
        loss.end();
        cluster.heal();
        workload.settle();
        workload.callAndWait(c1, { kind: 'get', key });
      }
      // The reply to a split is lost, and a second operator splits again before the retry.
      cluster.drop(answersTo(c1), { times: 1 });
      const { num } = observedState(cluster).latestConfig;
      const shard = currentShard(cluster, hotKey(cluster, '4'));
      workload.invoke(c1, { kind: 'split', shard, at: hotKey(cluster, '4') });
      cluster.runUntil(() => observedState(cluster).latestConfig.num > num, 1000);
      workload.callController(c3, { kind: 'split', shard: 1, at: keyIn(cluster, 1, '5') });
      workload.settle();
      const newConfigCount = observedState(cluster).latestConfig.num - num;
      cluster.check(
        newConfigCount === 2,
        clauses.notOnce,
        `two operators split a shard each, and that made ${newConfigCount} configurations`,
      );
      // Applied twice, the split is rejected and adds no configuration. Only the reply shows it.
      const answer = workload.controlResults.findLast(({ client }) => client === c1)?.config;
      cluster.check(
        answer?.num === num + 1,
        clauses.notOnce,
        `the split of ${c1} made configuration ${num + 1}, and its retry was answered with ${answer?.num}`,
      );
      workload.runFinalChecks();
    },
  },
  {
    id: 'G3',
    title: 'a split is done once, whichever node crashes during it or long after it',
    points: 1,
    nodes: { k: 3, p: 3, q: 3, c: 3 },
    seeds: WIDE_RACE_SEEDS,
    hint: 'at which entry is the shard split, on each replica, and what of it is in a snapshot?',
    run(cluster) {
      const { c1, c2, c3 } = cluster.ids;
      const workload = shardWorkload(cluster);
      const hotShardKeys = hotKeys(cluster);
      const [first, lower, upper, last] = hotShardKeys;
      const { rng } = cluster;
      workload.join('p', 'q');
      workload.ensureOwner(first, 'p');
      appendToKeys(cluster, hotShardKeys);
      for (const at of rng.shuffle([
        hotKey(cluster, '2'),
        hotKey(cluster, '5'),
        hotKey(cluster, '8'),
      ])) {
        // The configuration reaches one leader late and the next one at once, so both propose it.
        if (rng.chance(0.5)) cluster.delay(CONFIG_UPDATES, () => rng.int(0, 400));
        split(cluster, at);
        cluster.run(rng.int(0, 90));
        const group = rng.pick(['p', 'p', 'k']);
        const leader = workload.leader(group);
        const nodes = rng.chance(0.4) ? nodesOf(cluster, group) : [leader];
        crashAll(cluster, nodes);
        cluster.run(rng.int(0, 200));
        workload.append(c2, last);
        workload.append(c3, lower);
        cluster.run(50);
        restartAll(cluster, nodes);
        workload.settle();
        cluster.endMessageFaults();
        workload.expectConverged();
        appendToKeys(cluster, [first, upper]);
      }
      // Fill the logs, so that after the crash the splits exist only in snapshots.
      for (let i = 0; i < SNAPSHOT_EVERY + 10; i++) {
        appendToKeys(cluster, [rng.pick(hotShardKeys)]);
        workload.changeAndWait(c1, { kind: 'split', shard: 1, at: last }, { newConfigs: 0 });
      }
      const crashedNodes = [...nodesOf(cluster, 'k'), ...nodesOf(cluster, 'p')];
      crashAll(cluster, crashedNodes);
      cluster.run(20);
      restartAll(cluster, crashedNodes);
      appendToKeys(cluster, hotShardKeys);
      workload.move(currentShard(cluster, last), 'q');
      appendToKeys(cluster, hotShardKeys);
      workload.runFinalChecks();
    },
  },
  {
    id: 'G4',
    title: 'a transaction that is in progress when its shard is split ends in both halves',
    points: 2,
    nodes: { k: 3, p: 3, q: 3, r: 3, c: 4 },
    seeds: SCRIPTED_MOVE_SEEDS,
    hint: 'a promise was given about keys of both halves: who holds it now, and who tells them?',
    run(cluster) {
      const { c4 } = cluster.ids;
      const { rng } = cluster;
      shardWorkload(cluster).join('p', 'q', 'r');
      const keys: string[] = [];
      const rounds = rng.shuffle(['open', 'decided', 'decided', 'unheard'] as const);
      for (const [round, phase] of rounds.entries()) {
        // Each round splits another shard. The third participant of each transaction is q.
        const [lower, upper, at] = ['3', '6', '5'].map((suffix) =>
          keyIn(cluster, round, suffix),
        ) as SplitKeys;
        const remoteKey = keyIn(cluster, 8 - round, '1');
        keys.push(lower, upper, remoteKey);
        splitDuringTransaction(cluster, { lower, upper, at, remoteKey, phase });
      }
      if (pickBySeed(cluster, [true, false, false]))
        keys.push(...splitBelowTransaction(cluster, rounds.length));
      cluster.run(1000);
      timestampWorkload(cluster).snapshot(c4, keys);
      timestampWorkload(cluster).wait(c4);
      runTransactionChecks(cluster, keys);
    },
  },
  {
    id: 'G5',
    title: 'a snapshot at a time before the split shows what was there then, and stays the same',
    points: 1,
    nodes: { k: 3, p: 3, q: 3, c: 5 },
    hint: 'which time has the shard reached, and which half must not go back before it?',
    run(cluster) {
      const { c1, c2, c3, c4, c5 } = cluster.ids;
      const timestampOps = timestampWorkload(cluster);
      const workload = shardWorkload(cluster);
      workload.join('p', 'q');
      setGroupPClocksAhead(cluster);
      const usedKeys: string[] = [];
      for (const [round, writer] of [c3, c4, c5].entries()) {
        const shard = shardsOwnedBy(cluster, 'p')[round] as Shard;
        const [lower = '', upper = '', at = ''] = ['3', '6', '5'].map((suffix) =>
          keyIn(cluster, shard, suffix),
        );
        usedKeys.push(lower, upper);
        for (const key of [lower, upper]) timestampOps.writeAndWait(c1, key);
        const preSplitTimestamp = timestampOps.writeAndWait(c1, lower);
        // So the version at that time is not the last one that the new half gets.
        timestampOps.writeAndWait(c1, upper);
        timestampOps.snapshot(c2, [lower, upper]);
        timestampOps.wait(c2);
        split(cluster, at);
        if (round > 0) workload.handOver(currentShard(cluster, upper), 'q');
        else workload.awaitConfig('p');
        timestampOps.writeAndWait(writer, upper);
        // Only the key in the middle has left the shard, and c2 has not heard of that.
        timestampOps.snapshotAt(c2, preSplitTimestamp, [lower, upper, keyIn(cluster, shard, '2')]);
        timestampOps.wait(c2);
        timestampOps.repeatReads(c2, 3);
        workload.expectConverged();
      }
      runTimestampChecks(cluster, usedKeys);
      // This step is mostly idle time, so one seed in four has it.
      if (pickBySeed(cluster, [false, false, false, true]))
        cluster.runCase('a split after old versions have expired', () =>
          splitAfterVersionGc(cluster),
        );
    },
  },
  {
    id: 'G6',
    title: 'once half of a hot shard has moved, it no longer slows down its neighbours',
    points: 1,
    nodes: { k: 3, p: 3, q: 3, c: 7 },
    seeds: MEASUREMENT_SEEDS,
    hint: 'whom does a client ask first about a key of the half that has moved?',
    run(cluster) {
      const workload = shardWorkload(cluster);
      const hotShardKeys = hotKeys(cluster);
      const [first, , , last] = hotShardKeys;
      workload.join('p', 'q');
      workload.ensureOwner(first, 'p');
      const coldKey = keyIn(
        cluster,
        shardsOwnedBy(cluster, 'p').find((shard) => shard !== 0) as Shard,
      );
      appendToKeys(cluster, [...hotShardKeys, coldKey]);
      const meter = new LoadMeter(cluster);
      const before = meter.measure({ hotKeys: hotShardKeys, coldKey });
      split(cluster, hotKey(cluster, '5'));
      workload.move(currentShard(cluster, last), 'q');
      cluster.markChart(`the half from ${hotKey(cluster, '5')} on goes to q`);
      workload.expectConverged();
      for (const client of cluster.clients)
        for (const key of hotShardKeys) workload.callAndWait(client, { kind: 'get', key });
      const after = meter.measure({ hotKeys: hotShardKeys, coldKey });
      cluster.endMessageFaults();
      for (const line of formatComparison(before, after)) cluster.reportMetric(line);
      const isLoadReduced =
        after.groupPRequestPercent <= 75 &&
        after.hotOpsPerSecond >= 1.3 * before.hotOpsPerSecond &&
        after.otherKeyLatencyMs <= 0.9 * before.otherKeyLatencyMs;
      cluster.check(
        isLoadReduced,
        clauses.notRelieved,
        `before the split ${describeLoad(before)}; after half of it went to q, at ${formatSeconds(cluster.nowMs)}, ${describeLoad(after)}`,
      );
      workload.runFinalChecks();
    },
  },
  {
    id: 'G7',
    title:
      'with crashes, loss, moves and splits each key has one history, and transactions an order',
    points: 1,
    nodes: { k: 3, p: 3, q: 3, c: 5 },
    seeds: COSTLY_RANDOM_SEEDS,
    hint: 'in which shard was the key in each configuration, and which log had it then?',
    ...definePlan(splitActions, (rng, ids) => {
      const steps: StepOf<typeof splitActions>[] = backgroundFaults([rng, ids], DURATION_MS, {
        atMs: 250,
        do: 'startClients',
      });
      for (let atMs = 400; atMs < DURATION_MS; atMs += rng.int(150, 500)) {
        const key = rng.pick(['d2', 'd5', 'd8', 'e5', 'l5']);
        if (rng.chance(0.6)) steps.push({ atMs, do: 'splitAt', key });
        else steps.push({ atMs, do: 'moveKey', key, group: rng.pick(['p', 'q']) });
      }
      return steps.sort((a, b) => a.atMs - b.atMs);
    }),
    run(cluster) {
      cluster.run(Math.max(0, DURATION_MS - cluster.nowMs));
      healAllFaults(cluster);
      runTransactionChecks(cluster, transactionKeys(cluster));
      shardWorkload(cluster).runFinalChecks();
    },
  },
  ...interruptedSplits,
];

/** The key that a plan calls `d5`: the letter selects the shard, and the rest is a suffix. */
const resolveKey = (cluster: Cluster<ShardedKvContract>, name: string) =>
  keyIn(cluster, shardOf(name), name.slice(1));

/** The keys that G7 uses in transactions. Plain operations use other keys. */
const transactionKeys = (cluster: Cluster<ShardedKvContract>) => [
  ...['3', '6', '9'].map((suffix) => hotKey(cluster, suffix)),
  keyIn(cluster, 1, '6'),
  keyIn(cluster, 8, '6'),
];

type SplitKeys = [lower: string, upper: string, at: string];

interface SplitCase {
  readonly lower: string;
  readonly upper: string;
  readonly at: string;
  /** A key in a shard of `q`. */
  readonly remoteKey: string;
  /**
   * The state of the transaction at the split. With `unheard`, it begins before p learns of the
   * split.
   */
  readonly phase: 'open' | 'decided' | 'unheard';
}

/**
 * Splits a shard of `p` during a transaction across both of its halves and a shard of `q`. The
 * transaction must take effect in all three or in none.
 */
function splitDuringTransaction(cluster: Cluster<ShardedKvContract>, splitCase: SplitCase): void {
  const { c3 } = cluster.ids;
  const { lower, upper, remoteKey, phase } = splitCase;
  const txns = transactionWorkload(cluster);
  shardWorkload(cluster).ensureOwner(lower, 'p');
  shardWorkload(cluster).ensureOwner(remoteKey, 'q');
  shardWorkload(cluster).expectConverged();
  cluster.run(800); // lets all earlier work finish
  if (phase === 'unheard') splitBeforeGroupLearns(cluster, splitCase);
  else splitWhilePartitioned(cluster, splitCase);
  cluster.run(400);
  cluster.heal();
  txns.settle();
  txns.transactAndWait(
    c3,
    [upper, lower, remoteKey].map((key): { kind: 'get'; key: string } => ({ kind: 'get', key })),
  );
}

/** The new shard takes all keys of a promise. The old one must then stop asking about it. */
function splitBelowTransaction(cluster: Cluster<ShardedKvContract>, shard: Shard): string[] {
  const [lower, upper, at] = ['6', '7', '5'].map((suffix) =>
    keyIn(cluster, shard, suffix),
  ) as SplitKeys;
  const remoteKey = keyIn(cluster, SHARDS - 1, '1');
  splitDuringTransaction(cluster, { lower, upper, at, remoteKey, phase: 'decided' });
  shardWorkload(cluster).expectConverged();
  cluster.run(DELETED_WITHIN_MS);
  expectLowIdleTraffic(cluster, 1);
  return [lower, upper, remoteKey];
}

const appendSteps = (cluster: Cluster<ShardedKvContract>, ...keys: string[]) =>
  keys.map((key) => transactionWorkload(cluster).newAppendStep(key));

/**
 * Partitions p from q, either before the transaction is decided or as soon as its client is told.
 * Then the shard is split, and the upper half usually moves to `r`, which reaches everybody.
 */
function splitWhilePartitioned(
  cluster: Cluster<ShardedKvContract>,
  { lower, upper, at, remoteKey, phase }: SplitCase,
): void {
  const { c1, c2 } = cluster.ids;
  const txns = transactionWorkload(cluster);
  const workload = shardWorkload(cluster);
  const cut = () => {
    cutBetween(cluster, nodesOf(cluster, 'p'), nodesOf(cluster, 'q'));
    cluster.note(`p and q cannot hear each other; the transaction of ${c1} is ${phase}`);
  };
  // The first key's shard holds the record. For an open transaction that is the lower half, which
  // still needs q's vote. For a decided one it is q, which must still tell both halves.
  const order = phase === 'open' ? [lower, upper, remoteKey] : [remoteKey, lower, upper];
  if (phase === 'open') cut();
  driverOf(cluster).start(c1, function* (client) {
    yield* txns.perform(client, appendSteps(cluster, ...order));
    if (phase === 'decided') cut();
  });
  if (phase === 'open') cluster.run(300);
  else txns.settle();
  workload.callController(c2, { kind: 'split', shard: currentShard(cluster, at), at });
  if (cluster.rng.chance(0.7))
    workload.callController(c2, { kind: 'move', shard: currentShard(cluster, at), group: 'r' });
}

/** The client knows of the split and prepares in two shards of p, while p still has only one. */
function splitBeforeGroupLearns(
  cluster: Cluster<ShardedKvContract>,
  { lower, upper, at, remoteKey }: SplitCase,
): void {
  const { c1, c2 } = cluster.ids;
  const workload = shardWorkload(cluster);
  cutBetween(cluster, nodesOf(cluster, 'k'), nodesOf(cluster, 'p'));
  cluster.note('p cannot hear the controllers');
  workload.callController(c2, { kind: 'split', shard: currentShard(cluster, at), at });
  // Move a shard away from q, which forces c1 to fetch the new configuration.
  const others = shardsOwnedBy(cluster, 'q').filter(
    (shard) => shard !== currentShard(cluster, remoteKey),
  );
  const movedKey = keyIn(cluster, others[0] as Shard);
  workload.ensureOwner(movedKey, 'r');
  cluster.run(500);
  workload.callAndWait(c1, { kind: 'get', key: movedKey });
  transactionWorkload(cluster).transact(c1, appendSteps(cluster, remoteKey, lower, upper));
}
