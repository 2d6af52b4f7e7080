/** Cassandra: a leaderless ring in which each request chooses its consistency level. */
import { IMAGES } from '../../harness/containers/images.ts';
import type { System } from '../../system.ts';
import { CassandraServers, type CassandraSpec } from './cluster.ts';
import { backends } from './template.ts';

export const system: System<CassandraServers, CassandraSpec> = {
  title: 'Cassandra',
  backends,
  image: IMAGES.cassandra,
  create: CassandraServers.create,
  // One more than the replication factor, so that a node can leave.
  defaultSpec: { nodes: 4 },
  shell: {
    client: 'nodetool',
    example: 'status',
    commands: {
      cql: {
        usage: '<"statement"> [level]',
        help: 'CQL, at the consistency level ONE unless you name another',
        request: ([statement, level = 'ONE']) => [
          'showCql',
          statement,
          { consistency: level.toUpperCase() },
        ],
      },
      held: {
        usage: '<keyspace.table>',
        help: 'the rows that this node stores; it asks no other node',
        request: ([table]) => ['showHeld', table],
      },
      set: {
        usage: '<name> [value]',
        help: 'seeds, auto_bootstrap or replace_address_first_boot, for every later start; without a value, the default',
        request: ([name = '', value = null]) => ['configure', { [name]: value }],
      },
      settings: { usage: '', help: 'what is set', request: () => ['settings'] },
    },
  },
};
