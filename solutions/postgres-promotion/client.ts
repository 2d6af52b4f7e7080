/** A client that reports `ok` or `fail` only when it is certain. */
import { type PgCluster, type PgSession, SqlError, sleep } from 'faultlab/postgres';
import type { Outcome } from './contract.ts';

/** The client's timeout, which is shorter than the time limit of a write. */
const TIMEOUT_MS = 2000;
const INSERT = 'INSERT INTO payments VALUES ($1, $2)';

export async function write(
  cluster: PgCluster,
  node: string,
  id: number,
  body: string,
): Promise<Outcome> {
  const timeout = sleep(TIMEOUT_MS).then(() => 'unknown' as const);
  const connecting = cluster.node(node).connect();
  try {
    // A server that hangs does not refuse the connection, so this wait needs the limit too.
    const session = await Promise.race([connecting, timeout]).catch(() => undefined);
    if (typeof session !== 'object') return 'fail'; // Nothing was sent.
    return await Promise.race([attempt(session, id, body), timeout]);
  } finally {
    connecting.then((session) => session.close()).catch(() => {});
  }
}

async function attempt(session: PgSession, id: number, body: string): Promise<Outcome> {
  try {
    const { notices } = await session.query(INSERT, [id, body]);
    // "The transaction has already committed locally, but might not have been replicated."
    return notices.some(({ severity }) => severity === 'WARNING') ? 'unknown' : 'ok';
  } catch (error) {
    return error instanceof SqlError && !mayBeCommitted(error) ? 'fail' : 'unknown';
  }
}

/**
 * If the connection was lost (class 08) or the server ended the session (57), the commit may have
 * happened.
 */
function mayBeCommitted({ wasSent, code }: SqlError): boolean {
  return wasSent && /^(08|57)/.test(code);
}
