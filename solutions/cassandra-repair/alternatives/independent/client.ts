/** The shop's client: two replicas for everything, and three tries. */
import { type CassandraCluster, CassandraError, sleep } from 'faultlab/cassandra';
import type { LoadResult, Order, SaveOutcome } from './contract.ts';

const TRIES = 3;
const PAUSE_MS = 300;

/** Sends a statement up to three times. Returns the rows, or the error code of each try. */
async function retry(send: () => Promise<Order[]>): Promise<{ rows?: Order[]; codes: string[] }> {
  const codes: string[] = [];
  while (codes.length < TRIES) {
    if (codes.length > 0) await sleep(PAUSE_MS);
    try {
      return { rows: await send(), codes };
    } catch (error) {
      if (!(error instanceof CassandraError)) throw error;
      codes.push(error.code);
    }
  }
  return { codes };
}

export async function save(
  cluster: CassandraCluster,
  via: string,
  order: Order,
): Promise<SaveOutcome> {
  const statement = 'UPDATE shop.orders USING TIMESTAMP ? SET item = ? WHERE id = ?';
  // A fixed timestamp makes retries idempotent.
  const values = [Date.now() * 1000, order.item, order.id];
  const { rows, codes } = await retry(() =>
    cluster.node(via).cql<Order>(statement, { values, consistency: 'TWO' }),
  );
  if (rows) return 'saved';
  return codes.some((code) => code === 'timeout' || code === 'no-answer') ? 'unknown' : 'refused';
}

export async function load(
  cluster: CassandraCluster,
  via: string,
  id: number,
): Promise<LoadResult> {
  const { rows } = await retry(() =>
    cluster
      .node(via)
      .cql<Order>(`SELECT * FROM shop.orders WHERE id = ${id}`, { consistency: 'TWO' }),
  );
  return rows ? (rows[0] ?? 'absent') : 'unavailable';
}
