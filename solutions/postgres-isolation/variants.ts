/** Other correct solutions. */
import type { Variant } from 'faultlab';
import { replaceFunction, useIndependentSolution } from '../edits.ts';

const variants: readonly Variant[] = [
  {
    name: 'locks-the-table',
    what: 'Transactions take turns at a table lock, at READ COMMITTED; a slow increment overwrites three quick ones.',
    edit: [
      {
        file: 'client.ts',
        find: '  await session.query(`BEGIN ISOLATION LEVEL ${LEVEL}`);',
        replace: "  await session.query('BEGIN; LOCK TABLE lists IN EXCLUSIVE MODE');",
      },
      replaceFunction(
        'runbook.ts',
        `export async function lostUpdate(cluster) {
  const slow = await cluster.node('n1').connect();
  const { rows } = await slow.query('BEGIN; SELECT n FROM counter');
  for (let i = 0; i < 3; i++) await cluster.node('n1').sql('UPDATE counter SET n = n + 1');
  await slow.query('UPDATE counter SET n = $1', [rows[0].n + 1]);
  await slow.query('COMMIT');
}`,
      ),
    ],
  },
  {
    name: 'locks-its-keys',
    what: 'Two-phase locking, with advisory locks in the order of keys; the other doctors have left before the last one writes.',
    edit: [
      {
        file: 'client.ts',
        find: '  await session.query(`BEGIN ISOLATION LEVEL ${LEVEL}`);',
        replace: `  await session.query('BEGIN');
  for (const key of [...new Set(operations.map(([, key]) => key))].sort((a, b) => a - b)) {
    const writes = operations.some(([f, other]) => f === 'append' && other === key);
    await session.query('SELECT pg_advisory_xact_lock' + (writes ? '' : '_shared') + '($1)', [key]);
  }`,
      },
      replaceFunction(
        'runbook.ts',
        `export async function writeSkew(cluster) {
  const [late, early] = await beginTwo(cluster, 'REPEATABLE READ');
  const { rows } = await late.query('SELECT name FROM doctors WHERE on_call');
  await early.query('COMMIT');
  while (rows.length > 0) {
    const session = rows.length > 1 ? early : late;
    if (session === early) await early.query('BEGIN ISOLATION LEVEL REPEATABLE READ');
    await session.query('UPDATE doctors SET on_call = false WHERE name = $1', [rows.pop().name]);
    await session.query('COMMIT');
  }
}`,
      ),
    ],
  },
  {
    name: 'one-session',
    what: 'All calls queue for one session, which is kept until it fails.',
    edit: [
      replaceFunction(
        'client.ts',
        `export async function transact(cluster, operations) {
  queue = queue.then(async () => {
    let output;
    try {
      kept ??= await cluster.node('n1').connect();
      output = await perform(kept, operations);
      await kept.query('COMMIT');
      return output;
    } catch {
      await kept?.close();
      kept = undefined;
      return output ? 'unknown' : 'aborted';
    }
  });
  return queue;
}
let queue = Promise.resolve();
let kept;`,
      ),
    ],
  },
  {
    name: 'sleeps-then-blocks',
    what: 'A second after an interrupted commit, a table lock waits for its end, and pg_xact_status resolves it.',
    edit: [
      {
        file: 'client.ts',
        find: "      await session.query('COMMIT');",
        replace: `      const [{ xid }] = (await session.query('SELECT pg_current_xact_id() AS xid')).rows;
      try {
        await session.query('COMMIT');
      } catch (error) {
        if (error.code !== '08006') throw error;
        await sleep(1000);
        await cluster.node('n1').sql('BEGIN; LOCK TABLE lists IN SHARE MODE; COMMIT');
        const [{ status }] = await cluster.node('n1').sql('SELECT pg_xact_status($1) AS status', [xid]);
        if (status !== 'committed') return status === 'aborted' ? 'aborted' : 'unknown';
      }`,
      },
    ],
  },
  {
    name: 'independent',
    what: 'Written from the handout alone. No SERIALIZABLE: shared and exclusive advisory locks in key order at READ COMMITTED, and an interrupted commit is resolved by pg_xact_status.',
    edit: useIndependentSolution('runbook.ts'),
  },
];

export default variants;
