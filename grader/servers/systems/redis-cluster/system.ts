/** Redis Cluster: masters that share 16,384 slots, and replace each other by their replicas. */

import type { System } from '../../system.ts';
import { system as redis } from '../redis/system.ts';
import { ShardedServers, type ShardsSpec } from './cluster.ts';

export const system: System<ShardedServers, ShardsSpec> = {
  title: 'Redis Cluster',
  backends: redis.backends,
  create: ShardedServers.create,
  healthy: { nodes: 6, hasReplicas: true, downAfterMs: 2000 },
  shell: { ...redis.shell, example: 'cluster nodes' },
};
