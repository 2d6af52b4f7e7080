/** Checks that a group deletes the shards that it has given away. */

import type { Cluster, NodeId } from 'faultlab';
import { type GroupId, type Shard, shardIn } from '../contract.ts';
import { clauses } from './clauses.ts';
import { DELETED_WITHIN_MS } from './limits.ts';
import { isBetweenGroups } from './messages.ts';
import { observedState, shardsOwnedBy } from './observed-state.ts';
import { expectRetries } from './retries.ts';
import type { ShardedKvContract } from './types.ts';

/** A dump of every replica is too costly to take after each event. */
const POLL_MS = 20;
/** Enough for a backoff to grow past the limit. */
const OUTAGE_MS = 10 * DELETED_WITHIN_MS;

/** The keys that a group still stores for shards that it neither owns nor has yet to hand over. */
function leftoverKeys(
  cluster: Cluster<ShardedKvContract>,
  group: GroupId,
  inTransit: readonly Shard[] = [],
): { key: string; node: NodeId }[] {
  const neededShards = [...shardsOwnedBy(cluster, group), ...inTransit];
  return observedState(cluster)
    .nodesOf(group)
    .flatMap((node) => {
      const keys = Object.keys(cluster.invoke(node, 'dump') ?? {});
      return keys
        .filter((key) => !neededShards.includes(shardIn(observedState(cluster).latestConfig, key)))
        .map((key) => ({ key, node }));
    });
}

export function expectDeleted(
  cluster: Cluster<ShardedKvContract>,
  groups: readonly GroupId[],
  { inTransit }: { readonly inTransit?: readonly Shard[] } = {},
): void {
  const leftovers = () => groups.flatMap((group) => leftoverKeys(cluster, group, inTransit));
  for (let ms = 0; ms < DELETED_WITHIN_MS && leftovers().length > 0; ms += POLL_MS)
    cluster.run(POLL_MS);
  const left = leftovers();
  const keys = left.map(({ key, node }) => `${key} on ${node}`);
  const { latestConfig } = observedState(cluster);
  const about = {
    nodes: [...new Set(left.map(({ node }) => node))],
    keys: left.slice(0, 1).map(({ key }) => key),
    shards: [...new Set(left.map(({ key }) => shardIn(latestConfig, key)))],
  };
  cluster.check(
    keys.length === 0,
    clauses.notDeleted,
    `${DELETED_WITHIN_MS} ms after their shards came to new owners, there are still ${keys.slice(0, 4).join(', ')}${keys.length > 4 ? ` and ${keys.length - 4} more` : ''}`,
    { about },
  );
}

/** Cuts the groups off from each other while `oldOwner` may still hold a shard that has moved. */
export function expectDeleteRetries(cluster: Cluster<ShardedKvContract>, oldOwner: GroupId): void {
  expectRetries(
    cluster,
    { durationMs: OUTAGE_MS, isAttempt: isBetweenGroups },
    {
      rule: clauses.notDeleted,
      name: `the deletion of the copy in ${oldOwner}`,
      withinMs: DELETED_WITHIN_MS,
      isPending: () => leftoverKeys(cluster, oldOwner).length > 0,
    },
  );
}
