/** Asserts what the handout of `cassandra-repair` promises, and then runs the reference. */
import type { CassandraCluster, CassandraNode } from 'faultlab/cassandra';
import { KEYSPACE, TICKET_FILE, type Ticket } from '../../../labs/cassandra-repair/contract.ts';
import * as reference from '../../../solutions/cassandra-repair/runbook.ts';
import { precondition } from '../precondition.ts';

export * from '../../../solutions/cassandra-repair/runbook.ts';

async function assertTables(node: CassandraNode): Promise<void> {
  const columns = await node.cql<Record<'table_name' | 'column_name' | 'type' | 'kind', string>>(
    'SELECT table_name, column_name, type, kind FROM system_schema.columns WHERE keyspace_name = ?',
    { values: [KEYSPACE] },
  );
  const tables = new Set(columns.map((column) => column.table_name));
  precondition(tables.has('orders'), 'the keyspace has the table orders', tables);
  for (const table of tables) {
    const definition = columns
      .filter((column) => column.table_name === table)
      .map((column) => `${column.column_name} ${column.type} ${column.kind}`)
      .join(', ');
    const matches = definition === 'id int partition_key, item text regular';
    precondition(matches, 'each table is (id int PRIMARY KEY, item text)', { table, definition });
  }
}

async function replicationFactor(node: CassandraNode, keyspace: string): Promise<number> {
  const [row] = await node.cql<{ replication: Record<string, string> }>(
    'SELECT replication FROM system_schema.keyspaces WHERE keyspace_name = ?',
    { values: [keyspace] },
  );
  return Number(row?.replication.replication_factor);
}

async function assertRejoinSetup(member: CassandraNode, awaySince: string): Promise<void> {
  precondition(Date.parse(awaySince) <= Date.now(), 'awaySince is a time in the past', awaySince);
  const replicas = await replicationFactor(member, KEYSPACE);
  precondition(replicas === 3, 'in part B each row has three replicas', replicas);
  const [row] = await member.cql<{ value: string }>(
    "SELECT value FROM system_views.settings WHERE name = 'max_hint_window'",
  );
  precondition(row?.value === '1s' || row?.value === '1000ms', 'max_hint_window is 1 s', row);
}

async function assertRetireSetup(
  member: CassandraNode,
  retiringNode: string,
  joiningNode: string,
): Promise<void> {
  const ring = (await member.ring()).map(({ name }) => name);
  precondition(ring.length === 2, 'the ring has two members', ring);
  precondition(ring.includes(retiringNode), 'the node to retire is a member', {
    ring,
    old: retiringNode,
  });
  precondition(!ring.includes(joiningNode), 'the newcomer is not a member', {
    ring,
    newcomer: joiningNode,
  });
  const replicas = await replicationFactor(member, KEYSPACE);
  precondition(replicas === 1, 'in part C each row has one replica', replicas);
  const systemReplicas = await replicationFactor(member, 'system_distributed');
  precondition(systemReplicas === 2, 'system_distributed has two replicas', systemReplicas);
}

export async function repair(cluster: CassandraCluster): Promise<void> {
  const path = `${cluster.archiveDir}/${TICKET_FILE}`;
  const texts = await Promise.all(cluster.nodes.map((node) => node.readFile(path)));
  precondition(new Set(texts).size === 1, 'all nodes read the same ticket', texts);
  const ticket: Ticket = JSON.parse(texts[0] ?? '');
  const downNode = ticket.task === 'return' ? ticket.node : ticket.newcomer;
  const isDown = !(await cluster.node(downNode).isRunning());
  precondition(isDown, 'the node that is to return or to join is down', ticket);
  for (const member of cluster.nodes.filter(({ name }) => name !== downNode)) {
    await assertTables(member);
    if (ticket.task === 'return') await assertRejoinSetup(member, ticket.awaySince);
    else await assertRetireSetup(member, ticket.node, ticket.newcomer);
  }
  await reference.repair(cluster);
}
