/** Asserts what the handout of `postgres-split-brain` promises, and then runs the reference. */
import type { PgCluster, PgNode } from 'faultlab/postgres';
import * as reference from '../../../solutions/postgres-split-brain/runbook.ts';
import { precondition } from '../precondition.ts';

interface Account {
  readonly id: number;
  readonly balance: number;
  readonly xid: number;
}

/** The rows that the reference has read, by node. A probe would make a client insert a row. */
const accounts = new Map<string, Account[]>();
let calls = 0;

export async function repair(cluster: PgCluster): Promise<void> {
  precondition(++calls === 1, 'repair is called once', calls);
  const oldPrimary = cluster.node('n1');
  precondition(!(await isStandby(oldPrimary)), 'the old primary is n1');
  const [n2, n3] = [cluster.node('n2'), cluster.node('n3')];
  for (const node of [n2, n3]) {
    precondition(await node.isRunning(), 'only the old primary can be down', node.name);
  }
  const [standby, newPrimary] = (await isStandby(n2)) ? [n2, n3] : [n3, n2];
  await checkRoles(newPrimary, standby);
  await checkTransactions(newPrimary);
  if (await oldPrimary.isRunning()) await checkTransactions(oldPrimary);
  await reference.repair({ ...cluster, node: (name) => recordAccounts(cluster.node(name)) });
  checkAccounts(accounts.get(oldPrimary.name) ?? [], accounts.get(newPrimary.name) ?? []);
  for (const node of cluster.nodes) {
    precondition(await node.isRunning(), 'no server fails during the repair', node.name);
  }
}

async function isStandby(node: PgNode): Promise<boolean> {
  return (await node.list()).includes('standby.signal');
}

async function checkRoles(newPrimary: PgNode, standby: PgNode): Promise<void> {
  const designatedPrimaries = await newPrimary.sql<{ node: string }>(
    "SELECT node FROM inventory WHERE purpose LIKE '%it stays' AND NOT pg_is_in_recovery()",
  );
  const isDesignated =
    designatedPrimaries.length === 1 && designatedPrimaries[0]?.node === newPrimary.name;
  precondition(isDesignated, 'the inventory says that the new primary stays', designatedPrimaries);
  const [row] = await standby.sql<{ conninfo: string }>(
    "SELECT current_setting('primary_conninfo') AS conninfo WHERE pg_is_in_recovery()",
  );
  const isFollowingPrimary = ['n1', newPrimary.name].some(
    (name) => row?.conninfo === standby.conninfo(name),
  );
  precondition(isFollowingPrimary, 'the third node follows either primary', standby.name);
}

async function checkTransactions(primary: PgNode): Promise<void> {
  const open = await primary.sql(
    "SELECT pid, query FROM pg_stat_activity WHERE state LIKE 'idle in transaction%'",
  );
  precondition(open.length === 0, 'no client leaves a transaction open', open);
  const [next] = await primary.sql(
    'SELECT pg_snapshot_xmax(pg_current_snapshot())::text::int8 AS xid',
  );
  precondition(next?.xid < 2 ** 32, 'transaction ids have not wrapped around', next);
}

function recordAccounts(node: PgNode): PgNode {
  const sql = async (text: string, params?: readonly unknown[]) => {
    const rows = await node.sql<Account>(text, params);
    if (text.endsWith('AS xid FROM accounts')) accounts.set(node.name, rows);
    return rows;
  };
  return Object.create(node, { sql: { value: sql } });
}

function checkAccounts(oldRows: readonly Account[], newRows: readonly Account[]): void {
  const oldRowsById = new Map(oldRows.map((row) => [row.id, row]));
  const newRowsById = new Map(newRows.map((row) => [row.id, row]));
  const hasOldBalance = ({ id, balance }: Account) => oldRowsById.get(id)?.balance === balance;
  const common = newRows.filter(
    (row) => hasOldBalance(row) && oldRowsById.get(row.id)?.xid === row.xid,
  );
  precondition(common.length > 0, 'a row from before the split is untouched on both primaries');
  const lastCommonXid = Math.max(...common.map(({ xid }) => xid));
  const beforeSplit = [...oldRows, ...newRows].filter(({ xid }) => xid <= lastCommonXid);
  const deleted = beforeSplit.filter(({ id }) => !oldRowsById.has(id) || !newRowsById.has(id));
  precondition(deleted.length === 0, 'nobody deletes rows', deleted);
  const changed = beforeSplit.filter((row) => !hasOldBalance(row));
  precondition(changed.length === 0, 'no balance was changed on the old primary alone', changed);
}
