/** Other correct solutions. */
import type { Variant } from 'faultlab';
import { replaceFunction, useIndependentSolution } from '../edits.ts';

const variants: readonly Variant[] = [
  {
    name: 'by-whom-they-follow',
    what: 'Candidates are those that ask n1 for WAL of timeline 1, the others are turned before the promotion, and standbys have priorities.',
    edit: [
      replaceFunction(
        'runbook.ts',
        `export async function failover(cluster) {
  const standbys = [];
  for (const node of cluster.nodes.slice(1)) {
    if (!(await isStandby(node))) continue;
    const [row] = await node.sql('SHOW primary_conninfo');
    const candidate = await candidateOf(node);
    if (row.primary_conninfo === node.conninfo('n1') && candidate.timeline === 1) standbys.push(candidate);
  }
  const best = standbys.reduce((a, b) => (b.end >= a.end ? b : a)).node;
  for (const { node } of standbys) {
    await node.sql('SELECT pg_wal_replay_resume()');
    if (node !== best) await node.configure({ primary_conninfo: node.conninfo(best.name) });
  }
  await best.run('pg_ctl', 'promote', '-D', best.dataDir);
  return best.name;
}`,
      ),
      { file: 'runbook.ts', find: 'ANY 1 (', replace: 'FIRST 1 (' },
    ],
  },
  {
    name: 'commits-apart',
    what: 'Whatever ends before COMMIT has failed; the other standby is rebuilt; any standby may confirm.',
    edit: [
      replaceFunction(
        'client.ts',
        `async function attempt(session, id, body) {
  try {
    await session.query('BEGIN');
    await session.query(INSERT, [id, body]);
  } catch {
    return 'fail';
  }
  return session.query('COMMIT').then(({ notices }) => (notices.length > 0 ? 'unknown' : 'ok'), (error) => (mayBeCommitted(error) ? 'unknown' : 'fail'));
}`,
      ),
      {
        file: 'runbook.ts',
        find: 'await node.configure({ primary_conninfo: node.conninfo(best.node.name) });',
        replace: `await node.stop('immediate');
    await node.remove();
    await node.baseBackup(best.node.name);
    await node.start();`,
      },
      { file: 'runbook.ts', find: "${standbys.join(', ')}", replace: '*' },
    ],
  },
  {
    name: 'cancels-its-wait',
    what: 'The client cancels a commit that hangs; the other standby is restarted after a checkpoint; commits wait for replay.',
    edit: [
      {
        file: 'client.ts',
        find: '  return await Promise.race',
        replace: `  const { rows } = await session.query('SELECT pg_backend_pid() AS pid');
  const cancel = "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE pid = $1 AND wait_event = 'SyncRep'";
  sleep(1500).then(() => cluster.node(node).sql(cancel, [rows[0].pid])).catch(() => {});
  return await Promise.race`,
      },
      {
        file: 'runbook.ts',
        find: 'await node.configure({ primary_conninfo: node.conninfo(best.node.name) });',
        replace: `await best.node.sql('CHECKPOINT');
    await node.stop();
    await node.configure({ primary_conninfo: node.conninfo(best.node.name) });
    await node.start();`,
      },
      {
        file: 'runbook.ts',
        find: '{ synchronous_standby_names',
        replace: "{ synchronous_commit: 'remote_apply', synchronous_standby_names",
      },
    ],
  },
  {
    name: 'independent',
    what: "Written from the handout alone. Recognises n1's standbys by primary_conninfo and history files, drains them before comparing, and writes in an explicit transaction, so that all before COMMIT is a certain fail.",
    edit: useIndependentSolution('runbook.ts'),
  },
  {
    name: 'retries-before-commit',
    what: 'A write whose session ends before COMMIT is tried again on a new one, within the same time limit.',
    edit: [
      {
        file: 'client.ts',
        find: "): Promise<Outcome> {\n  const timeout = sleep(TIMEOUT_MS).then(() => 'unknown' as const);",
        replace:
          "  timeout = sleep(TIMEOUT_MS).then(() => 'unknown' as const),\n): Promise<Outcome> {",
      },
      {
        file: 'client.ts',
        find: 'return await Promise.race([attempt(session, id, body), timeout]);',
        replace:
          "const outcome = await Promise.race([attempt(session, id, body), timeout]);\n    return outcome === 'retry' ? write(cluster, node, id, body, timeout) : outcome;",
      },
      {
        file: 'client.ts',
        find: 'const { notices } = await session.query(INSERT, [id, body]);',
        replace:
          "try {\n      await session.query('BEGIN');\n      await session.query(INSERT, [id, body]);\n    } catch (error) {\n      return /^(08|57)/.test(error.code) ? 'retry' : 'fail';\n    }\n    const { notices } = await session.query('COMMIT');",
      },
    ],
  },
];

export default variants;
