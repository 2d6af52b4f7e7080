/**
 * The dead rows walk: the runbook for the shop's ring. You write this.
 *
 * Everything you can do is in `faultlab/cassandra`. The contract is in the handout.
 */
import type { CassandraCluster } from 'faultlab/cassandra';
import { TICKET_FILE, type Ticket } from './contract.ts';

export { load, save } from './client.ts';

/** Carries out the ticket. Afterwards each member stores exactly the live rows that it owns. */
export async function repair(cluster: CassandraCluster): Promise<void> {
  const ticket: Ticket = JSON.parse(
    await cluster.node('n1').readFile(`${cluster.archiveDir}/${TICKET_FILE}`),
  );
  cluster.log(ticket);
  // TODO(B): 'return'. What has the node missed, and do the others still know?
  // TODO(C): 'retire'. Which rows have to move, and what stays behind?
}
