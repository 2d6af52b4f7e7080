/** Redis Cluster: masters that share 16,384 hash slots, and fail over to their replicas. */

import type { System } from '../../system.ts';
import { system as redis } from '../redis/system.ts';
import { RedisClusterServers, type RedisClusterSpec } from './cluster.ts';

export const system: System<RedisClusterServers, RedisClusterSpec> = {
  title: 'Redis Cluster',
  backends: redis.backends,
  create: RedisClusterServers.create,
  defaultSpec: { nodes: 6, hasReplicas: true, downAfterMs: 2000 },
  shell: { ...redis.shell, example: 'cluster nodes' },
};
