/** Other correct runbooks. */
import type { Variant } from 'faultlab';
import { useIndependentSolution } from '../edits.ts';

const edit = (find: string, replace: string) => ({ file: 'runbook.ts', find, replace });

const variants: readonly Variant[] = [
  {
    name: 'backs-up-the-disk',
    what: 'The backup is a base backup, taken from another host.',
    edit: [
      edit('/dumps/${Date.now()}-nightly.sql', '/snapshots/${Date.now()}'),
      edit(
        "await mustRun(primary, 'pg_dump', '-h', '127.0.0.1', '-p', `${primary.port}`, '-f', path);",
        `const from = ['-d', spare.conninfo('n1'), '-X', 'fetch', '-c', 'fast', '--no-sync'];
    await mustRun(spare, 'pg_basebackup', '-D', path, ...from);`,
      ),
    ],
  },
  {
    name: 'copies-beside',
    what: 'The new copy is made beside the old one, which is touched only when the new one is whole.',
    edit: [
      edit(
        'const old = await moveDataDir(node);\n  try {\n    await node.baseBackup(source.name);',
        `const fresh = \`\${node.dataDir}.new\`;
  const from = ['-d', node.conninfo(source.name), '-X', 'stream', '-c', 'fast', '-R', '--no-sync'];
  const { exitCode, output } = await node.run('pg_basebackup', '-D', fresh, ...from);
  if (exitCode !== 0) {
    await node.run('rm', '-rf', fresh);
    return { refused: output };
  }
  const old = await moveDataDir(node);
  try {
    await mustRun(node, 'mv', fresh, node.dataDir);`,
      ),
    ],
  },
  {
    name: 'restores-in-place',
    what: 'The best copy is restored on n1 itself, once it is known.',
    edit: [
      edit(
        `await restore(spare, primary, best.path);
  await restoreWebhooksAndBumpSequence(spare, hooks);
  await primary.baseBackup(spare.name);
  await primary.start();
  await promote(primary);`,
        `await restore(primary, spare, best.path);
  await restoreWebhooksAndBumpSequence(primary, hooks);`,
      ),
    ],
  },
  {
    name: 'independent',
    what: 'Written from the handout alone. Trial restores run on the wiped n1 and salvage webhooks even from damaged copies; the backup is a restored base backup; resync checks timeline ancestry and stages the new copy beside the old.',
    edit: useIndependentSolution('runbook.ts'),
  },
];

export default variants;
