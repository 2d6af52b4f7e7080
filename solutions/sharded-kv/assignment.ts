/** Which group owns which shard: a pure function, so that every controller decides the same. */
import { type Change, type Config, type GroupId, shardIn } from './contract.ts';

type Owners = readonly (GroupId | null)[];

/**
 * Balances the shards so that shard counts differ by at most one, and moves only each group's
 * surplus. Ties are broken by name, never by randomness, a clock or the order of an object's keys.
 */
export function rebalance(owners: Owners, groups: readonly GroupId[]): Owners {
  const load = (group: GroupId) => owners.filter((owner) => owner === group).length;
  // The fullest groups get the remainder, which saves a move each.
  const byLoad = [...groups].sort((a, b) => load(b) - load(a) || (a < b ? -1 : 1));
  const [base, extra] = [Math.floor(owners.length / groups.length), owners.length % groups.length];
  const quota = new Map(byLoad.map((group, i) => [group, base + (i < extra ? 1 : 0)]));
  const kept = owners.map((owner) => {
    const left = owner === null ? 0 : (quota.get(owner) ?? 0);
    if (owner === null || left === 0) return null;
    quota.set(owner, left - 1);
    return owner;
  });
  const free = byLoad.flatMap((group) => Array<GroupId>(quota.get(group) ?? 0).fill(group));
  return kept.map((owner) => owner ?? free.shift() ?? null);
}

/** The configuration that a change makes from this one, or undefined when it is impossible. */
export function next(config: Config, change: Change): Config | undefined {
  const num = config.num + 1;
  const isMember = (group: GroupId) => Object.hasOwn(config.groups, group);
  switch (change.kind) {
    case 'join': {
      const joining = Object.keys(change.groups);
      if (joining.length === 0 || joining.some(isMember)) return undefined;
      const groups = { ...config.groups, ...change.groups };
      return { ...config, num, groups, shards: rebalance(config.shards, Object.keys(groups)) };
    }
    case 'leave': {
      const staying = Object.entries(config.groups).filter(([id]) => !change.groups.includes(id));
      if (change.groups.length === 0 || !change.groups.every(isMember)) return undefined;
      if (staying.length === 0) return undefined;
      const groups = Object.fromEntries(staying);
      return { ...config, num, groups, shards: rebalance(config.shards, Object.keys(groups)) };
    }
    case 'move': {
      const { shard, group } = change;
      const owner = config.shards[shard];
      if (!isMember(group) || owner === undefined || owner === group) return undefined;
      return { ...config, num, shards: config.shards.with(shard, group) };
    }
    case 'split': {
      const { shard: of, at } = change;
      const { shards, splits = [] } = config;
      // A shard cannot be split at its own first key.
      const isFirst = splits.some((split) => split.shard === of && split.at === at);
      if (isFirst || shardIn(config, at) !== of) return undefined;
      const split = { of, at, shard: shards.length };
      return {
        ...config,
        num,
        shards: [...shards, shards[of] ?? null],
        splits: [...splits, split],
      };
    }
  }
}
