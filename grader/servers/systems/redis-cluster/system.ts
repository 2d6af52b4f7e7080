/** Redis Cluster: masters that share 16,384 hash slots, and fail over to their replicas. */

import { IMAGES } from '../../harness/containers/images.ts';
import type { System } from '../../system.ts';
import { system as redis } from '../redis/system.ts';
import { RedisClusterServers, type RedisClusterSpec } from './cluster.ts';

export const system: System<RedisClusterServers, RedisClusterSpec> = {
  title: 'Redis Cluster',
  backends: redis.backends,
  image: IMAGES.redis,
  create: RedisClusterServers.create,
  defaultSpec: { nodes: 6, hasReplicas: true, downAfterMs: 2000 },
  shell: { ...redis.shell, example: 'cluster nodes' },
};
