/** Patroni: automatic failover for PostgreSQL, with its leader lock in etcd. */
import { IMAGES } from '../../harness/containers/images.ts';
import type { System } from '../../system.ts';
import { PatroniServers, type PatroniSpec } from './cluster.ts';
import { backends } from './installation.ts';

export const system: System<PatroniServers, PatroniSpec> = {
  title: 'Patroni',
  backends,
  image: IMAGES.patroni,
  create: PatroniServers.create,
  defaultSpec: { nodes: 3 },
  shell: {
    client: 'patronictl',
    example: 'list',
    commands: {
      rest: {
        usage: '<path>',
        help: 'a GET request to its REST API, such as /primary or /cluster',
        request: ([path]) => ['formatGet', path],
      },
      'freeze-patroni': {
        usage: '',
        help: 'Patroni stands still, and PostgreSQL goes on',
        request: () => ['freezePatroni'],
      },
      'thaw-patroni': {
        usage: '',
        help: 'ends that; heal does not',
        request: () => ['thawPatroni'],
      },
    },
  },
};
