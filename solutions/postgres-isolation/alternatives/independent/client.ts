/**
 * Serializable transactions by conservative two-phase locking. Each takes an advisory lock on all
 * its keys, in key order, and then runs at READ COMMITTED, so it sees what the last holder wrote.
 * All access to `lists` has to go through here. An interrupted commit is looked up by its xid.
 */
import { type PgCluster, type PgNode, type PgSession, SqlError, sleep } from 'faultlab/postgres';
import type { ListOperation, TransactionEnd } from './contract.ts';

const RETRY_FOR_MS = 30_000;
const RESOLVE_FOR_MS = 10_000;
const RETRY_DELAY_MS = 20;
/** SQLSTATE classes: connection exception, transaction rollback, operator intervention. */
const TRANSIENT = /^(08|40|57)/;
const APPEND = `INSERT INTO lists (key, items) VALUES ($1, ARRAY[$2::int])
  ON CONFLICT (key) DO UPDATE SET items = lists.items || excluded.items`;

/** Performs the operations as one transaction on `n1`. */
export async function transact(
  cluster: PgCluster,
  operations: readonly ListOperation[],
): Promise<TransactionEnd> {
  const deadlineMs = performance.now() + RETRY_FOR_MS;
  while (performance.now() < deadlineMs) {
    const outcome = await attempt(cluster.node('n1'), operations);
    if (outcome !== 'aborted') return outcome;
    await sleep(RETRY_DELAY_MS);
  }
  return 'aborted';
}

async function attempt(
  node: PgNode,
  operations: readonly ListOperation[],
): Promise<TransactionEnd> {
  const results: ListOperation[] = [];
  let session: PgSession | undefined;
  let committingXid: string | undefined;
  try {
    session = await node.connect();
    await session.query('BEGIN ISOLATION LEVEL READ COMMITTED');
    await lockKeys(session, operations);
    for (const operation of operations) results.push(await perform(session, operation));
    const { rows } = await session.query<{ xid: string }>('SELECT pg_current_xact_id() AS xid');
    committingXid = rows[0]?.xid;
    await session.query('COMMIT');
    return results;
  } catch (error) {
    ignoreTransient(error);
  } finally {
    await session?.close();
  }
  const status = committingXid === undefined ? 'aborted' : await statusOf(node, committingXid);
  return status === 'committed' ? results : status;
}

async function lockKeys(session: PgSession, operations: readonly ListOperation[]): Promise<void> {
  const keys = new Set(operations.map(([, key]) => key).sort((a, b) => a - b));
  for (const key of keys) {
    const isWritten = operations.some(([kind, other]) => kind === 'append' && other === key);
    const lock = isWritten ? 'pg_advisory_xact_lock' : 'pg_advisory_xact_lock_shared';
    await session.query(`SELECT ${lock}($1)`, [key]);
  }
}

async function perform(session: PgSession, operation: ListOperation): Promise<ListOperation> {
  const [kind, key, value] = operation;
  if (kind === 'append') {
    await session.query(APPEND, [key, value]);
    return operation;
  }
  const select = 'SELECT items FROM lists WHERE key = $1';
  const { rows } = await session.query<{ items: number[] }>(select, [key]);
  return ['r', key, rows[0]?.items ?? []];
}

async function statusOf(node: PgNode, xid: string): Promise<'committed' | 'aborted' | 'unknown'> {
  const deadlineMs = performance.now() + RESOLVE_FOR_MS;
  while (performance.now() < deadlineMs) {
    const rows = await node
      .sql<{ status: string | null }>('SELECT pg_xact_status($1) AS status', [xid])
      .catch(ignoreTransient);
    const status = rows?.[0]?.status;
    if (status === 'committed' || status === 'aborted') return status;
    await sleep(RETRY_DELAY_MS);
  }
  return 'unknown';
}

function ignoreTransient(error: unknown): undefined {
  if (!(error instanceof SqlError && TRANSIENT.test(error.code))) throw error;
}
