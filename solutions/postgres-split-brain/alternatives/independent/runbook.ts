/**
 * Makes one cluster out of two primaries.
 *
 * The old primary is fenced by a restart as a standby without an upstream, which no session can
 * override. A row has changed since the split if the WAL after the fork has the commit of its
 * `xmin`, so nothing depends on which rows the two primaries have left alone.
 */
import { lsnToBytes, type PgCluster, type PgNode, until } from 'faultlab/postgres';
import type { Salvaged } from './contract.ts';

const OLD_PRIMARY = 'n1';
const WAIT = { withinMs: 25_000, everyMs: 100 };

interface Account {
  readonly id: number;
  readonly balance: number;
  readonly isChanged: boolean;
}

interface WalPosition {
  readonly timeline: number;
  readonly lsn: string;
}

/** Called once. The old primary runs, or has crashed. */
export async function repair(cluster: PgCluster): Promise<void> {
  const old = cluster.node(OLD_PRIMARY);
  const primary = await findNewPrimary(cluster);
  await fence(old);
  await salvage(old, primary);
  for (const node of cluster.nodes) {
    if (node !== primary && !(await streamsFrom(node, primary))) await rewind(node, primary);
  }
}

async function findNewPrimary(cluster: PgCluster): Promise<PgNode> {
  for (const node of cluster.nodes) {
    if (node.name === OLD_PRIMARY || !(await node.isRunning())) continue;
    if (await queryScalar<boolean>(node, 'NOT pg_is_in_recovery()')) return node;
  }
  throw new Error('no standby has been promoted');
}

/** Leaves the node read-only, with all of its own WAL replayed. */
async function fence(node: PgNode): Promise<void> {
  // Shutdown checkpoints must not recycle the WAL that pg_waldump and pg_rewind will read.
  await node.configure({ primary_conninfo: '', restore_command: '', wal_keep_size: '1GB' });
  if (await node.isRunning()) await node.stop();
  await node.writeFile('standby.signal', '');
  await node.start();
  const isIdle = `EXISTS (
    SELECT FROM pg_stat_activity WHERE wait_event = 'RecoveryRetrieveRetryInterval')`;
  await until(`${node.name} has replayed its WAL`, () => queryScalar<boolean>(node, isIdle), WAIT);
}

async function salvage(old: PgNode, primary: PgNode): Promise<void> {
  // This also updates the timeline in the control file, on which pg_rewind 15 relies.
  await primary.sql('CHECKPOINT');
  const timeline = await queryScalar<number>(primary, '(pg_control_checkpoint()).timeline_id');
  const fork = await readFork(primary, timeline);
  const [oldAccounts, newAccounts] = await Promise.all([
    readAccounts(old, fork, await queryScalar(old, 'pg_last_wal_replay_lsn()')),
    readAccounts(
      primary,
      { ...fork, timeline },
      await queryScalar(primary, 'pg_current_wal_flush_lsn()'),
    ),
  ]);
  const newAccountsById = new Map(newAccounts.map((account) => [account.id, account]));
  const rows = oldAccounts.flatMap(({ id, balance, isChanged }): Salvaged[] => {
    const newAccount = newAccountsById.get(id);
    if (!newAccount) return [{ id, kind: 'missing', balance }];
    return isChanged && newAccount.isChanged ? [{ id, kind: 'conflict', balance }] : [];
  });
  await primary.sql(
    `CREATE TABLE salvaged AS
     SELECT * FROM json_to_recordset($1) AS saved (id int, kind text, balance int)`,
    [JSON.stringify(rows)],
  );
}

/** Where a timeline has left its parent. */
async function readFork(node: PgNode, timeline: number): Promise<WalPosition> {
  const name = timeline.toString(16).toUpperCase().padStart(8, '0');
  const history = await node.readFile(`pg_wal/${name}.history`);
  const [parent, lsn] = history.trim().split('\n').at(-1)?.split('\t') ?? [];
  if (!lsn) throw new Error(`timeline ${timeline} has no parent`);
  return { timeline: Number(parent), lsn };
}

async function readAccounts(node: PgNode, start: WalPosition, endLsn: string): Promise<Account[]> {
  return node.sql<Account>(
    'SELECT id, balance, xmin::text = ANY ($1) AS "isChanged" FROM accounts',
    [await readXids(node, start, endLsn)],
  );
}

/** The transactions and subtransactions that have ended in a range of the WAL. */
async function readXids(node: PgNode, start: WalPosition, endLsn: string): Promise<string[]> {
  if (lsnToBytes(endLsn) <= lsnToBytes(start.lsn)) return [];
  const dump = await run(node, 'pg_waldump', [
    `--path=${node.dataDir}/pg_wal`,
    `--timeline=${start.timeline}`,
    `--start=${start.lsn}`,
    `--end=${endLsn}`,
    '--rmgr=Transaction',
  ]);
  const lists = dump.match(/\b(tx|subxacts):[ \d]+/g) ?? [];
  return lists.flatMap((list) => list.match(/\d+/g) ?? []);
}

async function rewind(node: PgNode, primary: PgNode): Promise<void> {
  const conninfo = node.conninfo(primary.name);
  if (await node.isRunning()) await node.stop();
  await run(node, 'pg_rewind', ['--target-pgdata', node.dataDir, '--source-server', conninfo]);
  await node.writeFile('standby.signal', '');
  await node.configure({ primary_conninfo: conninfo, wal_keep_size: null });
  await node.start();
  await until(`${node.name} streams from ${primary.name}`, () => streamsFrom(node, primary), WAIT);
}

async function streamsFrom(node: PgNode, primary: PgNode): Promise<boolean> {
  const senders = await primary.sql(
    `SELECT pid FROM pg_stat_replication WHERE application_name = $1 AND state = 'streaming'`,
    [node.name],
  );
  return senders.length > 0;
}

async function queryScalar<Value>(node: PgNode, expression: string): Promise<Value> {
  const [row] = await node.sql<{ value: Value }>(`SELECT ${expression} AS value`);
  if (!row) throw new Error(`${node.name} has no row for ${expression}`);
  return row.value;
}

async function run(node: PgNode, program: string, args: readonly string[]): Promise<string> {
  const { exitCode, output } = await node.run(program, ...args);
  if (exitCode !== 0) throw new Error(`${program} failed on ${node.name}: ${output}`);
  return output;
}
