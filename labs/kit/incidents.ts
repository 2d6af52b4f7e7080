/** What the incidents of several labs share: common causes, and the words that they page with. */
import type { PgServer } from 'faultlab';

/** For `ctx.plant`: a crash or a lost disk is left for as long as one of these nodes is down. */
export const isDown =
  (...nodes: readonly { isRunning(): Promise<boolean> }[]) =>
  async () =>
    (await Promise.all(nodes.map((node) => node.isRunning()))).includes(false);

/** For `ctx.plant`: one of these slots still exists, and holds something back. */
export const hasSlot =
  (node: PgServer, ...names: readonly string[]) =>
  async () => {
    const query = `SELECT FROM pg_replication_slots WHERE slot_name = ANY ($1)
      AND num_nonnulls(restart_lsn, xmin, catalog_xmin) > 0`;
    return (await node.sql(query, [names])).length > 0;
  };

/** For `ctx.plant`: the query returns a row on this node. */
export const hasRow =
  (node: PgServer, query: string, ...params: readonly unknown[]) =>
  async () =>
    (await node.sql(query, params)).length > 0;

/** For `ctx.plant`: a session is still in a transaction. */
export const isInTransaction = (node: PgServer, pid: number) =>
  hasRow(node, 'SELECT FROM pg_stat_activity WHERE pid = $1 AND xact_start IS NOT NULL', pid);

/** The labs on PostgreSQL use the same words, so that no page gives its lab away. */
export const STANDBY_RULES =
  'The table inventory lists nodes that have a purpose of their own. No session is ended that is in nobody’s way. A standby recovers within 12 s from whatever a reader does, and by itself after it has missed 12 MB of WAL. The WAL on n1 never exceeds 40 MB.';

export const STALE_READS = {
  symptom:
    'Customers say that the shop shows old data, even long after a change. Writes succeed. The shop writes to n1, and reads from the other nodes.',
  rules: STANDBY_RULES,
};
