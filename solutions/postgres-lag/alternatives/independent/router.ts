/**
 * Read-your-writes by hedged reads, without any state. All standbys are asked at once, and the
 * first that has replayed the token answers. The primary joins the race after a delay.
 */
import { type PgCluster, type PgNode, sleep } from 'faultlab/postgres';
import type { Token } from './contract.ts';

export const PRIMARY = 'n1';
const HEDGE_DELAY_MS = 1000;
const POLL_INTERVAL_MS = 30;
const SELECT = 'SELECT value FROM kv WHERE key = $1';
const UPSERT = 'INSERT INTO kv VALUES ($1, $2) ON CONFLICT (key) DO UPDATE SET value = $2';

interface Row {
  readonly value: string;
}

export function standbysOf(cluster: PgCluster): PgNode[] {
  return cluster.nodes.filter(({ name }) => name !== PRIMARY);
}

/** Stores a value, and returns the LSN that a standby must replay before it serves a later read. */
export async function write(cluster: PgCluster, key: string, value: string): Promise<Token> {
  const session = await cluster.node(PRIMARY).connect();
  try {
    // The flush position covers a commit only if that was synchronous.
    await session.query('SET synchronous_commit = on');
    await session.query(UPSERT, [key, value]);
    const { rows } = await session.query<{ lsn: Token }>('SELECT pg_current_wal_flush_lsn() lsn');
    if (!rows[0]) throw new Error('the primary reports no flush position');
    return rows[0].lsn;
  } finally {
    await session.close();
  }
}

/** Reads a value that is at least as new as `after`, from a standby if one has it in time. */
export async function read(
  cluster: PgCluster,
  key: string,
  after: Token = '0/0',
): Promise<string | undefined> {
  const race = { isOver: false };
  const fromStandbys = standbysOf(cluster).map((node) => readStandby(node, key, after, race));
  const fromPrimary = sleep(HEDGE_DELAY_MS).then(() =>
    race.isOver ? [] : cluster.node(PRIMARY).sql<Row>(SELECT, [key]),
  );
  try {
    // A standby's error is ignored, but an error from the primary fails the read.
    const [row] = await Promise.race([fromPrimary, Promise.any([fromPrimary, ...fromStandbys])]);
    return row?.value;
  } finally {
    race.isOver = true;
  }
}

async function readStandby(
  standby: PgNode,
  key: string,
  after: Token,
  race: { readonly isOver: boolean },
): Promise<Row[]> {
  const session = await standby.connect();
  try {
    while (!race.isOver) {
      // A statement of its own, because the read has to take its snapshot after the check.
      const replayed = await session.query('SELECT WHERE pg_last_wal_replay_lsn() >= $1', [after]);
      if (replayed.rowCount > 0) return (await session.query<Row>(SELECT, [key])).rows;
      await sleep(POLL_INTERVAL_MS);
    }
    return [];
  } finally {
    await session.close();
  }
}
