import { defineMutants, mutantsIn } from 'faultlab';
import { useIndependentSolution } from '../edits.ts';

const USE_INDEPENDENT_SOLUTION = useIndependentSolution('runbook.ts');

const client = mutantsIn('client.ts');
const move = mutantsIn('move.ts');
const runbook = mutantsIn('runbook.ts');
const independentClient = mutantsIn('alternatives/independent/client.ts');
const independentRunbook = mutantsIn('alternatives/independent/runbook.ts');

export default defineMutants([
  client('forgets-owners', {
    bug: 'Each command begins at the same node.',
    killedBy: 'A1',
    find: 'const slot = slotOf(command[1]);',
    replace: 'const slot = slotOf(command[1]); owners.clear();',
  }),
  client('asking-elsewhere', {
    bug: 'ASKING goes over another connection than the command.',
    killedBy: 'A2',
    common: true,
    find: "session.command('ASKING')",
    replace: "node.command('ASKING')",
  }),
  client('remembers-ask', {
    bug: 'ASK is remembered as if the slot had moved.',
    killedBy: 'A2',
    common: true,
    find: "if (kind === 'MOVED')",
    replace: "if (kind === 'MOVED' || kind === 'ASK')",
  }),
  client('one-redirect', {
    bug: 'Only one redirect is followed.',
    killedBy: 'A2',
    find: 'tries < REFUSALS_MAX',
    replace: 'tries < 2',
  }),
  client('no-tryagain', {
    bug: 'TRYAGAIN is taken for a final answer.',
    killedBy: 'A3',
    find: 'await sleep(PAUSE_MS)',
    replace: 'break',
  }),
  client('repeats-in-doubt', {
    bug: 'A command without an answer is sent again.',
    killedBy: 'A3',
    common: true,
    find: "return { outcome: 'unknown' }",
    replace: 'continue',
  }),
  client('repeats-for-ever', {
    bug: 'Every refusal is met with another attempt.',
    killedBy: 'A3',
    find: "else if (kind !== 'ASK') break;",
    replace: 'else tries--;',
  }),
  client('always-asking', {
    bug: 'Every command is sent after ASKING, to save a round trip.',
    killedBy: 'A2',
    find: 'owner.command(...command)',
    replace: 'sendWithAsking(owner, command)',
  }),
  client('nil-is-failure', {
    bug: 'The reply for a missing key is taken for a failure.',
    killedBy: 'A2',
    find: "return { outcome: 'ok', reply };",
    replace: "return reply === null ? { outcome: 'fail' } : { outcome: 'ok', reply };",
  }),
  client('splits-the-command', {
    bug: 'A command with keys on two nodes is sent key by key.',
    killedBy: 'A3',
    find: "else if (kind === 'TRYAGAIN') await sleep(PAUSE_MS);",
    replace: `else if (kind === 'TRYAGAIN') {
        const parts = [];
        for (const key of command.slice(1)) parts.push((await execute(cluster, ['GET', key])).reply);
        return { outcome: 'ok', reply: parts };
      }`,
  }),
  client('doubts-only-the-owner', {
    bug: 'A lost answer is unknown only if the command was not redirected by ASK.',
    killedBy: 'A3',
    find: "code === 'no-answer'",
    replace: "code === 'no-answer' && !importer",
  }),
  client('waits-only-for-the-owner', {
    bug: 'TRYAGAIN from the importing node is taken for a final answer.',
    killedBy: 'A3',
    find: "importer = kind === 'ASK'",
    replace: `if (importer && kind === 'TRYAGAIN') break;
      importer = kind === 'ASK'`,
  }),
  client('repeats-a-set', {
    bug: 'A SET without an answer is sent again, as it looks idempotent.',
    killedBy: 'A3',
    find: "if (code === 'no-answer')",
    replace: `if (code === 'no-answer' && command[0] === 'SET') continue;
      if (code === 'no-answer')`,
  }),
  move('migrating-first', {
    bug: 'The source sends clients on before the target expects them.',
    killedBy: 'B1',
    common: true,
    find: "await setSlot(target, slot, 'IMPORTING', source.id);",
    replace:
      "await setSlot(source, slot, 'MIGRATING', target.id); await setSlot(target, slot, 'IMPORTING', source.id);",
  }),
  move('one-batch', {
    bug: 'Only the first batch of keys is moved.',
    killedBy: 'B1',
    common: true,
    find: '0; keys = await keysOn(source, slot)',
    replace: '0; keys = []',
  }),
  move('source-first', {
    bug: 'The source gives the slot away before the target has taken it.',
    killedBy: 'B1',
    common: true,
    find: '[target, source]',
    replace: '[source, target]',
  }),
  move('one-large-batch', {
    bug: 'One batch of a thousand keys is taken to be all.',
    killedBy: 'B1',
    edit: [
      { find: 'BATCH = 100', replace: 'BATCH = 1000' },
      { find: '0; keys = await keysOn(source, slot)', replace: '0; keys = []' },
    ],
  }),
  move('reassigns-empty-slot', {
    bug: 'A slot that looks empty is given to the target without MIGRATING.',
    killedBy: 'B1',
    find: "await setSlot(source, slot, 'MIGRATING', target.id);",
    replace: `if ((await keysOn(source, slot)).length === 0) {
    for (const master of [target, source]) await setSlot(master, slot, 'NODE', target.id);
    return;
  }
  await setSlot(source, slot, 'MIGRATING', target.id);`,
  }),
  move('only-opens', {
    bug: 'The keys are moved, and the slot is never given to the target.',
    killedBy: 'B1',
    find: 'for (const master of [target, source])',
    replace: `if (slot >= 0) return;
  for (const master of [target, source])`,
  }),
  runbook('makes-stable', {
    bug: 'An open slot is closed by STABLE, with keys on both nodes.',
    killedBy: 'B2',
    common: true,
    find: 'if (importer) await moveSlot(cluster, slot, importer.node.name);',
    replace: "await setSlot(master, slot, 'STABLE');",
  }),
  runbook('first-open-slot', {
    bug: 'The repair ends after one slot.',
    killedBy: 'B2',
    find: 'if (importer) await moveSlot(cluster, slot, importer.node.name);',
    replace: 'if (importer) return moveSlot(cluster, slot, importer.node.name);',
  }),
  runbook('trusts-fix', {
    bug: 'Keys that are missing are left to redis-cli --cluster fix.',
    killedBy: 'B3',
    find: 'await recoverOrphanedKeys(cluster, slotOf(key))',
    replace:
      "await cluster.node('n1').run('redis-cli', '--cluster', 'fix', '127.0.0.1:' + cluster.node('n1').address.port)",
  }),
  runbook('old-copy-wins', {
    bug: 'Orphaned keys are moved back over those that clients have written since.',
    killedBy: 'B3',
    common: true,
    find: 'if (orphanedKeys.length > 0) await moveSlot(cluster, slot, other.node.name);',
    replace:
      "if (orphanedKeys.length > 0) await other.node.command('MIGRATE', '127.0.0.1', owner.port, '', 0, 9000, 'REPLACE', 'AUTH', cluster.password, 'KEYS', ...orphanedKeys);",
  }),
  runbook('leaves-old-copies', {
    bug: 'A hidden key that the owner has, too, stays where it is.',
    killedBy: 'B3',
    find: 'if (orphanedKeys.length > 0) await moveSlot(cluster, slot, other.node.name);',
    replace:
      "for (const key of orphanedKeys) await other.node.command('MIGRATE', '127.0.0.1', owner.port, key, 0, 9000, 'AUTH', cluster.password).catch(() => {});",
  }),
  move('busy-key-throws', {
    bug: 'MIGRATE has no REPLACE, and nobody expects BUSYKEY.',
    killedBy: 'B3',
    find: "['REPLACE', 'AUTH', password]",
    replace: "['AUTH', password]",
  }),
  runbook('first-complaint', {
    bug: 'Only the first complaint is looked into.',
    killedBy: 'B3',
    find: 'of missingKeys.reply as string[])',
    replace: 'of missingKeys.reply.slice(0, 1))',
  }),
  runbook('open-or-hidden', {
    bug: 'Complaints are read only if no slot was open.',
    killedBy: 'B3',
    find: 'await closeOpenSlots(cluster);',
    replace:
      'if ((await mastersOf(cluster)).some(({ open }) => open.length > 0)) return closeOpenSlots(cluster);',
  }),
  runbook('skips-empty-slots', {
    bug: 'Slots without keys stay with the node that leaves.',
    killedBy: 'B4',
    find: 'const target =',
    replace: 'if ((await keysOn(retired, slot)).length === 0) continue; const target =',
  }),
  runbook('retire-reassigns-empty-slots', {
    bug: 'Slots of the node that leaves are given away without a migration if they look empty.',
    killedBy: 'B4',
    find: 'await moveSlot(cluster, slot, target.node.name);',
    replace: `if ((await keysOn(retired, slot)).length > 0) await moveSlot(cluster, slot, target.node.name);
    else {
      await setSlot(target, slot, 'IMPORTING', retired.id);
      for (const master of new Set([target, ...masters])) await setSlot(master, slot, 'NODE', target.id);
    }`,
  }),
  runbook('only-stops', {
    bug: 'The others are not told to forget the node.',
    killedBy: 'B4',
    find: "for (const { node } of rest) await node.command('CLUSTER', 'FORGET', retired.id);",
    replace: '',
  }),
  client('lost-answer-evicts-owner', {
    bug: 'After a lost answer, the client forgets who owns the slot.',
    killedBy: 'A3',
    find: "if (code === 'no-answer') return",
    replace:
      "if (code === 'no-answer') owners.delete(slot);\n      if (code === 'no-answer') return",
  }),
  client('error-evicts-owner', {
    bug: 'After an invalid command, the client forgets who owns the slot.',
    killedBy: 'A3',
    find: "  return { outcome: 'fail' };",
    replace: "  owners.delete(slot);\n  return { outcome: 'fail' };",
  }),
  move('moves-to-the-owner', {
    bug: 'A node is told to import a slot that it owns already.',
    killedBy: 'B1',
    find: '  if (source === target) return;\n',
    replace: '',
  }),
  runbook('one-batch-comes-back', {
    bug: 'Only the first hundred orphaned keys are moved back to the owner.',
    killedBy: 'B3',
    find: 'if (orphanedKeys.length > 0) await moveSlot(cluster, slot, other.node.name);',
    replace:
      "for (const key of orphanedKeys) {\n      if (await owner.node.command('EXISTS', key)) {\n        const session = await other.node.connect();\n        await session.command('ASKING');\n        await session.command('DEL', key);\n      } else await other.node.command('MIGRATE', owner.node.address.host, owner.port, key, 0, 9000, 'AUTH', cluster.password);\n    }",
  }),
  runbook('importing-only', {
    bug: 'A slot that only its source has opened stays open.',
    killedBy: 'B2',
    find: 'masters.find(({ id }) => id === peer)',
    replace: 'undefined',
  }),
  runbook('searches-one-node', {
    bug: 'The search for orphaned keys ends at the first node that has some.',
    killedBy: 'B3',
    find: '> 0) await moveSlot(',
    replace: '> 0) return moveSlot(',
  }),
  runbook('forget-on-receivers-only', {
    bug: 'retire sends FORGET only to the nodes that were given slots.',
    killedBy: 'B4',
    find: '{ node } of rest)',
    replace: '{ node } of rest.slice(0, retired.slots.length))',
  }),
  client('asks-only-slot-owners', {
    bug: 'ASK is followed only to a node that is in the slot map.',
    killedBy: 'A2',
    find: "importer = kind === 'ASK'",
    replace: `const map = await cluster.node('n1').command('CLUSTER', 'SLOTS');
      importer = kind === 'ASK' && map.some((range) => range[2][1] === Number(port))`,
  }),
  move('moves-only-to-slot-owners', {
    bug: 'The target is looked up among the nodes that own slots.',
    killedBy: 'B4',
    find: '({ node }) => node ===',
    replace: '({ node, slots }) => slots.length > 0 && node ===',
  }),
  runbook('expects-an-owner', {
    bug: 'The repair assumes that some node claims each open slot.',
    killedBy: 'B2',
    find: 'owner === undefined',
    replace: 'false',
  }),
  runbook('former-owner-stays-migrating', {
    bug: 'A move counts as complete once the target owns the slot, though the source has it open.',
    killedBy: 'B2',
    find: 'owner !== master',
    replace: 'false',
  }),
  runbook('fixes-without-replace', {
    bug: 'Open slots are left to redis-cli --cluster fix, which stops at a key that is on both nodes.',
    killedBy: 'B3',
    find: 'await closeOpenSlots(cluster)',
    replace:
      "await cluster.node('n1').run('redis-cli', '--cluster', 'fix', '127.0.0.1:' + cluster.node('n1').address.port)",
  }),
  independentClient('busy-prefix-retried', {
    bug: 'The prefix BUSY also matches BUSYGROUP and BUSYKEY.',
    killedBy: 'A3',
    edit: [...USE_INDEPENDENT_SOLUTION, { find: '|BUSY) /', replace: '|BUSY)/' }],
  }),
  independentRunbook('slotless-nodes-not-searched', {
    bug: 'repair looks for hidden keys only on nodes that own slots or have open ones.',
    killedBy: 'B3',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '.filter((master) => master !== owner)',
        replace:
          '.filter((master) => master !== owner)\n    .filter(({ id, slots, open }) => id === targetId || slots.length > 0 || open.length > 0)',
      },
    ],
  }),
  client('caches-only-on-success', {
    bug: 'The node that MOVED names is remembered only if the command then succeeds.',
    killedBy: 'A3',
    edit: [
      {
        find: 'let importer: RedisNode | undefined;',
        replace: `let importer: RedisNode | undefined;
  let owner = owners.get(slot) ?? cluster.node('n1');`,
      },
      { find: "const owner = owners.get(slot) ?? cluster.node('n1');", replace: '' },
      { find: 'owners.set(slot, cluster.nodeAt(port))', replace: 'owner = cluster.nodeAt(port)' },
      {
        find: "return { outcome: 'ok', reply };",
        replace: `owners.set(slot, owner);
      return { outcome: 'ok', reply };`,
      },
    ],
  }),
  runbook('copies-only-strings', {
    bug: 'Orphaned keys are copied back by GET and SET NX, which works only for strings.',
    killedBy: 'B3',
    find: 'if (orphanedKeys.length > 0) await moveSlot(cluster, slot, other.node.name);',
    replace: `const session = await other.node.connect();
    const ask = (...args) => session.command('ASKING').then(() => session.command(...args));
    for (let keys = orphanedKeys; keys.length > 0; keys = await keysOn(other, slot)) for (const key of keys) {
      await owner.node.command('SET', key, await ask('GET', key), 'NX');
      await ask('DEL', key);
    }`,
  }),
  runbook('lone-importer-looks-empty', {
    bug: 'A slot that is open only on its target is made STABLE, as if no key could have moved.',
    killedBy: 'B3',
    find: 'if (importer) await moveSlot(',
    replace: `const isMigrating = ownerOf(masters, slot).open.some((open) => open.slot === slot);
      if (!isMigrating) await setSlot(master, slot, 'STABLE');
      else if (importer) await moveSlot(`,
  }),
  client('second-ask-fails', {
    bug: 'An ASK from the node that an ASK has named is taken for an error of the command.',
    killedBy: 'A2',
    find: '      importer = kind ===',
    replace: "      if (kind === 'ASK' && importer) break;\n      importer = kind ===",
  }),
  runbook('skips-a-complaint-whose-key-exists', {
    bug: 'A slot counts as healthy if the reported key can be found, though a client has only written it anew.',
    killedBy: 'B3',
    find: 'await recoverOrphanedKeys(cluster, slotOf(key));',
    replace:
      "if (!(await execute(cluster, ['EXISTS', key])).reply) await recoverOrphanedKeys(cluster, slotOf(key));",
  }),
  runbook('forgets-only-on-slot-owners', {
    bug: 'Only masters with slots are told to forget the retired node.',
    killedBy: 'B4',
    find: 'master !== retired)',
    replace: 'master !== retired && master.slots.length > 0)',
  }),
  independentClient('moved-followed-once', {
    bug: 'A command follows MOVED only once; a second MOVED is returned as its error.',
    killedBy: 'A1',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '  let askPort: number | undefined;',
        replace: '  let askPort: number | undefined;\n  let moves = 0;',
      },
      {
        find: "    if (result.code === 'unreachable')",
        replace: `    if (redirect === 'MOVED' && ++moves > 1) return { outcome: 'fail' };
    if (result.code === 'unreachable')`,
      },
    ],
  }),
  independentRunbook('retire-always-to-first-node', {
    bug: 'retire always hands the slots to the first node of the cluster, even if that is the one that leaves.',
    killedBy: 'B4',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'const smallest = staying.reduce((a, b) => (b.slots.length < a.slots.length ? b : a));',
        replace: 'const heir = masters[0] as Master;',
      },
      { find: 'leaving, smallest)', replace: 'leaving, heir)' },
    ],
  }),
  runbook('coverage-not-required', {
    bug: 'The cluster is told to serve with slots missing during the repair, and ever after.',
    killedBy: 'B2',
    find: '  await finishHalfClosedSlots(cluster);\n',
    replace:
      "  for (const node of cluster.nodes) await node.command('CONFIG', 'SET', 'cluster-require-full-coverage', 'no');\n  await finishHalfClosedSlots(cluster);\n",
  }),
]);
