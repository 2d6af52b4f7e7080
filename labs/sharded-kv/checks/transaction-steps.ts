/**
 * Steps that inject faults during a transaction: its shards are partitioned, slow or moving, while
 * other clients use the same keys.
 */

import { type Cluster, driverOf } from 'faultlab';
import { cutBetween } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { type GroupId, MAX_OFFSET_MS, type Step, shardOf } from '../contract.ts';
import { clauses } from './clauses.ts';
import { formatHlc } from './format.ts';
import { ANSWER_WITHIN_MS } from './limits.ts';
import { REQUESTS_BETWEEN_GROUPS } from './messages.ts';
import { observedState } from './observed-state.ts';
import { SAFE_OFFSET_RATIO } from './timestamp-steps.ts';
import { timestampWorkload } from './timestamp-workload.ts';
import { transactionWorkload } from './transaction-workload.ts';
import type { ShardedKvContract } from './types.ts';
import { keyIn, keysInFourShards, shardWorkload } from './workload.ts';

/** The largest clock offset that still leaves a margin for late messages. */
const CLOCK_AHEAD_MS = SAFE_OFFSET_RATIO * MAX_OFFSET_MS;

/** Keeps a transaction undecided long enough for another client's call. */
const GROUP_DELAY_MS = 80;

export const get = (key: string): Step => ({ kind: 'get', key });

/** Checks that a transaction ends while its client's clock is skewed. A plain write may wait. */
export function transactWithWrongClock(cluster: Cluster<ShardedKvContract>): void {
  const { c1 } = cluster.ids;
  const txns = transactionWorkload(cluster);
  const offsetMs = 4 * MAX_OFFSET_MS;
  cluster.jumpClock(c1, -offsetMs);
  txns.tolerateRejection(c1);
  txns.transact(c1, [txns.newAppendStep(keyIn(cluster, 0, 'skew'))]);
  const hasEnded = cluster.runUntil(() => !txns.isBusy(c1), ANSWER_WITHIN_MS);
  cluster.check(
    hasEnded,
    clauses.skewUnnoticed,
    `the clock of ${c1} is ${offsetMs} ms behind, and its transaction has not ended in ${ANSWER_WITHIN_MS} ms`,
  );
  cluster.jumpClock(c1, offsetMs);
}

/** Gives shard 0 to `p` and shard 8 to `q`, and waits until all earlier work has finished. */
export function assignTestShards(cluster: Cluster<ShardedKvContract>): void {
  const workload = shardWorkload(cluster);
  const [keyP, , keyQ] = keysInFourShards(cluster);
  workload.ensureOwner(keyP, 'p');
  workload.ensureOwner(keyQ, 'q');
  workload.expectConverged();
  cluster.run(1000);
}

/**
 * Partitions the owners of two shards, either before a transaction across both is decided or as
 * soon as its client is told. Then the first shard, which holds the record, moves to `r`. Since `r`
 * reaches everybody, it must finish the transaction, whichever shard coordinates.
 *
 * With `phase` set to `twice`, the previous owner reaches the other shard again and `r` does not.
 * The previous owner has all votes but no longer the record, so its decision must not count.
 */
export function moveDuringTransaction(
  cluster: Cluster<ShardedKvContract>,
  phase: 'open' | 'decided' | 'twice',
): void {
  const { c1, c2, c3 } = cluster.ids;
  const txns = transactionWorkload(cluster);
  const workload = shardWorkload(cluster);
  const [keyP, , keyQ] = keysInFourShards(cluster);
  const [first, second] = cluster.rng.chance(0.5) ? [keyP, keyQ] : [keyQ, keyP];
  const [oldOwner, otherGroup] = first === keyP ? ['p', 'q'] : ['q', 'p'];
  const nodesOf = (group: GroupId) => observedState(cluster).nodesOf(group);
  assignTestShards(cluster);
  const cut = () => {
    cutBetween(cluster, nodesOf('p'), nodesOf('q'));
    const state = phase === 'decided' ? phase : 'open';
    cluster.note(`p and q cannot hear each other; the transaction of ${c1} is ${state}`);
  };
  const steps = [txns.newAppendStep(first), txns.newAppendStep(second)];
  if (phase !== 'decided') cut();
  driverOf(cluster).start(c1, function* (client) {
    yield* txns.perform(client, steps);
    if (phase === 'decided') cut();
  });
  if (phase !== 'decided') cluster.run(300);
  else txns.settle();
  // A retry by the client would restart a transaction that `r` has not taken over.
  if (phase === 'open') cluster.isolate(c1);
  if (phase === 'twice') cutBetween(cluster, nodesOf('r'), nodesOf(otherGroup));
  workload.callController(c2, { kind: 'move', shard: shardOf(first), group: 'r' });
  if (phase === 'twice') {
    cluster.runUntil(() => observedState(cluster).isServing('r', shardOf(first)), 2000);
    cluster.healLink(nodesOf('p'), nodesOf('q'));
    cluster.healLink(nodesOf('q'), nodesOf('p'));
    cluster.note(`r has the record, and ${oldOwner}, which had it, can hear ${otherGroup} again`);
    cluster.run(1200);
    cluster.heal();
  }
  if (phase !== 'open') txns.settle();
  txns.transactAndWait(c3, [get(first), get(second)]);
  cluster.heal();
  txns.settle();
}

/**
 * Partitions the owners of two shards as soon as a client is told that its transaction across both
 * has committed. One shard may not know the decision, and a plain get or append there must not use
 * the old value.
 */
export function readUndecidedShard(
  cluster: Cluster<ShardedKvContract>,
  keys: readonly [string, string],
): void {
  const { c1, c2, c3 } = cluster.ids;
  const txns = transactionWorkload(cluster);
  const nodesOf = (group: GroupId) => observedState(cluster).nodesOf(group);
  const [key = ''] = cluster.rng.shuffle(keys);
  const transaction = txns.transact(
    c1,
    keys.map((writtenKey) => txns.newAppendStep(writtenKey)),
  );
  if (cluster.runUntil(() => transaction.status === 'done', ANSWER_WITHIN_MS)) {
    cutBetween(cluster, nodesOf('p'), nodesOf('q'));
    cluster.note(`p and q cannot hear each other; the transaction of ${c1} is committed`);
    txns.invokeNonTransactional(c1, get(key));
    txns.invokeNonTransactional(c2, txns.newAppendStep(keys[0]), get(keys[0]));
    txns.invokeNonTransactional(c3, txns.newAppendStep(keys[1]), get(keys[1]));
  }
  cluster.run(300);
  cluster.heal();
  txns.settle();
}

/**
 * A transaction reads in one shard, and writes there and in a second shard whose messages are
 * delayed. Meanwhile another client appends to the key that was read, and then reads the key that
 * is not yet written.
 */
export function overwriteReadKey(
  cluster: Cluster<ShardedKvContract>,
  keys: readonly [string, string],
): void {
  const { c1, c2 } = cluster.ids;
  const txns = transactionWorkload(cluster);
  const [readKey, writtenKey] = keys;
  const delay = cluster.delay(REQUESTS_BETWEEN_GROUPS, GROUP_DELAY_MS);
  const writes = [txns.newAppendStep(`${readKey}2`), txns.newAppendStep(writtenKey)];
  txns.transact(c1, [get(readKey), ...cluster.rng.shuffle(writes)]);
  cluster.run(cluster.rng.int(30, 60));
  txns.invokeNonTransactional(c2, txns.newAppendStep(readKey), get(writtenKey));
  txns.settle();
  delay.end();
}

/**
 * Isolates a client during its transaction. Others that need the same keys must not wait for it.
 */
export function isolateClientDuringTransaction(
  cluster: Cluster<ShardedKvContract>,
  keys: readonly [string, string],
): void {
  const { c1, c2 } = cluster.ids;
  const txns = transactionWorkload(cluster);
  const [first, second] = cluster.rng.shuffle(keys) as [string, string];
  txns.transact(c1, [txns.newAppendStep(first), txns.newAppendStep(second)]);
  cluster.run(cluster.rng.int(8, 40));
  cluster.partition([c1], without([...cluster.nodes, ...cluster.clients], c1));
  cluster.note(`${c1} is cut off, in the middle of its transaction or just after it`);
  txns.transactAndWait(c2, [txns.newAppendStep(second), get(first)]);
  cluster.heal();
  txns.settle();
}

/**
 * Sets the clocks of `p` ahead. A client that has read a value with a get must also see it in its
 * next transaction, although the value's timestamp is in its future, and even if the shard has
 * moved to `q`.
 */
export function readAfterGet(cluster: Cluster<ShardedKvContract>, key: string): void {
  const { c1, c2, c3 } = cluster.ids;
  const txns = transactionWorkload(cluster);
  const workload = shardWorkload(cluster);
  txns.expectSerializable();
  for (const node of observedState(cluster).nodesOf('p')) cluster.jumpClock(node, CLOCK_AHEAD_MS);
  cluster.note(`the clocks of p are ${CLOCK_AHEAD_MS} ms ahead`);
  for (const reader of [c2, c3]) {
    txns.transactAndWait(c1, [txns.newAppendStep(key)]);
    if (reader === c3) {
      workload.move(shardOf(key), 'q');
      workload.expectConverged();
    }
    txns.invokeNonTransactional(reader, get(key));
    txns.settle();
    txns.transactAndWait(reader, [get(key)]);
    txns.expectSerializable();
  }
}

/**
 * With the clocks of `p` ahead, a transaction across `p` and `q` commits in the future of `q`. Its
 * key in `q` then moves to `r`, which has not seen that timestamp, and is written again.
 */
export function writeAfterCommit(cluster: Cluster<ShardedKvContract>): void {
  const { c1, c2 } = cluster.ids;
  const txns = transactionWorkload(cluster);
  const workload = shardWorkload(cluster);
  const { shards } = workload.join('r');
  workload.expectConverged();
  cluster.run(2 * MAX_OFFSET_MS);
  const [fastClockKey = '', key = ''] = ['p', 'q'].map((id) =>
    keyIn(cluster, shards.indexOf(id), 'x'),
  );
  const { at = 0 } = txns.transactAndWait(c1, [
    txns.newAppendStep(fastClockKey),
    txns.newAppendStep(key),
  ]);
  txns.invokeNonTransactional(c1, get(key));
  txns.settle();
  workload.move(shardOf(key), 'r');
  workload.expectConverged();
  const nextTimestamp = timestampWorkload(cluster).writeAndWait(c2, key);
  cluster.check(
    nextTimestamp > at,
    clauses.versionsBackwards,
    `a transaction of ${c1} wrote ${key} at ${formatHlc(cluster, at)}; then its shard moved from q to r, and a putAt of ${c2} got ${formatHlc(cluster, nextTimestamp)}`,
  );
}

/**
 * With the clocks of `p` ahead, a transaction writes there and only reads in `q`, so it commits in
 * the future of `q`. The key that it read moves to `r` and is overwritten. That write is serialized
 * after the transaction, so whoever sees it must see the transaction too.
 */
export function overwriteAfterCommit(cluster: Cluster<ShardedKvContract>): void {
  const { c1, c2 } = cluster.ids;
  const txns = transactionWorkload(cluster);
  const workload = shardWorkload(cluster);
  const [writtenKey, , readKey] = keysInFourShards(cluster);
  assignTestShards(cluster);
  txns.transactAndWait(c1, [get(readKey), txns.newAppendStep(writtenKey)]);
  workload.move(shardOf(readKey), 'r');
  workload.expectConverged();
  txns.transactAndWait(c2, [txns.newAppendStep(readKey)]);
  txns.transactAndWait(c2, [get(readKey), get(writtenKey)]);
  txns.transactAndWait(c1, [get(readKey), get(writtenKey)]);
  txns.expectSerializable();
}

/**
 * With the clocks of `p` ahead, a key is read in the future of `q`, and then moves there. A
 * transaction of a client that has not seen that timestamp must still commit after it.
 */
export function commitAfterRead(cluster: Cluster<ShardedKvContract>, key: string): void {
  const { c2, c3 } = cluster.ids;
  const txns = transactionWorkload(cluster);
  const timestampOps = timestampWorkload(cluster);
  timestampOps.snapshotAt(c2, timestampOps.writeAndWait(c2, `${key}3`), [key]);
  timestampOps.wait(c2);
  shardWorkload(cluster).move(shardOf(key), 'q');
  shardWorkload(cluster).expectConverged();
  txns.transactAndWait(c3, [txns.newAppendStep(key)]);
}

/**
 * With the clocks of `p` ahead, a shard there takes a write between its vote and the decision, so
 * the commit has the earlier timestamp. The shard moves to `q`, where that key is written again.
 */
export function writeDuringCommit(cluster: Cluster<ShardedKvContract>): void {
  const { c1, c2, c3 } = cluster.ids;
  const txns = transactionWorkload(cluster);
  const timestampOps = timestampWorkload(cluster);
  const workload = shardWorkload(cluster);
  const [keyP, , keyQ] = keysInFourShards(cluster);
  const key = keyIn(cluster, shardOf(keyP), 'during');
  assignTestShards(cluster);
  // Refresh the clients' cached configurations now, as the calls below have no time to do so.
  txns.transactAndWait(c1, [get(keyP), get(keyQ)]);
  timestampOps.writeAndWait(c2, key);
  const delay = cluster.delay(REQUESTS_BETWEEN_GROUPS, GROUP_DELAY_MS);
  txns.transact(c1, [txns.newAppendStep(keyP), txns.newAppendStep(keyQ)]);
  cluster.run(GROUP_DELAY_MS);
  timestampOps.writeAndWait(c2, key);
  delay.end();
  txns.settle();
  workload.move(shardOf(key), 'q');
  workload.expectConverged();
  timestampOps.writeAndWait(c3, key);
  timestampOps.expectConsistent();
}
