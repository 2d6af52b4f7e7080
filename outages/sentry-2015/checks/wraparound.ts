/**
 * What the scenarios share: advancing the transaction id counter, and measuring the distance to
 * wraparound.
 */
import type { PgServer, ScenarioContext, Workload } from 'faultlab';

/** The WAL supports logical slots, and autovacuum is on and runs every second. */
export const SETTINGS = {
  wal_level: 'logical',
  autovacuum: 'on',
  autovacuum_naptime: '1s',
  track_commit_timestamp: 'off',
};

/** Half of 2^32: a transaction older than this would appear to be in the future. */
const XID_WRAPAROUND = 2 ** 31;
export const HALF_OF_WRAPAROUND = XID_WRAPAROUND / 2;
/** PostgreSQL 14 and later stop this many transactions before wraparound. */
const XID_STOP_MARGIN = 3_000_000;
/** The layout of `pg_xact`: commit statuses per page, and pages per segment file. */
const XIDS_PER_PAGE = 32_768;
const PAGES_PER_FILE = 32;
const PAGE_BYTES = 8192;
export const ABANDONED_SLOT = 'search_indexer';

/** Creates the tables, of which `events` is the largest, and starts the workload. */
export async function setUp(ctx: ScenarioContext): Promise<Workload> {
  const { primary } = ctx.cluster;
  await primary.sql(`
    CREATE TABLE events (id bigserial PRIMARY KEY, body text NOT NULL);
    INSERT INTO events (body) SELECT repeat(md5(i::text), 4) FROM generate_series(1, 2000) AS i;
    CREATE MATERIALIZED VIEW totals AS SELECT count(*) FROM events;
    CREATE TABLE consumers (slot text PRIMARY KEY, state text NOT NULL);`);
  const workload = await ctx.workload({ to: () => primary.name, pauseMs: 10 });
  await ctx.assume('some writes', async () => workload.acknowledged > 20);
  return workload;
}

/** Creates a logical slot that nobody reads. From now on it retains catalog rows. */
export const createSlot = (node: PgServer, name: string) =>
  node.sql("SELECT pg_create_logical_replication_slot($1, 'test_decoding')", [name]);

/**
 * Sets the next transaction id to this many million, at least 2, rounded down to the start of a
 * page of `pg_xact`. Nothing reads the empty pages before it. `epoch` is the number of times that
 * the 32-bit counter has wrapped around.
 */
export async function advanceXid(
  ctx: ScenarioContext,
  node: PgServer,
  millions: number,
  { epoch = 0 } = {},
): Promise<void> {
  const page = Math.floor((millions * 1_000_000) / XIDS_PER_PAGE);
  // All earlier pages of its file must exist. They are too many for `writeFile` in a container.
  const pages = (page % PAGES_PER_FILE) + 1;
  await node.sql(`COPY (SELECT WHERE false) TO PROGRAM
    'dd if=/dev/zero of=empty_pages bs=${PAGE_BYTES} count=${pages} 2>/dev/null'`);
  await node.stop();
  const xid = `${page * XIDS_PER_PAGE}`;
  const args = ['-x', xid, '-e', `${epoch}`, '-D', node.dataDir];
  const { exitCode, output } = await node.run('pg_resetwal', ...args);
  await ctx.assume(`pg_resetwal (${output.trim()})`, async () => exitCode === 0, { withinMs: 0 });
  const file = Math.floor(page / PAGES_PER_FILE)
    .toString(16)
    .toUpperCase()
    .padStart(4, '0');
  await node.run('mv', `${node.dataDir}/empty_pages`, `${node.dataDir}/pg_xact/${file}`);
  await node.start();
}

/** Freezes every database that takes connections, which leaves `template0` as the oldest. */
export async function freezeConnectableDatabases(ctx: ScenarioContext): Promise<void> {
  const rows = await ctx.cluster.primary.sql<{ datname: string }>(
    'SELECT datname FROM pg_database WHERE datallowconn',
  );
  for (const { datname } of rows) await freeze(ctx, datname);
}

export async function freezeTemplate0(ctx: ScenarioContext): Promise<void> {
  const { primary } = ctx.cluster;
  await primary.sql('ALTER DATABASE template0 ALLOW_CONNECTIONS true');
  await freeze(ctx, 'template0');
  await primary.sql('ALTER DATABASE template0 ALLOW_CONNECTIONS false');
}

async function freeze(ctx: ScenarioContext, database: string): Promise<void> {
  const args = ['-X', '-d', database, '-c', 'VACUUM (FREEZE)'];
  const { exitCode, output } = await ctx.cluster.primary.run('psql', ...args);
  await ctx.assume(`psql (${output.trim()})`, async () => exitCode === 0, { withinMs: 0 });
}

/** The age of the oldest transaction that is not frozen, in any database. */
export async function oldestXidAge(node: PgServer, database?: string): Promise<number> {
  const [row] = await node.sql<{ age: number }>(
    'SELECT max(age(datfrozenxid)) AS age FROM pg_database WHERE datname = coalesce($1, datname)',
    [database ?? null],
  );
  return row?.age ?? 0;
}

/** The next transaction id, including its epoch. */
export async function nextXid(node: PgServer): Promise<number> {
  const [row] = await node.sql<{ next: string }>(
    'SELECT pg_snapshot_xmax(pg_current_snapshot())::text AS next',
  );
  return Number(row?.next);
}

export const remainingXids = (age: number) => XID_WRAPAROUND - XID_STOP_MARGIN - age;

/** Tries a write. Returns `undefined` if it succeeds, or else the SQLSTATE. */
export async function tryWrite(node: PgServer): Promise<string | undefined> {
  try {
    await node.sql("INSERT INTO events (body) VALUES ('a write')");
    return undefined;
  } catch (error) {
    return (error as { code?: string }).code ?? (error as Error).message;
  }
}

export const PROGRAM_LIMIT_EXCEEDED = '54000';
