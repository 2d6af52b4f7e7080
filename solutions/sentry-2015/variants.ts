/** Other correct runbooks. */
import type { Variant } from 'faultlab';
import { replaceFunction, useIndependentSolution } from '../edits.ts';

const edit = (find: string, replace: string) => ({ file: 'runbook.ts', find, replace });

const variants: readonly Variant[] = [
  {
    name: 'restarts-for-sessions',
    what: 'Sessions are ended by a restart, and slots by what the table of consumers says. The trigger writes twice, more than fits.',
    edit: [
      {
        file: 'trigger.ts',
        find: 'millions: 2146 }',
        replace: "millions: 1200 }, { do: 'writes', millions: 1200 }",
      },
      edit(
        `  for (const holder of await findHolders(n1)) {
    if (holder.kind === 'slot') {
      await n1.sql('SELECT pg_drop_replication_slot($1)', [holder.name]);
    } else await n1.sql('SELECT pg_terminate_backend($1)', [holder.pid]);
  }
`,
        `  await n1.sql(\`SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots
    WHERE slot_name IN (SELECT slot FROM consumers WHERE state LIKE '%shut down%')\`);
  await n1.restart();
`,
      ),
    ],
  },
  {
    name: 'asks-whom-vacuum-waits-for',
    what: 'Sessions are found as those that a vacuum waits for, again and again until it is over. The trigger also writes before the slot.',
    edit: [
      {
        file: 'trigger.ts',
        find: 'return [',
        replace: "return [{ do: 'writes', millions: 100 }, ",
      },
      edit(
        'async () => (await oldestXidAge(n1)) < HALF_OF_WRAPAROUND',
        `async () => {
    await n1.sql(\`SELECT pg_terminate_backend(blocker) FROM pg_stat_activity a,
      unnest(pg_blocking_pids(a.pid)) AS blocker WHERE a.backend_type = 'autovacuum worker'\`);
    return (await oldestXidAge(n1)) < HALF_OF_WRAPAROUND;
  }`,
      ),
      edit("} else await n1.sql('SELECT pg_terminate_backend($1)', [holder.pid]);", '}'),
    ],
  },
  {
    name: 'counts-for-itself',
    what: 'Ages are computed from the counter, and the application’s tables are vacuumed by hand, oldest first.',
    edit: [
      replaceFunction(
        'runbook.ts',
        `async function oldestXidAge(node) {
  const rows = await node.sql(\`SELECT datfrozenxid::text::int8 AS frozen,
    pg_snapshot_xmax(pg_current_snapshot())::text::int8 AS next FROM pg_database\`);
  return Math.max(...rows.map(({ frozen, next }) => (next - frozen) % 2 ** 32));
}`,
      ),
      {
        file: 'runbook.ts',
        find: '  // The server freezes every',
        replace: `  const tables = await n1.sql(\`SELECT relname FROM pg_class
    WHERE relkind = 'r' AND relnamespace = 'public'::regnamespace ORDER BY age(relfrozenxid) DESC\`);
  for (const { relname } of tables) await n1.sql('VACUUM ' + relname);
  // The server freezes every`,
      },
      { file: 'runbook.ts', find: "  await n1.sql('VACUUM (FREEZE)');\n", replace: '' },
    ],
  },
  {
    name: 'independent',
    what: 'Written from the handout alone. Alarm and repair share one search for holders by age in all old databases; the repair loops over releasing them and a parallel VACUUM (SKIP_LOCKED), without FREEZE.',
    edit: useIndependentSolution('runbook.ts'),
  },
];

export default variants;
