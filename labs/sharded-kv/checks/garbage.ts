/** Checks that a group deletes the shards that it has given away. */

import type { Cluster } from 'faultlab';
import { type GroupId, shardIn } from '../contract.ts';
import { observedState, shardsOwnedBy } from './observed-state.ts';
import type { ShardedKvContract } from './types.ts';

/** How soon its old owner deletes a moved shard, once all can hear each other. */
export const DELETED_WITHIN_MS = 2000;
/** A dump of every replica is too costly to take after each event. */
const POLL_MS = 20;

/** The keys that a group still stores for shards that it does not own. */
function leftoverKeys(cluster: Cluster<ShardedKvContract>, group: GroupId): string[] {
  const ownedShards = shardsOwnedBy(cluster, group);
  return observedState(cluster)
    .nodesOf(group)
    .flatMap((node) => {
      const keys = Object.keys(cluster.invoke(node, 'dump') ?? {});
      return keys
        .filter((key) => !ownedShards.includes(shardIn(observedState(cluster).latestConfig, key)))
        .map((key) => `${key} on ${node}`);
    });
}

export function expectDeleted(
  cluster: Cluster<ShardedKvContract>,
  groups: readonly GroupId[],
): void {
  const leftovers = () => groups.flatMap((group) => leftoverKeys(cluster, group));
  for (let ms = 0; ms < DELETED_WITHIN_MS && leftovers().length > 0; ms += POLL_MS)
    cluster.run(POLL_MS);
  const keys = leftovers();
  cluster.expect(keys.length === 0, {
    kind: 'contract',
    ruleId: 'not-deleted',
    about: { keys: keys[0]?.split(' ', 1) ?? [] },
    rule: 'A group that has given a shard away deletes it within 2 s (handout, Part D)',
    evidence: `${DELETED_WITHIN_MS} ms after all shards came to their new owners, there are still ${keys.slice(0, 4).join(', ')}${keys.length > 4 ? ` and ${keys.length - 4} more` : ''}`,
    lookAt: 'who tells the old owner that it may delete, and who does when that node has crashed?',
  });
}
