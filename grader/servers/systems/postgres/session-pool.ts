/** Reuses a connection, because opening one is slow and can fail on a full disk. */
import type { SqlError, SqlResult } from './api.ts';
import type { SqlSession } from './sql.ts';

const IN_FAILED_TRANSACTION = '25P02';

/** Keeps at most one idle connection. It is not reset between statements. */
export class SessionPool {
  readonly #open: () => Promise<SqlSession>;
  #idle: SqlSession | undefined;
  #isClosed = false;

  constructor(open: () => Promise<SqlSession>) {
    this.#open = open;
  }

  async query<Row>(text: string, params?: readonly unknown[]): Promise<SqlResult<Row>> {
    const session = await this.acquire();
    try {
      return await session.query<Row>(text, params);
    } catch (error) {
      if ((error as SqlError).code !== IN_FAILED_TRANSACTION) throw error;
      // Roll back only now: doing so right after the failure would break `ROLLBACK TO SAVEPOINT`.
      await session.query('ROLLBACK');
      return await session.query<Row>(text, params);
    } finally {
      if (this.#isClosed || session.isLost || this.#idle) void session.close();
      else this.#idle = session;
    }
  }

  /** Takes the idle connection out of the pool, or opens a new one. */
  async acquire(): Promise<SqlSession> {
    return this.#takeIdle() ?? this.#open();
  }

  #takeIdle(): SqlSession | undefined {
    const session = this.#idle;
    this.#idle = undefined;
    return session?.isLost ? undefined : session;
  }

  async closeIdle(): Promise<void> {
    await this.#takeIdle()?.close();
  }

  /** A busy connection is closed when its statement ends. */
  close(): Promise<void> {
    this.#isClosed = true;
    return this.closeIdle();
  }
}
