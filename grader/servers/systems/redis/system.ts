/** Redis: a master with asynchronous replicas, and Sentinels that fail it over. */
import { IMAGES } from '../../harness/containers/images.ts';
import type { System } from '../../system.ts';
import { SentinelServers, type SentinelSpec } from './cluster.ts';
import { backends } from './installation.ts';

export const system: System<SentinelServers, SentinelSpec> = {
  title: 'Redis',
  backends,
  image: IMAGES.redis,
  create: SentinelServers.create,
  defaultSpec: { nodes: 6, downAfterMs: 2000 },
  shell: {
    client: 'redis-cli',
    example: 'info replication',
    commands: {
      password: {
        usage: '',
        help: 'for MIGRATE, and for programs of your own',
        request: () => ['getPassword'],
      },
    },
  },
};
