/** Part A: a client that reports outcomes accurately. You write this. */
import { MASTER_NAME, type RedisCluster } from 'faultlab/redis';
import { LEDGER, type Outcome } from './contract.ts';

/** Adds an entry to the end of the ledger, at most once. */
export async function append(cluster: RedisCluster, entry: string): Promise<Outcome> {
  for (const sentinel of cluster.sentinels) {
    const asked = sentinel.command('SENTINEL', 'GET-MASTER-ADDR-BY-NAME', MASTER_NAME);
    cluster.log(sentinel.name, await asked.catch((error: Error) => error.message));
  }
  // TODO(A): who is the master? What does its answer to RPUSH prove, and what does an error prove?
  cluster.log(`${entry} belongs in ${LEDGER}`);
  return 'unknown';
}
