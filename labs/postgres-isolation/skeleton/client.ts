/** Transactions that are serializable, happen once, and finish. You write this. */
import type { PgCluster } from 'faultlab/postgres';
import type { ListOperation, TransactionEnd } from './contract.ts';

/** Performs the operations as one transaction on `n1`. */
export async function transact(
  cluster: PgCluster,
  operations: readonly ListOperation[],
): Promise<TransactionEnd> {
  // TODO(B): which isolation level? What do you do on a serialization failure (SQLSTATE 40001)?
  void [cluster, operations];
  return 'aborted';
}
