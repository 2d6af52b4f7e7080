import { defineMutants, mutantsIn } from 'faultlab';
import { useIndependentSolution } from '../edits.ts';
import { withForceNewCluster } from './variants.ts';

const USE_INDEPENDENT_SOLUTION = useIndependentSolution('runbook.ts');

const runbook = mutantsIn('runbook.ts');
const members = mutantsIn('members.ts');
const recovery = mutantsIn('recovery.ts');
const database = mutantsIn('database.ts');
const independentRunbook = mutantsIn('alternatives/independent/runbook.ts');

const SHRINK = 'for (const node of nodes) await shrink(node);';
const DISARM = "await retry('the alarm is cleared', () => contact.disarm());";

export default defineMutants([
  runbook('starts-it-as-it-was', {
    bug: 'The node with the empty disk is started under its old id.',
    killedBy: 'A1',
    common: true,
    find: 'await corrupt?.stop();',
    replace: `for (const node of lost) {
    await node.configure({ 'initial-cluster-state': 'existing' });
    await node.start();
  }
  if (lost.length > 0) return;`,
  }),
  runbook('always-founds-anew', {
    bug: 'The cluster is rebuilt from a snapshot, though it has a quorum and clients write.',
    killedBy: 'A1',
    find: 'survivors.length <= nodes.length / 2',
    replace: 'survivors.length < nodes.length',
  }),
  runbook('stops-all', {
    bug: 'The healthy members are stopped and started again, to begin from a clean state.',
    killedBy: 'A1',
    find: 'for (const node of survivors) if (!(await node.isRunning())) await node.start();',
    replace: `await Promise.all(survivors.map((node) => node.stop()));
  await Promise.all(survivors.map((node) => node.start()));`,
  }),
  members('restarts-in-turn', {
    bug: 'The healthy members are restarted one at a time, while each is needed for a majority.',
    killedBy: 'A1',
    find: '  await node.remove();',
    replace: '  await node.remove();\n  for (const each of healthy) await each.restart();',
  }),
  members('adds-without-looking', {
    bug: 'addMember is repeated after a lost reply, and the refusal of the second try ends the repair.',
    killedBy: 'A1',
    find: 'if (!isMember) await contact.addMember(node.peerUrl);',
    replace: `await contact.addMember(node.peerUrl).catch((error) => {
      throw error.code === 'refused' ? new Error(error.message) : error;
    });`,
  }),
  members('joins-as-a-founder', {
    bug: 'The newcomer keeps initial-cluster-state new.',
    killedBy: 'A1',
    common: true,
    find: "'existing',\n  });\n  await node.start();\n  await waitUntilServing(node);",
    replace: "'new',\n  });\n  await node.start();",
  }),
  members('learner-for-ever', {
    bug: 'A learner that somebody has added is started, and never promoted.',
    killedBy: 'A2',
    common: true,
    edit: [
      { find: 'if (isStale)', replace: 'if (isStale && !member.isLearner)' },
      {
        find: 'await waitUntilServing(node);',
        replace: "await retry('it runs', () => node.status());",
      },
    ],
  }),
  runbook('down-means-lost', {
    bug: 'Members that are only down are wiped, and the one that runs is taken for the truth.',
    killedBy: 'B1',
    common: true,
    find: 'if (await hasData(node))',
    replace: 'if (await node.isRunning())',
  }),
  recovery('restores-last-night', {
    bug: 'The archived snapshot is restored, though a survivor has more.',
    killedBy: 'B2',
    common: true,
    isExample: true,
    find: 'best ? [await snapshotOf(cluster, best)] : ',
    replace: '',
  }),
  {
    name: 'flag-stays',
    bug: 'force-new-cluster stays among the flags: the next start throws the others out again.',
    killedBy: 'B2',
    common: true,
    edit: withForceNewCluster('await grow();'),
  },
  {
    name: 'stays-alone',
    bug: 'The survivor takes writes again, as a cluster of one, and that is called a repair.',
    killedBy: 'B2',
    edit: withForceNewCluster("await best.configure({ 'force-new-cluster': null });"),
  },
  recovery('first-survivor', {
    bug: 'The first survivor of the list is taken, though it lags.',
    killedBy: 'B3',
    common: true,
    find: 'indexes.indexOf(Math.max(...indexes))',
    replace: '0',
  }),
  recovery('oldest-snapshot', {
    bug: 'The first snapshot of the list is restored, which is the oldest.',
    killedBy: 'B4',
    find: '.toReversed()',
    replace: '',
  }),
  recovery('sorts-names-as-text', {
    bug: 'The names are sorted as text, so snapshot-9.db looks newer than snapshot-10.db.',
    killedBy: 'B4',
    find: 'numeric: true',
    replace: 'numeric: false',
  }),
  recovery('only-the-newest', {
    bug: 'Only the newest snapshot is tried, and it is damaged.',
    killedBy: 'B4',
    find: '.toReversed()',
    replace: '.slice(-1)',
  }),
  database('never-defragments', {
    bug: 'After the compaction the alarm is cleared, with files as large as before.',
    killedBy: 'C1',
    find: SHRINK,
    replace: '',
  }),
  database('defragments-one', {
    bug: 'Only one member is defragmented.',
    killedBy: 'C1',
    common: true,
    find: SHRINK,
    replace: 'await shrink(contact);',
  }),
  database('deletes-the-large-key', {
    bug: 'The largest key is deleted to make room, though somebody needs it.',
    killedBy: 'C1',
    find: '  for (const node of nodes) await shrink',
    replace:
      "  for (const { key, value } of (await contact.range('')).entries) if (value.length > 1000) await contact.delete(key);\n  for (const node of nodes) await shrink",
  }),
  database('never-disarms', {
    bug: 'There is room again, and the alarm stays.',
    killedBy: 'C1',
    find: 'contact.disarm()',
    replace: 'contact.status()',
  }),
  runbook('replaces-one-more', {
    bug: 'A healthy member is replaced as well, to be on the safe side.',
    killedBy: 'C2',
    find: 'await reclaimSpace(nodes);',
    replace: 'await replace(cluster, healthy[1], [healthy[0], corrupt]);',
  }),
  database('trusts-the-first', {
    bug: 'Whoever differs from n1 is taken for corrupt, even when n1 is the one.',
    killedBy: 'C2',
    common: true,
    find: 'findIndex(isOutlier)',
    replace: 'findIndex((hash) => hash !== hashes[0])',
  }),
  recovery('tries-two-snapshots', {
    bug: 'Only the two newest snapshots are tried.',
    killedBy: 'B4',
    find: '.toReversed()',
    replace: '.toReversed().slice(0, 2)',
  }),
  database('compacts-once', {
    bug: 'A lost reply to the compaction ends the repair.',
    killedBy: 'C1',
    find: "retry('old versions are forgotten', () => contact.compact(revision).catch(ignoreCompacted))",
    replace: 'contact.compact(revision)',
  }),
  database('leader-is-never-corrupt', {
    bug: 'The hash of the leader is taken for the right one.',
    killedBy: 'C2',
    find: 'return nodes[hashes.findIndex(isOutlier)];',
    replace:
      'const leader = (await Promise.all(nodes.map(statusOf))).findIndex(({ id, leader }) => id === leader);\nreturn nodes[hashes.findIndex((hash) => hash !== hashes[leader])];',
  }),
  database('no-hash-means-healthy', {
    bug: 'If one request for a hash fails, nobody is taken for corrupt.',
    killedBy: 'C2',
    edit: [
      { find: 'node.hash(revision)', replace: 'node.hash(revision).catch(() => undefined)' },
      {
        find: '  const isOutlier',
        replace: '  if (hashes.includes(undefined)) return undefined;\n  const isOutlier',
      },
    ],
  }),
  runbook('starts-or-replaces', {
    bug: 'Once one disk is found empty, every member that is down is taken for lost.',
    killedBy: 'B1',
    find: 'for (const node of nodes) if (await hasData(node))',
    replace: `const isPowerCut = (await Promise.all(nodes.map(hasData))).every(Boolean);
  for (const node of nodes) if (isPowerCut || (await node.isRunning()))`,
  }),
  recovery('no-status-means-behind', {
    bug: 'A survivor is passed over when one request for its status fails.',
    killedBy: 'B3',
    find: 'await statusOf(node)',
    replace: 'await node.status().catch(() => ({ raftIndex: 0 }))',
  }),
  members('lists-members-once', {
    bug: 'Changes of membership are retried, and the request for the list before them is not.',
    killedBy: 'A1',
    find: "  await retry('the old members",
    replace: "  console.log(await contact.members());\n  await retry('the old members",
  }),
  database('defragments-without-retry', {
    bug: 'A lost reply to a defragmentation ends the repair.',
    killedBy: 'C1',
    find: SHRINK,
    replace: 'for (const node of nodes) await node.defragment().then(() => shrink(node));',
  }),
  database('disarms-first', {
    bug: 'The alarm is cleared before the files have shrunk, so the next write raises it again.',
    killedBy: 'C1',
    find: `${SHRINK}\n  ${DISARM}`,
    replace: `${DISARM}\n  ${SHRINK}`,
  }),
  database('retries-only-once', {
    bug: 'A request is repeated once, and a second lost reply ends the repair.',
    killedBy: 'C1',
    find: DISARM,
    replace: 'await contact.disarm().catch(() => contact.disarm());',
  }),
  database('compares-one-prefix', {
    bug: 'Only the keys that begin with accounts/ are compared.',
    killedBy: 'C2',
    find: 'node.hash(revision)',
    replace: "node.range('accounts/', { revision }).then(({ entries }) => JSON.stringify(entries))",
  }),
  independentRunbook('failed-check-passes', {
    bug: 'The corruption check passes when the request for one copy fails.',
    killedBy: 'C2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: "(await retry('a copy is read', () => node.range('', { revision })))",
        replace: "(await node.range('', { revision }))",
      },
      {
        find: 'await Promise.all(nodes.map(copyOf));',
        replace:
          'await Promise.all(nodes.map(copyOf)).catch(() => undefined);\n  if (!copies) return [...nodes];',
      },
    ],
  }),
  independentRunbook('stalled-learner-never-evicted', {
    bug: 'Learners are never removed, because they do not count for the quorum; a stalled one blocks the next join.',
    killedBy: 'A2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '.find(isStale);',
        replace: '.find((member) => !member.isLearner && isStale(member));',
      },
    ],
  }),
  independentRunbook('disarm-best-effort', {
    bug: 'An error of disarm is only logged.',
    killedBy: 'C1',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: "retry('the alarm is off', () => contact.disarm().then(() => true))",
        replace: "contact.disarm().catch((error) => console.log('disarm:', error))",
      },
    ],
  }),
  independentRunbook('cleanup-only-with-joiners', {
    bug: 'The member list is cleaned only when a node needs replacing.',
    killedBy: 'A2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '  const nodeAt =',
        replace: '  if (joiners.length === 0) return;\n  const nodeAt =',
      },
    ],
  }),
  independentRunbook('best-survivor-by-file-size', {
    bug: 'The largest database is taken for the newest.',
    killedBy: 'B3',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: '({ revision }) => revision));', replace: '({ dbBytes }) => dbBytes));' },
      { find: '({ revision }) => revision ===', replace: '({ dbBytes }) => dbBytes ===' },
    ],
  }),
  independentRunbook('stopped-started-only-without-quorum', {
    bug: 'Stopped members are started only if no majority runs.',
    killedBy: 'A2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'for (const node of healthy)',
        replace:
          'const running = await Promise.all(healthy.map((node) => node.isRunning()));\n    if (running.filter(Boolean).length <= nodes.length / 2)\n      for (const node of healthy)',
      },
    ],
  }),
  independentRunbook('copies-compared-without-keys', {
    bug: 'The corruption check compares values but not key names.',
    killedBy: 'C2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: '.entries);', replace: '.entries.map(({ value }) => value));' },
    ],
  }),
  independentRunbook('empty-directory-counts-as-data', {
    bug: 'A node counts as having its data if its data directory exists, even when it is empty.',
    killedBy: 'A1',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '(await node.list().catch(() => [])).length > 0',
        replace: 'await node.list().then(() => true, () => false)',
      },
    ],
  }),
  members('failed-removal-counts-as-done', {
    bug: 'An error of removeMember is ignored, because the request may have happened.',
    killedBy: 'A1',
    find: 'contact.removeMember(member.id)',
    replace: 'contact.removeMember(member.id).catch(() => {})',
  }),
  database('compares-at-different-revisions', {
    bug: 'The copies are read at about the same time, but not at one revision, while clients write.',
    killedBy: 'C2',
    find: 'node.hash(revision)',
    replace: "node.range('').then(({ entries }) => JSON.stringify(entries))",
  }),
  members('removes-one-at-a-time', {
    bug: 'The first newcomer is added while the second lost member is still in the list.',
    killedBy: 'B3',
    find: 'await removeStaleMembers(healthy);',
    replace:
      'await removeStaleMembers([contact, ...cluster.nodes.filter((other) => other !== node)]);',
  }),
  runbook('two-lost-means-no-quorum', {
    bug: 'The cluster is rebuilt when two disks are lost, even if it has five members.',
    killedBy: 'B3',
    find: 'survivors.length <= nodes.length / 2',
    replace: 'nodes.length - survivors.length >= 2',
  }),
  runbook('fills-up-again', {
    bug: 'The old revisions are removed once, and nothing removes the next ones.',
    killedBy: 'C1',
    find: "await node.configure({ 'auto-compaction-retention': '1h' });",
    replace: 'void node;',
  }),
]);
