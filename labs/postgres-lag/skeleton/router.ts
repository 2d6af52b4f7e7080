/** Routes reads to standbys. A read is never older than its token, an LSN. You write this. */
import type { PgCluster } from 'faultlab/postgres';
import type { Token } from './contract.ts';

/** Stores a value, and returns a token that bounds the staleness of a later read. */
export async function write(cluster: PgCluster, key: string, value: string): Promise<Token> {
  const upsert =
    'INSERT INTO kv VALUES ($1, $2) ON CONFLICT (key) DO UPDATE SET value = excluded.value';
  await cluster.node('n1').sql(upsert, [key, value]);
  // TODO(C): at which WAL position (LSN) does this write become visible?
  return '0/0';
}

/**
 * Reads a value that is at least as new as `after`, from a standby when one can give it in time.
 */
export async function read(
  cluster: PgCluster,
  key: string,
  after?: Token,
): Promise<string | undefined> {
  // TODO(C): choose a node, make sure that it is new enough, and do not wait for long.
  void [cluster, key, after];
  return undefined;
}
