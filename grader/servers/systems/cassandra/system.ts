/** Cassandra: a ring without a leader, in which each request says how many replicas have to answer. */
import type { System } from '../../system.ts';
import { CassandraServers, type CassandraSpec } from './cluster.ts';
import { localCassandra } from './prepare.ts';

export const system: System<CassandraServers, CassandraSpec> = {
  title: 'Cassandra',
  backends: { local: localCassandra },
  create: CassandraServers.create,
  // One more than a row has replicas, so that a node can leave.
  healthy: { nodes: 4 },
  shell: {
    client: 'nodetool',
    example: 'status',
    verbs: {
      cql: {
        takes: '<"statement"> [level]',
        help: 'CQL, at the consistency level ONE unless you name another',
        request: ([statement, level = 'ONE']) => [
          'showCql',
          statement,
          { consistency: level.toUpperCase() },
        ],
      },
      held: {
        takes: '<keyspace.table>',
        help: 'the rows that this node stores; it asks no other node',
        request: ([table]) => ['showHeld', table],
      },
      set: {
        takes: '<name> [value]',
        help: 'seeds, auto_bootstrap or replace_address_first_boot, for every later start; without a value, the default',
        request: ([name = '', value = null]) => ['configure', { [name]: value }],
      },
      settings: { takes: '', help: 'what is set', request: () => ['settings'] },
    },
  },
};
