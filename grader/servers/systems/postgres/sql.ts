/** SQL connections through `pg`, with the errors and number types that `api.ts` documents. */
import pg from 'pg';
import type { Address } from '../../harness/machines/machine.ts';
import { withDeadline } from '../../wait.ts';
import { type PgSession, SqlError, type SqlNotice, type SqlResult, type SqlRow } from './api.ts';
import { password as ownPassword } from './password.ts';

const CONNECT_TIMEOUT_MS = 5000;
const CLOSE_TIMEOUT_MS = 2000;
const INT8 = 20;
const NUMERIC = 1700;
/** The SQLSTATEs for connection failures, which the driver reports without one. */
const CONNECTION_LOST = '08006';
const CANNOT_CONNECT = '08001';

const getTypeParser = (oid: number, format?: 'text' | 'binary') =>
  oid === INT8 || oid === NUMERIC
    ? (text: string) => Number(text)
    : pg.types.getTypeParser(oid, format as 'text');

export interface ConnectOptions {
  readonly application?: string | undefined;
  /** @default 'postgres' */
  readonly database?: string;
  /** @default the password of this user's servers */
  readonly password?: string;
}

/** Opens a connection. @throws {SqlError} with `wasSent` false */
export async function openSqlSession(
  address: Address,
  {
    application = 'faultlab',
    database = 'postgres',
    password = ownPassword(),
  }: ConnectOptions = {},
): Promise<SqlSession> {
  const client = new pg.Client({
    ...address,
    user: 'postgres',
    password,
    database,
    application_name: application,
    connectionTimeoutMillis: CONNECT_TIMEOUT_MS,
    types: { getTypeParser: getTypeParser as typeof pg.types.getTypeParser },
  });
  // Without a listener a lost connection would crash this process.
  client.on('error', () => {});
  try {
    await client.connect();
  } catch (error) {
    client.end().catch(() => {});
    // The driver's message names neither the server nor the deadline.
    if ((error as Error).message !== 'timeout expired') throw toSqlError(error, false);
    const message = `PostgreSQL on port ${address.port} took no connection within ${CONNECT_TIMEOUT_MS / 1000} s`;
    throw new SqlError({ message, code: CANNOT_CONNECT, wasSent: false });
  }
  return new SqlSession(client);
}

export class SqlSession implements PgSession {
  readonly #client: pg.Client;
  #notices: SqlNotice[] = [];
  isLost = false;

  constructor(client: pg.Client) {
    this.#client = client;
    client.on('notice', ({ severity = '', code = '', message = '' }) => {
      this.#notices.push({ severity, code, message });
    });
    client.on('end', () => {
      this.isLost = true;
    });
    client.on('error', () => {
      this.isLost = true;
    });
  }

  async query<Row = SqlRow>(
    text: string,
    params: readonly unknown[] = [],
  ): Promise<SqlResult<Row>> {
    if (this.isLost) {
      throw new SqlError({
        message: 'the connection is lost',
        code: CONNECTION_LOST,
        wasSent: false,
      });
    }
    this.#notices = [];
    try {
      const values = params.length > 0 ? [...params] : undefined;
      const result = await this.#client.query(text, values);
      // For a string with several statements, return the result of the last one.
      const last = Array.isArray(result) ? (result.at(-1) as typeof result) : result;
      const notices = this.#notices;
      return { rows: last.rows as Row[], rowCount: last.rowCount ?? 0, notices };
    } catch (error) {
      throw toSqlError(error, true);
    }
  }

  async close(): Promise<void> {
    this.isLost = true;
    // A frozen server never closes its side of the connection.
    await withDeadline('a connection to close', CLOSE_TIMEOUT_MS, this.#client.end()).catch(() =>
      this.#client.connection.stream.destroy(),
    );
  }
}

function toSqlError(error: unknown, wasSent: boolean): SqlError {
  const { message, code, detail, severity } = error as pg.DatabaseError & { errors?: Error[] };
  // Node's own codes (ECONNREFUSED) are not SQLSTATEs.
  const isServerError = severity !== undefined && code !== undefined;
  return new SqlError({
    message: message || String((error as { errors?: Error[] }).errors?.[0]?.message ?? error),
    code: isServerError ? code : wasSent ? CONNECTION_LOST : CANNOT_CONNECT,
    detail,
    wasSent,
  });
}
