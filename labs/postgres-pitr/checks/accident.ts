/** Steps and checks that both parts share: the base backup, the archive, and the accident. */
import { type Drill, type PgServer, sleep, type Workload } from 'faultlab';

/** The base backup that exists when a scenario begins. */
export const baseBackupPath = (drill: Drill) => `${drill.cluster.archiveDir}/base`;

export async function setUp(drill: Drill): Promise<Workload> {
  const { primary } = drill.cluster;
  await primary.sql('CREATE TABLE deploys (at timestamptz DEFAULT now(), xid bigint, what text)');
  const workload = await drill.workload({ to: () => primary.name, pauseMs: 10 });
  await drill.assume('some writes', async () => workload.acknowledged > 20);
  return workload;
}

export async function takeBaseBackup(drill: Drill): Promise<void> {
  const spare = drill.node('n2');
  const args = [
    '-D',
    baseBackupPath(drill),
    '-d',
    spare.conninfo('n1'),
    '-c',
    'fast',
    '-X',
    'none',
  ];
  const { exitCode, output } = await spare.run('pg_basebackup', ...args, '--no-sync');
  await drill.assume(`the base backup (${output.trim()})`, async () => exitCode === 0, {
    withinMs: 0,
  });
  drill.note('a base backup is in the archive');
}

/** Runs the transaction that has to be undone. Clients write before, during and after it. */
export async function causeAccident(
  drill: Drill,
  workload: Workload,
  kind: 'delete' | 'update',
): Promise<void> {
  const { primary } = drill.cluster;
  await primary.sql(
    "INSERT INTO deploys (xid, what) VALUES (pg_current_xact_id()::text::bigint, 'a new logo')",
  );
  await waitForWrites(drill, workload, 30);
  const session = await primary.connect('cleanup');
  await session.query('BEGIN');
  await session.query(
    "INSERT INTO deploys (xid, what) VALUES (pg_current_xact_id()::text::bigint, 'cleanup of old rows')",
  );
  // It also hits rows that are newer than its own entry in deploys.
  await waitForWrites(drill, workload, 12);
  const where = `id % 3 = ${drill.seed % 3}`;
  const { rowCount } = await session.query(
    kind === 'delete'
      ? `DELETE FROM writes WHERE ${where}`
      : `UPDATE writes SET body = 'cleaned' WHERE ${where}`,
  );
  await session.query('COMMIT');
  await session.close();
  drill.note(`a cleanup ${kind}s ${rowCount} rows, some newer than its start; nobody notices`);
  await primary.sql(
    "INSERT INTO deploys (xid, what) VALUES (pg_current_xact_id()::text::bigint, 'a new start page')",
  );
  await waitForWrites(drill, workload, 30);
}

export async function waitForWrites(
  drill: Drill,
  workload: Workload,
  count: number,
): Promise<void> {
  const before = workload.acknowledged;
  await drill.assume('more writes', async () => workload.acknowledged > before + count);
}

/** Waits until the failure of archiving shows in `pg_stat_archiver`. */
export async function waitForArchiveFailure(drill: Drill): Promise<void> {
  const { primary } = drill.cluster;
  await drill.assume('archiving to have failed', async () => {
    await primary.sql('SELECT pg_switch_wal()');
    await sleep(300);
    return (await primary.sql('SELECT FROM pg_stat_archiver WHERE failed_count > 0')).length > 0;
  });
}

/** Checks that the WAL written so far reaches the archive. */
export async function expectArchived(drill: Drill, node: PgServer): Promise<void> {
  const [row] = await node.sql<{ file: string }>('SELECT pg_walfile_name(pg_switch_wal()) AS file');
  const file = row?.file ?? '';
  const isArchived = async () => {
    await sleep(50);
    // The file is there as soon as its copy begins.
    if ((await node.list('pg_wal/archive_status')).includes(`${file}.ready`)) return false;
    return (await node.list(drill.cluster.archiveDir)).includes(file);
  };
  await drill.eventually(isArchived, {
    ruleId: 'not-archived',
    rule: 'After a backup the log gets into the archive (handout, The contract)',
    evidence: () => `${file} is not in ${drill.cluster.archiveDir}`,
    lookAt: 'what does pg_stat_archiver say, before your backup and after it?',
  });
}

/** The longest time for which a repair or a backup may block clients. */
const WAIT_MAX_MS = 5000;

/** Runs `action`, and checks that clients kept writing meanwhile. */
export async function expectAvailableDuring(
  drill: Drill,
  workload: Workload,
  action: () => Promise<unknown>,
): Promise<void> {
  const sinceMs = workload.nowMs;
  await action();
  const untilMs = workload.nowMs;
  const answered = workload
    .with('ok')
    .map(({ answeredAtMs }) => answeredAtMs)
    .filter((ms) => ms > sinceMs && ms < untilMs)
    .sort((a, b) => a - b);
  const moments = [sinceMs, ...answered, untilMs];
  const gaps = moments.slice(1).map((ms, i) => ms - (moments[i] as number));
  const longestMs = Math.max(...gaps);
  const failure = {
    kind: 'liveness',
    ruleId: 'clients-wait',
    rule: `Clients continue to work, and wait for ${WAIT_MAX_MS / 1000} s at most (handout, The contract)`,
    evidence: `for ${(longestMs / 1000).toFixed(1)} s no client was told that its write is committed`,
    lookAt: 'which of your statements holds a lock, on what, and until when?',
  } as const;
  drill.expect(longestMs <= WAIT_MAX_MS, failure, longestMs);
}
