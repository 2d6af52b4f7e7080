/** Checks `dump()` against what clients read. The checks of deletion and of digests rely on it. */

import type { Cluster } from 'faultlab';
import { type GroupId, shardIn } from '../contract.ts';
import { isBetweenGroups } from './nemesis.ts';
import { groupOf, observedState } from './observed-state.ts';
import type { ShardedKvContract } from './types.ts';
import { shardWorkload } from './workload.ts';

const STEP_WITHIN_MS = 1500;

/**
 * Checks that a replica of the key's owner has `value` in its dump. One is enough, as followers may
 * lag. Nobody may write meanwhile. Pass `oldOwner` if the shard has not been handed over yet.
 */
export function expectDumped(
  cluster: Cluster<ShardedKvContract>,
  key: string,
  value: string,
  oldOwner?: GroupId,
): void {
  const observed = observedState(cluster);
  const { latestConfig } = observed;
  const owner = oldOwner ?? (latestConfig.shards[shardIn(latestConfig, key)] as GroupId);
  const replicas = observed.nodesOf(owner).filter((node) => cluster.isUp(node));
  if (replicas.some((node) => (cluster.invoke(node, 'dump')?.[key] ?? '') === value)) return;
  const leader = shardWorkload(cluster).leader(owner);
  const dumpedValue = JSON.stringify(cluster.invoke(leader, 'dump')?.[key]) ?? 'nothing';
  cluster.fail({
    kind: 'contract',
    ruleId: 'wrong-dump',
    rule: 'dump() returns each key that a replica holds, served or not, with its latest value (contract, ShardServer)',
    evidence: `a get of ${key} gave "${value}", and the dump of ${leader} has ${dumpedValue} there`,
    hint:
      value === ''
        ? 'which copy of a shard does dump show for a key that is empty in the newer one?'
        : 'which shards does dump list, and which version of each key?',
  });
}

/**
 * Lets the key's shard, which is on its way from `p` to `q`, return while `p` still has its frozen
 * copy. Then `c2` empties the key, and the dump must not show the old value. A program may finish
 * one move before it begins the next, so no step has to end while messages are lost.
 */
export function emptyKeyOfReturnedShard(cluster: Cluster<ShardedKvContract>, key: string): void {
  const { c2 } = cluster.ids;
  const workload = shardWorkload(cluster);
  const observed = observedState(cluster);
  const shard = shardIn(observed.latestConfig, key);
  const awaitServedBy = (group: GroupId) =>
    cluster.runUntil(() => observed.hasConverged(group) && !workload.isBusy(c2), STEP_WITHIN_MS);
  // One group makes the calls of a move, whether it pulls or pushes. The other makes those of the
  // move back.
  let firstCaller: GroupId | undefined;
  let hasArrived = false;
  cluster.filter((message) => {
    hasArrived ||= observed.hasConverged('q');
    if (!isBetweenGroups(message)) return undefined;
    const caller = groupOf(message.kind === 'request' ? message.from : message.to);
    firstCaller ??= caller;
    return hasArrived && caller === firstCaller ? 'drop' : undefined;
  });
  awaitServedBy('q');
  cluster.note(`p does not hear that shard ${shard} has arrived, so it keeps its frozen copy`);
  workload.move(shard, 'p');
  if (awaitServedBy('p')) {
    workload.invoke(c2, { kind: 'put', key, value: '' });
    if (awaitServedBy('p')) {
      const { value = '' } = workload.callAndWait(c2, { kind: 'get', key });
      expectDumped(cluster, key, value);
    }
  }
  cluster.filter(undefined);
}
