/** Asserts what the handout of `postgres-wal-gap` promises, and then runs the reference. */
import type { PgCluster, PgNode } from 'faultlab/postgres';
import * as reference from '../../../solutions/postgres-wal-gap/runbook.ts';
import { precondition } from '../precondition.ts';

const MB = 1024 * 1024;
const MAX_OUTAGE_BYTES = 12 * MB;
const MISSING_WAL = /requested WAL segment \w+ has already been removed/;

const WAL_STATE = `
  SELECT pg_size_bytes(current_setting('wal_segment_size')) AS segment_bytes,
    pg_size_bytes(current_setting('wal_keep_size')) AS keep_bytes,
    current_setting('archive_mode') <> 'off'
      AND last_failed_time > coalesce(last_archived_time, '-infinity') AS is_archiver_failing
  FROM pg_stat_archiver`;

let calls = 0;

export async function repair(cluster: PgCluster): Promise<void> {
  precondition(++calls === 1, 'repair is called once', calls);
  const primary = cluster.node('n1');
  const states = await Promise.all(cluster.nodes.map(stateOf));
  const standbys = states.filter(({ isStandby }) => isStandby);
  const names = standbys.map(({ name }) => name).join();
  precondition(names === 'n2,n3', 'the primary is n1, and its standbys are n2 and n3', states);
  if (standbys.some(({ hasLoggedGap }) => hasLoggedGap)) {
    const runWithoutSlots = standbys.every(({ isRunning, slot }) => isRunning && slot === '');
    precondition(runWithoutSlots, 'if WAL is missing, both standbys run and use no slot', standbys);
  }
  await checkWalRetention(primary);
  const inventory = await primary.sql<{ node: string }>('SELECT node, purpose FROM inventory');
  for (const { name, isRunning, slot } of standbys) {
    if (!isRunning && inventory.some(({ node }) => node === name)) await checkSlot(primary, slot);
  }
  await reference.repair(cluster);
  for (const { name } of states.filter(({ isRunning }) => isRunning)) {
    precondition(await cluster.node(name).isRunning(), 'nothing fails during the repair', name);
  }
}

/**
 * Scenarios end a standby's lag when a request is repeated or reads its position. So these requests
 * differ from those of the reference.
 */
async function stateOf(node: PgNode) {
  const files = await node.list();
  const settings = await node.readFile(`${node.dataDir}/postgresql.auto.conf`);
  return {
    name: node.name,
    isStandby: files.includes('standby.signal'),
    isRunning: files.includes('postmaster.pid'),
    slot: [...settings.matchAll(/^primary_slot_name = '(\w*)'/gm)].at(-1)?.[1] ?? '',
    hasLoggedGap: MISSING_WAL.test(await node.logTail(30)),
  };
}

async function checkWalRetention(primary: PgNode): Promise<void> {
  const [wal = {}] = await primary.sql(WAL_STATE);
  precondition(wal.segment_bytes === MB, 'WAL segments are 1 MB', wal);
  precondition(wal.keep_bytes < MAX_OUTAGE_BYTES, 'wal_keep_size is small', wal);
  precondition(!wal.is_archiver_failing, 'archiving works or is off', wal);
  const logical = await primary.sql(
    "SELECT slot_name FROM pg_replication_slots WHERE slot_type <> 'physical'",
  );
  precondition(logical.length === 0, 'only physical slots make WAL pile up', logical);
}

async function checkSlot(primary: PgNode, name: string): Promise<void> {
  const [slot] = await primary.sql<{ wal_status: string | null }>(
    'SELECT wal_status FROM pg_replication_slots WHERE slot_name = $1',
    [name],
  );
  precondition(slot !== undefined, 'a node that is away has a slot', name);
  const keepsWal = slot.wal_status === 'reserved' || slot.wal_status === 'extended';
  precondition(keepsWal, 'the slot of a node that is away keeps what it needs', slot);
}
