import { defineMutants, mutantsIn } from 'faultlab';
import { useIndependentSolution } from '../edits.ts';

const USE_INDEPENDENT_SOLUTION = useIndependentSolution('runbook.ts');

const runbook = mutantsIn('runbook.ts');
const router = mutantsIn('router.ts');
const independentRouter = mutantsIn('alternatives/independent/router.ts');
const independentRunbook = mutantsIn('alternatives/independent/runbook.ts');

const OLDEST_ONLY = 'AND age(backend_xmin) = (SELECT max(age(backend_xmin)) FROM pg_stat_activity)';

export default defineMutants([
  runbook('counts-from-what-arrived', {
    bug: 'Lag is counted from what the standby has received: a slow link hides all of it.',
    killedBy: 'A1',
    common: true,
    find: 'pg_wal_lsn_diff($1::pg_lsn, pg_last_wal_replay_lsn()) AS "replayLagBytes"',
    replace:
      'pg_wal_lsn_diff(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) AS "replayLagBytes"',
  }),
  runbook('counts-kilobytes', {
    bug: 'The lag is given in kilobytes.',
    killedBy: 'A1',
    find: 'bytesBehind: progress.replayLagBytes',
    replace: 'bytesBehind: progress.replayLagBytes / 1024',
  }),
  runbook('null-for-no-lag', {
    bug: 'A standby that is not behind gets null in place of a number.',
    killedBy: 'A2',
    find: 'bytesBehind: progress.replayLagBytes',
    replace: "bytesBehind: cause === 'none' ? null : progress.replayLagBytes",
  }),
  runbook('asks-no-startup-process', {
    bug: 'Nobody asks what replay waits for: a query conflict is not recognised.',
    killedBy: 'A1',
    find: "if (/^RecoveryConflict/.test(state.wait_event ?? '')) return 'query conflict';",
    replace: '',
  }),
  runbook('all-is-well', {
    bug: 'Nobody is ever behind.',
    killedBy: 'A2',
    find: '      return { standby: standby.name, bytesBehind: progress.replayLagBytes, cause };',
    replace:
      "      void [progress, cause];\n      return { standby: standby.name, bytesBehind: 0, cause: 'none' };",
  }),
  runbook('lag-by-the-clock', {
    bug: 'Lag is the age of the last replayed transaction: when nothing is written, it grows.',
    killedBy: 'A2',
    common: true,
    find: "  if (replayLagBytes < LAG_TOLERANCE_BYTES) return 'none';\n",
    replace: `  const [clock] = await standby.sql(
    'SELECT extract(epoch FROM now() - pg_last_xact_replay_timestamp()) AS age',
  );
  if (clock?.age < 1 && replayLagBytes < LAG_TOLERANCE_BYTES) return 'none';
  if (replayLagBytes < LAG_TOLERANCE_BYTES) return 'apply delay';
`,
  }),
  runbook('repairs-what-is-meant', {
    bug: 'The inventory is not read: the standby that is late on purpose is repaired, too.',
    killedBy: 'B1',
    common: true,
    find: ' || isDelayedOnPurpose(standby)',
    replace: '',
  }),
  runbook('restarts-the-standby', {
    bug: 'A restart instead of a look: the delay is in the configuration and comes back with it.',
    killedBy: 'B1',
    find: 'await standby.configure({ recovery_min_apply_delay: null });',
    replace: 'await standby.restart();',
  }),
  runbook('ends-everybody', {
    bug: 'All sessions of the standby are ended, the quarterly report among them.',
    killedBy: 'B2',
    common: true,
    find: OLDEST_ONLY,
    replace: "AND backend_type = 'client backend'",
  }),
  runbook('ends-it-once', {
    bug: 'The session is ended and nothing is changed: the next one holds back replay again.',
    killedBy: 'B2',
    common: true,
    isExample: true,
    find: "await standby.configure({ max_standby_streaming_delay: '2s' });",
    replace: '',
  }),
  runbook('gives-feedback', {
    bug: 'hot_standby_feedback ends the conflicts, and the primary keeps the garbage instead.',
    killedBy: 'B2',
    find: "await standby.configure({ max_standby_streaming_delay: '2s' });",
    replace: "await standby.configure({ hot_standby_feedback: 'on' });",
  }),
  runbook('waits-for-the-setting', {
    bug: 'A shorter delay is configured, and the wait that is under way is expected to notice.',
    killedBy: 'B2',
    find: 'await terminateBlockers(standby);',
    replace: 'return;',
  }),
  router('token-before-commit', {
    bug: 'The token is taken in the statement that writes: the commit record comes after it.',
    killedBy: 'C1',
    common: true,
    find: `  await primary.sql(upsert, [key, value]);
  // After the commit: its record lies before this position.
  const [row] = await primary.sql<{ lsn: string }>('SELECT pg_current_wal_insert_lsn() AS lsn');`,
    replace: `  const [row] = await primary.sql<{ lsn: string }>(
    \`\${upsert} RETURNING pg_current_wal_insert_lsn() AS lsn\`,
    [key, value],
  );`,
  }),
  router('any-standby', {
    bug: 'Reads go to the next standby, whatever it has replayed.',
    killedBy: 'C1',
    find: 'if (answer) return answer.value;',
    replace: 'return (await readAt(node, key))?.value;',
  }),
  router('primary-only', {
    bug: 'All reads go to the primary: never stale, and no use for standbys.',
    killedBy: 'C1',
    find: '  const endMs = performance.now() + STANDBY_WAIT_MS;\n',
    replace:
      '  if (key) return (await readAt(cluster.node(PRIMARY), key))?.value;\n  const endMs = performance.now() + STANDBY_WAIT_MS;\n',
  }),
  router('waits-for-one', {
    bug: 'The read waits for the standby whose turn it is, for as long as that takes.',
    killedBy: 'C2',
    find: 'const order = [...standbys.slice(first), ...standbys.slice(0, first)];\n  const endMs = performance.now() + STANDBY_WAIT_MS;',
    replace:
      'const order = standbys.slice(first, first + 1);\n  const endMs = performance.now() + 8 * 1000;',
  }),
  router('no-fallback', {
    bug: 'When no standby gets there, the read shows what one of them has.',
    killedBy: 'C3',
    find: 'return (await readAt(cluster.node(PRIMARY), key))?.value;',
    replace: 'return (await readAt(order[0] as PgNode, key))?.value;',
  }),
  runbook('diagnosis-resumes', {
    bug: 'The diagnosis resumes a replay that it finds paused, without asking why it was.',
    killedBy: 'A2',
    find: '      return { standby: standby.name,',
    replace: `      if (cause === 'replay paused') await standby.sql('SELECT pg_wal_replay_resume()');
      return { standby: standby.name,`,
  }),
  runbook('limits-the-archive-delay', {
    bug: 'max_standby_archive_delay is set, which says nothing about WAL that is streamed.',
    killedBy: 'B2',
    find: 'max_standby_streaming_delay',
    replace: 'max_standby_archive_delay',
  }),
  runbook('ends-every-open-transaction', {
    bug: 'Every session that idles in a transaction is ended, even one that holds no snapshot.',
    killedBy: 'B2',
    find: OLDEST_ONLY,
    replace: "AND state = 'idle in transaction'",
  }),
  router('every-standby-answers', {
    bug: 'The error of a standby that is down is passed on to the reader.',
    killedBy: 'C2',
    find: '.catch(() => undefined)',
    replace: '',
  }),
  router('received-is-enough', {
    bug: 'The token is compared with what a standby has received, which no query sees yet.',
    killedBy: 'C3',
    find: 'pg_last_wal_replay_lsn()',
    replace: 'pg_last_wal_receive_lsn()',
  }),
  router('tokens-as-text', {
    bug: 'Positions are compared as text: 0/A00000 comes after 0/1000000.',
    killedBy: 'C3',
    find: 'pg_last_wal_replay_lsn() >= $1::pg_lsn',
    replace: 'pg_last_wal_replay_lsn()::text >= $1',
  }),
  router('knows-only-its-own-writes', {
    bug: 'The router remembers where it wrote each key, and ignores a token that comes from elsewhere.',
    killedBy: 'C3',
    edit: [
      {
        find: 'let roundRobinCounter = 0;',
        replace: `let roundRobinCounter = 0;
const written = new Map<string, Token>();`,
      },
      {
        find: '  return row?.lsn',
        replace: `  written.set(key, row?.lsn ?? '0/0');
  return row?.lsn`,
      },
      { find: 'readAt(node, key, after)', replace: 'readAt(node, key, written.get(key))' },
    ],
  }),
  runbook('paused-is-late', {
    bug: 'A paused replay is named as the cause, though nothing waits to be replayed.',
    killedBy: 'A2',
    find: "  if (replayLagBytes < LAG_TOLERANCE_BYTES) return 'none';",
    replace: `  if ((await standby.sql('SELECT WHERE pg_is_wal_replay_paused()')).length > 0) return 'replay paused';
  if (replayLagBytes < LAG_TOLERANCE_BYTES) return 'none';`,
  }),
  runbook('blames-any-reader', {
    bug: 'Any session that idles in a transaction is taken for a query conflict.',
    killedBy: 'A1',
    find: '  if (state?.pause !==',
    replace: `  const idle = await standby.sql("SELECT FROM pg_stat_activity WHERE state = 'idle in transaction'");
  if (idle.length > 0) return 'query conflict';
  if (state?.pause !==`,
  }),
  runbook('diagnosis-ends-readers', {
    bug: 'The diagnosis ends the session that it finds in the way.',
    killedBy: 'A1',
    find: '      return { standby: standby.name,',
    replace: `      if (cause === 'query conflict') await standby.sql(TERMINATE_OLDEST_READERS.replace('(pid)', '(pid, 5000)'));
      return { standby: standby.name,`,
  }),
  runbook('repairs-only-one', {
    bug: 'The repair ends after the first standby that was late.',
    killedBy: 'B2',
    find: '    await resolveLag(cluster, cluster.node(standby));',
    replace: '    return resolveLag(cluster, cluster.node(standby));',
  }),
  router('empty-is-missing', {
    bug: 'An empty value is returned as undefined.',
    killedBy: 'C1',
    find: '{ value: row?.value }',
    replace: '{ value: row?.value || undefined }',
  }),
  router('value-before-position', {
    bug: 'The value is read first, and the position is checked afterwards.',
    killedBy: 'C2',
    find: '  if (after !== undefined) {',
    replace: `  if (after !== undefined) {
    const early = await readAt(node, key);
    const [at] = await node.sql('SELECT pg_last_wal_replay_lsn() >= $1::pg_lsn AS replayed', [after]);
    return at.replayed ? early : undefined;`,
  }),
  router('error-is-missing', {
    bug: 'A standby that fails after it has told its position is taken to have no row.',
    killedBy: 'C2',
    find: "WHERE key = $1', [key]);",
    replace: "WHERE key = $1', [key]).catch(() => []);",
  }),
  router('asks-again-for-a-missing-key', {
    bug: 'A standby that is far enough is not believed when it has no such key.',
    killedBy: 'C1',
    find: 'if (answer) return',
    replace: 'if (answer?.value !== undefined) return',
  }),
  runbook('no-tolerance', {
    bug: 'A standby that is a few kilobytes behind is given a cause.',
    killedBy: 'A2',
    find: 'if (replayLagBytes < LAG_TOLERANCE_BYTES) return',
    replace: 'if (replayLagBytes <= 0) return',
  }),
  router('error-goes-to-primary', {
    bug: 'After an error of one standby, a read goes to the primary instead of the other standby.',
    killedBy: 'C2',
    find: '.catch(() => undefined)',
    replace: '.catch(() => readAt(cluster.node(PRIMARY), key))',
  }),
  runbook('restarts-for-the-setting', {
    bug: 'The standby is restarted after its delay is reset, which ends every session on it.',
    killedBy: 'B1',
    find: 'await standby.configure({ recovery_min_apply_delay: null });',
    replace:
      'await standby.configure({ recovery_min_apply_delay: null }).then(() => standby.restart());',
  }),
  router('waits-for-the-latest-write', {
    bug: 'Every read waits for the latest write of the router, however old its own token is.',
    killedBy: 'C3',
    edit: [
      { find: 'import { type', replace: 'import { lsnToBytes, type' },
      { find: "  return row?.lsn ?? '0/0';", replace: '  latest = row.lsn;\n  return latest;' },
      {
        find: 'let roundRobinCounter = 0;',
        replace: "let roundRobinCounter = 0;\nlet latest = '0/0';",
      },
      {
        find: '  const first =',
        replace: '  if (lsnToBytes(latest) > lsnToBytes(after)) after = latest;\n  const first =',
      },
    ],
  }),
  runbook('removes-one-cause', {
    bug: 'Only the cause that the first diagnosis names is removed, and it has hidden another.',
    killedBy: 'B1',
    find: 'await resolveLag(cluster, cluster.node(standby));',
    replace: 'await removeCause(cluster.node(standby), cause);',
  }),
  runbook('ends-every-idle-snapshot', {
    bug: 'Every idle session with a snapshot is ended, even one that is too new to be in the way.',
    killedBy: 'B2',
    find: OLDEST_ONLY,
    replace: `AND (state = 'idle in transaction' AND backend_xmin IS NOT NULL OR state = 'active' ${OLDEST_ONLY})`,
  }),
  runbook('conflict-only-if-idle', {
    bug: 'A conflict is recognised only while a session is idle in a transaction.',
    killedBy: 'A1',
    find: "if (/^RecoveryConflict/.test(state.wait_event ?? '')) return",
    replace:
      "const idle = await standby.sql(\"SELECT pid FROM pg_stat_activity WHERE state = 'idle in transaction' AND backend_xmin IS NOT NULL\");\n  if (idle.length > 0 && /^RecoveryConflict/.test(state.wait_event ?? '')) return",
  }),
  router('only-connection-errors-fail-over', {
    bug: 'Only errors of class 08 make the read try another node.',
    killedBy: 'C2',
    find: '.catch(() => undefined)',
    replace:
      ".catch((error) => {\n        if (String(error.code).startsWith('08')) return undefined;\n        throw error;\n      })",
  }),
  runbook('only-snapshot-conflicts', {
    bug: 'Replay that waits for a lock is not recognised as a conflict.',
    killedBy: 'A1',
    find: "  if (state.wait_event === 'relation') return 'query conflict';\n",
    replace: '',
  }),
  runbook('ends-a-snapshot-for-a-lock', {
    bug: 'The oldest snapshot is ended in every conflict, even in one over a lock.',
    killedBy: 'B2',
    find: 'if (lockHolders.length === 0) ',
    replace: '',
  }),
  runbook('ends-readers-without-a-conflict', {
    bug: 'The oldest snapshot on a paused standby is ended, although replay does not wait for it.',
    killedBy: 'B2',
    find: "standby.sql('SELECT pg_wal_replay_resume()')",
    replace: "standby.sql('SELECT pg_wal_replay_resume();' + TERMINATE_OLDEST_READERS)",
  }),
  runbook('ends-only-idle-readers', {
    bug: 'A session that holds replay back is spared as long as it runs a query.',
    killedBy: 'B2',
    find: 'pid <> pg_backend_pid()',
    replace: "state = 'idle in transaction'",
  }),
  router('conflict-is-passed-on', {
    bug: 'A read that a standby cancels in favour of replay fails, although another node could answer.',
    killedBy: 'C2',
    find: '.catch(() => undefined)',
    replace: ".catch((error) => { if (error.code === '40001') throw error; })",
  }),
  independentRouter('standby-banned-for-good', {
    bug: 'A standby that refuses a connection is never tried again.',
    killedBy: 'C2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: 'interface Row {', replace: 'const down = new Set<string>();\n\ninterface Row {' },
      {
        find: '  const session = await standby.connect();',
        replace:
          '  if (down.has(standby.name)) throw new Error(`${standby.name} is down`);\n  const session = await standby.connect().catch((error) => {\n    down.add(standby.name);\n    throw error;\n  });',
      },
    ],
  }),
  independentRunbook('oldest-transaction-not-oldest-snapshot', {
    bug: 'The blocker of a row conflict is chosen by the oldest xact_start, not the oldest snapshot.',
    killedBy: 'B2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: 'age(backend_xmin) AS age', replace: 'now() - xact_start AS age' },
    ],
  }),
  independentRunbook('lag-from-sent-lsn', {
    bug: 'Lag is measured from an earlier stage, sent_lsn, instead of from what the primary has written.',
    killedBy: 'A1',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'const primaryBytes = await writtenBytes(cluster);',
        replace: `const [sender] = await cluster.node(PRIMARY).sql<{ lsn: string }>(
      'SELECT sent_lsn AS lsn FROM pg_stat_replication WHERE application_name = $1', [node.name]);
    const primaryBytes = sender?.lsn ? lsnToBytes(sender.lsn) : await writtenBytes(cluster);`,
      },
    ],
  }),
  independentRunbook('conflict-from-cumulative-counter', {
    bug: 'The cumulative pg_stat_database_conflicts counts as evidence of a present conflict.',
    killedBy: 'A1',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: "      THEN 'query conflict'",
        replace:
          "      OR (SELECT sum(confl_snapshot + confl_lock) FROM pg_stat_database_conflicts) > 0\n      THEN 'query conflict'",
      },
    ],
  }),
  independentRunbook('oldest-by-transaction-start', {
    bug: 'Snapshot holders are ranked by xact_start instead of xmin age.',
    killedBy: 'B2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'age(backend_xmin) AS age',
        replace: 'CASE WHEN backend_xmin IS NOT NULL THEN now() - xact_start END AS age',
      },
    ],
  }),
  independentRunbook('lock-waiters-ended-too', {
    bug: 'The lock query omits held.granted, so sessions queued behind replay are ended too.',
    killedBy: 'B2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: 'held.granted AND NOT wanted.granted', replace: 'NOT wanted.granted' },
    ],
  }),
  independentRunbook('active-lock-holder-spared', {
    bug: 'In a lock conflict only idle transactions are ended; running queries are left to the new timeout, which the waiting replay does not reload.',
    killedBy: 'B2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: 'SELECT pid, age(', replace: 'SELECT pid, state, age(' },
      {
        find: 'THEN readers.pid IN (',
        replace: "THEN readers.state <> 'active' AND readers.pid IN (",
      },
    ],
  }),
  independentRunbook('timeout-only-after-conflict', {
    bug: 'The limit on waiting for readers is set only where a conflict is seen now.',
    killedBy: 'B2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: ", max_standby_streaming_delay: '7s'", replace: '' },
      {
        find: '      await sleep(STALL_MS);',
        replace: `      await node.configure({ max_standby_streaming_delay: '7s' });
      await sleep(STALL_MS);`,
      },
    ],
  }),
  runbook('purpose-matched-anywhere', {
    bug: 'A standby that is "no longer delayed on purpose" is taken for a delayed one.',
    killedBy: 'B1',
    find: 'purpose.startsWith(',
    replace: 'purpose.includes(',
  }),
  runbook('cancels-all-queries', {
    bug: 'All running queries are cancelled before the blocker is looked for.',
    killedBy: 'B2',
    find: '  const catchUp = async',
    replace: `  await standby.sql("SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE backend_type = 'client backend' AND state = 'active' AND wait_event_type <> 'Lock' AND pid <> pg_backend_pid()");
  const catchUp = async`,
  }),
  runbook('lists-the-primary', {
    bug: 'The primary is listed as a standby.',
    killedBy: 'A1',
    find: 'cluster.nodes.filter(({ name }) => name !== PRIMARY)',
    replace: 'cluster.nodes',
  }),
  runbook('resumes-every-pause', {
    bug: 'The inventory is read only for an apply delay: a standby that is paused on purpose is repaired.',
    killedBy: 'B1',
    find: '|| isDelayedOnPurpose(standby)',
    replace: "|| (cause === 'apply delay' && isDelayedOnPurpose(standby))",
  }),
  router('key-in-the-statement', {
    bug: 'The key is pasted into the SQL of a read, so a quote breaks it.',
    killedBy: 'C1',
    find: "'SELECT value FROM kv WHERE key = $1', [key]",
    replace: `"SELECT value FROM kv WHERE key = '" + key + "'"`,
  }),
  router('backs-off-after-a-conflict', {
    bug: 'A statement that recovery cancels is retried only after 4 s.',
    killedBy: 'C2',
    find: '.catch(() => undefined)',
    replace: ".catch(async ({ code }) => void (code === '40001' && (await sleep(4000))))",
  }),
  router('position-cached-forever', {
    bug: 'The position of a standby is read once, so every later token goes to the primary.',
    killedBy: 'C1',
    edit: [
      {
        find: 'let roundRobinCounter = 0;',
        replace: 'let roundRobinCounter = 0;\nconst positions = {};',
      },
      { find: 'pg_last_wal_replay_lsn() >=', replace: '$2::pg_lsn >=' },
      {
        find: '[after],',
        replace:
          "[after, (positions[node.name] ??= (await node.sql('SELECT pg_last_wal_replay_lsn() AS lsn'))[0].lsn)],",
      },
    ],
  }),
  runbook('any-reader-is-a-conflict', {
    bug: 'A standby that lacks WAL is said to have a query conflict if any session on it holds a snapshot.',
    killedBy: 'A2',
    find: "  if (receiveLagBytes > LAG_TOLERANCE_BYTES) return 'slow link';",
    replace: `  const readers = await standby.sql("SELECT FROM pg_stat_activity WHERE backend_type = 'client backend' AND backend_xmin IS NOT NULL AND pid <> pg_backend_pid()");
  if (receiveLagBytes > LAG_TOLERANCE_BYTES) return readers.length > 0 ? 'query conflict' : 'slow link';`,
  }),
  router('position-and-value-in-one-statement', {
    bug: 'One statement checks the position and reads the value, so its snapshot is older than the check.',
    killedBy: 'C2',
    find: '    const [position] = await',
    replace: `    const [both] = await node.sql('SELECT (SELECT value FROM kv WHERE key = $2) AS value WHERE pg_last_wal_replay_lsn() >= $1', [after, key]);
    return both && { value: both.value ?? undefined };
    const [position] = await`,
  }),
  independentRunbook('lsn-halves-concatenated', {
    bug: 'An LSN becomes a number by dropping the slash, without padding the low half.',
    killedBy: 'A2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: 'import { lsnToBytes, type', replace: 'import { type' },
      {
        find: 'const SAMPLES_MAX = 5;',
        replace: `const SAMPLES_MAX = 5;
const lsnToBytes = (lsn: string) => BigInt('0x' + lsn.replace('/', ''));`,
      },
    ],
  }),
  runbook('faster-without-fsync', {
    bug: 'fsync is turned off so that the standby catches up sooner, and stays off.',
    killedBy: 'B1',
    find: "{ max_standby_streaming_delay: '2s' }",
    replace: "{ max_standby_streaming_delay: '2s', fsync: 'off' }",
  }),
  runbook('limits-only-idleness', {
    bug: 'Idle transactions are ended, but replay still waits for ever for a query that runs.',
    killedBy: 'B2',
    find: "max_standby_streaming_delay: '2s'",
    replace: "idle_in_transaction_session_timeout: '4s'",
  }),
]);
