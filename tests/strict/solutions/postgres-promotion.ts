/** Asserts what the handout of `postgres-promotion` promises, and then runs the reference. */
import type { PgCluster, PgNode, PgSession } from 'faultlab/postgres';
import type { Outcome } from '../../../labs/postgres-promotion/contract.ts';
import * as reference from '../../../solutions/postgres-promotion/runbook.ts';
import { precondition } from '../precondition.ts';

export async function failover(cluster: PgCluster): Promise<string> {
  const primary = cluster.node('n1');
  precondition(!(await primary.isRunning()), 'failover finds n1 dead');
  const files = await primary.list().catch(() => []);
  precondition(files.length === 0, 'the disk of n1 is gone', files);
  const others = cluster.nodes.filter(({ name }) => name !== primary.name);
  await Promise.all(others.map(checkSurvivor));
  const walFiles = await Promise.all(others.map((node) => node.list(`${node.dataDir}/pg_wal`)));
  const histories = walFiles.flat().filter((name) => name.endsWith('.history'));
  precondition(histories.length <= 1, 'at most one node has left timeline 1', histories);
  const promoted = await reference.failover(cluster);
  for (const node of others) {
    precondition(await node.isRunning(), 'nothing fails during failover', node.name);
  }
  return promoted;
}

async function checkSurvivor(node: PgNode): Promise<void> {
  precondition(await node.isRunning(), 'failover finds all other nodes running', node.name);
  const slots = await node.sql(`SELECT slot_name::text FROM pg_replication_slots
    UNION SELECT setting FROM pg_settings WHERE name = 'primary_slot_name' AND setting <> ''`);
  precondition(slots.length === 0, 'there are no slots', slots);
  // Reads the configuration files, because a reload may not have reached this session yet.
  const delays = await node.sql(`SELECT setting FROM pg_file_settings
    WHERE name = 'recovery_min_apply_delay' AND applied AND setting <> '0'`);
  precondition(delays.length === 0, 'there are no delayed standbys', [node.name, delays]);
}

export async function makeDurable(cluster: PgCluster): Promise<void> {
  const primary = cluster.node('n1');
  const senders = await primary.sql('SELECT application_name AS name FROM pg_stat_replication');
  const areConnected = ['n2', 'n3'].every((name) => senders.some((row) => row.name === name));
  precondition(areConnected, 'makeDurable finds both standbys connected', senders);
  const timeout = await settingOf(primary, 'wal_sender_timeout');
  precondition(timeout === '3s', 'n1 drops a silent standby after 3 s', timeout);
  for (const node of cluster.nodes) {
    const level = await settingOf(node, 'synchronous_commit');
    precondition(level === 'on', 'every node has synchronous_commit on', [node.name, level]);
  }
  await reference.makeDurable(cluster);
}

async function settingOf(node: PgNode, name: string): Promise<string | undefined> {
  const [row] = await node.sql<{ value: string }>('SELECT current_setting($1) AS value', [name]);
  return row?.value;
}

export async function write(
  cluster: PgCluster,
  node: string,
  id: number,
  body: string,
): Promise<Outcome> {
  const checkedNode = (name: string): PgNode => {
    const connect = async () => withNoticeCheck(await cluster.node(name).connect());
    return Object.create(cluster.node(name), { connect: { value: connect } });
  };
  return reference.write({ ...cluster, node: checkedNode }, node, id, body);
}

function withNoticeCheck(session: PgSession): PgSession {
  return {
    close: () => session.close(),
    async query<Row>(text: string, params?: readonly unknown[]) {
      const result = await session.query<Row>(text, params);
      precondition(
        result.notices.every(({ message }) => message.includes('wait for synchronous replication')),
        'only an interrupted wait for a standby causes a notice',
        result.notices,
      );
      return result;
    },
  };
}
