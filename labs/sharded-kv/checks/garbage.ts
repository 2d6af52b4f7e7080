/** Checks that a group deletes the shards that it has given away. */

import type { Cluster } from 'faultlab';
import { type GroupId, shardIn } from '../contract.ts';
import type { ShardedKvContract } from './types.ts';
import { ownedBy, view } from './view.ts';

/** How soon its old owner deletes a moved shard, once all can hear each other. */
export const DELETED_WITHIN_MS = 2000;

/** The keys that a group still stores for shards that it does not own. */
function leftOver(cluster: Cluster<ShardedKvContract>, group: GroupId): string[] {
  const owned = ownedBy(cluster, group);
  return view(cluster)
    .nodesOf(group)
    .flatMap((node) => {
      const keys = Object.keys(cluster.invoke(node, 'dump') ?? {});
      return keys
        .filter((key) => !owned.includes(shardIn(view(cluster).latest, key)))
        .map((key) => `${key} on ${node}`);
    });
}

export function expectDeleted(
  cluster: Cluster<ShardedKvContract>,
  groups: readonly GroupId[],
): void {
  const left = () => groups.flatMap((group) => leftOver(cluster, group));
  cluster.runUntil(() => left().length === 0, DELETED_WITHIN_MS);
  const keys = left();
  cluster.expect(keys.length === 0, {
    kind: 'contract',
    ruleId: 'not-deleted',
    about: { keys: keys[0]?.split(' ', 1) ?? [] },
    rule: 'A group that has given a shard away deletes it within 2 s (handout, Part D)',
    evidence: `${DELETED_WITHIN_MS} ms after all shards came to their new owners, there are still ${keys.slice(0, 4).join(', ')}${keys.length > 4 ? ` and ${keys.length - 4} more` : ''}`,
    lookAt: 'who tells the old owner that it may delete, and who does when that node has crashed?',
  });
}
