import { defineMutants, mutantsIn } from 'faultlab';
import variants from './variants.ts';

const USE_INDEPENDENT_SOLUTION = variants.find(({ name }) => name === 'independent')?.edit ?? [];

const runbook = mutantsIn('runbook.ts');
const client = mutantsIn('client.ts');
const independentClient = mutantsIn('alternatives/independent/client.ts');
const independentRunbook = mutantsIn('alternatives/independent/runbook.ts');

export default defineMutants([
  runbook('compares-what-is-replayed', {
    bug: 'Replayed positions are compared: a standby that has paused its replay looks empty.',
    killedBy: 'A1',
    common: true,
    isExample: true,
    find: 'greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) AS lsn',
    replace: 'pg_last_wal_replay_lsn() AS lsn',
  }),
  runbook('promotes-the-first', {
    bug: 'The first standby of the list is promoted, whatever it has.',
    killedBy: 'A1',
    common: true,
    find: '    .sort((a, b) => Number(b.end - a.end));',
    replace: '    .sort((a, b) => a.node.name.localeCompare(b.node.name));',
  }),
  runbook('leaves-the-others', {
    bug: 'The other standby goes on waiting for the dead primary.',
    killedBy: 'A1',
    find: 'await node.configure({ primary_conninfo: node.conninfo(best.node.name) });',
    replace: 'await node.restart();',
  }),
  runbook('promotes-everybody', {
    bug: 'Both standbys are promoted, to be on the safe side.',
    killedBy: 'A1',
    find: 'await node.configure({ primary_conninfo: node.conninfo(best.node.name) });',
    replace: "await node.sql('SELECT pg_promote()');",
  }),
  runbook('longest-log-wins', {
    bug: 'Positions of different timelines are compared: a node on another timeline has the longest log.',
    killedBy: 'A2',
    common: true,
    find: '    .filter(({ timeline }) => timeline === originalTimeline)\n    .sort',
    replace: '    .sort',
  }),
  client('success-is-success', {
    bug: 'The warning is not read: a commit that is on one node only is called ok.',
    killedBy: 'B1',
    common: true,
    find: "return notices.some(({ severity }) => severity === 'WARNING') ? 'unknown' : 'ok';",
    replace: "return notices.length > 99 ? 'unknown' : 'ok';",
  }),
  client('waits-for-the-server', {
    bug: 'The client waits for an answer, and no timeout of the server ends this wait.',
    killedBy: 'B1',
    find: 'const TIMEOUT_MS = 2000;',
    replace: 'const TIMEOUT_MS = 8000;',
  }),
  client('silence-is-success', {
    bug: 'Silence is taken for success: a write that is not answered in time is called ok.',
    killedBy: 'B1',
    find: "const timeout = sleep(TIMEOUT_MS).then(() => 'unknown' as const);",
    replace: "const timeout = sleep(TIMEOUT_MS).then(() => 'ok' as const);",
  }),
  client('lost-is-failed', {
    bug: 'A connection that is lost counts as a failure, though the server had committed already.',
    killedBy: 'B1',
    common: true,
    find: 'return wasSent && /^(08|57)/.test(code);',
    replace: 'return wasSent && code.length > 99;',
  }),
  client('everything-is-unknown', {
    bug: 'Whatever is not a success is unknown: nobody can act on that.',
    killedBy: 'B2',
    find: "return error instanceof SqlError && !mayBeCommitted(error) ? 'fail' : 'unknown';",
    replace: "return error instanceof SqlError ? 'unknown' : 'fail';",
  }),
  client('refused-is-unknown', {
    bug: 'A connection that was refused is called unknown, though nothing was sent.',
    killedBy: 'B2',
    find: "return 'fail'; // Nothing was sent.",
    replace: "return 'unknown';",
  }),
  runbook('first-one', {
    bug: 'FIRST 1, with one name: commits wait for n2, and nobody stands in when it is away.',
    killedBy: 'C1',
    common: true,
    find: `ANY 1 (\${standbys.join(', ')})`,
    replace: 'FIRST 1 (n2)',
  }),
  runbook('waits-for-both', {
    bug: 'Commits wait for both standbys: safe, until one of them is restarted.',
    killedBy: 'C1',
    find: 'ANY 1 (',
    replace: 'ANY 2 (',
  }),
  runbook('does-not-wait', {
    bug: 'synchronous_commit is off for speed: nothing waits for anybody.',
    killedBy: 'C1',
    find: '.configure({ synchronous_standby_names',
    replace: ".configure({ synchronous_commit: 'off', synchronous_standby_names",
  }),
  runbook('positions-as-text', {
    bug: 'Positions are compared as text: 0/A00000 comes after 0/1000000.',
    killedBy: 'A1',
    edit: [
      { find: 'end: lsnToBytes(row.lsn)', replace: 'end: row.lsn' },
      { find: 'Number(b.end - a.end)', replace: 'b.end.localeCompare(a.end)' },
    ],
  }),
  runbook('received-since-the-start', {
    bug: 'Only pg_last_wal_receive_lsn is asked, which forgets at a restart what is on the disk.',
    killedBy: 'A1',
    find: 'greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())',
    replace: "coalesce(pg_last_wal_receive_lsn(), '0/0')",
  }),
  runbook('newest-timeline-wins', {
    bug: 'The highest timeline is taken for the newest data: it is that of a promotion by mistake.',
    killedBy: 'A2',
    find: 'Math.min(',
    replace: 'Math.max(',
  }),
  client('silence-is-failure', {
    bug: 'A write that is not answered in time is called failed, while its commit only waits.',
    killedBy: 'B1',
    find: "'unknown' as const",
    replace: "'fail' as const",
  }),
  client('duplicate-is-success', {
    bug: 'A duplicate key is taken for an earlier attempt of the same write: the row is somebody else’s.',
    killedBy: 'B2',
    find: '  } catch (error) {\n',
    replace: `  } catch (error) {
    if (error instanceof SqlError && error.code === '23505') return 'ok';
`,
  }),
  runbook('names-no-standby', {
    bug: 'synchronous_commit is remote_apply, which waits for nobody while no standby is named.',
    killedBy: 'C1',
    find: "synchronous_standby_names: `ANY 1 (${standbys.join(', ')})`",
    replace: "synchronous_commit: 'remote_apply'",
  }),
  runbook('suspects-the-last-node', {
    bug: 'The last node is taken for the one on another timeline, without asking.',
    killedBy: 'A2',
    find: '    .filter(({ timeline }) => timeline === originalTimeline)\n',
    replace: `    .filter(({ node }) => node.name !== 'n4')
`,
  }),
  client('knows-two-refusals', {
    bug: 'Only a duplicate key and a standby count as refusals.',
    killedBy: 'B2',
    find: 'return wasSent && /^(08|57)/.test(code);',
    replace: "return wasSent && code !== '23505' && code !== '25006';",
  }),
  client('refused-connection-throws', {
    bug: 'The error of a connection that was refused is passed on.',
    killedBy: 'B2',
    find: "return 'fail'; // Nothing was sent.",
    replace: "throw new Error('no connection');",
  }),
  runbook('skips-an-equal-standby', {
    bug: 'The new primary is recognised by its position, so a standby with the same one is left alone.',
    killedBy: 'A2',
    find: 'if (node === best.node ||',
    replace: 'if (candidates.some((each) => each.node === node && each.end === best.end) ||',
  }),
  client('connects-without-limit', {
    bug: 'The time limit covers the statement, and not the wait for a connection.',
    killedBy: 'B2',
    find: 'Promise.race([connecting, timeout])',
    replace: 'connecting',
  }),
  client('only-commit-has-a-limit', {
    bug: 'The time limit covers COMMIT, and not an INSERT that waits for a lock.',
    killedBy: 'B2',
    find: 'return await Promise.race([attempt(session, id, body), timeout]);',
    replace: `try { await session.query('BEGIN'); await session.query(INSERT, [id, body]); } catch { return 'fail'; }
    return await Promise.race([session.query('COMMIT').then(({ notices }) => (notices.length > 0 ? 'unknown' : 'ok'), () => 'unknown'), timeout]);`,
  }),
  client('blocked-is-failed', {
    bug: 'A write that still waits for a lock is called failed, and happens when the lock is free.',
    killedBy: 'B2',
    find: 'return await Promise.race([attempt(session, id, body), timeout]);',
    replace: `const outcome = await Promise.race([attempt(session, id, body), timeout]);
    const blocked = outcome === 'unknown' ? await cluster.node(node).sql('SELECT FROM pg_locks WHERE NOT granted') : [];
    return blocked.length > 0 ? 'fail' : outcome;`,
  }),
  client('admin-shutdown-is-fail', {
    bug: '57P01 is taken as proof that the statement had no effect.',
    killedBy: 'B2',
    find: 'return wasSent && ',
    replace: "return wasSent && code !== '57P01' && ",
  }),
  runbook('low-half-of-the-lsn', {
    bug: 'Only the part of a position after the slash is compared: 0/FFF00000 comes after 1/100.',
    killedBy: 'A1',
    find: 'lsnToBytes(row.lsn)',
    replace: "BigInt('0x' + row.lsn.split('/')[1])",
  }),
  runbook('repoints-one-standby', {
    bug: 'Only one other standby is told of the new primary.',
    killedBy: 'A2',
    find: 'node.conninfo(best.node.name) });',
    replace: 'node.conninfo(best.node.name) });\n    break;',
  }),
  client('escapes-a-parameter', {
    bug: 'Quotes are doubled in a body that is sent as a parameter, and are stored so.',
    killedBy: 'B2',
    find: '[id, body]',
    replace: `[id, body.replaceAll("'", "''")]`,
  }),
  runbook('trusts-primary-conninfo', {
    bug: 'A node counts as a standby of n1 if it has a primary_conninfo, whatever its timeline.',
    killedBy: 'A2',
    find: "(SELECT 1 + count(*)::int FROM pg_ls_waldir() WHERE name LIKE '%.history') AS timeline",
    replace: "CASE current_setting('primary_conninfo') WHEN '' THEN 2 ELSE 1 END AS timeline",
  }),
  independentClient('deferred-refusal-unknown', {
    bug: 'Constraint errors are not expected at COMMIT; only conflicts count as refusals there.',
    killedBy: 'B2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: '(22|23|25|42|P0|40(?!003))', replace: '40(?!003)' },
    ],
  }),
  runbook('accepts-any-primary', {
    bug: 'A node that is a primary already is taken for the result of an earlier failover.',
    killedBy: 'A2',
    find: '  const originalTimeline =',
    replace: `  for (const node of cluster.nodes) {
    if ((await node.isRunning()) && !(await isStandby(node))) return node.name;
  }
  const originalTimeline =`,
  }),
  independentRunbook('timeline-from-control-file', {
    bug: 'Standbys of n1 are recognised only by timeline 1 in the control file, which is stale after a promotion.',
    killedBy: 'A2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: `    const rows = await node.sql(
      \`SELECT 1 WHERE pg_is_in_recovery() AND current_setting('primary_conninfo') = $1\`,
      [node.conninfo(PRIMARY)],
    );
    const wasPromoted = (await node.list('pg_wal')).some((name) => name.endsWith('.history'));
    if (rows.length > 0 && !wasPromoted)`,
        replace:
          "    const rows = await node.sql('SELECT 1 FROM pg_control_checkpoint() WHERE timeline_id = 1');\n    if (rows.length > 0)",
      },
    ],
  }),
  independentRunbook('timeline-from-last-checkpoint', {
    bug: 'An earlier promotion is detected by the timeline of the last checkpoint.',
    killedBy: 'A2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: "(await node.list('pg_wal')).some((name) => name.endsWith('.history'))",
        replace:
          "(await node.sql('SELECT 1 FROM pg_control_checkpoint() WHERE timeline_id > 1')).length > 0",
      },
    ],
  }),
  independentRunbook('null-receive-not-a-standby', {
    bug: 'A node whose receive position is null is not taken for a streaming standby.',
    killedBy: 'A1',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'WHERE pg_is_in_recovery() AND',
        replace: 'WHERE pg_is_in_recovery() AND pg_last_wal_receive_lsn() IS NOT NULL AND',
      },
    ],
  }),
  independentClient('timeout-per-phase', {
    bug: 'COMMIT gets a fresh timeout instead of the rest of the budget.',
    killedBy: 'B1',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '[commit(session), timeout]',
        replace:
          '[commit(session), new Promise<undefined>((resolve) => {\n      clearTimeout(timer);\n      timer = setTimeout(() => resolve(undefined), TIMEOUT_MS);\n    })]',
      },
    ],
  }),
  runbook('follower-stays-paused', {
    bug: 'A standby is pointed at the new primary, and its replay stays paused.',
    killedBy: 'A2',
    find: "await node.sql('SELECT pg_wal_replay_resume()');\n    await node.configure(",
    replace: 'await node.configure(',
  }),
  client('sends-after-fail', {
    bug: 'A write that has no connection in time is called failed, and is sent when the connection comes.',
    killedBy: 'B2',
    find: 'const connecting = cluster.node(node).connect();',
    replace: `let isSent = false;
  const connecting = cluster.node(node).connect();
  const writing = connecting.then((session) => {
    isSent = true;
    return attempt(session, id, body).finally(() => session.close());
  }, () => 'fail');
  return Promise.race([writing, timeout.then(() => (isSent ? 'unknown' : 'fail'))]);`,
  }),
  independentClient('session-leaks-when-insert-refused', {
    bug: 'The session is closed only if the INSERT succeeded, so each refusal leaks a connection.',
    killedBy: 'B2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'connecting.then((session) => session.close())',
        replace: 'inserting.then((session) => session.close())',
      },
    ],
  }),
  runbook('remote-write', {
    bug: 'Commits wait only until a standby has the WAL in its memory.',
    killedBy: 'C1',
    find: '{ synchronous_standby_names',
    replace: "{ synchronous_commit: 'remote_write', synchronous_standby_names",
  }),
  runbook('durable-on-n1-only', {
    bug: 'Only n1 is told to wait for a standby, so the next primary acknowledges commits alone.',
    killedBy: 'C2',
    common: true,
    find: 'next primary.\n  for (const node of cluster.nodes) {',
    replace: 'next primary.\n  for (const node of cluster.nodes.slice(0, 1)) {',
  }),
  runbook('pins-the-timeline', {
    bug: 'The other standbys are told the number of the new timeline, and will not follow the one after it.',
    killedBy: 'A1',
    find: '{ primary_conninfo: node.conninfo(best.node.name) }',
    replace: "{ primary_conninfo: node.conninfo(best.node.name), recovery_target_timeline: '2' }",
  }),
]);
