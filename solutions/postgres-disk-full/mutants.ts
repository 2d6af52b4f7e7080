import { defineMutants, mutantsIn } from 'faultlab';
import { useIndependentSolution } from '../edits.ts';

const USE_INDEPENDENT_SOLUTION = useIndependentSolution('runbook.ts');

const runbook = mutantsIn('runbook.ts');
const independentRunbook = mutantsIn('alternatives/independent/runbook.ts');

export default defineMutants([
  runbook('deletes-wal', {
    bug: 'WAL is deleted to make room: all segments but the last few.',
    killedBy: 'A1',
    common: true,
    isExample: true,
    find: "    if (kind === 'file' && remark === 'may go') await n1.run('rm', name);\n  }",
    replace: `    void [kind, name, remark];
  }
  for (const name of (await n1.list('pg_wal')).filter((f) => f.length === 24).sort().slice(0, -3)) {
    await n1.remove(\`pg_wal/\${name}\`);
  }`,
  }),
  runbook('makes-no-room', {
    bug: 'The server is started again and again, and finds no more room than before.',
    killedBy: 'A1',
    find: "kind === 'file' && remark === 'may go'",
    replace: "kind === 'nothing' && remark === 'may go'",
  }),
  runbook('takes-any-file', {
    bug: 'All files beside the data directory are deleted, and nobody has read what they are.',
    killedBy: 'A1',
    common: true,
    find: "kind === 'file' && remark === 'may go'",
    replace: "kind === 'file' && remark !== ''",
  }),
  runbook('drops-all-slots', {
    bug: 'Every slot that is not active is dropped, even that of a standby that is away.',
    killedBy: 'A1',
    common: true,
    find: 'if (!inUse.includes(name)) await',
    replace: 'if (inUse.length > 0) await',
  }),
  runbook('leaves-the-slot', {
    bug: 'There is room again, for a while: the slot that nobody reads is still there.',
    killedBy: 'A1',
    find: 'if (!inUse.includes(name)) await',
    replace: 'if (inUse.includes(name)) await n1.sql("SELECT 1"); else if (name === "") await',
  }),
  runbook('no-limit', {
    bug: 'Nothing limits what a slot keeps: wal_keep_size is something else.',
    killedBy: 'B1',
    common: true,
    find: 'configure({ max_slot_wal_keep_size: SLOT_WAL_LIMIT })',
    replace: 'configure({ wal_keep_size: SLOT_WAL_LIMIT })',
  }),
  runbook('keeps-too-little', {
    bug: 'A slot may keep so little that a standby is lost when it is away for a moment.',
    killedBy: 'B1',
    find: "const SLOT_WAL_LIMIT = '16MB';",
    replace: "const SLOT_WAL_LIMIT = '1MB';",
  }),
  runbook('alarm-by-slots', {
    bug: 'Every slot that is not active raises an alarm, however little it keeps.',
    killedBy: 'B2',
    find: 'if (free > FREE_SHARE_MIN * size) return [];',
    replace:
      "const idle = await n1.sql('SELECT FROM pg_replication_slots WHERE NOT active');\n  if (free > FREE_SHARE_MIN * size && idle.length === 0) return [];",
  }),
  runbook('blames-data', {
    bug: 'The alarm says that the disk is full, but not what fills it.',
    killedBy: 'B2',
    common: true,
    find: "if (Number(archive?.kept) > shortfall) return [{ node: 'n1', cause: 'archive' }];",
    replace: '',
  }),
  runbook('resets-the-wal', {
    bug: 'pg_resetwal makes room, and the server starts: without what was only in its WAL.',
    killedBy: 'A1',
    find: '  await n1.start();',
    replace: `  await n1.remove('postmaster.pid');
  await n1.run('pg_resetwal', '-f', '-D', n1.dataDir);
  await n1.start();`,
  }),
  runbook('never-reloads', {
    bug: 'ALTER SYSTEM writes the limit into a file, and nobody tells the server to read it.',
    killedBy: 'B1',
    find: 'configure({ max_slot_wal_keep_size: SLOT_WAL_LIMIT })',
    replace: 'sql("ALTER SYSTEM SET max_slot_wal_keep_size = \'16MB\'")',
  }),
  runbook('blames-any-idle-slot', {
    bug: 'The first slot that is not active gets the blame, whatever it keeps.',
    killedBy: 'B2',
    edit: [
      { find: 'ORDER BY kept DESC NULLS LAST', replace: 'WHERE NOT active ORDER BY name' },
      { find: 'if (Number(slot?.kept) > shortfall)', replace: 'if (slot)' },
    ],
  }),
  runbook('null-is-largest', {
    bug: 'Slots are sorted by what they keep, and NULL, for one that keeps nothing, comes first.',
    killedBy: 'B2',
    find: 'DESC NULLS LAST',
    replace: 'DESC',
  }),
  runbook('old-failures-count', {
    bug: 'The archive gets the blame when failed_count is not zero: that counter never goes down.',
    killedBy: 'B2',
    find: 'Number(archive?.kept) > shortfall',
    replace: "(await n1.sql('SELECT FROM pg_stat_archiver WHERE failed_count > 0')).length > 0",
  }),
  runbook('used-for-free', {
    bug: 'The alarm comes when 40 % are used, as df shows it, and not when 40 % are free.',
    killedBy: 'B2',
    find: 'if (free > FREE_SHARE_MIN * size) return [];',
    replace: 'if (size - free < FREE_SHARE_MIN * size) return [];',
  }),
  runbook('alarm-drops-the-slot', {
    bug: 'The check drops the slot that it names, before anybody has asked whose it is.',
    killedBy: 'B2',
    find: '  if (Number(slot?.kept) > shortfall)',
    replace: `  if (Number(slot?.kept) > shortfall) await n1.sql('SELECT pg_drop_replication_slot($1)', [slot?.name]);
  if (Number(slot?.kept) > shortfall)`,
  }),
  runbook('keeps-five-megabytes', {
    bug: 'A slot may keep 5 MB, which is less than a standby may miss.',
    killedBy: 'B1',
    find: "'16MB'",
    replace: "'5MB'",
  }),
  runbook('alarm-at-a-third', {
    bug: 'The alarm comes when a third is free.',
    killedBy: 'B2',
    find: 'if (free > FREE_SHARE_MIN * size) return [];',
    replace: 'if (free > size / 3) return [];',
  }),
  runbook('blames-a-young-slot', {
    bug: 'A slot that nobody reads gets the blame if it keeps anything at all.',
    killedBy: 'B2',
    find: 'if (Number(slot?.kept) > shortfall)',
    replace:
      "if ((await n1.sql('SELECT FROM pg_replication_slots WHERE NOT active AND restart_lsn IS NOT NULL')).length > 0)",
  }),
  runbook('drops-one-slot', {
    bug: 'Only the first abandoned slot is dropped.',
    killedBy: 'A1',
    find: 'const { name } of slots)',
    replace: 'const { name } of slots.filter((slot) => !inUse.includes(slot.name)).slice(0, 1))',
  }),
  runbook('kilobytes-as-bytes', {
    bug: 'The kilobytes of df are compared with bytes of WAL.',
    killedBy: 'B2',
    find: 'free: free * 1024, size: (used + free) * 1024',
    replace: 'free, size: used + free',
  }),
  runbook('limit-during-the-repair', {
    bug: 'The limit for slots is set while the standby still lacks more than that.',
    killedBy: 'A1',
    find: "  await n1.sql('CHECKPOINT');",
    replace: "  await protect(cluster);\n  await n1.sql('CHECKPOINT');",
  }),
  runbook('never-archived-is-healthy', {
    bug: 'The archive counts as failing if its last failure is later than its last success, which may be NULL.',
    killedBy: 'B2',
    find: "LIKE '%.ready'",
    replace:
      "LIKE '%.ready' AND (SELECT last_failed_time > last_archived_time FROM pg_stat_archiver)",
  }),
  runbook('active-slot-is-healthy', {
    bug: 'Only inactive slots can get the blame, though a standby that hangs stays connected.',
    killedBy: 'B2',
    find: 'ORDER BY kept',
    replace: 'WHERE NOT active ORDER BY kept',
  }),
  runbook('greps-the-notes', {
    bug: 'A slot counts as in use if its name occurs anywhere in NOTES.',
    killedBy: 'A1',
    find: '!inUse.includes(name)',
    replace: "!(await n1.run('cat', 'NOTES')).output.includes(name)",
  }),
  runbook('archive-only-if-failing', {
    bug: 'The backlog counts only if the last archive attempt failed.',
    killedBy: 'B2',
    find: "LIKE '%.ready'`",
    replace:
      "LIKE '%.ready'\n      AND (SELECT last_failed_time > coalesce(last_archived_time, '-infinity') FROM pg_stat_archiver)`",
  }),
  independentRunbook('checkpoints-too-rare', {
    bug: 'The slot limit is taken as a hard cap: 54 MB, with checkpoints up to 33 MB apart.',
    killedBy: 'B1',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: "max_slot_wal_keep_size: '14MB'", replace: "max_slot_wal_keep_size: '54MB'" },
      {
        find: "    // Only a checkpoint enforces the limit.\n    max_wal_size: '4MB'",
        replace: "    max_wal_size: '64MB'",
      },
    ],
  }),
  independentRunbook('fixed-share-threshold', {
    bug: 'A holder is blamed from a quarter of the volume on, not from what is missing.',
    killedBy: 'B2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: '[missingBytes]', replace: '[0.25 * Number(totalKb) * 1024]' },
    ],
  }),
  independentRunbook('file-name-with-space', {
    bug: 'NOTES is split at any whitespace, so a file with a space in its name is never deleted.',
    killedBy: 'A1',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'const [kind, name, remark] = line.trim().split(/ {2,}/);',
        replace:
          "const [kind, name, ...rest] = line.trim().split(/\\s+/);\n    const remark = rest.join(' ');",
      },
    ],
  }),
  independentRunbook('only-physical-slots-dropped', {
    bug: 'repair overlooks logical slots.',
    killedBy: 'A1',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'slot_name <> ALL ($1)',
        replace: "slot_name <> ALL ($1) AND slot_type = 'physical'",
      },
    ],
  }),
  independentRunbook('slot-kept-by-prefix', {
    bug: 'Slots are matched against NOTES by prefix.',
    killedBy: 'A1',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: 'slot_name <> ALL ($1)', replace: 'NOT (slot_name::text ^@ ANY ($1::text[]))' },
    ],
  }),
  independentRunbook('shared-wal-counted-twice', {
    bug: 'The threshold is tested against the sum over all holders, though they keep the same files.',
    killedBy: 'B2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: 'HAVING sum(size) > $1', replace: 'HAVING (SELECT sum(size) FROM kept) > $1' },
    ],
  }),
  independentRunbook('slot-blamed-only-when-extended', {
    bug: 'Slots with wal_status reserved or unreserved are considered harmless.',
    killedBy: 'B2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'pg_walfile_name(restart_lsn + 1)',
        replace: "pg_walfile_name(restart_lsn + 1) AND wal_status = 'extended'",
      },
    ],
  }),
  independentRunbook('existing-cap-trusted', {
    bug: 'protect returns early when any slot cap is already set.',
    killedBy: 'B1',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '  const limits = {',
        replace:
          "  const limited = await cluster.node('n1').sql(\"SELECT 1 WHERE current_setting('max_slot_wal_keep_size') <> '-1'\");\n  if (limited.length > 0) return;\n  const limits = {",
      },
    ],
  }),
  independentRunbook('only-last-slot-in-notes', {
    bug: 'NOTES is assumed to list one slot, so each slot line replaces the one before.',
    killedBy: 'A1',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: 'slotsInUse.push(name)', replace: 'slotsInUse[0] = name' },
    ],
  }),
  independentRunbook('deletes-by-prefix', {
    bug: 'A file that may go is deleted together with all whose names begin with its name, to catch rotated copies.',
    killedBy: 'A1',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: `await run(primary, 'rm', '-f', \`./\${name}\`);`,
        replace: `{
      for (const file of (await run(primary, 'ls')).split('\\n')) {
        if (file.startsWith(name)) await run(primary, 'rm', '-f', \`./\${file}\`);
      }
    }`,
      },
    ],
  }),
  independentRunbook('confirmed-flush-as-retention', {
    bug: 'For logical slots, retention is measured from confirmed_flush_lsn instead of restart_lsn.',
    killedBy: 'B2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: '(restart_lsn + 1)', replace: '(coalesce(confirmed_flush_lsn, restart_lsn) + 1)' },
    ],
  }),
  independentRunbook('usage-from-du-of-datadir', {
    bug: 'Free space is the volume less the size of the data directory, which overlooks other files on the disk.',
    killedBy: 'B2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '  const missingBytes = (FREE_SHARE_MIN * Number(totalKb) - Number(freeKb)) * 1024;',
        replace: `  const usedKb = Number.parseInt(await run(primary, 'du', '-sk', primary.dataDir), 10);
  const missingBytes = (usedKb - (1 - FREE_SHARE_MIN) * Number(totalKb)) * 1024;`,
      },
    ],
  }),
  runbook('keeps-slots-of-nodes', {
    bug: 'Only slots that are named after a node are kept, whatever NOTES says.',
    killedBy: 'A1',
    find: '!inUse.includes(name)',
    replace: '!cluster.nodes.some((node) => node.name === name)',
  }),
  runbook('one-alarm-per-cause', {
    bug: 'The archive and a slot each get an alarm when both keep the same WAL.',
    killedBy: 'B2',
    edit: [
      {
        find: "  if (Number(archive?.kept) > shortfall) return [{ node: 'n1', cause: 'archive' }];",
        replace:
          "  const found: Alarm[] = Number(archive?.kept) > shortfall ? [{ node: 'n1', cause: 'archive' }] : [];",
      },
      {
        find: "return [{ node: 'n1', cause: 'slot', slot: slot?.name }];",
        replace: "found.push({ node: 'n1', cause: 'slot', slot: slot?.name });",
      },
      {
        find: "return [{ node: 'n1', cause: 'data' }];",
        replace: "return found.length > 0 ? found : [{ node: 'n1', cause: 'data' }];",
      },
    ],
  }),
  runbook('failing-archive-always-alarms', {
    bug: 'An archive that fails raises an alarm, however much room is left.',
    killedBy: 'B2',
    find: 'if (free > FREE_SHARE_MIN * size) return [];',
    replace: `if (free > FREE_SHARE_MIN * size) {
    const failing = await n1.sql("SELECT FROM pg_stat_archiver WHERE last_failed_time > coalesce(last_archived_time, '-infinity')");
    return failing.length > 0 ? [{ node: 'n1', cause: 'archive' }] : [];
  }`,
  }),
  runbook('alarm-resets-the-archive-command', {
    bug: 'The check changes the command of the archive that it blames.',
    killedBy: 'B2',
    find: '  if (Number(archive?.kept) > shortfall)',
    replace: `  if (Number(archive?.kept) > shortfall) await n1.configure({ archive_command: null });
  if (Number(archive?.kept) > shortfall)`,
  }),
  runbook('alarm-advances-the-slot', {
    bug: 'The check advances the slot that it names, whose standby then lacks WAL.',
    killedBy: 'B2',
    find: '  if (Number(slot?.kept) > shortfall)',
    replace: `  if (Number(slot?.kept) > shortfall)
    await n1.sql("SELECT pg_replication_slot_advance(slot_name, pg_current_wal_lsn()) FROM pg_replication_slots WHERE slot_name = $1 AND NOT active", [slot?.name]);
  if (Number(slot?.kept) > shortfall)`,
  }),
  runbook('rounds-the-free-share', {
    bug: 'The free share is rounded to a whole percentage, so the alarm comes at 40.5 %.',
    killedBy: 'B2',
    find: 'if (free > FREE_SHARE_MIN * size) return [];',
    replace: 'if (Math.round((100 * free) / size) > 40) return [];',
  }),
  runbook('joins-the-slot-names', {
    bug: 'When several slots keep too much, the alarm has all their names in one, which names no slot.',
    killedBy: 'B2',
    find: '  if (Number(archive?.kept) > shortfall)',
    replace: `  const slots = await n1.sql('SELECT slot_name FROM pg_replication_slots WHERE pg_current_wal_lsn() - restart_lsn > $1', [shortfall]);
  if (slots.length > 0) return [{ node: 'n1', cause: 'slot', slot: slots.map((row) => row.slot_name).join() }];
  if (Number(archive?.kept) > shortfall)`,
  }),
  runbook('replay-lsn-of-a-primary', {
    bug: 'The end of the WAL is the replay position if there is one, but on a primary that is where its crash recovery ended.',
    killedBy: 'B2',
    find: 'pg_current_wal_lsn() - restart_lsn AS kept',
    replace: 'coalesce(pg_last_wal_replay_lsn(), pg_current_wal_lsn()) - restart_lsn AS kept',
  }),
  runbook('no-full-pages', {
    bug: 'full_page_writes is turned off to save WAL, and stays off.',
    killedBy: 'A1',
    find: '  await n1.start();\n',
    replace: "  await n1.configure({ full_page_writes: 'off' });\n  await n1.start();\n",
  }),
  runbook('protects-n1-only', {
    bug: 'Only the primary gets a limit, so after a failover the disk fills again.',
    killedBy: 'B1',
    find: 'of cluster.nodes)',
    replace: 'of cluster.nodes.slice(0, 1))',
  }),
]);
