/**
 * Other correct solutions. A grading boots 42 JVMs, so each of these differs in several parts at
 * once.
 */
import type { Variant } from 'faultlab';
import { useIndependentSolution } from '../edits.ts';

const REPAIR = "await node.nodetool('repair', '--full', KEYSPACE);";

const variants: readonly Variant[] = [
  {
    name: 'repairs-by-reading',
    what: 'Repeats a write that timed out, repairs by reading every row at ALL, and cleans up last.',
    edit: [
      {
        file: 'client.ts',
        find: "return wasSent ? 'unknown' : 'refused';",
        replace:
          "if (!wasSent) return 'refused';\nreturn (await save(cluster, via, order)) === 'saved' ? 'saved' : 'unknown';",
      },
      {
        file: 'runbook.ts',
        find: REPAIR,
        replace: `const tables = await node.cql("SELECT table_name FROM system_schema.tables WHERE keyspace_name = 'shop'");
        for (const { table_name: table } of tables) await until('a read works',
          () => node.cql('SELECT * FROM shop.' + table, { consistency: 'ALL' }).catch(() => false), { withinMs: 60_000 });`,
      },
      {
        file: 'runbook.ts',
        find: "for (const old of allExcept(newcomer)) if (old !== node) await old.nodetool('cleanup', KEYSPACE);\n  await retire(node, allExcept(node));",
        replace:
          "await retire(node, allExcept(node));\nfor (const each of allExcept(node)) await each.nodetool('cleanup', KEYSPACE);",
      },
    ],
  },
  {
    name: 'repairs-in-turn',
    what: 'Writes at TWO, repairs the primary ranges of each node in turn, and wipes the node that has left.',
    edit: [
      {
        file: 'client.ts',
        find: "INSERT, { values, consistency: 'QUORUM' }",
        replace: "INSERT, { values, consistency: 'TWO' }",
      },
      {
        file: 'runbook.ts',
        find: REPAIR,
        replace:
          "for (const each of [...others, node]) await each.nodetool('repair', '--full', '-pr', KEYSPACE);",
      },
      {
        file: 'runbook.ts',
        find: 'await node.stop();',
        replace: 'await node.stop();\nawait node.remove();',
      },
    ],
  },
  {
    name: 'independent',
    what: 'Written from the handout alone: own timestamps, only the files of stale tables are deleted, and the old node leaves first.',
    edit: useIndependentSolution('runbook.ts'),
  },
];

export default variants;
