/**
 * Failover and quorum commit.
 *
 * The standbys of the dead primary name it in `primary_conninfo`, and have no timeline history.
 * They are detached and replay what they have before they are compared, since a standby that was
 * restarted does not know how much it had received. The others follow the winner already before
 * it is promoted.
 */
import { lsnToBytes, type PgCluster, type PgNode, until } from 'faultlab/postgres';

export { write } from './client.ts';

const PRIMARY = 'n1';
const WAIT = { withinMs: 40_000, everyMs: 100 };

/** Promotes the standby with the longest log, makes the others follow it, and returns its name. */
export async function failover(cluster: PgCluster): Promise<string> {
  const standbys = await findStandbys(cluster);
  const logs = await Promise.all(
    standbys.map(async (node) => ({ node, endBytes: await drain(node) })),
  );
  logs.sort((a, b) => Number(b.endBytes - a.endBytes));
  const [winner, ...followers] = logs.map(({ node }) => node);
  if (!winner) throw new Error(`no standby of ${PRIMARY} is running`);

  for (const node of followers) {
    await node.configure({ primary_conninfo: node.conninfo(winner.name), primary_slot_name: '' });
  }
  await winner.sql('SELECT pg_promote()');
  await waitForSenders(winner, followers, `state = 'streaming'`);
  return winner.name;
}

/** Makes a commit wait for any one other node, also under a later primary. */
export async function makeDurable(cluster: PgCluster): Promise<void> {
  const peersOf = (node: PgNode) => cluster.nodes.filter(({ name }) => name !== node.name);
  for (const node of cluster.nodes) {
    const names = peersOf(node).map(({ name }) => name);
    await node.configure({
      synchronous_commit: 'on',
      synchronous_standby_names: `ANY 1 (${names.join(', ')})`,
    });
  }
  const primary = cluster.node(PRIMARY);
  await waitForSenders(primary, peersOf(primary), `sync_state = 'quorum'`);
  // Commits only begin to wait once the checkpointer has reloaded the setting.
  await primary.sql('CHECKPOINT');
}

async function findStandbys(cluster: PgCluster): Promise<PgNode[]> {
  const standbys: PgNode[] = [];
  for (const node of cluster.nodes) {
    if (node.name === PRIMARY || !(await node.isRunning())) continue;
    const rows = await node.sql(
      `SELECT 1 WHERE pg_is_in_recovery() AND current_setting('primary_conninfo') = $1`,
      [node.conninfo(PRIMARY)],
    );
    const wasPromoted = (await node.list('pg_wal')).some((name) => name.endsWith('.history'));
    if (rows.length > 0 && !wasPromoted) standbys.push(node);
  }
  return standbys;
}

/** Detaches a standby, lets it replay until it runs out of WAL, and returns the end of its log. */
async function drain(node: PgNode): Promise<bigint> {
  await node.configure({ primary_conninfo: '', recovery_min_apply_delay: '0' });
  await node.sql('SELECT pg_wal_replay_resume()');
  const readEnd = async () => {
    const [row] = await node.sql<{ lsn: string }>(
      `SELECT greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) AS lsn
       FROM pg_stat_activity WHERE wait_event = 'RecoveryRetrieveRetryInterval'`,
    );
    return row?.lsn;
  };
  return lsnToBytes(await until(`${node.name} has replayed its WAL`, readEnd, WAIT));
}

/** Waits until each standby's row of `pg_stat_replication` meets an SQL condition. */
async function waitForSenders(
  primary: PgNode,
  standbys: readonly PgNode[],
  condition: string,
): Promise<void> {
  const isMet = async () => {
    const senders = await primary.sql<{ name: string }>(
      `SELECT application_name AS name FROM pg_stat_replication WHERE ${condition}`,
    );
    return standbys.every((node) => senders.some(({ name }) => name === node.name));
  };
  await until(`the standbys of ${primary.name} have ${condition}`, isMet, WAIT);
}
