import { defineMutants, mutantsIn } from 'faultlab';
import variants from './variants.ts';

const USE_INDEPENDENT_SOLUTION = variants.find(({ name }) => name === 'independent')?.edit ?? [];

const runbook = mutantsIn('runbook.ts');
const independentRunbook = mutantsIn('alternatives/independent/runbook.ts');

export default defineMutants([
  runbook('inclusive', {
    bug: 'The target is the accident itself, which is restored with everything before it.',
    killedBy: 'A1',
    common: true,
    find: "recovery_target_inclusive: 'off',",
    replace: "recovery_target_inclusive: 'on',",
  }),
  runbook('only-the-backup', {
    bug: 'The base backup is restored without the archive: rows written after it are missing.',
    killedBy: 'A1',
    common: true,
    isExample: true,
    find: "  await node.writeFile('recovery.signal', '');\n  await node.start();",
    replace:
      "  await node.configure({ recovery_target_xid: null, recovery_target: 'immediate' });\n  await node.writeFile('recovery.signal', '');\n  await node.start();",
  }),
  runbook('replaces-the-rows', {
    bug: 'The table is put back as it was: what was written since is gone.',
    killedBy: 'A1',
    common: true,
    find: "  const rows = await spare.sql('SELECT * FROM writes');\n",
    replace:
      "  const rows = await spare.sql('SELECT * FROM writes');\n  await primary.sql('TRUNCATE writes');\n",
  }),
  runbook('trusts-the-archive', {
    bug: 'Nobody checks whether archiving works: the log ends before the accident.',
    killedBy: 'A2',
    common: true,
    find: '  await primary.configure({ archive_command: archiveCommand(cluster) });\n',
    replace: '',
  }),
  runbook('only-missing-rows', {
    bug: 'Rows that are gone are brought back, rows that were changed are not.',
    killedBy: 'A2',
    find: 'DO UPDATE SET body = excluded.body WHERE writes.xmin::text::bigint = $2',
    replace: 'DO UPDATE SET body = writes.body WHERE writes.xmin::text::bigint = $2',
  }),
  runbook('old-over-new', {
    bug: 'Every row is made to say what it said before the accident, even where it was corrected since.',
    killedBy: 'A2',
    common: true,
    find: 'WHERE writes.xmin::text::bigint = $2',
    replace: 'WHERE writes.body <> excluded.body AND $2 > 0',
  }),
  runbook('locks-the-table', {
    bug: 'The table is locked while the backup is restored: nobody can write to it.',
    killedBy: 'A1',
    find: '  await archiveAll(cluster, primary);\n  await recover(',
    replace: `  const session = await primary.connect();
  await session.query('BEGIN; LOCK TABLE writes IN EXCLUSIVE MODE');
  await new Promise((resolve) => setTimeout(resolve, 25_000));
  await session.query('COMMIT');
  await archiveAll(cluster, primary);
  await recover(`,
  }),
  runbook('looks-then-overwrites', {
    bug: 'The rows that the accident wrote last are listed, and then overwritten without another look.',
    killedBy: 'A2',
    find: "  const rows = await spare.sql('SELECT * FROM writes');\n",
    replace: `  const rows = await spare.sql('SELECT * FROM writes');
  for (const { id } of await primary.sql('SELECT id FROM writes WHERE xmin::text = $1', [xid]))
    await primary.sql('UPDATE writes SET body = $1 WHERE id = $2', [rows.find((row) => row.id === id).body, id]);
`,
  }),
  runbook('guesses-the-body', {
    bug: 'The rows that come back get the body that most rows have.',
    killedBy: 'A1',
    find: "spare.sql('SELECT * FROM writes')",
    replace: 'spare.sql("SELECT id, client, node, repeat(\'x\', 100) AS body FROM writes")',
  }),
  runbook('restores-some-columns', {
    bug: 'Only id and body come back; the other columns get defaults.',
    killedBy: 'A1',
    find: "spare.sql('SELECT * FROM writes')",
    replace: 'spare.sql("SELECT id, body, 0 AS client, \'\' AS node FROM writes")',
  }),
  runbook('the-standby-is-the-backup', {
    bug: 'No backup is taken: the standby has everything, until its disk is gone as well.',
    killedBy: 'B1',
    common: true,
    find: "  const spare = cluster.node('n2');\n  await recover(cluster, spare, `${cluster.archiveDir}/backup`, { archive_mode: 'on' });",
    replace:
      "  const spare = cluster.node('n2');\n  await spare.start();\n  await spare.sql('SELECT pg_promote()');",
  }),
  runbook('stops-when-consistent', {
    bug: 'Recovery ends as soon as the backup is consistent: the archive is of no use.',
    killedBy: 'B1',
    find: "archive_mode: 'on'",
    replace: "archive_mode: 'on', recovery_target: 'immediate'",
  }),
  runbook('target-by-time', {
    bug: 'The target is the time in deploys, when the cleanup began. It deleted later rows, too.',
    killedBy: 'A1',
    edit: [
      {
        find: 'recovery_target_xid: String(deploy.xid),',
        replace: 'recovery_target_time: deploy.at,',
      },
      { find: 'SELECT xid FROM', replace: 'SELECT xid, at::text FROM' },
    ],
  }),
  runbook('blames-the-last-deploy', {
    bug: 'The last deploy is taken for the accident, whatever it did.',
    killedBy: 'A1',
    find: " WHERE what LIKE 'cleanup%'",
    replace: '',
  }),
  runbook('forgets-the-open-segment', {
    bug: 'The segment with the accident is still being written, and is not in the archive.',
    killedBy: 'A1',
    find: `  await archiveAll(cluster, primary);
  await recover(`,
    replace: '  await recover(',
  }),
  runbook('backup-trusts-the-archive', {
    bug: 'A base backup with its own WAL succeeds, and nobody notices that archiving has stopped.',
    killedBy: 'B1',
    edit: [
      {
        find: `  await archiveAll(cluster, primary);
  const base`,
        replace: '  const base',
      },
      { find: "'none'", replace: "'stream'" },
    ],
  }),
  runbook('backup-on-the-same-disk', {
    bug: 'The backup lies beside a data directory, and is lost with that disk.',
    killedBy: 'B1',
    edit: [
      {
        find: 'const base = `${cluster.archiveDir}/backup`;',
        replace: "const base = spare.dataDir + '.backup';",
      },
      { find: '`${cluster.archiveDir}/backup`, {', replace: "spare.dataDir + '.backup', {" },
    ],
  }),
  runbook('restores-a-standby', {
    bug: 'With standby.signal the server answers queries, and waits for more WAL forever.',
    killedBy: 'B1',
    edit: [
      { find: "'recovery.signal'", replace: "'standby.signal'" },
      { find: 'row?.recovering === false', replace: 'row !== undefined' },
    ],
  }),
  runbook('answers-means-recovered', {
    bug: 'A server that answers a query is taken to have finished its recovery.',
    killedBy: 'B1',
    find: 'row?.recovering === false',
    replace: 'row !== undefined',
  }),
  runbook('sleeps-through-the-replay', {
    bug: 'A sleep of ten seconds stands in for asking the server whether it has recovered.',
    killedBy: 'B1',
    find: '  await node.start();\n',
    replace:
      '  await node.start();\n  await new Promise((resolve) => setTimeout(resolve, 10_000));\n  return;\n',
  }),
  runbook('trial-restore-archives', {
    bug: 'A trial restore archives its own timeline, which the real restore then follows.',
    killedBy: 'B1',
    find: 'staged, base);',
    replace: "staged, base);\nawait recover(cluster, spare, base, { archive_mode: 'on' });",
  }),
  runbook('lower-xid-is-earlier', {
    bug: 'A row with a lower transaction id is taken to have been written before the accident.',
    killedBy: 'A1',
    find: '::bigint = $2',
    replace: '::bigint <= $2',
  }),
  runbook('locks-table-during-replay', {
    bug: 'Writers are locked out while the copy is recovered.',
    killedBy: 'A1',
    edit: [
      {
        find: '  await recover(cluster, spare, `${cluster.archiveDir}/base`',
        replace:
          "  const freeze = await primary.connect();\n  await freeze.query('BEGIN');\n  await freeze.query('LOCK TABLE writes IN SHARE MODE');\n  await recover(cluster, spare, `${cluster.archiveDir}/base`",
      },
      {
        find: '  await restoreRows(',
        replace: "  await freeze.query('COMMIT');\n  await freeze.close();\n  await restoreRows(",
      },
    ],
  }),
  runbook('deleted-or-changed', {
    bug: 'The repair assumes that a cleanup either deletes or changes: if it put rows back, it is done.',
    killedBy: 'A2',
    find: '  await primary.sql(\n    `INSERT',
    replace:
      '  const missing = await primary.sql(\n    `INSERT INTO writes SELECT * FROM json_populate_recordset(null::writes, $1)\n     ON CONFLICT (id) DO NOTHING RETURNING id`,\n    [JSON.stringify(rows)],\n  );\n  if (missing.length > 0) return;\n  await primary.sql(\n    `INSERT',
  }),
  runbook('copies-rows-during-replay', {
    bug: 'repair copies rows as soon as the spare answers, while it still replays.',
    killedBy: 'A1',
    find: 'return row?.recovering === false;',
    replace:
      "return 'recovery_target_xid' in target ? row !== undefined : row?.recovering === false;",
  }),
  independentRunbook('check-then-write', {
    bug: 'The xmin check is a SELECT before an unconditional upsert.',
    killedBy: 'A2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '      await session.query(',
        replace:
          "      const live = await session.query('SELECT xmin::text FROM writes WHERE id = $1', [id]);\n      if (live.rows[0] && live.rows[0].xmin !== xminAfter) continue;\n      await session.query(",
      },
      { find: '\n         WHERE writes.xmin = $5::xid', replace: '' },
      { find: 'node, xminAfter]', replace: 'node]' },
    ],
  }),
  runbook('short-replay-timeout', {
    bug: 'The runbook waits 5 s for replay, and then goes on.',
    killedBy: 'B1',
    find: 'REPLAY_TIMEOUT_MS },\n  );',
    replace: '5000 }).catch(() => {});',
  }),
  runbook('checks-in-a-subquery', {
    bug: 'A subquery finds the damaged rows in its snapshot, and misses a client that commits meanwhile.',
    killedBy: 'A2',
    find: 'writes.xmin::text::bigint = $2',
    replace: 'writes.id IN (SELECT id FROM writes WHERE xmin::text::bigint = $2)',
  }),
  independentRunbook('last-segment-not-archived', {
    bug: 'Recovery uses the archive alone, and the current segment is not switched.',
    killedBy: 'A1',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '    // WAL that is not in the archive is still on the primary, and is streamed from there.\n    primary_conninfo: standby.conninfo(primary.name),',
        replace: "    primary_conninfo: '',",
      },
      {
        find: '{ recovery_target_xid: null }',
        replace: '{ recovery_target_xid: null, primary_conninfo: standby.conninfo(primary.name) }',
      },
    ],
  }),
  independentRunbook('cleanup-matched-anywhere', {
    bug: 'The accident is taken to be the latest deploy that mentions cleanup.',
    killedBy: 'A1',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: "LIKE 'cleanup%'", replace: "LIKE '%cleanup%' ORDER BY at DESC" },
    ],
  }),
  independentRunbook('body-not-escaped', {
    bug: 'The old body is pasted into the statement without escaping.',
    killedBy: 'A1',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: 'VALUES ($1, $2, $3, $4)', replace: `VALUES ($1, $2, '\${body}', $3)` },
      { find: 'body = $3, node = $4', replace: 'body = EXCLUDED.body, node = $3' },
      { find: '$5::xid', replace: '$4::xid' },
      { find: '[id, client, body, node, xminAfter]', replace: '[id, client, node, xminAfter]' },
    ],
  }),
  independentRunbook('diff-ends-at-last-survivor', {
    bug: 'The comparison covers ids only up to the highest that survived the cleanup.',
    killedBy: 'A1',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: `  try {
`,
        replace: `  const lastId = [...after.keys()].reduce((a, b) => Math.max(a, b), 0);
  try {
`,
      },
      {
        find: '      const xminAfter',
        replace: `      if (id > lastId) continue;
      const xminAfter`,
      },
    ],
  }),
  independentRunbook('two-pass-undo-unguarded', {
    bug: 'Deleted rows are inserted first, and a second pass writes the old body again to each of them without the xmin guard.',
    killedBy: 'A2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: `  try {
`,
        replace: `  try {
    // Missing rows first: clients feel those most.
    for (const { id, client, body, node } of before.values()) {
      if (after.has(id)) continue;
      await session.query(
        'INSERT INTO writes (id, client, body, node) VALUES ($1, $2, $3, $4) ON CONFLICT DO NOTHING',
        [id, client, body, node],
      );
    }
`,
      },
      {
        find: 'WHERE writes.xmin = $5::xid',
        replace: 'WHERE $5::xid IS NULL OR writes.xmin = $5::xid',
      },
    ],
  }),
  runbook('last-changed-row-skipped', {
    bug: 'The update is limited to the range of damaged ids, without its upper bound.',
    killedBy: 'A2',
    edit: [
      {
        find: "  const rows = await spare.sql('SELECT * FROM writes');",
        replace: `  const rows = await spare.sql('SELECT * FROM writes');
  const [range] = await primary.sql(
    'SELECT min(id) AS lo, max(id) AS hi FROM writes WHERE xmin::text::bigint = $1',
    [xid],
  );`,
      },
      {
        find: 'writes.xmin::text::bigint = $2',
        replace: 'writes.xmin::text::bigint = $2 AND writes.id >= $3 AND writes.id < $4',
      },
      {
        find: '[JSON.stringify(rows), xid]',
        replace: '[JSON.stringify(rows), xid, range.lo, range.hi]',
      },
    ],
  }),
  runbook('knows-the-cleanups-text', {
    bug: 'Damaged rows are recognized by the text that one cleanup happened to write.',
    killedBy: 'A2',
    find: 'writes.xmin::text::bigint = $2',
    replace: "writes.body = 'cleaned' AND $2 > 0",
  }),
  runbook('locks-rows-during-replay', {
    bug: 'The damaged rows are locked while the copy is recovered: inserts go on, but updates wait.',
    killedBy: 'A2',
    edit: [
      {
        find: `  await recover(cluster, spare, \`\${cluster.archiveDir}/base\``,
        replace: `  const freeze = await primary.connect();
  await freeze.query('BEGIN');
  await freeze.query('SELECT FROM writes WHERE xmin::text = $1 FOR UPDATE', [deploy.xid]);
  await recover(cluster, spare, \`\${cluster.archiveDir}/base\``,
      },
      {
        find: '  await restoreRows(',
        replace: `  await freeze.query('COMMIT');
  await freeze.close();
  await restoreRows(`,
      },
    ],
  }),
  runbook('empty-body-is-no-row', {
    bug: 'A row whose old body is empty is taken to be missing from the copy, and is skipped.',
    killedBy: 'A2',
    edit: [
      {
        find: `  await primary.sql(
    \`INSERT`,
        replace: `  const bodies = new Map(rows.map(({ id, body }) => [id, body]));
  for (const { id } of await primary.sql('SELECT id FROM writes WHERE xmin::text = $1', [xid])) {
    const body = bodies.get(id);
    if (!body) continue;
    await primary.sql('UPDATE writes SET body = $1 WHERE id = $2 AND xmin::text = $3', [body, id, xid]);
  }
  await primary.sql(
    \`INSERT`,
      },
      {
        find: 'DO UPDATE SET body = excluded.body WHERE writes.xmin::text::bigint = $2',
        replace: 'DO NOTHING',
      },
      { find: '[JSON.stringify(rows), xid]', replace: '[JSON.stringify(rows)]' },
    ],
  }),
  runbook('trusts-a-command-that-copies', {
    bug: 'Archiving is taken to work if its command looks like a copy.',
    killedBy: 'A2',
    find: '  await primary.configure({ archive_command',
    replace: `  const [setting] = await primary.sql('SHOW archive_command');
  if (!setting?.archive_command.includes('%p')) await primary.configure({ archive_command`,
  }),
  independentRunbook('guard-by-xid-order', {
    bug: 'A damaged row counts as untouched if its xmin is not above the cleanup’s, though ids are not in the order of commits.',
    killedBy: 'A2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: 'writes.xmin = $5::xid', replace: 'writes.xmin::text::bigint <= $5::bigint' },
    ],
  }),
  runbook('nowait-is-not-retried', {
    bug: 'Damaged rows are locked with NOWAIT, and the error for a row that a client holds is not handled.',
    killedBy: 'A2',
    find: '  const rows = await spare.sql(',
    replace:
      "  await primary.sql('SELECT FROM writes WHERE xmin::text::bigint = $1 FOR UPDATE NOWAIT', [xid]);\n  const rows = await spare.sql(",
  }),
  independentRunbook('target-found-in-log-tail', {
    bug: 'A second recovery counts as done because the log still says that the first has reached its target.',
    killedBy: 'A1',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: `waitFor(standby, "pg_get_wal_replay_pause_state() = 'paused'")`,
        replace:
          "until('the target', async () => (await standby.logTail(200)).includes('recovery stopping'), WAIT)",
      },
    ],
  }),
  runbook('restored-read-only', {
    bug: 'A setting protects the recovered copy from writes, even when it is to be the new primary.',
    killedBy: 'B1',
    find: '    ...target,',
    replace: "    default_transaction_read_only: 'on',\n    ...target,",
  }),
  runbook('restored-waits-for-a-standby', {
    bug: 'Commits on the restored server wait for a synchronous standby that does not exist.',
    killedBy: 'B1',
    find: "archive_mode: 'on'",
    replace: "archive_mode: 'on', synchronous_standby_names: 'n1'",
  }),
  runbook('restored-without-archive', {
    bug: 'The restored server is set up like a trial, so nothing that it writes is archived.',
    killedBy: 'B1',
    find: "{ archive_mode: 'on' }",
    replace: '{}',
  }),
  runbook('makes-room-first', {
    bug: 'The last backup is removed before the new one is taken, and that one fails.',
    killedBy: 'B1',
    common: true,
    find: '  await spare.remove(staged);\n',
    replace: '  await spare.remove(staged);\n  await spare.remove(base);\n',
  }),
  runbook('spare-archives', {
    bug: 'The spare archives its new timeline, which the next recovery of n1 will follow.',
    killedBy: 'A1',
    find: "recovery_target_inclusive: 'off',",
    replace: "recovery_target_inclusive: 'off', archive_mode: 'on',",
  }),
]);
