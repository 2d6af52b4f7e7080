/** Other correct solutions. */
import type { Variant } from 'faultlab';
import { useIndependentSolution } from '../edits.ts';

const variants: readonly Variant[] = [
  {
    name: 'reads-the-map',
    what: 'The client looks up the owner before each command. Keys move in small batches, and all nodes are told the end.',
    edit: [
      {
        file: 'client.ts',
        find: "const owner = owners.get(slot) ?? cluster.node('n1');",
        replace: `const map = await cluster.node('n2').command('CLUSTER', 'SLOTS');
      const owner = cluster.nodeAt(map.find(([first, last]) => first <= slot && slot <= last)[2][1]);`,
      },
      { file: 'move.ts', find: 'BATCH = 100', replace: 'BATCH = 15' },
      {
        file: 'move.ts',
        find: '[target, source]',
        replace: 'new Set([target, source, ...masters])',
      },
    ],
  },
  {
    name: 'lets-the-tool-fix',
    what: 'redis-cli closes the open slots. One node takes all slots of the one that leaves.',
    edit: [
      {
        file: 'runbook.ts',
        find: 'await closeOpenSlots(cluster)',
        replace:
          "await cluster.node('n1').run('redis-cli', '--cluster', 'fix', '127.0.0.1:' + cluster.node('n1').address.port, '--cluster-replace')",
      },
      { file: 'runbook.ts', find: 'i % rest.length', replace: '0' },
    ],
  },
  {
    name: 'moves-back',
    what: 'Orphaned keys go back to the owner, unless it has them. The client begins at the last node.',
    edit: [
      {
        file: 'runbook.ts',
        find: 'if (orphanedKeys.length > 0) await moveSlot(cluster, slot, other.node.name);',
        replace: `for (let keys = orphanedKeys; keys.length > 0; keys = await keysOn(other, slot)) for (const key of keys) {
      if (await owner.node.command('EXISTS', key)) {
        const session = await other.node.connect();
        await session.command('ASKING');
        await session.command('DEL', key);
      } else await other.node.command('MIGRATE', '127.0.0.1', owner.port, key, 0, 9000, 'AUTH', cluster.password);
    }`,
      },
      { file: 'client.ts', find: "cluster.node('n1')", replace: "cluster.node('n3')" },
    ],
  },
  {
    name: 'independent',
    what: 'Written from the handout alone. Repair only migrates forward, with REPLACE: the slot goes to its hidden keys; the client looks owners up in CLUSTER NODES; retire stops the node before FORGET.',
    edit: useIndependentSolution('runbook.ts'),
  },
];

export default variants;
