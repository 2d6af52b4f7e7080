/** Checks the assignment of shards after a join or a leave. */

import type { Cluster } from 'faultlab';
import type { Change, Config, GroupId } from '../contract.ts';
import { clauses } from './clauses.ts';
import { aboutChange, differingShards } from './configs.ts';
import { formatConfig } from './format.ts';
import type { ShardedKvContract } from './types.ts';
import { describeOperation } from './workload.ts';

/** How many shards each group of a configuration has. */
function shardCounts({ shards, groups }: Config): Map<GroupId, number> {
  const counts = new Map(Object.keys(groups).map((id) => [id, 0]));
  for (const owner of shards) if (owner !== null) counts.set(owner, (counts.get(owner) ?? 0) + 1);
  return counts;
}

/** The minimum number of moves: all shards of departed groups, and the surplus of the others. */
function movesNeeded(before: Config, after: Config): number {
  const groupCount = Object.keys(after.groups).length;
  const shardCount = after.shards.length;
  const counts = [...shardCounts(after).keys()]
    .map((id) => before.shards.filter((owner) => owner === id).length)
    .sort((a, b) => b - a);
  const keptCounts = counts.map((count, i) =>
    Math.min(count, Math.floor(shardCount / groupCount) + (i < shardCount % groupCount ? 1 : 0)),
  );
  return shardCount - keptCounts.reduce((a, b) => a + b, 0);
}

/** Checks that an assignment is balanced and complete, and moved as few shards as possible. */
export function expectBalanced(
  cluster: Cluster<ShardedKvContract>,
  before: Config,
  change: Change,
  after: Config,
): void {
  const counts = [...shardCounts(after).values()];
  const isBalanced = Math.max(...counts) - Math.min(...counts) <= 1;
  const hasUnowned = after.shards.includes(null);
  const nonMembers = after.shards.filter((id) => id !== null && !Object.hasOwn(after.groups, id));
  const evidence = `${describeOperation(change)} made ${formatConfig(after)} from ${formatConfig(before)}`;
  const movedShards = differingShards(after.shards, before.shards);
  const details = aboutChange(cluster, after, movedShards);
  cluster.check(
    isBalanced && !hasUnowned && nonMembers.length === 0,
    clauses.uneven,
    evidence,
    details,
  );
  const moveCount = movedShards.length;
  const minMoveCount = movesNeeded(before, after);
  cluster.check(
    moveCount <= minMoveCount,
    clauses.movesTooMuch,
    `${evidence}: ${moveCount} shards changed their owner, ${minMoveCount} had to`,
    details,
  );
}
