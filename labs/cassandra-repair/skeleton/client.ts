/** The shop's client. It may be on either side of a network partition. You write this. */
import type { CassandraCluster } from 'faultlab/cassandra';
import type { LoadResult, Order, SaveOutcome } from './contract.ts';

/** Inserts or replaces an order. Only the node `via` is reachable. */
export async function save(
  cluster: CassandraCluster,
  via: string,
  order: Order,
): Promise<SaveOutcome> {
  // TODO(A): which consistency level does a write need? What does each error say about its outcome?
  const values = [order.id, order.item];
  await cluster.node(via).cql('INSERT INTO shop.orders (id, item) VALUES (?, ?)', { values });
  return 'saved';
}

/** Reads an order. Only the node `via` is reachable. */
export async function load(
  cluster: CassandraCluster,
  via: string,
  id: number,
): Promise<LoadResult> {
  // TODO(A): which consistency level does a read need? What if too few replicas answer?
  const [order] = await cluster
    .node(via)
    .cql<Order>('SELECT id, item FROM shop.orders WHERE id = ?', { values: [id] });
  return order ?? 'absent';
}
