/** Other correct solutions. */
import type { Variant } from 'faultlab';
import { useIndependentSolution } from '../edits.ts';

/**
 * Edits that force the survivor to be a cluster of one. The code in `next` follows, and can use
 * `best`, `others` and `grow()`.
 */
export const withForceNewCluster = (next: string): Variant['edit'] => [
  {
    file: 'recovery.ts',
    find: 'import { statusOf',
    replace: "import { replace } from './members.ts';\nimport { statusOf",
  },
  {
    file: 'recovery.ts',
    find: '  const files =',
    replace: `  if (best) {
    const others = cluster.nodes.filter((node) => node !== best);
    const grow = async () => {
      for (const [i, node] of others.entries()) await replace(cluster, node, [best, ...others.slice(0, i)]);
    };
    for (const node of survivors) await node.stop();
    await best.configure({ 'force-new-cluster': 'true' });
    await best.start();
    await waitUntilServing(best);
    ${next}
    return;
  }
  const files =`,
  },
];

const variants: readonly Variant[] = [
  {
    name: 'forces-and-adds-learners',
    what: 'The survivor is forced to be a cluster of one. Newcomers are learners until they have caught up.',
    edit: [
      ...withForceNewCluster("await best.configure({ 'force-new-cluster': null }); await grow();"),
      {
        file: 'members.ts',
        find: 'addMember(node.peerUrl)',
        replace: 'addMember(node.peerUrl, { isLearner: true })',
      },
      {
        file: 'members.ts',
        find: '  await waitUntilServing(node);',
        replace: `  await retry('the learner is promoted', async () => {
    for (const { id, isLearner } of await contact.members()) if (isLearner) await contact.promoteMember(id);
  });
  await waitUntilServing(node);`,
      },
    ],
  },
  {
    name: 'by-contents-and-etcdctl',
    what: 'Copies are compared by what they hold, survivors by their revision, and etcdctl defragments.',
    edit: [
      {
        file: 'database.ts',
        find: 'node.hash(revision)',
        replace:
          "node.range('', { revision, serializable: true }).then(({ entries }) => JSON.stringify(entries))",
      },
      { file: 'database.ts', find: 'node.defragment()', replace: "node.run('etcdctl', 'defrag')" },
      { file: 'recovery.ts', find: '.raftIndex', replace: '.revision' },
    ],
  },
  {
    name: 'independent',
    what: 'Written from the handout alone: every doubtful member leaves first, and an archive is the last resort.',
    edit: useIndependentSolution('runbook.ts'),
  },
];

export default variants;
