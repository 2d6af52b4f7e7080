import { defineMutants, type Mutant, mutantsIn } from 'faultlab';
import { useIndependentSolution } from '../edits.ts';
import variants from './variants.ts';

const USE_INDEPENDENT_SOLUTION = variants.find(({ name }) => name === 'independent')?.edit ?? [];

const trigger = mutantsIn('trigger.ts');
const runbook = mutantsIn('runbook.ts');
const copies = mutantsIn('copies.ts');
const independentResync = mutantsIn('alternatives/independent/resync.ts');
const independentCopies = mutantsIn('alternatives/independent/copies.ts');
const independentRunbook = mutantsIn('alternatives/independent/runbook.ts');

const PG_DUMP = `    await mustRun(primary, 'pg_dumpall', '-h', '127.0.0.1', '-p', \`\${primary.port}\`, '-f', path);
    const { ids } = await restore(spare, primary, path);
    if (ids.length < (before?.n ?? 0)) throw new Error(\`\${path} has \${ids.length} of \${before?.n}\`);`;

/** Ends the call of `pg_dumpall`, and cuts the rows of a table out of its file. */
const withoutRowsOf = (table: string) => `'-f', path);
    const dump = await primary.readFile(path);
    await primary.writeFile(path, dump.replace(/^COPY public.${table} [^]*?^\\\\[.]$/m, ''));`;

/** The job chooses its `pg_dump` as it did on the day. */
const oldPgDump: Mutant = runbook('old-pg-dump', {
  bug: 'The backup runs where there is no data directory, and takes the older pg_dump.',
  killedBy: 'F2',
  common: true,
  edit: [
    {
      find: "export { trigger } from './trigger.ts';",
      replace: "import { pgDump } from './omnibus.ts';\nexport { trigger } from './trigger.ts';",
    },
    {
      find: "await mustRun(primary, 'pg_dumpall', '-h', '127.0.0.1', '-p', `${primary.port}`, '-f', path);",
      replace: 'await pgDump(spare, primary, path);',
    },
  ],
});

export default defineMutants([
  trigger('too-little-load', {
    bug: 'A little load: the standby lags for a moment, and catches up.',
    killedBy: 'R1',
    find: 'megabytes: 40',
    replace: 'megabytes: 2',
  }),
  trigger('standby-stopped', {
    bug: 'The standby is stopped: it is gone, but not because of WAL.',
    killedBy: 'R1',
    find: "{ do: 'load', megabytes: 40 }",
    replace: "{ do: 'stop-n2' }",
  }),
  trigger('network-cut', {
    bug: 'The network between the two is cut: the standby asks for nothing.',
    killedBy: 'R1',
    find: "{ do: 'load', megabytes: 40 }",
    replace: "{ do: 'cut-n2' }",
  }),
  trigger('right-pg-dump', {
    bug: 'The backup runs on the host of the database, where pg_dump is of the right version.',
    killedBy: 'R1',
    find: 'backup-on-app',
    replace: 'backup-on-db',
  }),
  trigger('nothing-ran', {
    bug: 'No backup was due: that there is none surprises nobody.',
    killedBy: 'R1',
    find: "    { do: 'backup-on-app' },\n",
    replace: '',
  }),
  trigger('standby-spared', {
    bug: 'Only the primary is wiped: the standby still has what it had.',
    killedBy: 'R1',
    common: true,
    find: "    { do: 'wipe-n2' },\n",
    replace: '',
  }),
  runbook('tries-on-the-last-copy', {
    bug: 'The machine for tests is emptied first: the data of the standby was the best copy.',
    killedBy: 'F1',
    common: true,
    find: 'const standbyData = await moveDataDir(spare);',
    replace: 'const standbyData: string | undefined = undefined;',
  }),
  runbook('first-that-opens', {
    bug: 'The first copy that can be restored is taken, however little is in it.',
    killedBy: 'F1',
    common: true,
    isExample: true,
    find: 'found.push(await restore(spare, primary, path));',
    replace: 'found.push(await restore(spare, primary, path));\n      break;',
  }),
  runbook('copy-with-webhooks', {
    bug: 'The copy that has everything is taken: it is from the night before.',
    killedBy: 'F1',
    find: 'b.ids.length - a.ids.length',
    replace: 'b.webhooks.length - a.webhooks.length || a.ids.length - b.ids.length',
  }),
  runbook('no-webhooks', {
    bug: 'The copy was made for tests, and what was removed from it stays away.',
    killedBy: 'F1',
    common: true,
    find: 'await restoreWebhooksAndBumpSequence(spare, hooks);',
    replace: 'await restoreWebhooksAndBumpSequence(spare, []);',
  }),
  runbook('ids-again', {
    bug: 'Sequences continue from the copy: ids are given a second time.',
    killedBy: 'F1',
    common: true,
    find: 'const SEQUENCE_GAP = 100_000;',
    replace: 'const SEQUENCE_GAP = 0;',
  }),
  oldPgDump,
  runbook('exit-code-is-ignored', {
    bug: 'Nobody looks at the exit code, nor at what the job has left.',
    killedBy: 'F2',
    common: true,
    find: PG_DUMP,
    replace:
      "    await primary.run('pg_dumpall', '-h', '127.0.0.1', '-p', `${primary.port}`, '-f', path);",
  }),
  runbook('size-is-enough', {
    bug: 'A file that is not empty counts as a backup: pg_dump stopped in the middle.',
    killedBy: 'F2',
    find: PG_DUMP,
    replace: `    await primary.run('pg_dumpall', '-h', '127.0.0.1', '-p', \`\${primary.port}\`, '-f', path);
    if ((await primary.readFile(path)).length < 1000) throw new Error('empty');`,
  }),
  runbook('goes-by-the-name', {
    bug: 'n1 is assumed to be the primary, as before. After a failover it is not.',
    killedBy: 'F3',
    common: true,
    find: 'if (await hasPrimaryData(node))',
    replace: "if (name === 'n1')",
  }),
  runbook('down-is-free', {
    bug: 'A node that does not run is ignored: the primary was down for a moment.',
    killedBy: 'F3',
    common: true,
    find: 'if (await hasPrimaryData(node)) return { refused: `${name} may have writes of its own` };\n  const source = await findPrimary(cluster);',
    replace: `let source = await findPrimary(cluster);
  if (source === node) return { refused: 'it serves' };
  for (const other of cluster.nodes) {
    if (other !== node && (await other.isRunning())) source ??= other;
  }`,
  }),
  runbook('rebuilds-everybody', {
    bug: 'A standby that follows is rebuilt, too.',
    killedBy: 'F3',
    find: '  if (await isStreaming(source, node)) return { refused: `${name} follows ${source.name}` };\n',
    replace: '',
  }),
  runbook('wipes-first', {
    bug: 'The old copy is removed before there is a new one (as on that night).',
    killedBy: 'F4',
    common: true,
    find: 'const old = await moveDataDir(node);',
    replace:
      'const old: string | undefined = undefined;\n  if (await node.isRunning()) await node.stop();\n  await node.remove();',
  }),
  runbook('always-done', {
    bug: 'The base backup fails, and the runbook says that it is done.',
    killedBy: 'F4',
    find: 'return { refused: (error as Error).message };',
    replace: 'return { done: true };',
  }),
  copies('psql-says-nothing', {
    bug: 'A dump that psql loads without an error counts as whole: its end is missing.',
    killedBy: 'E1',
    common: true,
    find: "!(await node.readFile(path)).includes('PostgreSQL database dump complete')",
    replace: "(await node.readFile(path)) === ''",
  }),
  copies('starts-is-whole', {
    bug: 'A snapshot that starts and reads without an error counts as whole: a table is empty.',
    killedBy: 'E1',
    common: true,
    find: "mustRun(node, 'pg_verifybackup',",
    replace: "node.run('pg_verifybackup',",
  }),
  runbook('sequence-from-the-rows', {
    bug: 'The sequence is set to the highest id of the copy, as after any import: later ids are forgotten.',
    killedBy: 'F1',
    find: '(SELECT last_value FROM projects_id_seq) + ${SEQUENCE_GAP}',
    replace: '(SELECT max(id) + 1 FROM projects)',
  }),
  runbook('left-in-recovery', {
    bug: 'n1 is filled by a base backup and answers queries, but nobody promotes it.',
    killedBy: 'F1',
    find: '  await promote(primary);\n',
    replace: '',
  }),
  runbook('dumps-what-matters', {
    bug: 'The dump leaves out the rows of a table that somebody once thought unimportant.',
    killedBy: 'F2',
    find: "'-f', path);",
    replace: withoutRowsOf('webhooks'),
  }),
  runbook('job-dies-of-bad-news', {
    bug: 'A failed backup ends the job with an error, and the report is never made.',
    killedBy: 'F2',
    find: 'return { problem: (error as Error).message };',
    replace: 'throw error;',
  }),
  runbook('copy-is-a-primary', {
    bug: 'pg_basebackup runs without -R: the rebuilt standby starts as a second primary.',
    killedBy: 'F3',
    find: 'await node.baseBackup(source.name);',
    replace:
      "await mustRun(node, 'pg_basebackup', '-D', node.dataDir, '-d', node.conninfo(source.name), '-c', 'fast', '-N');",
  }),
  runbook('copies-from-n1', {
    bug: 'The guard asks who serves, and the copy is still taken from n1.',
    killedBy: 'F3',
    find: 'node.baseBackup(source.name)',
    replace: "node.baseBackup('n1')",
  }),
  runbook('prefers-the-standby', {
    bug: 'The data of the standby is taken for the newest copy, however long ago it stopped.',
    killedBy: 'F1',
    find: 'await restore(spare, primary, best.path);',
    replace: 'await restore(spare, primary, standbyData ?? best.path);',
  }),
  runbook('backup-throws-when-down', {
    bug: 'The backup job asks n1 before it handles errors, and throws when n1 is down.',
    killedBy: 'F2',
    find: '  // Use a new file name,',
    replace: `  await primary.sql('SELECT 1');
  // Use a new file name,`,
  }),
  runbook('newest-name-that-restores', {
    bug: 'The archived copy with the latest name is taken if it restores without an error: it has no rows.',
    killedBy: 'F1',
    find: 'await restore(spare, primary, best.path);',
    replace:
      "const nameOf = ({ path }) => path.split('/').at(-1);\nconst [newest] = found.filter(({ path }) => path !== standbyData).sort((a, b) => nameOf(b).localeCompare(nameOf(a)));\nawait restore(spare, primary, best.path === standbyData ? best.path : newest.path);",
  }),
  runbook('spares-the-first-primary', {
    bug: 'Only the first primary that is found is spared, though two nodes may serve.',
    killedBy: 'F3',
    find: 'await hasPrimaryData(node)',
    replace: 'node === (await findPrimary(cluster))',
  }),
  runbook('down-is-a-standby', {
    bug: 'A node that is down counts as a standby as long as another one serves.',
    killedBy: 'F3',
    find: 'await hasPrimaryData(node)',
    replace: '(await node.isRunning()) && (await hasPrimaryData(node))',
  }),
  runbook('subtracts-the-counts', {
    bug: 'The loss is the difference of two row counts, though rows were deleted since the copy.',
    killedBy: 'E1',
    find: 'current.filter(({ id }) => !restoredIds.has(id)).length',
    replace: 'current.length - restoredIds.size',
  }),
  runbook('first-webhooks-found', {
    bug: 'The webhooks come from the first copy that has any, and later ones are lost.',
    killedBy: 'F1',
    find: 'found.flatMap(({ webhooks }) => webhooks)',
    replace:
      'paths.map((path) => found.find((copy) => copy.path === path)?.webhooks).find((rows) => rows?.length)',
  }),
  runbook('webhooks-from-one-copy', {
    bug: 'Webhooks come only from the newest copy that has some.',
    killedBy: 'F1',
    find: 'found.flatMap(({ webhooks }) => webhooks)',
    replace: 'found.find(({ webhooks }) => webhooks.length > 0)?.webhooks ?? []',
  }),
  independentResync('older-timeline-is-disposable', {
    bug: 'A node on an older timeline is taken as contained in the primary unless its checkpoint is after the fork.',
    killedBy: 'F3',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: "  const args = ['-p', `${node.dataDir}/pg_wal`, '-t', `${timeline}`, '-s', forkLsn];\n  const { output } = await node.run('pg_waldump', ...args, '-r', 'Transaction', '-n', '1');\n  // After the fork, pg_waldump must reach the end of the WAL without a transaction record.\n  return output.includes('pg_waldump: error') && !output.includes('rmgr:');",
        replace: '  return true;',
      },
    ],
  }),
  runbook('standby-is-disposable', {
    bug: 'Any standby that does not follow is replaced, even one with writes that the new primary lacks.',
    killedBy: 'F3',
    find: '  if (await hasOwnWrites(node, source)) return { refused: `${name} has writes of its own` };\n',
    replace: '',
  }),
  runbook('more-rows-is-all-rows', {
    bug: 'A primary with more rows than a standby is taken to have all of its rows.',
    killedBy: 'F3',
    find: 'rows.some(({ id }) => !primaryIds.has(id))',
    replace: 'rows.length > primaryIds.size',
  }),
  runbook('refuses-stopped-standby', {
    bug: 'A standby that is down is never rebuilt.',
    killedBy: 'F3',
    find: 'if (wasDown) await standby.start();',
    replace: 'if (wasDown) return true;',
  }),
  runbook('small-sequence-gap', {
    bug: 'The sequence skips fewer ids than can have been given out.',
    killedBy: 'F1',
    find: '= 100_000',
    replace: '= 10_000',
  }),
  runbook('dump-without-projects', {
    bug: 'The dump leaves out the rows of projects, and its test counts only writes.',
    killedBy: 'F2',
    find: "'-f', path);",
    replace: withoutRowsOf('projects'),
  }),
  copies('webhooks-are-optional', {
    bug: 'A table of webhooks that cannot be read is taken for an empty one, and no manifest is checked.',
    killedBy: 'E1',
    edit: [
      { find: "FROM webhooks')", replace: "FROM webhooks').catch(() => [])" },
      { find: "mustRun(node, 'pg_verify", replace: "node.run('pg_verify" },
    ],
  }),
  independentResync('no-local-lag-means-follows', {
    bug: 'A standby whose received and replayed positions are equal is taken to follow.',
    killedBy: 'F3',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '  const receiver =',
        replace:
          "  if (await probe<boolean>(node, 'pg_last_wal_receive_lsn() = pg_last_wal_replay_lsn()')) return true;\n  const receiver =",
      },
    ],
  }),
  independentCopies('verify-skips-checksums', {
    bug: 'pg_verifybackup checks only the presence and sizes of files.',
    killedBy: 'E1',
    edit: [
      ...useIndependentSolution('runbook.ts'),
      { find: "'--no-parse-wal',", replace: "'--no-parse-wal', '--skip-checksums'," },
    ],
  }),
  independentResync('timeline-from-stale-control-file', {
    bug: 'The timeline is read from pg_control, which lags until the first checkpoint after a promotion ends.',
    killedBy: 'F3',
    edit: [
      ...useIndependentSolution('runbook.ts'),
      {
        find: "  const segments = (await node.list('pg_wal')).filter((name) => /^[0-9A-F]{24}$/.test(name));\n  const timeline = segments.sort().at(-1)?.slice(0, 8);",
        replace:
          "  const id = /checkpoint's TimeLineID: +(\\d+)/.exec(control)?.[1];\n  const timeline = id && Number(id).toString(16).toUpperCase().padStart(8, '0');",
      },
    ],
  }),
  independentResync('standby-divergence-by-checkpoint-only', {
    bug: 'For a standby, a checkpoint before the fork is taken as proof that it has not diverged.',
    killedBy: 'F3',
    edit: [
      ...useIndependentSolution('runbook.ts'),
      {
        find: "  const args = ['-p',",
        replace:
          "  if (await exists(node, `${node.dataDir}/standby.signal`)) return true;\n  const args = ['-p',",
      },
    ],
  }),
  independentRunbook('sequence-from-max-id', {
    bug: 'The sequence is set to max(id) plus 100,000 rather than moved from its own value.',
    killedBy: 'F1',
    edit: [
      ...useIndependentSolution('runbook.ts'),
      { find: '1_000_000_000', replace: '100_000' },
      { find: 'last_value + $1) FROM projects_id_seq', replace: 'max(id) + $1) FROM projects' },
    ],
  }),
  independentCopies('stale-manifest-condemns-standby', {
    bug: 'Any directory with a manifest is verified against it, even one that has run since.',
    killedBy: 'F1',
    edit: [
      ...useIndependentSolution('runbook.ts'),
      { find: '${node.dataDir}/backup_label', replace: '${node.dataDir}/backup_manifest' },
    ],
  }),
  runbook('path-with-empty-problem', {
    bug: 'A backup that has failed returns its path, with an empty problem.',
    killedBy: 'F2',
    find: 'return { problem: (error as Error).message };',
    replace: "return { path, problem: '' };",
  }),
  runbook('webhooks-from-snapshots-only', {
    bug: 'Webhooks are collected from the data directories, and not from the dumps.',
    killedBy: 'F1',
    find: 'found.flatMap(',
    replace: "found.filter(({ path }) => !path.endsWith('.sql')).flatMap(",
  }),
  copies('repair-only-counts-writes', {
    bug: 'The copy with the most writes is taken, and nobody has read its projects.',
    killedBy: 'F1',
    edit: [
      { find: "await node.sql('SELECT id, name FROM projects');", replace: '' },
      { find: "mustRun(node, 'pg_verify", replace: "node.run('pg_verify" },
    ],
  }),
  runbook('one-database', {
    bug: 'The backup is a pg_dump of one database: the others are missing, and so are the roles.',
    killedBy: 'F2',
    common: true,
    find: PG_DUMP,
    replace: "await mustRun(primary, 'pg_dump', '-f', path);",
  }),
  runbook('databases-without-roles', {
    bug: 'Each database is dumped, but the roles belong to none of them.',
    killedBy: 'F2',
    find: PG_DUMP,
    replace: `let text = '';
    for (const database of ['postgres', 'billing']) {
      await mustRun(primary, 'pg_dump', '--create', '-d', database, '-f', path);
      text += await primary.readFile(path);
    }
    await primary.writeFile(path, text);`,
  }),
  runbook('overwrites-the-last-backup', {
    bug: 'Each night writes to the same file, so a night that fails destroys the last good backup.',
    killedBy: 'F2',
    common: true,
    find: '${Date.now()}-nightly.sql',
    replace: 'nightly.sql',
  }),
  runbook('trial-keeps-serving', {
    bug: 'The server on which the copies were tried is left running, as a second primary.',
    killedBy: 'F1',
    find: '  await spare.stop();\n',
    replace: '',
  }),
  runbook('slot-for-the-copy', {
    bug: 'A slot keeps the WAL during the copy, and for ever after: the standby does not use it.',
    killedBy: 'F4',
    find: 'const old = await moveDataDir(node);',
    replace: `await source.sql('SELECT pg_create_physical_replication_slot($1, true)', [\`copy_\${Date.now()}\`]);
  const old = await moveDataDir(node);`,
  }),
]);
