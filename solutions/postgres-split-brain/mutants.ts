import { defineMutants, mutantsIn } from 'faultlab';
import { useIndependentSolution } from '../edits.ts';

const USE_INDEPENDENT_SOLUTION = useIndependentSolution('runbook.ts');

const runbook = mutantsIn('runbook.ts');
const independentRunbook = mutantsIn('alternatives/independent/runbook.ts');

export default defineMutants([
  runbook('no-salvage', {
    bug: 'The old primary is rewound at once: rows that only it had are lost without a message.',
    killedBy: 'A1',
    common: true,
    isExample: true,
    find: '  await salvage(old, newPrimary);\n',
    replace: '',
  }),
  runbook('only-new-rows', {
    bug: 'Only rows that are missing are saved: those that both have changed are forgotten.',
    killedBy: 'A1',
    common: true,
    find: '(other && other.xid <= lastCommonXid)) continue;',
    replace: 'other) continue;',
  }),
  runbook('every-difference', {
    bug: 'Every row that differs is saved, even those that only the new primary has changed.',
    killedBy: 'A1',
    find: 'xid <= lastCommonXid ||',
    replace: '(xid <= lastCommonXid && other?.balance === balance) ||',
  }),
  runbook('naive-rejoin', {
    bug: 'The old primary gets standby.signal and is started without a rewind: it streams, or seems to, with rows of its own.',
    killedBy: 'A1',
    common: true,
    find: "'pg_rewind', ...args",
    replace: "'ls', old.dataDir, '.'",
  }),
  runbook('starts-unfenced', {
    bug: 'The old primary is started to be read, and only then fenced: for a moment it takes writes.',
    killedBy: 'A2',
    common: true,
    find: `  await old.configure(READ_ONLY);
  if (!(await old.isRunning())) await old.start();`,
    replace: `  if (!(await old.isRunning())) await old.start();
  await until('it is looked at', async () => (await old.logTail()).length > 0);
  await new Promise((resolve) => setTimeout(resolve, 100));
  await old.configure(READ_ONLY);`,
  }),
  runbook('copies-everything', {
    bug: 'The data directory is thrown away and copied anew, however large it is.',
    killedBy: 'B1',
    find: '  const source = ',
    replace: `  await old.remove();
  await old.baseBackup(newPrimary.name);
  await old.start();
  if (newPrimary.name) return;
  const source = `,
  }),
  runbook('saves-the-new-balance', {
    bug: 'A conflict is saved with the balance of the new primary, which was never in danger.',
    killedBy: 'A1',
    find: '[id, kind, balance]',
    replace: '[id, kind, other?.balance ?? balance]',
  }),
  runbook('missing-by-highest-id', {
    bug: 'Only rows above the highest id of the new primary count as missing.',
    killedBy: 'A1',
    find: '    const kind:',
    replace: `    if (!other && id < Math.max(...newRows.keys())) continue;
    const kind:`,
  }),
  runbook('merges-the-old-rows', {
    bug: 'The rows of the old primary are copied over those of the new one, which loses its own changes.',
    killedBy: 'A1',
    find: '  await old.stop();',
    replace: `  await newPrimary.sql(
    \`INSERT INTO accounts SELECT * FROM json_populate_recordset(null::accounts, $1)
     ON CONFLICT (id) DO UPDATE SET balance = excluded.balance\`,
    [JSON.stringify(await old.sql(SELECT_ACCOUNTS))],
  );
  await old.stop();`,
  }),
  runbook('restarts-the-new-primary', {
    bug: 'The new primary is restarted to bring its control file up to date: a second outage.',
    killedBy: 'A1',
    find: "await newPrimary.sql('CHECKPOINT');",
    replace: 'await newPrimary.restart();',
  }),
  runbook('no-standby-signal', {
    bug: 'After the rewind the old primary is started as it is, and is a primary again.',
    killedBy: 'A1',
    find: "  await old.writeFile('standby.signal', '');\n",
    replace: '',
  }),
  runbook('keeps-the-copied-settings', {
    bug: 'pg_rewind has copied the other node’s primary_conninfo: the old primary follows itself.',
    killedBy: 'A1',
    find: '    primary_conninfo: old.conninfo(newPrimary.name),\n',
    replace: '',
  }),
  runbook('looks-before-the-fence', {
    bug: 'An old primary that runs is read first, and stopped afterwards.',
    killedBy: 'A1',
    find: '  await fence(old);\n',
    replace: `  if (!(await old.isRunning())) await fence(old);
`,
  }),
  runbook('changed-is-not-100', {
    bug: 'A row counts as changed on the old primary if its balance is not the first one.',
    killedBy: 'A1',
    find: 'xid <= lastCommonXid ||',
    replace: 'balance === 100 ||',
  }),
  runbook('rewinds-a-running-server', {
    bug: 'pg_rewind runs while the old primary does, and refuses.',
    killedBy: 'A1',
    find: '  await old.stop();\n',
    replace: '',
  }),
  runbook('fences-new-connections', {
    bug: 'The fence is a setting of the database, which open connections do not read.',
    killedBy: 'A1',
    find: 'await old.configure(READ_ONLY);',
    replace: `if (await old.isRunning()) return void (await old.sql('ALTER DATABASE postgres SET default_transaction_read_only = on'));
  await old.configure(READ_ONLY);`,
  }),
  runbook('compares-xids-as-text', {
    bug: 'Transaction ids are compared as text, so 1000 comes before 999.',
    killedBy: 'A1',
    find: 'xid <= lastCommonXid ||',
    replace: 'String(xid) <= String(lastCommonXid) ||',
  }),
  runbook('missing-is-zero', {
    bug: 'A missing row counts as a balance of 0, so an empty account is not saved.',
    killedBy: 'A1',
    find: '(other && other.xid <= lastCommonXid)',
    replace: '(other ? other.xid <= lastCommonXid : balance === 0)',
  }),
  runbook('fence-lifted-before-the-stop', {
    bug: 'The fence is tidied away after the salvage, while the old primary still runs.',
    killedBy: 'A1',
    find: 'await old.stop();',
    replace: 'await old.configure({ default_transaction_read_only: null });\nawait old.stop();',
  }),
  runbook('equal-is-no-conflict', {
    bug: 'A row that both have changed is not saved if the two balances happen to be equal.',
    killedBy: 'A1',
    find: '(other && other.xid <= lastCommonXid)',
    replace: 'other?.balance === balance',
  }),
  runbook('copies-from-the-standby', {
    bug: 'Everything is copied anew, from the other standby to spare the primary.',
    killedBy: 'B1',
    find: '  await rejoin(old, newPrimary);',
    replace:
      '  await old.remove();\n  await old.baseBackup(cluster.nodes.find((node) => node !== old && node !== newPrimary).name);\n  await old.start();',
  }),
  runbook('common-xids-sorted-as-text', {
    bug: 'The last common xid is found with a lexicographic sort.',
    killedBy: 'A1',
    find: 'Math.max(0, ...common.map(({ xid }) => xid))',
    replace: 'common.map(({ xid }) => xid).sort().at(-1) ?? 0',
  }),
  runbook('boundary-on-new-side', {
    bug: 'A row that the last common transaction wrote counts as changed on the new primary.',
    killedBy: 'A1',
    find: 'other.xid <= lastCommonXid',
    replace: 'other.xid < lastCommonXid',
  }),
  runbook('wal-recycled', {
    bug: 'The checkpoint with which the old primary stops recycles the WAL that pg_rewind needs.',
    killedBy: 'B1',
    find: "  await old.configure({ wal_keep_size: '1GB' });\n",
    replace: '',
  }),
  runbook('wal-kept-too-late', {
    bug: 'WAL is retained only once the old primary runs, and its crash recovery has recycled it by then.',
    killedBy: 'B1',
    find: "  await old.configure({ wal_keep_size: '1GB' });\n  await fence(old);",
    replace: "  await fence(old);\n  await old.configure({ wal_keep_size: '1GB' });",
  }),
  runbook('third-node-not-rewound', {
    bug: 'A standby that has followed the old primary is only pointed at the new one.',
    killedBy: 'A1',
    find: 'await node.stop();\n    await rejoin(node, newPrimary);',
    replace: 'await node.configure({ primary_conninfo: node.conninfo(newPrimary.name) });',
  }),
  independentRunbook('subtransactions-missed', {
    bug: 'Only top-level transaction ids are taken from the WAL.',
    killedBy: 'A1',
    edit: [...USE_INDEPENDENT_SOLUTION, { find: '(tx|subxacts)', replace: 'tx' }],
  }),
  independentRunbook('crash-recovery-as-primary', {
    bug: 'A crashed n1 is started normally to get a clean shutdown before it is fenced.',
    killedBy: 'A2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: `  await node.configure({ primary_conninfo: '', restore_command: '', wal_keep_size: '1GB' });
  if (await node.isRunning()) await node.stop();
`,
        replace: `  await node.configure({ primary_conninfo: '', restore_command: '', wal_keep_size: '1GB' });
  if (!(await node.isRunning())) await node.start();
  await node.stop();
`,
      },
    ],
  }),
  independentRunbook('wal-range-compared-as-text', {
    bug: 'Whether there is WAL after the fork is decided by comparing LSNs as strings.',
    killedBy: 'A1',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: 'lsnToBytes(endLsn) <= lsnToBytes(start.lsn)', replace: 'endLsn <= start.lsn' },
      { find: 'import { lsnToBytes, ', replace: 'import { ' },
    ],
  }),
  independentRunbook('commit-order-taken-for-xid-order', {
    bug: 'The first xid in the WAL after the fork is used as the xmin cursor, assuming that the list is ordered by xid.',
    killedBy: 'A1',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: 'xmin::text = ANY ($1)', replace: 'xmin::text::bigint >= $1::bigint' },
      {
        find: '[await readXids(node, start, endLsn)],',
        replace: '[(await readXids(node, start, endLsn))[0] ?? null],',
      },
    ],
  }),
  independentRunbook('too-little-wal-kept', {
    bug: 'Only 16 MB of WAL, one default segment, are kept for the rewind.',
    killedBy: 'A1',
    edit: [...USE_INDEPENDENT_SOLUTION, { find: "'1GB'", replace: "'16MB'" }],
  }),
  independentRunbook('survivor-by-wal-position', {
    bug: 'Of the other two nodes the survivor is chosen by the highest WAL position instead of its role.',
    killedBy: 'A1',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'Promise<PgNode> {\n',
        replace: `Promise<PgNode> {
  let best: { node: PgNode; bytes: bigint } | undefined;
`,
      },
      {
        find: "    if (await queryScalar<boolean>(node, 'NOT pg_is_in_recovery()')) return node;\n  }",
        replace: `    const end = 'CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END';
    const bytes = lsnToBytes(await queryScalar<string>(node, end));
    const winsTie = bytes === best?.bytes && (await queryScalar<boolean>(node, 'NOT pg_is_in_recovery()'));
    if (!best || bytes > best.bytes || winsTie) best = { node, bytes };
  }
  if (best) return best.node;`,
      },
    ],
  }),
  independentRunbook('first-subxact-only', {
    bug: 'The parser takes only the first xid of a subxacts list.',
    killedBy: 'A1',
    edit: [...USE_INDEPENDENT_SOLUTION, { find: ':[ \\d]+/g', replace: ': *\\d+/g' }],
  }),
  independentRunbook('waldump-capped', {
    bug: 'pg_waldump is capped at 1000 records to bound its output.',
    killedBy: 'A1',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: "'--rmgr=Transaction',", replace: "'--rmgr=Transaction',\n    '--limit=1000'," },
    ],
  }),
  independentRunbook('old-xids-for-both', {
    bug: 'Changed rows on both nodes are recognised by the xid list of the old primary.',
    killedBy: 'A1',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: "    readAccounts(\n      primary,\n      { ...fork, timeline },\n      await queryScalar(primary, 'pg_current_wal_flush_lsn()'),\n    ),",
        replace:
          "    primary.sql<Account>('SELECT id, balance, xmin::text = ANY ($1) AS \"isChanged\" FROM accounts', [\n      await readXids(old, fork, await queryScalar(old, 'pg_last_wal_replay_lsn()')),\n    ]),",
      },
    ],
  }),
  independentRunbook('zero-balance-is-missing', {
    bug: 'Presence on the new primary is tested by the truthiness of the balance, so an account at 0 counts as missing.',
    killedBy: 'A1',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: 'if (!newAccount)', replace: 'if (!newAccount?.balance)' },
    ],
  }),
  runbook('fence-stays', {
    bug: 'The old primary is fenced again after the rewind, and would refuse writes after the next failover.',
    killedBy: 'A1',
    find: 'default_transaction_read_only: null',
    replace: "default_transaction_read_only: 'on'",
  }),
]);
