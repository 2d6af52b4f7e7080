/** Which configuration follows from a change. Pure, so that all controllers decide alike. */
import { type Change, type Config, type GroupId, shardIn } from '../../contract.ts';

type Owners = Config['shards'];

/** Distributes the shards evenly among `groups`, and moves as few as possible. */
function rebalance(owners: Owners, groups: readonly GroupId[]): Owners {
  const load = (group: GroupId) => owners.filter((owner) => owner === group).length;
  // The groups that hold most get the larger shares, as they then give up least.
  const ranked = groups.toSorted((a, b) => load(b) - load(a) || (a < b ? -1 : 1));
  const share = Math.floor(owners.length / groups.length);
  const remainder = owners.length % groups.length;
  const slots = ranked.flatMap((group, rank) =>
    Array<GroupId>(rank < remainder ? share + 1 : share).fill(group),
  );
  const staying = owners.map((owner) => {
    const slot = owner === null ? -1 : slots.indexOf(owner);
    return slot === -1 ? undefined : slots.splice(slot, 1)[0];
  });
  return staying.map((owner) => owner ?? slots.pop() ?? null);
}

/** The configuration that a change makes from this one, or undefined when it is impossible. */
export function next(config: Config, change: Change): Config | undefined {
  const patch = changedFields(config, change);
  return patch && { ...config, ...patch, num: config.num + 1 };
}

function changedFields(config: Config, change: Change): Partial<Config> | undefined {
  const { shards, groups, splits = [] } = config;
  const isMember = (group: GroupId) => Object.hasOwn(groups, group);
  const withGroups = (members: Config['groups']) => {
    return { groups: members, shards: rebalance(shards, Object.keys(members)) };
  };
  switch (change.kind) {
    case 'join': {
      const joining = Object.keys(change.groups);
      if (joining.length === 0 || joining.some(isMember)) return undefined;
      return withGroups({ ...groups, ...change.groups });
    }
    case 'leave': {
      const staying = Object.entries(groups).filter(([group]) => !change.groups.includes(group));
      if (change.groups.length === 0 || !change.groups.every(isMember)) return undefined;
      return staying.length === 0 ? undefined : withGroups(Object.fromEntries(staying));
    }
    case 'move': {
      const owner = shards[change.shard];
      if (owner === undefined || owner === change.group || !isMember(change.group))
        return undefined;
      return { shards: shards.with(change.shard, change.group) };
    }
    case 'split': {
      const { shard, at } = change;
      if (shardIn(config, at) !== shard) return undefined;
      if (splits.some((split) => split.shard === shard && split.at === at)) return undefined;
      return {
        shards: [...shards, shards[shard] ?? null],
        splits: [...splits, { of: shard, at, shard: shards.length }],
      };
    }
  }
}
