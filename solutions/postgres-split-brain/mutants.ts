import { defineMutants, mutantsIn } from 'faultlab';

const runbook = mutantsIn('runbook.ts');

export default defineMutants([
  runbook('no-salvage', {
    bug: 'The old primary is rewound at once: rows that only it had are lost without a message.',
    by: 'A1',
    common: true,
    shown: true,
    find: '  await salvage(old, newPrimary);\n',
    put: '',
  }),
  runbook('only-new-rows', {
    bug: 'Only rows that are missing are saved: those that both have changed are forgotten.',
    by: 'A1',
    common: true,
    find: 'other?.balance === balance) continue;',
    put: 'other) continue;',
  }),
  runbook('every-difference', {
    bug: 'Every row that differs is saved, even those that only the new primary has changed.',
    by: 'A1',
    find: 'if (xid <= lastCommonXid || other',
    put: 'if (other',
  }),
  runbook('naive-rejoin', {
    bug: 'The old primary gets standby.signal and is started without a rewind: it streams, or seems to, with rows of its own.',
    by: 'A1',
    common: true,
    find: "'pg_rewind', ...args",
    put: "'ls', old.dataDir, '.'",
  }),
  runbook('starts-unfenced', {
    bug: 'The old primary is started to be read, and only then fenced: for a moment it takes writes.',
    by: 'A2',
    common: true,
    find: `  await old.configure(READ_ONLY);
  if (!(await old.isRunning())) await old.start();`,
    put: `  if (!(await old.isRunning())) await old.start();
  await until('it is looked at', async () => (await old.logTail()).length > 0);
  await new Promise((resolve) => setTimeout(resolve, 100));
  await old.configure(READ_ONLY);`,
  }),
  runbook('copies-everything', {
    bug: 'The data directory is thrown away and copied anew, however large it is.',
    by: 'B1',
    find: '  const source = ',
    put: `  await old.remove();
  await old.baseBackup(newPrimary.name);
  await old.start();
  if (newPrimary.name) return;
  const source = `,
  }),
  runbook('saves-the-new-balance', {
    bug: 'A conflict is saved with the balance of the new primary, which was never in danger.',
    by: 'A1',
    find: '[id, kind, balance]',
    put: '[id, kind, other?.balance ?? balance]',
  }),
  runbook('missing-by-highest-id', {
    bug: 'Only rows above the highest id of the new primary count as missing.',
    by: 'A1',
    find: '    const kind:',
    put: `    if (!other && id < Math.max(...newRows.keys())) continue;
    const kind:`,
  }),
  runbook('merges-the-old-rows', {
    bug: 'The rows of the old primary are copied over those of the new one, which loses its own changes.',
    by: 'A1',
    find: '  await old.stop();',
    put: `  await newPrimary.sql(
    \`INSERT INTO accounts SELECT * FROM json_populate_recordset(null::accounts, $1)
     ON CONFLICT (id) DO UPDATE SET balance = excluded.balance\`,
    [JSON.stringify(await old.sql(SELECT_ACCOUNTS))],
  );
  await old.stop();`,
  }),
  runbook('restarts-the-new-primary', {
    bug: 'The new primary is restarted to bring its control file up to date: a second outage.',
    by: 'A1',
    find: "await newPrimary.sql('CHECKPOINT');",
    put: 'await newPrimary.restart();',
  }),
  runbook('no-standby-signal', {
    bug: 'After the rewind the old primary is started as it is, and is a primary again.',
    by: 'A1',
    find: "  await old.writeFile('standby.signal', '');\n",
    put: '',
  }),
  runbook('keeps-the-copied-settings', {
    bug: 'pg_rewind has copied the other node’s primary_conninfo: the old primary follows itself.',
    by: 'A1',
    find: '    primary_conninfo: old.conninfo(newPrimary.name),\n',
    put: '',
  }),
]);
