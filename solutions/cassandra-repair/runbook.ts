/** Brings a node back without resurrecting deleted rows, or replaces one with a new node. */
import { type CassandraCluster, type CassandraNode, until } from 'faultlab/cassandra';
import { KEYSPACE, TICKET_FILE, type Ticket } from './contract.ts';

export { load, save } from './client.ts';

type Nodes = readonly CassandraNode[];

/** A safety margin: the repair must also finish before the first tombstone may be dropped. */
const MARGIN_S = 3600;

export async function repair(cluster: CassandraCluster): Promise<void> {
  const text = await cluster.node('n1').readFile(`${cluster.archiveDir}/${TICKET_FILE}`);
  const ticket: Ticket = JSON.parse(text);
  const node = cluster.node(ticket.node);
  const allExcept = (excluded: CassandraNode) =>
    cluster.nodes.filter((other) => other !== excluded);
  if (ticket.task === 'return') return rejoinNode(node, allExcept(node), ticket.awaySince);
  const newcomer = cluster.node(ticket.newcomer);
  await add(newcomer, allExcept(newcomer));
  // The leaving node needs no cleanup: it hands over only what it owns, and takes its old copies
  // with it.
  for (const old of allExcept(newcomer)) if (old !== node) await old.nodetool('cleanup', KEYSPACE);
  await retire(node, allExcept(node));
}

async function rejoinNode(node: CassandraNode, others: Nodes, awaySince: string): Promise<void> {
  const awaySeconds = (Date.now() - Date.parse(awaySince)) / 1000;
  const gracePeriods = await gracePeriodsOn(others[0] as CassandraNode);
  if (awaySeconds + MARGIN_S > Math.min(...gracePeriods)) {
    // Its disk may have deleted rows whose tombstones are gone, so it must start empty.
    await node.remove();
    await node.configure({ seeds: namesOf(others), replace_address_first_boot: node.name });
  }
  await node.start();
  await waitForRing([node, ...others]);
  // Hints cover only the start of an outage, and a replacement streams each range from one replica.
  await node.nodetool('repair', '--full', KEYSPACE);
}

async function add(node: CassandraNode, others: Nodes): Promise<void> {
  await node.configure({ seeds: namesOf(others), auto_bootstrap: 'true' });
  await node.start();
  await waitForRing([node, ...others]);
}

async function retire(node: CassandraNode, others: Nodes): Promise<void> {
  await node.nodetool('decommission');
  await waitForRing(others);
  await node.stop();
}

async function gracePeriodsOn(node: CassandraNode): Promise<number[]> {
  const tables = await node.cql<{ gc_grace_seconds: number }>(
    'SELECT gc_grace_seconds FROM system_schema.tables WHERE keyspace_name = ?',
    { values: [KEYSPACE] },
  );
  return tables.map((table) => table.gc_grace_seconds);
}

const namesOf = (nodes: Nodes) => nodes.map(({ name }) => name).join(',');

/**
 * Waits until every member sees exactly these members. Gossip takes seconds, and each node has its
 * own view.
 */
async function waitForRing(members: Nodes): Promise<void> {
  for (const member of members) {
    const seesAll = async () => {
      const ring = await member.ring();
      return (
        ring.length === members.length &&
        ring.every(({ isUp, state }) => isUp && state === 'normal')
      );
    };
    await until(`${member.name} sees ${namesOf(members)}`, seesAll, {
      withinMs: 60_000,
      everyMs: 250,
    });
  }
}
