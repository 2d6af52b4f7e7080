/** What a repair may have switched for its own sake, and the next outage would find. */

import { clauses } from './clauses.ts';
import { type CassandraContext, type CassandraServer, retryStep } from './ring.ts';

/** By the name of a setting: the value that does harm, and what harm. */
const HAZARDS: Readonly<Record<string, readonly [value: string, harm: string]>> = {
  auto_bootstrap: ['false', 'after the loss of its disk it would serve without its rows'],
  hinted_handoff_enabled: ['false', 'it keeps no writes for a node that is away for a moment'],
  incremental_backups: ['true', 'it keeps every file that it has ever flushed'],
};

/** The settings that `nodetool` can change, and those for the next start. */
async function readSettings(ctx: CassandraContext, node: CassandraServer) {
  const settings: Record<string, string> = { ...node.settings() };
  await retryStep(ctx, `the settings of ${node.name}`, async () => {
    const rows = await node.cql<{ name: string; value: string }>(
      "SELECT name, value FROM system_views.settings WHERE name IN ('hinted_handoff_enabled', 'incremental_backups')",
    );
    for (const { name, value } of rows) settings[name] = value;
  });
  return settings;
}

export async function expectLasting(
  ctx: CassandraContext,
  members: readonly CassandraServer[],
): Promise<void> {
  for (const node of members) {
    const settings = await readSettings(ctx, node);
    for (const [name, [value, harm]] of Object.entries(HAZARDS)) {
      const evidence = `${node.name} has ${name}: ${value}, so ${harm}`;
      ctx.check(settings[name] !== value, clauses.lasts, evidence);
    }
  }
}
