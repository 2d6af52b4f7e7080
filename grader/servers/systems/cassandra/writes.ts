/** The numbered writes of a workload, as rows that are written and read at QUORUM. */
import { CLIENTS, type Links } from '../../harness/cluster/links.ts';
import type { WriteStore } from '../../harness/cluster/workload.ts';
import type { CassandraError } from './api.ts';
import type { CassandraServer } from './server.ts';
import { Session } from './session.ts';

export interface KeyspaceSpec {
  readonly replicas: number;
  /** Each is what follows `CREATE TABLE keyspace.`. */
  readonly tables: readonly string[];
}

interface Ring {
  readonly links: Links;
  node(name: string): CassandraServer;
  define(keyspace: string, spec: KeyspaceSpec): Promise<void>;
}

export function rowsOfWrites(ring: Ring): WriteStore {
  return {
    prepare: () =>
      ring.define('workload', { replicas: 3, tables: ['writes (id int PRIMARY KEY, body text)'] }),
    async connect(name) {
      const session = new Session({ name, address: ring.links.address(CLIENTS, name) });
      return {
        async write({ id }, body) {
          try {
            await session.cql('INSERT INTO workload.writes (id, body) VALUES (?, ?)', {
              values: [id, body],
              consistency: 'QUORUM',
            });
            return { outcome: 'ok', said: 'acknowledged' };
          } catch (error) {
            const { code, message } = error as CassandraError;
            return {
              outcome: code === 'timeout' || code === 'no-answer' ? 'unknown' : 'fail',
              said: message,
            };
          }
        },
        // A session connects again by itself.
        isLost: () => false,
        close: async () => session.close(),
      };
    },
    async read(name) {
      const rows = await ring
        .node(name)
        .cql<{ id: number }>('SELECT id FROM workload.writes', { consistency: 'QUORUM' });
      return rows.map(({ id }) => id);
    },
  };
}
