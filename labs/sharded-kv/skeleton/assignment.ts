/**
 * Which group owns which shard. You write this as pure functions, so that every controller decides
 * the same.
 */
import type { Change, Config, GroupId } from './contract.ts';

/** The owner of each shard. */
type Owners = readonly (GroupId | null)[];

/** Distributes the shards among `groups`, evenly and with as few moves as possible (part A). */
export function rebalance(owners: Owners, groups: readonly GroupId[]): Owners {
  // TODO(A): shard counts differ by at most one, and no shard moves needlessly. Be deterministic:
  // the same arguments give the same result, on every node and after every restart.
  void groups;
  return owners;
}

/** The configuration that a change makes from this one, or undefined when it is impossible. */
export function next(config: Config, change: Change): Config | undefined {
  // TODO(A): join, leave and move. Do not change `config` itself: a client may ask for it later.
  // TODO(G): split. The other changes keep earlier splits.
  void [config, change];
  return undefined;
}
