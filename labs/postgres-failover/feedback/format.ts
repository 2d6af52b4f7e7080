/** Text for the evidence of findings. */
import type { Drill } from 'faultlab';

/** Says of each server whether it is down, a standby or a primary, and who follows a primary. */
export async function describeRoles(drill: Drill): Promise<string> {
  const roles = drill.cluster.nodes.map(async (node) => {
    if (!(await node.isRunning())) return `${node.name} is down`;
    const [row] = await node
      .sql<{ standby: boolean; followers: string | null; awaited: string }>(
        `SELECT pg_is_in_recovery() AS standby,
          current_setting('synchronous_standby_names') AS awaited,
          (SELECT string_agg(application_name, ' and ') FROM pg_stat_replication WHERE state = 'streaming') AS followers`,
      )
      .catch(() => []);
    if (row === undefined) return `${node.name} does not answer`;
    return row.standby
      ? `${node.name} is a standby`
      : `${node.name} is a primary that waits for '${row.awaited}' and is followed by ${row.followers ?? 'nobody'}`;
  });
  return (await Promise.all(roles)).join(', ');
}
