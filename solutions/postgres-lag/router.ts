/** Routes reads to standbys, without ever returning a value that is older than the token. */
import { type PgCluster, type PgNode, sleep } from 'faultlab/postgres';
import type { Token } from './contract.ts';

const PRIMARY = 'n1';
/** How long to wait for a standby. One that keeps up has replayed the token by then. */
const STANDBY_WAIT_MS = 200;
const POLL_MS = 10;

export async function write(cluster: PgCluster, key: string, value: string): Promise<Token> {
  const primary = cluster.node(PRIMARY);
  const upsert =
    'INSERT INTO kv VALUES ($1, $2) ON CONFLICT (key) DO UPDATE SET value = excluded.value';
  await primary.sql(upsert, [key, value]);
  // After the commit: its record lies before this position.
  const [row] = await primary.sql<{ lsn: string }>('SELECT pg_current_wal_insert_lsn() AS lsn');
  return row?.lsn ?? '0/0';
}

let roundRobinCounter = 0;

export async function read(
  cluster: PgCluster,
  key: string,
  after: Token = '0/0',
): Promise<string | undefined> {
  const standbys = cluster.nodes.filter(({ name }) => name !== PRIMARY);
  const first = roundRobinCounter++ % standbys.length;
  const order = [...standbys.slice(first), ...standbys.slice(0, first)];
  const endMs = performance.now() + STANDBY_WAIT_MS;
  do {
    for (const node of order) {
      const answer = await readAt(node, key, after).catch(() => undefined);
      if (answer) return answer.value;
    }
    await sleep(POLL_MS);
  } while (performance.now() < endMs);
  return (await readAt(cluster.node(PRIMARY), key))?.value;
}

/**
 * Reads a key, or returns undefined if the node has not replayed `after`. The position is checked
 * in a statement of its own: a statement reads with the snapshot that it began with, and replay may
 * pass the token while it runs.
 */
async function readAt(node: PgNode, key: string, after?: Token) {
  if (after !== undefined) {
    const [position] = await node.sql<{ replayed: boolean }>(
      'SELECT pg_last_wal_replay_lsn() >= $1::pg_lsn AS replayed',
      [after],
    );
    if (!position?.replayed) return undefined;
  }
  const [row] = await node.sql<{ value: string }>('SELECT value FROM kv WHERE key = $1', [key]);
  return { value: row?.value };
}
