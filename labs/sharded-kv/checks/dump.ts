/** Checks `dump()` against what clients read. The checks of deletion and of digests rely on it. */

import type { Cluster } from 'faultlab';
import { type GroupId, shardIn } from '../contract.ts';
import { observedState } from './observed-state.ts';
import type { ShardedKvContract } from './types.ts';
import { shardWorkload } from './workload.ts';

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
  if (replicas.some((node) => cluster.invoke(node, 'dump')?.[key] === value)) return;
  const leader = shardWorkload(cluster).leader(owner);
  const dumpedValue = JSON.stringify(cluster.invoke(leader, 'dump')?.[key]) ?? 'nothing';
  cluster.fail({
    kind: 'contract',
    ruleId: 'wrong-dump',
    rule: 'dump() returns each key that a replica holds, served or not, with its latest value (contract, ShardServer)',
    evidence: `a get of ${key} gave "${value}", and the dump of ${leader} has ${dumpedValue} there`,
    hint: 'which shards does dump list, and which version of each key?',
  });
}
