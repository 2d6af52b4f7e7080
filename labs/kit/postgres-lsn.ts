/** Moves the WAL to positions that break naive LSN comparisons: an extra digit, or past 4 GB. */
import type { ScenarioContext } from 'faultlab';

/** Moves the WAL to 16 MB before 1/0. Returns false on an installation without `pg_resetwal`. */
export async function skipToNearly4Gb(ctx: ScenarioContext): Promise<boolean> {
  const { primary, standbys } = ctx.cluster;
  if (!(await primary.run('pg_resetwal', '--version').catch(() => false))) return false;
  for (const standby of standbys) await standby.stop('immediate');
  await primary.stop();
  const args = ['-l', '000000010000000000000FF0', '-D', primary.dataDir];
  const { exitCode, output } = await primary.run('pg_resetwal', ...args);
  await ctx.assume(`pg_resetwal (${output.trim()})`, async () => exitCode === 0, { withinMs: 0 });
  await primary.start();
  for (const standby of standbys) {
    await standby.remove();
    await standby.baseBackup(primary.name);
    await standby.start();
  }
  ctx.note('the WAL is near 1/0, where the low half of an LSN wraps around');
  return true;
}

/** Switches WAL segments on the primary until its position is past `lsn`, such as `1/0`. */
export function advanceWalPast(ctx: ScenarioContext, lsn: string): Promise<void> {
  return ctx.assume(`the WAL to pass ${lsn}`, async () => {
    const { primary } = ctx.cluster;
    // A switch does nothing in an empty segment.
    await primary.sql("SELECT pg_logical_emit_message(true, 'filler', '')");
    const [row] = await primary.sql('SELECT pg_switch_wal() > $1 AS done', [lsn]);
    return row?.done;
  });
}
