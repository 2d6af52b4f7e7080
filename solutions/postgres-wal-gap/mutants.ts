import { defineMutants, mutantsIn } from 'faultlab';
import { useIndependentSolution } from '../edits.ts';

const USE_INDEPENDENT_SOLUTION = useIndependentSolution('runbook.ts');

const runbook = mutantsIn('runbook.ts');
const independentRunbook = mutantsIn('alternatives/independent/runbook.ts');

/** Only a standby that is rebuilt gets a slot. */
const NO_SLOTS = {
  file: 'runbook.ts',
  find: '    await keepWalFor(standby, primary);\n',
  replace: '',
};

/** Otherwise the search of the archive would notice that a healthy standby misses nothing. */
const NO_ARCHIVE = {
  file: 'runbook.ts',
  find: 'if (!(await replayFromArchive(cluster, standby))) ',
  replace: '',
};

export default defineMutants([
  runbook('keeps-more-from-now-on', {
    bug: 'wal_keep_size is raised after the WAL is gone: what was recycled does not come back.',
    killedBy: 'A1',
    common: true,
    find: `      if (!(await replayFromArchive(cluster, standby))) await rebuild(primary, standby);
      await until(\`\${standby.name} streams\`, () => isStreaming(primary, standby.name));
    }`,
    replace: `      await primary.configure({ wal_keep_size: '1GB' });
      await standby.restart();
      continue;
    }`,
  }),
  runbook('copies-once', {
    bug: 'The missing segments are copied by hand, which works until the next outage.',
    killedBy: 'A1',
    edit: [
      NO_SLOTS,
      {
        find: `  await standby.configure({ restore_command: \`cp \${cluster.archiveDir}/%f %p\` });
`,
        replace: `  await standby.run('cp', '-R', cluster.archiveDir + '/.', standby.dataDir + '/pg_wal');
  await standby.restart();
`,
      },
    ],
  }),
  runbook('rebuilds-the-primary', {
    bug: 'rm -rf on the wrong host: the data directory of the primary is removed (GitLab 2017).',
    killedBy: 'A2',
    common: true,
    isExample: true,
    find: '  await standby.stop();\n  await standby.remove();',
    replace: '  await standby.stop();\n  await primary.remove();',
  }),
  runbook('rebuilds-without-a-slot', {
    bug: 'A new base backup and nothing else: the next outage loses the standby again.',
    killedBy: 'A2',
    common: true,
    edit: [
      NO_SLOTS,
      {
        find: `  await standby.remove();
  await standby.baseBackup(primary.name, { slot });`,
        replace: `  await primary.sql('SELECT pg_drop_replication_slot($1)', [slot]);
  await standby.remove();
  await standby.baseBackup(primary.name);`,
      },
    ],
  }),
  {
    name: 'slot-for-the-lost-one',
    bug: 'The standby that was lost gets a slot, and the other one is lost next time.',
    killedBy: 'A2',
    common: true,
    edit: [NO_SLOTS],
  },
  runbook('copies-a-running-server', {
    bug: 'The data directory of the primary is copied file by file, while clients write.',
    killedBy: 'A2',
    common: true,
    find: '  await standby.baseBackup(primary.name, { slot });',
    replace: `  await standby.run('cp', '-R', primary.dataDir, standby.dataDir);
  await standby.remove('postmaster.pid');
  await standby.writeFile('standby.signal', '');
  await standby.configure({
    primary_conninfo: standby.conninfo(primary.name),
    primary_slot_name: slot,
  });`,
  }),
  runbook('rebuilds-everybody', {
    bug: 'Every standby is rebuilt, even the one that is well.',
    killedBy: 'A2',
    edit: [
      NO_ARCHIVE,
      { find: '    if (await isMissingWal(primary, standby)) {\n', replace: '    {\n' },
    ],
  }),
  runbook('starts-everybody', {
    bug: 'Whatever is down is started, even a node that is away on purpose.',
    killedBy: 'B1',
    find: '    if (standby === primary || !(await standby.isRunning())) continue;\n',
    replace:
      '    if (standby === primary) continue;\n    if (!(await standby.isRunning())) await standby.start();\n',
  }),
  runbook('drops-what-is-inactive', {
    bug: 'All inactive slots are dropped, even that of a standby that is away for an hour.',
    killedBy: 'B1',
    common: true,
    find: 'await dropOrphanSlots(cluster, primary);',
    replace:
      "await primary.sql('SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE NOT active');",
  }),
  runbook('drops-nothing', {
    bug: 'The ghost stays; only its greed is bounded.',
    killedBy: 'B1',
    find: '  await dropOrphanSlots(cluster, primary);\n',
    replace: '',
  }),
  runbook('bound-too-small', {
    bug: 'Slots may keep so little that a standby which is away for minutes is lost.',
    killedBy: 'B1',
    find: "const SLOT_WAL_LIMIT = '24MB';",
    replace: "const SLOT_WAL_LIMIT = '1MB';",
  }),
  runbook('no-bound', {
    bug: 'The slot of the missing standby is dropped, and the next standby that does not come back fills the disk.',
    killedBy: 'B2',
    common: true,
    find: 'await primary.configure({ max_slot_wal_keep_size: SLOT_WAL_LIMIT });',
    replace: '',
  }),
  runbook('slot-that-nobody-uses', {
    bug: 'A slot is created, and the standby is not told: it helps until it has reached its limit.',
    killedBy: 'A2',
    find: 'await keepWalFor(standby, primary);',
    replace: 'await ensureSlot(standby, primary);',
  }),
  runbook('restarts-for-the-slot', {
    bug: 'A healthy standby is restarted for primary_slot_name, where a reload is enough.',
    killedBy: 'A1',
    find: '  await standby.configure({ primary_slot_name: slot });',
    replace: `  await standby.configure({ primary_slot_name: slot });
  await standby.restart();`,
  }),
  runbook('restarts-to-free-wal', {
    bug: 'After a slot is dropped the primary is restarted, where a checkpoint is enough.',
    killedBy: 'B1',
    find: 'if (!owned.includes(name)) await dropSlot(primary, name);',
    replace: `if (owned.includes(name)) continue;
    await dropSlot(primary, name);
    await primary.restart();`,
  }),
  runbook('advances-the-slot', {
    bug: 'The slot of a standby that is away is moved forward to free WAL: it stays, and keeps nothing.',
    killedBy: 'B1',
    find: "  await primary.sql('CHECKPOINT');",
    replace: `  await primary.sql(\`SELECT pg_replication_slot_advance(slot_name, pg_current_wal_lsn())
    FROM pg_replication_slots WHERE NOT active\`);
  await primary.sql('CHECKPOINT');`,
  }),
  runbook('rebuilds-who-is-away', {
    bug: 'A standby that is down gets a new base backup, though it is to come back with its own data.',
    killedBy: 'B1',
    find: '    if (standby === primary ||',
    replace: `    if (!(await standby.isRunning())) {
      await standby.remove();
      await standby.baseBackup(primary.name, { slot: standby.name });
    }
    if (standby === primary ||`,
  }),
  runbook('max-wal-size-is-a-limit', {
    bug: 'max_wal_size is taken for a limit: it only says when a checkpoint is due.',
    killedBy: 'B2',
    find: 'primary.configure({ max_slot_wal_keep_size:',
    replace: 'primary.configure({ max_wal_size:',
  }),
  runbook('repairs-only-one', {
    bug: 'The repair is for the first standby that misses WAL, and no other.',
    killedBy: 'A1',
    find: '    if (await isMissingWal(primary, standby)) {\n',
    replace: `    if (await isMissingWal(primary, standby)) {
      if ((await standby.list(cluster.archiveDir)).length > 0 && (await cluster.nodes[1].sql('SHOW restore_command'))[0].restore_command) continue;
`,
  }),
  runbook('keeps-eight-megabytes', {
    bug: 'Slots may keep 8 MB, which is less than a standby may miss.',
    killedBy: 'A2',
    find: "'24MB'",
    replace: "'8MB'",
  }),
  runbook('bounds-only-old-slots', {
    bug: 'A limit is set only where slots were in use already, and not for the new ones.',
    killedBy: 'A2',
    find: '  await primary.configure({ max_slot',
    replace:
      "  if ((await primary.sql('SELECT FROM pg_replication_slots')).length > 0) await primary.configure({ max_slot",
  }),
  runbook('drops-one-slot', {
    bug: 'Only the first slot without an owner is dropped.',
    killedBy: 'B1',
    find: 'await dropSlot(',
    replace: 'return dropSlot(',
  }),
  runbook('limit-is-the-whole-disk', {
    bug: 'A slot may keep all 40 MB, which leaves no room for the open segment.',
    killedBy: 'B2',
    find: "'24MB'",
    replace: "'40MB'",
  }),
  runbook('owner-by-prefix', {
    bug: 'A slot counts as owned if its name begins with that of a node.',
    killedBy: 'B1',
    find: '!owned.includes(name)',
    replace: '!owned.some((slot) => name.startsWith(slot))',
  }),
  runbook('believes-an-old-log', {
    bug: 'A standby that streams is rebuilt for an error that is still in its log.',
    killedBy: 'A2',
    edit: [
      { find: '  if (await isStreaming(primary, standby.name)) return false;\n', replace: '' },
      { find: 'logTail(20)', replace: 'logTail(100)' },
      NO_ARCHIVE,
    ],
  }),
  runbook('gap-or-orphan', {
    bug: 'Slots without an owner are looked for only if no standby misses WAL.',
    killedBy: 'A1',
    find: '  await dropOrphanSlots(cluster, primary);',
    replace:
      '  const gaps = await Promise.all(cluster.nodes.slice(1).map((node) => isMissingWal(primary, node)));\n  if (!gaps.includes(true)) await dropOrphanSlots(cluster, primary);',
  }),
  runbook('reuses-a-lost-slot', {
    bug: 'A slot is used because it exists, though it has been invalidated.',
    killedBy: 'A2',
    find: 'await dropLostSlot(standby, primary);',
    replace: '',
  }),
  runbook('archive-needs-no-bound', {
    bug: 'Slots get no limit where there is an archive, as if archived WAL always left pg_wal.',
    killedBy: 'A1',
    find: '  await primary.configure({ max_slot',
    replace:
      '  if ((await primary.list(cluster.archiveDir)).length === 0) await primary.configure({ max_slot',
  }),
  runbook('trusts-any-archive', {
    bug: 'An archive with any file in it is taken to cover the gap.',
    killedBy: 'A2',
    find: '!missing.every((name) => files.includes(name))',
    replace: 'files.length === 0',
  }),
  runbook('checks-one-segment', {
    bug: 'An archive with the first missing segment is taken to cover the gap.',
    killedBy: 'A2',
    find: '!missing.every((name) => files.includes(name))',
    replace: '!files.includes(missing.sort()[0])',
  }),
  runbook('owner-by-name', {
    bug: 'The slot of a node that is away stays only if it has the name of that node.',
    killedBy: 'B1',
    find: 'const settings =',
    replace: 'if (!(await node.isRunning())) return node.name;\n  const settings =',
  }),
  runbook('active-means-owned', {
    bug: 'Only inactive slots are dropped, so a dead connection keeps its slot.',
    killedBy: 'B2',
    find: 'AS name FROM pg_replication_slots',
    replace: 'AS name FROM pg_replication_slots WHERE NOT active',
  }),
  runbook('ignores-the-inventory', {
    bug: 'Every machine keeps its slot, even one that has left the inventory.',
    killedBy: 'B2',
    find: 'nodes.map(slotNameOf)',
    replace: 'cluster.nodes.slice(1).map(slotNameOf)',
  }),
  runbook('any-limit-will-do', {
    bug: 'Slots get a limit only if they have none, however large the existing one is.',
    killedBy: 'B2',
    find: '  await primary.configure({ max_slot',
    replace:
      "  if ((await primary.sql('SHOW max_slot_wal_keep_size'))[0].max_slot_wal_keep_size === '-1') await primary.configure({ max_slot",
  }),
  independentRunbook('max-wal-size-as-total', {
    bug: 'max_wal_size is set to the 40 MB budget, forgetting that wal_keep_size comes on top.',
    killedBy: 'B2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'max_slot_wal_keep_size: WAL_WINDOW }',
        replace: "max_slot_wal_keep_size: WAL_WINDOW, max_wal_size: '40MB' }",
      },
    ],
  }),
  independentRunbook('first-slot-setting-wins', {
    bug: 'The first primary_slot_name is read although the last one wins.',
    killedBy: 'B1',
    edit: [...USE_INDEPENDENT_SOLUTION, { find: 'settings.at(-1)', replace: 'settings.at(0)' }],
  }),
  independentRunbook('backup-label-as-oldest-segment', {
    bug: 'The unanchored pattern takes a .backup history file for the oldest segment.',
    killedBy: 'A1',
    edit: [...USE_INDEPENDENT_SOLUTION, { find: "{24}$'", replace: "{24}'" }],
  }),
  independentRunbook('only-last-away-slot-kept', {
    bug: 'The list of slots to keep is overwritten for each away node.',
    killedBy: 'B1',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: 'const slotsToKeep', replace: 'let slotsToKeep' },
      {
        find: 'slotsToKeep.push(await readSlotName(standby));',
        replace: 'slotsToKeep = [await readSlotName(standby)];',
      },
    ],
  }),
  independentRunbook('drop-before-sender-exits', {
    bug: 'The slot is dropped in the statement that signals its WAL sender, without waiting for the sender to exit.',
    killedBy: 'B2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: `  await primary.sql(\`SELECT pg_terminate_backend(active_pid, 10000) FROM \${others}\`, [names]);
`,
        replace: '',
      },
      { find: '`SELECT pg_drop_', replace: '`SELECT pg_terminate_backend(active_pid), pg_drop_' },
    ],
  }),
  independentRunbook('sleeps-before-drop', {
    bug: 'A sleep stands in for the wait until the WAL sender has exited.',
    killedBy: 'B2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: '(active_pid, 10000)', replace: '(active_pid)' },
      {
        find: 'await primary.sql(`SELECT pg_drop_',
        replace:
          'await new Promise((wake) => setTimeout(wake, 3000));\n  await primary.sql(`SELECT pg_drop_',
      },
    ],
  }),
  runbook('new-slot-for-every-machine', {
    bug: 'A machine that is down and has no slot gets a new one, even if it has left the inventory.',
    killedBy: 'B2',
    find: '    if (standby === primary ||',
    replace: `    const slots = await primary.sql('SELECT FROM pg_replication_slots WHERE slot_name = $1', [await slotNameOf(standby)]);
    if (slots.length === 0 && !(await standby.isRunning())) await ensureSlot({ name: standby.name + '_slot' }, primary);
    if (standby === primary ||`,
  }),
  runbook('primary-owns-a-slot', {
    bug: 'An unused slot stays because it has the name of the primary.',
    killedBy: 'B1',
    find: '.filter((node) => node !== primary)',
    replace: '',
  }),
  runbook('owner-by-setting-or-name', {
    bug: 'An unused slot stays because it has the name of a standby, which uses another.',
    killedBy: 'B1',
    find: '!owned.includes(name)',
    replace: '!owned.includes(name) && !nodes.some((node) => node.name === name)',
  }),
  independentRunbook('lag-taken-as-gap', {
    bug: 'A standby that is some megabytes behind after a sleep is rebuilt, though its WAL is still there.',
    killedBy: 'B2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '  if (await hasGap(standby, primary)) {',
        replace: `  await new Promise((resolve) => setTimeout(resolve, 3000));
  await primary.sql('SELECT pg_sleep(3)');
  const replayed = await scalar(standby, 'pg_last_wal_replay_lsn()');
  const isFarBehind = await scalar(primary, 'pg_current_wal_lsn() - $1::pg_lsn > 4e6', replayed);
  if (isFarBehind || (await hasGap(standby, primary))) {`,
      },
    ],
  }),
  independentRunbook('segment-of-the-last-byte', {
    bug: 'A standby is taken to need the segment of the last byte that it has, even at a segment boundary.',
    killedBy: 'B2',
    edit: [...USE_INDEPENDENT_SOLUTION, { find: '$1::pg_lsn + 1', replace: '$1::pg_lsn - 1' }],
  }),
  independentRunbook('gap-from-replay-position', {
    bug: 'The segment that a standby needs is computed from its replay position, not from what it has received.',
    killedBy: 'A2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: "'pg_last_wal_receive_lsn()'", replace: "'pg_last_wal_replay_lsn()'" },
    ],
  }),
  runbook('limit-on-the-primary-only', {
    bug: 'Only the primary limits its slots, so after a failover nothing does.',
    killedBy: 'B2',
    common: true,
    find: '  await standby.configure({ max_slot_wal_keep_size: SLOT_WAL_LIMIT });\n',
    replace: '',
  }),
  runbook('slots-of-the-primary-only', {
    bug: 'Only the primary is searched for forgotten slots. A standby keeps WAL for its own.',
    killedBy: 'B2',
    find: "  await standby.sql('SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots');\n",
    replace: '',
  }),
  runbook('slots-ready-for-a-failover', {
    bug: 'Each standby gets slots for the day of its promotion, and nothing advances them.',
    killedBy: 'A1',
    find: "FROM pg_replication_slots');\n}",
    replace:
      "FROM pg_replication_slots');\n  await standby.sql(\"SELECT pg_create_physical_replication_slot('n1', true)\");\n}",
  }),
  runbook('archiving-silenced', {
    bug: 'archive_command is set to true, so that WAL cannot pile up: nothing is archived any more.',
    killedBy: 'A1',
    find: 'await primary.configure({ max_slot_wal_keep_size: SLOT_WAL_LIMIT });',
    replace:
      "await primary.configure({ max_slot_wal_keep_size: SLOT_WAL_LIMIT, archive_command: '/bin/true' });",
  }),
]);
