/** Stores a workload's writes as rows of a table. */
import { CLIENTS, type Links } from '../../harness/cluster/links.ts';
import { type WriteResult, type WriteStore, writeResult } from '../../harness/cluster/workload.ts';
import type { PgNode, SqlError, SqlNotice, SqlResult } from './api.ts';
import { openSqlSession } from './sql.ts';

const TABLE = 'writes';

const CREATE_TABLE = `CREATE TABLE IF NOT EXISTS ${TABLE} (
  id bigint PRIMARY KEY, client int NOT NULL, body text NOT NULL, node text NOT NULL)`;

const INSERT = `INSERT INTO ${TABLE} VALUES ($1, $2, $3, current_setting('cluster_name'))
  RETURNING left(pg_walfile_name(pg_current_wal_insert_lsn()), 8) AS timeline`;

/** Whether the statement may have been committed despite the error. */
function isIndeterminate({ wasSent, code }: SqlError): boolean {
  // The connection broke, an administrator or a crash ended it, or the wait for a standby was
  // cancelled.
  return wasSent && (code.startsWith('08') || code.startsWith('57'));
}

/** "canceling wait for synchronous replication": committed locally, but perhaps not replicated. */
export const isSyncReplicationWarning = ({ severity, message }: SqlNotice): boolean =>
  severity === 'WARNING' && /synchronous replication/.test(message);

function resultOfReply({ notices, rows }: SqlResult): WriteResult {
  const warning = notices.find(isSyncReplicationWarning);
  if (warning) return writeResult('unknown', warning.message);
  return {
    ...writeResult('ok'),
    timeline: Number.parseInt(rows[0]?.timeline ?? '', 16),
  };
}

function resultOfError(error: SqlError): WriteResult {
  return writeResult(isIndeterminate(error) ? 'unknown' : 'fail', error.message);
}

export function createWriteStore(
  links: Links,
  findServer: (name: string) => PgNode,
  database: string,
): WriteStore {
  return {
    async prepare(node) {
      await findServer(node).sql(CREATE_TABLE);
    },
    async connect(node, client) {
      const session = await openSqlSession(links.address(CLIENTS, node), {
        application: `client ${client}`,
        database,
      });
      return {
        write: ({ id }, body) =>
          session.query(INSERT, [id, client, body]).then(resultOfReply, resultOfError),
        isLost: () => session.isLost,
        close: () => session.close(),
      };
    },
    async read(node) {
      return (await findServer(node).sql<{ id: number }>(`SELECT id FROM ${TABLE}`)).map(
        ({ id }) => id,
      );
    },
  };
}
