/**
 * Two anomalies from one schedule: a transaction reads, the remaining ones run from start to end,
 * and only then does it write. So the transactions commit in the reverse order of their reads.
 */
import type { PgCluster, PgSession } from 'faultlab/postgres';

export { transact } from './client.ts';

/** Makes READ COMMITTED lose an update of `counter`. */
export async function lostUpdate(cluster: PgCluster): Promise<void> {
  const increment = (meanwhile?: () => Promise<void>) =>
    inTransaction(cluster, 'READ COMMITTED', async (session) => {
      const { rows } = await session.query<{ next: number }>('SELECT n + 1 AS next FROM counter');
      await meanwhile?.();
      await session.query('UPDATE counter SET n = $1', [rows[0]?.next]);
    });
  await increment(increment);
}

/** Makes REPEATABLE READ leave no doctor on call, though every transaction sees two. */
export async function writeSkew(cluster: PgCluster): Promise<void> {
  const takeOffCall = (index: number): Promise<void> =>
    inTransaction(cluster, 'REPEATABLE READ', async (session) => {
      const { rows } = await session.query<{ name: string }>(
        'SELECT name FROM doctors WHERE on_call ORDER BY name',
      );
      if (index + 1 < rows.length) await takeOffCall(index + 1);
      const name = rows[index]?.name;
      await session.query('UPDATE doctors SET on_call = false WHERE name = $1', [name]);
    });
  await takeOffCall(0);
}

async function inTransaction(
  cluster: PgCluster,
  level: 'READ COMMITTED' | 'REPEATABLE READ',
  body: (session: PgSession) => Promise<void>,
): Promise<void> {
  const session = await cluster.node('n1').connect();
  try {
    await session.query(`BEGIN ISOLATION LEVEL ${level}`);
    await body(session);
    await session.query('COMMIT');
  } finally {
    await session.close();
  }
}
