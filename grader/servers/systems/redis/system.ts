/** Redis: a master that does not wait for its replicas, and Sentinels that replace it. */
import type { System } from '../../system.ts';
import { type SentinelSpec, WatchedServers } from './cluster.ts';
import { backends } from './installation.ts';

export const system: System<WatchedServers, SentinelSpec> = {
  title: 'Redis',
  backends,
  create: WatchedServers.create,
  healthy: { nodes: 6, downAfterMs: 2000 },
  shell: {
    client: 'redis-cli',
    example: 'info replication',
    verbs: {
      password: {
        takes: '',
        help: 'for MIGRATE, and for programs of your own',
        request: () => ['getPassword'],
      },
    },
  },
};
