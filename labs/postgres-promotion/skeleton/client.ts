/** A client that reports exactly what it knows. You write this. */
import type { PgCluster } from 'faultlab/postgres';
import type { Outcome } from './contract.ts';

/** Inserts a row into `payments (id, body)` on a node, and reports the outcome within 3 s. */
export async function write(
  cluster: PgCluster,
  node: string,
  id: number,
  body: string,
): Promise<Outcome> {
  // TODO(B): what does each reply, error or timeout say about whether the write committed?
  void [cluster, node, id, body];
  return 'unknown';
}
