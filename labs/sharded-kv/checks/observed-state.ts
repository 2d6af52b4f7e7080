/**
 * The grader's view of the cluster: the configurations, and each group's leader and applied state.
 * It follows the outputs of nodes, so that scenarios can wait for a configuration.
 */

import type { Cluster, NodeId } from 'faultlab';
import { raftLeaders } from '../../kit/raft-leaders.ts';
import {
  type Config,
  type GroupId,
  NO_CONFIG,
  type Shard,
  type ShardOutputs,
} from '../contract.ts';
import { formatShards } from './format.ts';
import type { ShardedKvContract } from './types.ts';

export type AppliedOutput = ShardOutputs['applied'];
export type ConfiguredOutput = ShardOutputs['configured'];

/** The state of a group, as applied by its most advanced replica. */
export interface GroupState extends AppliedOutput {
  readonly node: NodeId;
  readonly atMs: number;
}

export const CONTROLLERS: GroupId = 'k';

/** The group of a node: `p2` → `p`. */
export const groupOf = (node: NodeId): GroupId => node.charAt(0);

/** The splits of a configuration as a string, for comparison. */
export const splitsKey = ({ splits = [] }: Config): string =>
  splits.map(({ of, at, shard }) => `${of}/${at}/${shard}`).join();

export class ObservedState {
  readonly #cluster: Cluster<ShardedKvContract>;
  /** The configurations by number, each as soon as a controller has applied it. */
  readonly configs: Config[] = [NO_CONFIG];
  readonly groups = new Map<GroupId, GroupState>();

  constructor(cluster: Cluster<ShardedKvContract>) {
    this.#cluster = cluster;
    cluster.onEmit((node, name, value) => {
      if (name === 'configured') this.#onConfigured(value);
      else if (name === 'applied') this.#onApplied(node, value);
    });
  }

  #onConfigured({ num, owners, groups, splits }: ConfiguredOutput): void {
    if (this.configs[num] !== undefined) return;
    const ids = groups.split(',').filter((id) => id !== '');
    this.configs[num] = {
      num,
      shards: [...owners].map((owner) => (owner === '-' ? null : owner)),
      groups: Object.fromEntries(ids.map((id) => [id, this.nodesOf(id)])),
      splits: Array.isArray(splits) ? splits : [],
    };
  }

  #onApplied(node: NodeId, { index, num, serving, digest }: AppliedOutput): void {
    const group = groupOf(node);
    if (index <= (this.groups.get(group)?.index ?? 0)) return;
    this.groups.set(group, { index, num, serving, digest, node, atMs: this.#cluster.nowMs });
  }

  /** How many entries all groups together have applied. */
  get appliedCount(): number {
    return [...this.groups.values()].reduce((sum, { index }) => sum + index, 0);
  }

  get latestConfig(): Config {
    return this.configs.at(-1) as Config;
  }

  /** All groups except the controllers. */
  get groupIds(): GroupId[] {
    return [...new Set(this.#cluster.nodes.map(groupOf))].filter((id) => id !== CONTROLLERS);
  }

  nodesOf(group: GroupId): NodeId[] {
    return this.#cluster.nodes.filter((node) => groupOf(node) === group);
  }

  leaderOf(group: GroupId, candidates = this.nodesOf(group)): NodeId | undefined {
    return raftLeaders(this.#cluster).among(candidates);
  }

  isServing(group: GroupId, shard: Shard): boolean {
    return this.groups.get(group)?.serving.includes(shard) ?? false;
  }

  /** Whether a group has reached the latest configuration and serves all of its shards. */
  hasConverged(group: GroupId): boolean {
    const { num, shards: owners } = this.latestConfig;
    const state = this.groups.get(group);
    if (!owners.includes(group)) return state === undefined || state.serving.length === 0;
    if (state?.num !== num) return false;
    const ownedShards = [...owners.keys()].filter((shard) => owners[shard] === group);
    return state.serving.join() === ownedShards.join();
  }

  describeGroup(group: GroupId): string {
    const leader = this.leaderOf(group);
    const state = this.groups.get(group);
    const stateText =
      state === undefined
        ? 'no configuration'
        : `config ${state.num}, ${formatShards(state.serving)}`;
    return `${group} (${leader === undefined ? 'no leader' : `leader ${leader}`}) ${stateText}`;
  }

  describe(): string {
    const controllers = this.leaderOf(CONTROLLERS) ?? 'no leader';
    const groups = this.groupIds.map((id) => this.describeGroup(id)).join('; ');
    return `k (${controllers}) config ${this.latestConfig.num}${groups === '' ? '' : `; ${groups}`}`;
  }
}

/** The observed state of a run. `prepare` in lab.ts creates it before the nodes boot. */
export function observedState(cluster: Cluster<ShardedKvContract>): ObservedState {
  return cluster.state('view', () => new ObservedState(cluster));
}

/** The shards that the latest configuration gives to a group. */
export const shardsOwnedBy = (cluster: Cluster<ShardedKvContract>, group: GroupId): Shard[] =>
  observedState(cluster).latestConfig.shards.flatMap((owner, shard) =>
    owner === group ? [shard] : [],
  );

export const nodesOf = (cluster: Cluster<ShardedKvContract>, group: GroupId): NodeId[] =>
  observedState(cluster).nodesOf(group);
