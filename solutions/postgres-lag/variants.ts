/** Other correct solutions. */
import type { Variant } from 'faultlab';
import { replaceFunction, useIndependentSolution } from '../edits.ts';

const variants: readonly Variant[] = [
  {
    name: 'limits-idleness',
    what: 'Sessions may idle for 4 s and replay waits for a reader for 12 s; a read never waits for a standby.',
    edit: [
      {
        file: 'runbook.ts',
        find: "max_standby_streaming_delay: '2s'",
        replace: "idle_in_transaction_session_timeout: '4s', max_standby_streaming_delay: '12s'",
      },
      replaceFunction(
        'router.ts',
        `export async function read(cluster, key, after) {
  const asked = cluster.nodes.slice(1).map((node) => readAt(node, key, after).catch(() => undefined));
  const answer = (await Promise.all(asked)).find(Boolean);
  return (answer ?? (await readAt(cluster.node(PRIMARY), key))).value;
}`,
      ),
    ],
  },
  {
    name: 'asks-the-primary',
    what: 'Lag is read from pg_stat_replication, and the token is the flushed position.',
    edit: [
      replaceFunction(
        'runbook.ts',
        `async function progressOf(cluster, standby) {
  const [row] = await cluster.node(PRIMARY).sql(
    \`SELECT pg_current_wal_lsn() - flush_lsn AS "receiveLagBytes", pg_current_wal_lsn() - replay_lsn AS "replayLagBytes"
     FROM pg_stat_replication WHERE application_name = $1\`,
    [standby.name],
  );
  return row;
}`,
      ),
      { file: 'router.ts', find: 'pg_current_wal_insert_lsn', replace: 'pg_current_wal_flush_lsn' },
    ],
  },
  {
    name: 'repairs-without-asking',
    what: 'Every remedy is applied without a diagnosis; the router remembers how far each standby has got.',
    edit: [
      replaceFunction(
        'runbook.ts',
        `export async function repair(cluster) {
  const meant = await cluster.node(PRIMARY).sql("SELECT node FROM inventory WHERE purpose LIKE 'delayed on purpose%'");
  for (const standby of cluster.nodes.slice(1)) {
    if (meant.some(({ node }) => node === standby.name)) continue;
    await standby.configure({ recovery_min_apply_delay: '0', max_standby_streaming_delay: '5s' });
    await standby.sql('SELECT pg_wal_replay_resume();' + TERMINATE_LOCK_HOLDERS);
    const conflict = "SELECT FROM pg_stat_activity WHERE wait_event LIKE 'RecoveryConflict%'";
    while ((await standby.sql(conflict)).length > 0) await terminateBlockers(standby);
  }
}`,
      ),
      { file: 'router.ts', find: 'import { type', replace: 'import { lsnToBytes, type' },
      replaceFunction(
        'router.ts',
        `export async function read(cluster, key, after) {
  for (const name of ['n3', 'n2']) {
    const node = cluster.node(name);
    try {
      if (known[name] < lsnToBytes(after)) known[name] = lsnToBytes((await node.sql('SELECT pg_last_wal_replay_lsn() AS lsn'))[0].lsn);
      if (known[name] >= lsnToBytes(after)) return (await readAt(node, key)).value;
    } catch {
      known[name] = 0n;
    }
  }
  return (await readAt(cluster.node(PRIMARY), key)).value;
}
const known = { n2: 0n, n3: 0n };`,
      ),
    ],
  },
  {
    name: 'independent',
    what: "Written from the handout alone. Lag is read from each standby's startup process, not pg_stat_replication; the oldest snapshot gives way; reads race all standbys, with the primary as a hedge after 1 s.",
    edit: useIndependentSolution('runbook.ts'),
  },
];

export default variants;
