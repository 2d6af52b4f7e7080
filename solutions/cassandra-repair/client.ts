/** The shop's client. Any two majorities overlap, so a QUORUM read sees every QUORUM write. */
import { type CassandraCluster, CassandraError } from 'faultlab/cassandra';
import type { LoadResult, Order, SaveOutcome } from './contract.ts';

const INSERT = 'INSERT INTO shop.orders (id, item) VALUES (?, ?)';
const SELECT = 'SELECT id, item FROM shop.orders WHERE id = ?';

export async function save(
  cluster: CassandraCluster,
  via: string,
  order: Order,
): Promise<SaveOutcome> {
  const values = [order.id, order.item];
  try {
    await cluster.node(via).cql(INSERT, { values, consistency: 'QUORUM' });
    return 'saved';
  } catch (error) {
    if (!(error instanceof CassandraError)) throw error;
    // Cassandra never rolls back: a replica that has the write keeps it, and spreads it.
    const wasSent = error.code === 'timeout' || error.code === 'no-answer';
    return wasSent ? 'unknown' : 'refused';
  }
}

export async function load(
  cluster: CassandraCluster,
  via: string,
  id: number,
): Promise<LoadResult> {
  const values = [id];
  try {
    const [order] = await cluster.node(via).cql<Order>(SELECT, { values, consistency: 'QUORUM' });
    return order ?? 'absent';
  } catch (error) {
    if (!(error instanceof CassandraError)) throw error;
    return 'unavailable';
  }
}
