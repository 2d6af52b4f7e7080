/** The shop's client, which may stand on either side of a partition. You write this. */
import type { CassandraCluster } from 'faultlab/cassandra';
import type { LoadResult, Order, SaveOutcome } from './contract.ts';

/** Stores an order, or replaces it. Only the node `via` is in reach. */
export async function save(
  cluster: CassandraCluster,
  via: string,
  order: Order,
): Promise<SaveOutcome> {
  // TODO(A): how many replicas have to confirm? What does each error promise?
  const values = [order.id, order.item];
  await cluster.node(via).cql('INSERT INTO shop.orders (id, item) VALUES (?, ?)', { values });
  return 'saved';
}

/** Finds an order. Only the node `via` is in reach. */
export async function load(
  cluster: CassandraCluster,
  via: string,
  id: number,
): Promise<LoadResult> {
  // TODO(A): how many replicas have to answer? What if they do not?
  const [order] = await cluster
    .node(via)
    .cql<Order>('SELECT id, item FROM shop.orders WHERE id = ?', { values: [id] });
  return order ?? 'absent';
}
