/** Text for the evidence of findings. */
import type { ScenarioContext } from 'faultlab';

/** Describes each server's role (down, standby or primary), and the standbys of each primary. */
export async function describeRoles(ctx: ScenarioContext): Promise<string> {
  const roles = ctx.cluster.nodes.map(async (node) => {
    if (!(await node.isRunning())) return `${node.name} is down`;
    const [row] = await node
      .sql<{ standby: boolean; followers: string | null; sync_names: string }>(
        `SELECT pg_is_in_recovery() AS standby,
          current_setting('synchronous_standby_names') AS sync_names,
          (SELECT string_agg(application_name, ' and ') FROM pg_stat_replication WHERE state = 'streaming') AS followers`,
      )
      .catch(() => []);
    if (row === undefined) return `${node.name} does not answer`;
    return row.standby
      ? `${node.name} is a standby`
      : `${node.name} is a primary that waits for '${row.sync_names}' and is followed by ${row.followers ?? 'nobody'}`;
  });
  return (await Promise.all(roles)).join(', ');
}
