/** Asserts what the handout of `postgres-disk-full` promises, and then runs the reference. */
import { type PgCluster, type PgNode, until } from 'faultlab/postgres';
import type { Alarm } from '../../../labs/postgres-disk-full/contract.ts';
import * as reference from '../../../solutions/postgres-disk-full/runbook.ts';
import { precondition } from '../precondition.ts';

const DISK_MB = 96;

export async function repair(cluster: PgCluster): Promise<void> {
  const n1 = cluster.node('n1');
  precondition(!(await n1.isRunning()), 'n1 is down when repair is called');
  await assertSetup(cluster);
  await assertNotes(n1);
  await reference.repair(cluster);
  const [row] = await n1.sql('SHOW archive_mode');
  precondition(row?.archive_mode === 'off', 'n1 has no archive in part A', row);
}

export async function protect(cluster: PgCluster): Promise<void> {
  await assertSetup(cluster);
  const n1 = cluster.node('n1');
  const query = "SELECT FROM pg_stat_replication WHERE state = 'streaming'";
  const isStreaming = async () => (await n1.sql(query)).length > 0;
  // On a busy machine the standby may time out and reconnect.
  const streams = await until('n2 streams', isStreaming).catch(() => false);
  precondition(streams, 'n2 streams from n1 when protect is called');
  const firingAlarms = await reference.alarms(cluster);
  precondition(firingAlarms.length === 0, 'the disk has room when protect is called', firingAlarms);
  await reference.protect(cluster);
}

export async function alarms(cluster: PgCluster): Promise<Alarm[]> {
  await assertSetup(cluster);
  const [row] = await cluster.node('n1').sql('SELECT pg_is_in_recovery() AS standby');
  precondition(row?.standby === false, 'n1 is the primary', row);
  return reference.alarms(cluster);
}

async function assertSetup(cluster: PgCluster): Promise<void> {
  const [n1, n2] = [cluster.node('n1'), cluster.node('n2')];
  const { output } = await n1.run('df', '-Pk', n1.dataDir);
  const sizeKb = Number(output.trim().split('\n').at(-1)?.split(/\s+/)[1]);
  precondition(sizeKb === DISK_MB * 1024, 'the disk of n1 has 96 MB', output);
  const [row] = await n2.sql<{ standby: boolean; slot: string }>(
    "SELECT pg_is_in_recovery() AS standby, current_setting('primary_slot_name') AS slot",
  );
  const slots = await n1.list('pg_replslot');
  const hasSlot = row?.standby === true && slots.includes(row.slot);
  precondition(hasSlot, 'n2 is a standby with a slot of its own', { row, slots });
}

async function assertNotes(n1: PgNode): Promise<void> {
  const { output } = await n1.run('cat', 'NOTES');
  const files = (await n1.run('ls')).output.split('\n');
  const slots = await n1.list('pg_replslot');
  for (const line of output.trimEnd().split('\n')) {
    const columns = line.split(/ {2,}/);
    const [kind, name = '', remark] = columns;
    precondition(columns.length === 3, 'two or more spaces separate the columns of NOTES', line);
    precondition(!name.startsWith('-'), 'no name in NOTES begins with a dash', line);
    if (kind === 'slot') {
      precondition(slots.includes(name), 'a slot that is in use exists', line);
      continue;
    }
    const isFile = kind === 'file' && (remark === 'may go' || remark === 'needed');
    precondition(isFile, 'NOTES says of a file that it may go or is needed', line);
    precondition(files.includes(name), 'the files of NOTES are beside the data directory', line);
  }
  precondition(/^slot {2,}n2 {2}/m.test(output), 'NOTES lists the slot of n2', output);
}
