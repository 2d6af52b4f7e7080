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
  const old = cluster.node('n1');
  precondition(!(await isStandby(old)), 'the old primary is n1');
  const [n2, n3] = [cluster.node('n2'), cluster.node('n3')];
  for (const node of [n2, n3]) {
    precondition(await node.isRunning(), 'only the old primary can be down', node.name);
  }
  const [third, newPrimary] = (await isStandby(n2)) ? [n2, n3] : [n3, n2];
  await checkRoles(newPrimary, third);
  await checkTransactions(newPrimary);
  if (await old.isRunning()) await checkTransactions(old);
  await reference.repair({ ...cluster, node: (name) => recordAccounts(cluster.node(name)) });
  checkAccounts(accounts.get(old.name) ?? [], accounts.get(newPrimary.name) ?? []);
  for (const node of cluster.nodes) {
    precondition(await node.isRunning(), 'no server fails during the repair', node.name);
  }
}

async function isStandby(node: PgNode): Promise<boolean> {
  return (await node.list()).includes('standby.signal');
}

async function checkRoles(newPrimary: PgNode, third: PgNode): Promise<void> {
  const staying = await newPrimary.sql<{ node: string }>(
    "SELECT node FROM inventory WHERE purpose LIKE '%it stays' AND NOT pg_is_in_recovery()",
  );
  const isNamed = staying.length === 1 && staying[0]?.node === newPrimary.name;
  precondition(isNamed, 'the inventory says that the new primary stays', staying);
  const [row] = await third.sql<{ conninfo: string }>(
    "SELECT current_setting('primary_conninfo') AS conninfo WHERE pg_is_in_recovery()",
  );
  const follows = ['n1', newPrimary.name].some((name) => row?.conninfo === third.conninfo(name));
  precondition(follows, 'the third node follows either primary', third.name);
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
  const onOld = new Map(oldRows.map((row) => [row.id, row]));
  const onNew = new Map(newRows.map((row) => [row.id, row]));
  const hasOldBalance = ({ id, balance }: Account) => onOld.get(id)?.balance === balance;
  const common = newRows.filter((row) => hasOldBalance(row) && onOld.get(row.id)?.xid === row.xid);
  precondition(common.length > 0, 'a row from before the split is untouched on both primaries');
  const lastCommonXid = Math.max(...common.map(({ xid }) => xid));
  const beforeSplit = [...oldRows, ...newRows].filter(({ xid }) => xid <= lastCommonXid);
  const deleted = beforeSplit.filter(({ id }) => !onOld.has(id) || !onNew.has(id));
  precondition(deleted.length === 0, 'nobody deletes rows', deleted);
  const changed = beforeSplit.filter((row) => !hasOldBalance(row));
  precondition(changed.length === 0, 'no balance was changed on the old primary alone', changed);
}
