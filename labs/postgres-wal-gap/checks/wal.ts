/** Shared steps and checks for writing, recycling, retaining and replaying WAL. */
import type { PgServer, ScenarioContext } from 'faultlab';
import {
  currentWalLsn,
  hasReplayed,
  identityOf,
  isStandby,
  listSlots,
  type ServerIdentity,
  walSizeMb,
} from '../../kit/postgres.ts';
import { clauses, MISSED_WAL_MB_MAX, WAL_MB_MAX } from './clauses.ts';

export async function createTables({ cluster }: ScenarioContext): Promise<void> {
  await cluster.primary.sql(`
    CREATE TABLE ledger (id bigserial PRIMARY KEY, body text NOT NULL);
    CREATE TABLE inventory (node text PRIMARY KEY, purpose text NOT NULL);`);
}

/**
 * Fills a WAL segment of 1 MB, and waits until each streaming standby has it. Otherwise even a
 * healthy one could miss some on a slow machine. A standby behind a cut link is not waited for.
 */
export async function writeSegment(ctx: ScenarioContext): Promise<void> {
  const { primary, links } = ctx.cluster;
  await primary.sql(
    'INSERT INTO ledger (body) SELECT repeat(md5(i::text), 16) FROM generate_series(1, 100) AS i',
  );
  await primary.sql('SELECT pg_switch_wal()');
  const end = await currentWalLsn(primary);
  await ctx.assume(`streaming standbys to have ${end}`, async () => {
    const missing = await primary.sql(
      "SELECT application_name AS name FROM pg_stat_replication WHERE state IN ('catchup', 'streaming') AND flush_lsn < $1::pg_lsn",
      [end],
    );
    return missing.every(({ name }) => links.isCut(primary.name, name));
  });
}

/** Fills this many WAL segments, and lets the server recycle those that nobody needs. */
export async function writeAndRecycle(ctx: ScenarioContext, megabytes: number): Promise<void> {
  const { primary } = ctx.cluster;
  for (let i = 0; i < megabytes; i++) await writeSegment(ctx);
  await primary.sql('CHECKPOINT');
  await primary.sql('CHECKPOINT');
}

/** Whether a node is running, has replayed `lsn`, and is still a standby. */
export async function hasCaughtUp(node: PgServer, lsn: string): Promise<boolean> {
  return (await node.isRunning()) && (await hasReplayed(node, lsn)) && isStandby(node);
}

/** Takes a standby down while the primary writes more WAL than it keeps. */
async function writeWhileDown(
  ctx: ScenarioContext,
  standby: PgServer,
  megabytes: number,
): Promise<void> {
  await standby.stop('immediate');
  await writeAndRecycle(ctx, megabytes);
}

/**
 * Takes each standby down in turn, with no repair afterwards, and checks that it catches up. They
 * go one at a time, because two that are down together would share the WAL that is retained for one
 * of them.
 */
export async function expectNoGap(ctx: ScenarioContext): Promise<void> {
  const { primary, standbys } = ctx.cluster;
  // Leave 1 MB for the segment that is still open.
  const megabytes = MISSED_WAL_MB_MAX - 1;
  for (const standby of standbys) {
    ctx.note(`${standby.name} is down while ${primary.name} writes ${megabytes} MB`);
    await writeWhileDown(ctx, standby, megabytes);
    await standby.start();
    ctx.note(`${standby.name} is up again; nobody repairs anything`);
    const end = await currentWalLsn(primary);
    await ctx.eventually(
      () => hasCaughtUp(standby, end),
      clauses.gapAgain,
      async () =>
        `after the next outage ${standby.name} has not replayed ${end}; it uses ${await describeSlot(standby)}; its log: ${await lastLogLine(standby)}`,
      { hint: 'what has been repaired: one standby, or the reason why any of them can be lost?' },
    );
  }
}

/** On a busy machine, segments that wait for the archiver would count against the submission. */
function waitForArchiver(ctx: ScenarioContext): Promise<void> {
  return ctx.assume('the archiver to catch up', async () => {
    const waiting = await ctx.cluster.primary.sql(
      "SELECT FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'",
    );
    return waiting.length === 0;
  });
}

/**
 * Writes more than `WAL_MB_MAX` while a standby is down, and checks that `pg_wal` stays within that
 * limit.
 * The size is measured after every segment, because it drops once the slot is invalidated.
 */
export async function expectWalBounded(ctx: ScenarioContext, offline: PgServer): Promise<void> {
  const { primary } = ctx.cluster;
  const megabytes = WAL_MB_MAX + 20;
  ctx.note(`${offline.name} does not come back; ${primary.name} goes on`);
  // Explicit checkpoints make the size repeatable, and come just before the server's own would.
  const [row] = await primary.sql("SELECT setting FROM pg_settings WHERE name = 'max_wal_size'");
  const checkpointEveryMb = Math.max(1, Math.floor(Number(row?.setting) / 2) - 1);
  let peakMb = 0;
  for (let writtenMb = 0; writtenMb < megabytes; writtenMb++) {
    await waitForArchiver(ctx);
    await (writtenMb % checkpointEveryMb === 0 ? writeAndRecycle(ctx, 1) : writeSegment(ctx));
    peakMb = Math.max(peakMb, await roundedWalSizeMb(primary));
  }
  ctx.reportMetric(`pg_wal had up to ${peakMb} MB while a standby missed ${megabytes} MB of WAL`);
  const evidence = `with ${offline.name} away, pg_wal of ${primary.name} grew to ${peakMb} MB`;
  ctx.check(peakMb <= WAL_MB_MAX, clauses.walUnbounded, evidence);
}

export async function expectSlotsDropped(
  ctx: ScenarioContext,
  orphans: readonly string[],
): Promise<void> {
  const names = await listSlots(ctx.cluster.primary);
  const orphan = orphans.find((name) => names.includes(name));
  const evidence = `the slot "${orphan}" is still there, and no node in the inventory uses it`;
  ctx.check(orphan === undefined, clauses.ghostSlot, evidence, {
    hint: 'which slots belong to a node that exists?',
  });
}

async function describeSlot(standby: PgServer): Promise<string> {
  const [row] = await standby.sql('SHOW primary_slot_name');
  return row?.primary_slot_name ? `the slot ${row.primary_slot_name}` : 'no slot';
}

/**
 * A marker file with the node's name, which reveals the source of a copied data directory.
 */
export const ORIGIN_FILE = 'origin';

export async function writeOriginFiles({ cluster }: ScenarioContext): Promise<void> {
  for (const node of cluster.nodes) await node.writeFile(ORIGIN_FILE, node.name);
}

/**
 * Checks that a copied data directory is a base backup. Files copied one by one from a running
 * server date from different moments. A base backup records that in its `backup_label`, which the
 * server renames once it has recovered.
 */
export async function expectBaseBackupIfCopied(
  ctx: ScenarioContext,
  node: PgServer,
): Promise<void> {
  const origin = await node.readFile(ORIGIN_FILE).catch(() => node.name);
  const files = await node.list();
  ctx.check(
    origin === node.name || files.some((file) => file.startsWith('backup_label')),
    clauses.rawCopy,
    `the data directory of ${node.name} is a copy of that of ${origin}, which was running, and no backup_label came with it`,
  );
}

export const roundedWalSizeMb = async (node: PgServer) => Math.round(await walSizeMb(node));

/** The last line of a server's log, without time and process. */
export async function lastLogLine(node: PgServer): Promise<string> {
  return (await node.logTail(1)).replace(/^.*?\] /, '').replaceAll(/\s+/g, ' ');
}

/** Checks that a server ran throughout the repair. */
export async function expectNotRestarted(
  ctx: ScenarioContext,
  node: PgServer,
  before: ServerIdentity,
  role: 'primary' | 'standby',
): Promise<void> {
  const isUp = await node.isRunning();
  const after = isUp ? await identityOf(node) : undefined;
  const isSame = after?.systemId === before.systemId && after.startedAt === before.startedAt;
  const event = isUp ? 'was restarted' : 'went down';
  ctx.check(
    isSame,
    role === 'primary' ? clauses.primaryTouched : clauses.bystanderTouched,
    `${node.name} ${event} during the repair`,
    {
      hint: 'on which node does each of your steps run, and which of them really needs a restart?',
    },
  );
}
