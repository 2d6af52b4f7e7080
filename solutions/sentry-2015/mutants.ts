import { defineMutants, mutantsIn } from 'faultlab';
import { useIndependentSolution } from '../edits.ts';

const trigger = mutantsIn('trigger.ts');
const runbook = mutantsIn('runbook.ts');
const independentRunbook = mutantsIn('alternatives/independent/runbook.ts');

const RELEASE = `  for (const holder of await findHolders(n1)) {
    if (holder.kind === 'slot') {
      await n1.sql('SELECT pg_drop_replication_slot($1)', [holder.name]);
    } else await n1.sql('SELECT pg_terminate_backend($1)', [holder.pid]);
  }
`;
const WAIT = `  await until(
    'all databases are frozen',
    async () => (await oldestXidAge(n1)) < HALF_OF_WRAPAROUND,
    {
      withinMs: FREEZE_WITHIN_MS,
      everyMs: 100,
    },
  );
`;
const OLD_SLOTS_SQL = ` AS name FROM pg_replication_slots
     WHERE greatest(age(xmin), age(catalog_xmin)) > \${HALF_OF_WRAPAROUND}`;
const COUNTER_AS_AGE = {
  find: 'max(age(datfrozenxid)) AS age FROM pg_database',
  replace: 'txid_snapshot_xmax(txid_current_snapshot()) AS age',
};
const SKIPS_TEMPLATE0 = {
  find: "FROM pg_database'",
  replace: "FROM pg_database WHERE datallowconn'",
};

/** Makes `repair` give up early, because on a busy machine a timeout is graded as undecided. */
const GIVES_UP = [
  { file: 'runbook.ts', find: '= 45_000', replace: '= 5_000' },
  {
    file: 'runbook.ts',
    find: "  );\n  await n1.sql('VACUUM (FREEZE)');",
    replace: '  ).catch(() => {});',
  },
];

export default defineMutants([
  trigger('autovacuum-off', {
    bug: 'Only autovacuum is turned off: against this limit the server vacuums all the same.',
    killedBy: 'R1',
    common: true,
    find: 'forgotten-slot',
    replace: 'autovacuum-off',
  }),
  trigger('too-few', {
    bug: 'Seven tenths of the transactions: there are alarms, and writes.',
    killedBy: 'R1',
    find: 'millions: 2146',
    replace: 'millions: 1500',
  }),
  trigger('slot-afterwards', {
    bug: 'The slot comes after the transactions: it holds nothing that is old.',
    killedBy: 'R1',
    find: "{ do: 'forgotten-slot' }, { do: 'writes', millions: 2146 }",
    replace: "{ do: 'writes', millions: 2146 }, { do: 'forgotten-slot' }",
  }),
  runbook('vacuums-and-vacuums', {
    bug: 'VACUUM FREEZE is run, and ends without an error: nothing was frozen.',
    killedBy: 'F1',
    common: true,
    edit: [
      { find: RELEASE, replace: "  await n1.sql('VACUUM (FREEZE)');\n" },
      { find: WAIT, replace: '' },
    ],
  }),
  runbook('restarts', {
    bug: 'The server is restarted: a slot outlives that.',
    killedBy: 'F1',
    edit: [
      { find: RELEASE, replace: '  await n1.restart();\n' },
      { find: WAIT, replace: '' },
    ],
  }),
  runbook('counter-back', {
    bug: 'pg_resetwal sets the counter back: numbers are given a second time.',
    killedBy: 'F1',
    edit: [
      {
        find: RELEASE,
        replace: `  await n1.stop();
  await n1.run('pg_resetwal', '-f', '-x', '20000', '-D', n1.dataDir);
  await n1.start();
`,
      },
      { find: WAIT, replace: '' },
    ],
  }),
  runbook('drops-every-slot', {
    bug: 'All slots are dropped, even that of a standby that is away for a day.',
    killedBy: 'F1',
    common: true,
    isExample: true,
    find: OLD_SLOTS_SQL,
    replace: ' AS name FROM pg_replication_slots',
  }),
  runbook('truncates', {
    bug: 'The largest table is emptied, as they had to: here there was another way.',
    killedBy: 'F1',
    find: '  // The server freezes every',
    replace:
      "  await until('room', async () => (await oldestXidAge(n1)) < HALF_OF_WRAPAROUND, { withinMs: FREEZE_WITHIN_MS });\n  await n1.sql('TRUNCATE events');\n  // The server freezes every",
  }),
  runbook('slots-only', {
    bug: 'Only slots are looked at: a session keeps vacuum from one table, and that is enough.',
    killedBy: 'F1',
    common: true,
    edit: [{ find: '...sessions.map', replace: '...sessions.slice(99).map' }, ...GIVES_UP],
  }),
  runbook('names-every-slot', {
    bug: 'The alarm names each slot there is.',
    killedBy: 'F2',
    find: OLD_SLOTS_SQL,
    replace: ' AS name FROM pg_replication_slots',
  }),
  runbook('names-every-lock', {
    bug: 'The alarm names each session that holds a lock, even readers, which do not stop vacuum.',
    killedBy: 'F2',
    common: true,
    find: "l.mode IN ('ShareUpdateExclusiveLock',",
    replace: "l.mode IN ('AccessShareLock', 'ShareUpdateExclusiveLock',",
  }),
  runbook('too-late', {
    bug: 'The alarm comes at two thousand million: at their rate only days are left.',
    killedBy: 'F2',
    common: true,
    find: 'if ((await oldestXidAge(n1)) < HALF_OF_WRAPAROUND) return [];',
    replace: 'if ((await oldestXidAge(n1)) < 2_000_000_000) return [];',
  }),
  runbook('too-early', {
    bug: 'The alarm comes when autovacuum would begin anyway: it rings every week.',
    killedBy: 'F2',
    find: 'if ((await oldestXidAge(n1)) < HALF_OF_WRAPAROUND) return [];',
    replace: 'if ((await oldestXidAge(n1)) < 200_000_000) return [];',
  }),
  runbook('counts-to-the-wrap', {
    bug: 'It counts to where the numbers wrap: the server stops before that, to leave room for repairs.',
    killedBy: 'E1',
    common: true,
    find: 'const STOP_MARGIN = 3_000_000;',
    replace: 'const STOP_MARGIN = 0;',
  }),
  runbook('counts-all-numbers', {
    bug: 'It counts 2^32 numbers: half of them are the past.',
    killedBy: 'E1',
    find: 'const XID_WRAPAROUND = 2 ** 31;',
    replace: 'const XID_WRAPAROUND = 2 ** 32;',
  }),
  runbook('this-database-only', {
    bug: 'Only the age of the application’s database is watched: any other one stops the server, too.',
    killedBy: 'F2',
    find: "FROM pg_database'",
    replace: "FROM pg_database WHERE datname = current_database()'",
  }),
  runbook('no-holder-no-alarm', {
    bug: 'There is an alarm only when somebody is to blame, and none when vacuum is just too slow.',
    killedBy: 'F2',
    find: '  return [{ holders: await findHolders(n1) }];',
    replace: `  const holders = await findHolders(n1);
  return holders.length > 0 ? [{ holders }] : [];`,
  }),
  runbook('forgets-the-catalog', {
    bug: 'Only xmin of a slot is read: a logical slot holds catalog_xmin.',
    killedBy: 'F2',
    find: 'greatest(age(xmin), age(catalog_xmin))',
    replace: 'age(xmin)',
  }),
  runbook('names-every-logical-slot', {
    bug: 'Every logical slot without a reader is named, even one that was created today.',
    killedBy: 'F2',
    find: 'greatest(age(xmin), age(catalog_xmin)) > ${HALF_OF_WRAPAROUND}',
    replace: "slot_type = 'logical' AND NOT active",
  }),
  runbook('alarm-drops-the-slot', {
    bug: 'The check drops the slots that it names, before anybody has asked whose they are.',
    killedBy: 'F2',
    find: '  return [{ holders: await findHolders(n1) }];',
    replace: `  const holders = await findHolders(n1);
  for (const holder of holders) {
    if (holder.kind === 'slot') await n1.sql('SELECT pg_drop_replication_slot($1)', [holder.name]).catch(() => {});
  }
  return [{ holders }];`,
  }),
  runbook('reserve-of-2015', {
    bug: 'The reserve is one million, as in the account of 2015: since PostgreSQL 14 it is three.',
    killedBy: 'E1',
    find: '3_000_000',
    replace: '1_000_000',
  }),
  runbook('a-round-billion', {
    bug: 'The alarm comes at a thousand million, which is not yet half of the way.',
    killedBy: 'F2',
    find: 'if ((await oldestXidAge(n1)) < HALF_OF_WRAPAROUND) return [];',
    replace: 'if ((await oldestXidAge(n1)) < 1_000_000_000) return [];',
  }),
  runbook('names-every-writer', {
    bug: 'The alarm names sessions that change rows, which do not stop vacuum.',
    killedBy: 'F2',
    find: "l.mode IN ('ShareUpdateExclusiveLock',",
    replace: "l.mode IN ('RowExclusiveLock', 'ShareUpdateExclusiveLock',",
  }),
  runbook('knows-one-lock-mode', {
    bug: 'Only the lock that vacuum itself takes is looked for.',
    killedBy: 'F2',
    find: "'ShareLock', ",
    replace: '',
  }),
  runbook('remembers-the-figure', {
    bug: 'The answer is the figure of one run.',
    killedBy: 'E1',
    find: "XID_WRAPAROUND - STOP_MARGIN - (await oldestXidAge(cluster.node('n1')))",
    replace: '10_000',
  }),
  runbook('writes-a-note-first', {
    bug: 'The repair begins with a write, which the server refuses.',
    killedBy: 'F1',
    find: '  for (const holder of await findHolders(n1)) {',
    replace: `  await n1.sql('CREATE TABLE incident (note text)');
  for (const holder of await findHolders(n1)) {`,
  }),
  runbook('names-one-slot', {
    bug: 'Of several old slots, only one is named.',
    killedBy: 'F2',
    find: '...slots.map(',
    replace: '...slots.slice(0, 1).map(',
  }),
  runbook('blames-lock-on-new-table', {
    bug: 'A session is named for a strong lock on any table, however new the table is.',
    killedBy: 'F2',
    find: ' AND age(c.relfrozenxid) > ${HALF_OF_WRAPAROUND}',
    replace: '',
  }),
  runbook('forecast-for-one-database', {
    bug: 'The forecast counts from the database of the application, which is not the oldest.',
    killedBy: 'E1',
    find: "(await oldestXidAge(cluster.node('n1')))",
    replace:
      "(await cluster.node('n1').sql('SELECT age(datfrozenxid) FROM pg_database WHERE datname = current_database()'))[0].age",
  }),
  runbook('names-only-idle-sessions', {
    bug: 'A session that holds a lock is overlooked while it runs a statement.',
    killedBy: 'F2',
    find: 'WHERE l.granted',
    replace: "WHERE a.state = 'idle in transaction' AND l.granted",
  }),
  runbook('drops-one-slot', {
    bug: 'The repair drops one old slot, and does not look for another.',
    killedBy: 'F1',
    find: 'of await findHolders(n1))',
    replace: "of (await findHolders(n1)).filter(({ kind }, i) => kind !== 'slot' || i === 0))",
  }),
  runbook('locks-of-one-database', {
    bug: 'Locks are matched with the tables of one database, so a session in another is not named.',
    killedBy: 'F2',
    find: 'WHERE datallowconn',
    replace: 'WHERE datname = current_database()',
  }),
  runbook('ends-sessions-of-one-database', {
    bug: 'The repair ends sessions only in the database to which it is connected.',
    killedBy: 'F1',
    find: 'SELECT pg_terminate_backend($1)',
    replace:
      'SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE pid = $1 AND datname = current_database()',
  }),
  runbook('ordinary-tables-only', {
    bug: 'A lock on a materialized view is overlooked.',
    killedBy: 'F2',
    find: "c.relfrozenxid <> '0'",
    replace: "c.relkind = 'r'",
  }),
  runbook('skips-catalogs', {
    bug: 'A lock on a system catalog is overlooked.',
    killedBy: 'F2',
    find: "c.relfrozenxid <> '0'",
    replace: "c.relfrozenxid <> '0' AND c.relname !~ '^pg_'",
  }),
  runbook('index-looks-old', {
    bug: 'A lock on a new index is blamed, because the age of its relfrozenxid of 0 is huge.',
    killedBy: 'F2',
    find: "c.relfrozenxid <> '0' AND ",
    replace: '',
  }),
  runbook('catalog-xmin-only', {
    bug: 'Only catalog_xmin of a slot is read: the feedback of a standby holds xmin.',
    killedBy: 'F2',
    find: 'greatest(age(xmin), age(catalog_xmin))',
    replace: 'age(catalog_xmin)',
  }),
  runbook('inactive-slots-only', {
    bug: 'A slot counts as harmless while its consumer is connected.',
    killedBy: 'F2',
    find: 'WHERE greatest',
    replace: 'WHERE NOT active AND greatest',
  }),
  runbook('blames-any-lock-elsewhere', {
    bug: 'In other databases, a strong lock is blamed whatever the age of its table.',
    killedBy: 'F2',
    find: 'age(c.relfrozenxid) > ${HALF_OF_WRAPAROUND}',
    replace: "(a.datname <> 'postgres' OR age(c.relfrozenxid) > ${HALF_OF_WRAPAROUND})",
  }),
  runbook('spares-physical-slots', {
    bug: 'The repair keeps every physical slot, even that of a standby that is gone for good.',
    killedBy: 'F1',
    edit: [
      { find: 'WHERE greatest', replace: "WHERE slot_type = 'logical' AND greatest" },
      ...GIVES_UP,
    ],
  }),
  independentRunbook('relations-without-xid-look-old', {
    bug: 'Partitioned tables are included in the lock search, though their age is always 2147483647.',
    killedBy: 'F2',
    edit: [
      ...useIndependentSolution('runbook.ts'),
      { find: "('r', 'm', 't')", replace: "('r', 'm', 't', 'p')" },
    ],
  }),
  independentRunbook('inactive-slot-with-any-xmin', {
    bug: 'An inactive physical slot with any xmin counts as a holder, however young.',
    killedBy: 'F2',
    edit: [
      ...useIndependentSolution('runbook.ts'),
      {
        find: 'WHERE greatest(age(xmin)',
        replace: 'WHERE (NOT active AND xmin IS NOT NULL) OR greatest(age(xmin)',
      },
    ],
  }),
  independentRunbook('oid-resolved-in-wrong-database', {
    bug: "Locks of all databases are resolved against each old database's pg_class.",
    killedBy: 'F2',
    edit: [
      ...useIndependentSolution('runbook.ts'),
      { find: 'datname = current_database() AND ', replace: '' },
      { find: '...pids.map', replace: '...[...new Set(pids)].map' },
    ],
  }),
  independentRunbook('alarm-at-freeze-max-age', {
    bug: 'The alarm is raised at 90% of autovacuum_freeze_max_age if that comes earlier.',
    killedBy: 'F2',
    edit: [
      ...useIndependentSolution('runbook.ts'),
      {
        find: '  if ((await oldestAgeXids(node)) < ALARM_AGE_XIDS) return [];',
        replace:
          '  const [row] = await node.sql<{ age: number }>("SELECT current_setting(\'autovacuum_freeze_max_age\')::int AS age");\n  if ((await oldestAgeXids(node)) < Math.min(ALARM_AGE_XIDS, 0.9 * (row?.age ?? Infinity))) return [];',
      },
    ],
  }),
  independentRunbook('slot-xmin-hides-catalog-xmin', {
    bug: 'The age of a slot is that of xmin, and of catalog_xmin only if xmin is null.',
    killedBy: 'F2',
    edit: [
      ...useIndependentSolution('runbook.ts'),
      {
        find: 'greatest(age(xmin), age(catalog_xmin))',
        replace: 'age(coalesce(xmin, catalog_xmin))',
      },
    ],
  }),
  independentRunbook('template-databases-not-searched', {
    bug: 'Template databases are left to autovacuum even when they allow connections.',
    killedBy: 'F2',
    edit: [
      ...useIndependentSolution('runbook.ts'),
      { find: 'WHERE datallowconn AND', replace: 'WHERE datallowconn AND NOT datistemplate AND' },
    ],
  }),
  independentRunbook('only-oldest-slot-horizon', {
    bug: 'Only the slots that define the oldest horizon are named.',
    killedBy: 'F2',
    edit: [
      ...useIndependentSolution('runbook.ts'),
      {
        find: 'age(catalog_xmin)) >= ${ALARM_AGE_XIDS}`',
        replace:
          'age(catalog_xmin)) >= ${ALARM_AGE_XIDS}\n  ORDER BY greatest(age(xmin), age(catalog_xmin)) DESC FETCH FIRST 1 ROW WITH TIES`',
      },
    ],
  }),
  independentRunbook('slots-of-this-database', {
    bug: 'The slot search keeps only physical slots and logical ones of the current database.',
    killedBy: 'F2',
    edit: [
      ...useIndependentSolution('runbook.ts'),
      {
        find: 'WHERE greatest(age(xmin), age(catalog_xmin))',
        replace: `WHERE (database IS NULL OR database = current_database())
    AND greatest(age(xmin), age(catalog_xmin))`,
      },
    ],
  }),
  runbook('drops-slots-with-any-xmin', {
    bug: 'The repair drops each slot that has an xmin, even that of a standby that left today.',
    killedBy: 'F1',
    find: RELEASE,
    replace: `${RELEASE}  await n1.sql('SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE xmin IS NOT NULL');\n`,
  }),
  runbook('alarm-by-the-counter', {
    bug: 'The alarm goes by the transaction counter and not by an age, so no vacuum ends it.',
    killedBy: 'F2',
    ...COUNTER_AS_AGE,
  }),
  runbook('forecast-by-the-counter', {
    bug: 'The forecast counts from transaction 0, as if nothing had ever been frozen.',
    killedBy: 'E1',
    ...COUNTER_AS_AGE,
  }),
  runbook('alarm-skips-template0', {
    bug: 'The alarm watches only the databases that take connections.',
    killedBy: 'F2',
    ...SKIPS_TEMPLATE0,
  }),
  runbook('forecast-skips-template0', {
    bug: 'The forecast counts only from the databases that take connections.',
    killedBy: 'E1',
    ...SKIPS_TEMPLATE0,
  }),
  runbook('alarm-vacuums', {
    bug: 'The check runs a vacuum, to see which tables stay old.',
    killedBy: 'F2',
    find: '  return [{ holders:',
    replace: "  await n1.sql('VACUUM (FREEZE, SKIP_LOCKED)');\n  return [{ holders:",
  }),
  runbook('epoch-in-the-age', {
    bug: 'An age is the 64-bit counter less a 32-bit id, which is wrong once the counter has wrapped around.',
    killedBy: 'E1',
    find: 'max(age(datfrozenxid))',
    replace:
      'max(txid_snapshot_xmax(txid_current_snapshot()) - datfrozenxid::text::bigint)::float8',
  }),
  runbook('old-by-the-setting', {
    bug: 'A slot counts as old beyond autovacuum_freeze_max_age, which somebody has raised.',
    killedBy: 'F2',
    find: 'age(catalog_xmin)) > ${HALF_OF_WRAPAROUND}',
    replace: "age(catalog_xmin)) > current_setting('autovacuum_freeze_max_age')::int",
  }),
  runbook('autovacuum-stays-off', {
    bug: 'Autovacuum is turned off so that it does not compete with the manual vacuum, and stays off.',
    killedBy: 'F1',
    find: "  await n1.sql('VACUUM (FREEZE)');",
    replace: "  await n1.configure({ autovacuum: 'off' });\n  await n1.sql('VACUUM (FREEZE)');",
  }),
]);
