/**
 * A client that reports exactly what it knows.
 *
 * The insert runs in an explicit transaction. Whatever goes wrong before COMMIT is sent, a timeout
 * included, is a certain failure, because COMMIT is then never sent.
 */
import { type PgCluster, type PgSession, SqlError } from 'faultlab/postgres';
import type { Outcome } from './contract.ts';

const TIMEOUT_MS = 2300;
/** SQLSTATEs with which COMMIT rolls back: deferred constraints and triggers, and conflicts. */
const ROLLED_BACK = /^(22|23|25|42|P0|40(?!003))/;

/** Inserts a row into `payments (id, body)` on a node, and says within 3 s what became of it. */
export async function write(
  cluster: PgCluster,
  node: string,
  id: number,
  body: string,
): Promise<Outcome> {
  const connecting = cluster.node(node).connect();
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<undefined>((resolve) => {
    timer = setTimeout(() => resolve(undefined), TIMEOUT_MS);
  });
  const inserting = connecting.then(async (session) => {
    await session.query('BEGIN');
    await session.query('INSERT INTO payments (id, body) VALUES ($1, $2)', [id, body]);
    return session;
  });
  try {
    const session = await Promise.race([inserting.catch(() => undefined), timeout]);
    if (!session) return 'fail';
    return (await Promise.race([commit(session), timeout])) ?? 'unknown';
  } finally {
    clearTimeout(timer);
    // Not awaited: a server that hangs must not delay the answer.
    connecting.then((session) => session.close()).catch(() => undefined);
  }
}

async function commit(session: PgSession): Promise<Outcome> {
  try {
    const { notices } = await session.query('COMMIT');
    // A cancelled wait for the standby succeeds, with a warning (class 01).
    return notices.some(({ code }) => code.startsWith('01')) ? 'unknown' : 'ok';
  } catch (error) {
    const isRefused = error instanceof SqlError && (!error.wasSent || ROLLED_BACK.test(error.code));
    return isRefused ? 'fail' : 'unknown';
  }
}
