/** Two primaries. Fence the old one, save what only it has, rewind it, and let it follow. */
import { type PgCluster, type PgNode, until } from 'faultlab/postgres';
import type { Salvaged } from './contract.ts';

const READ_ONLY = { default_transaction_read_only: 'on' };

export async function repair(cluster: PgCluster): Promise<void> {
  const { newPrimary, old } = await findPrimaries(cluster);
  // A stop or a crash recovery ends in a checkpoint, which would recycle WAL that pg_rewind reads.
  await old.configure({ wal_keep_size: '1GB' });
  await fence(old);
  await salvage(old, newPrimary);
  await old.stop();
  await rejoin(old, newPrimary);
  for (const node of cluster.nodes) {
    if (node.name === old.name || node.name === newPrimary.name) continue;
    // A standby that still follows the old primary has diverged too.
    if (await follows(node, newPrimary)) continue;
    await node.stop();
    await rejoin(node, newPrimary);
  }
}

async function follows(standby: PgNode, primary: PgNode): Promise<boolean> {
  const [row] = await standby.sql('SHOW primary_conninfo');
  return row?.primary_conninfo === standby.conninfo(primary.name);
}

/** The inventory on a primary says which of the two stays. */
async function findPrimaries(cluster: PgCluster): Promise<{ newPrimary: PgNode; old: PgNode }> {
  for (const node of cluster.nodes) {
    if (!(await node.isRunning()) || (await isStandby(node))) continue;
    const rows = await node.sql<{ node: string; purpose: string }>('SELECT * FROM inventory');
    const newPrimary = rows.find(({ purpose }) => /it stays/.test(purpose));
    const old = rows.find(({ purpose }) => /was the primary/.test(purpose));
    if (newPrimary && old)
      return { newPrimary: cluster.node(newPrimary.node), old: cluster.node(old.node) };
  }
  throw new Error('no primary has an inventory that says which one stays');
}

async function isStandby(node: PgNode): Promise<boolean> {
  const [row] = await node.sql<{ standby: boolean }>('SELECT pg_is_in_recovery() AS standby');
  return row?.standby ?? true;
}

/** A stopped server is made read-only before it starts, so that it never accepts a write. */
async function fence(old: PgNode): Promise<void> {
  await old.configure(READ_ONLY);
  if (!(await old.isRunning())) await old.start();
  await until('transactions are read-only', async () => {
    const [row] = await old.sql('SHOW transaction_read_only');
    return row?.transaction_read_only === 'on';
  });
}

interface Account {
  readonly id: number;
  readonly balance: number;
  /** The transaction that wrote this row version (`xmin`). */
  readonly xid: number;
}

const SELECT_ACCOUNTS = 'SELECT id, balance, xmin::text::int8 AS xid FROM accounts';

/**
 * Saves the rows that only the old primary has, and those that both have changed since the split.
 */
async function salvage(old: PgNode, newPrimary: PgNode): Promise<void> {
  const oldRows = await old.sql<Account>(SELECT_ACCOUNTS);
  const newRows = new Map(
    (await newPrimary.sql<Account>(SELECT_ACCOUNTS)).map((row) => [row.id, row]),
  );
  // A row that neither side has changed is the same on both, including its xid. An equal xid alone
  // proves little, because both sides kept counting from the same number after the split.
  const common = oldRows.filter(({ id, xid, balance }) => {
    const other = newRows.get(id);
    return other?.xid === xid && other.balance === balance;
  });
  const lastCommonXid = Math.max(0, ...common.map(({ xid }) => xid));
  await newPrimary.sql('CREATE TABLE salvaged (id int PRIMARY KEY, kind text, balance int)');
  for (const { id, balance, xid } of oldRows) {
    const other = newRows.get(id);
    // Equal balances can be a conflict, too: each side may have booked a payment of its own.
    if (xid <= lastCommonXid || (other && other.xid <= lastCommonXid)) continue;
    const kind: Salvaged['kind'] = other ? 'conflict' : 'missing';
    await newPrimary.sql('INSERT INTO salvaged VALUES ($1, $2, $3)', [id, kind, balance]);
  }
}

async function rejoin(old: PgNode, newPrimary: PgNode): Promise<void> {
  // pg_rewind reads the timeline from the control file, which shows a promotion only after a
  // checkpoint.
  await newPrimary.sql('CHECKPOINT');
  const source = `${old.conninfo(newPrimary.name)} dbname=postgres`;
  const args = ['--target-pgdata', old.dataDir, '--source-server', source];
  const { exitCode, output } = await old.run('pg_rewind', ...args);
  if (exitCode !== 0) throw new Error(`pg_rewind: ${output}`);
  // pg_rewind has overwritten the configuration with the new primary's.
  await old.configure({
    primary_conninfo: old.conninfo(newPrimary.name),
    default_transaction_read_only: null,
  });
  await old.writeFile('standby.signal', '');
  await old.start();
}
