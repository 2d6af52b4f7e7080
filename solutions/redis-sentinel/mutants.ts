import { defineMutants, mutantsIn } from 'faultlab';
import { useIndependentSolution } from '../edits.ts';

const USE_INDEPENDENT_SOLUTION = useIndependentSolution('runbook.ts');

const ledger = mutantsIn('ledger.ts');
const sentinels = mutantsIn('sentinels.ts');
const runbook = mutantsIn('runbook.ts');
const independentSentinels = mutantsIn('alternatives/independent/sentinels.ts');
const independentRunbook = mutantsIn('alternatives/independent/runbook.ts');

const FENCE = "await old.command('CONFIG', 'SET', MIN_REPLICAS, cluster.servers.length);";
const CATCH_UP = 'await catchUp(successor, old);';

/**
 * Edits that look for the entry after a write without an answer. `outcome` is the source of an
 * expression, in which `index` is the position of the entry.
 */
const withLookup = (outcome: string) => [
  { file: 'ledger.ts', find: 'write(session, entry)', replace: 'write(session, entry, master)' },
  {
    file: 'ledger.ts',
    find: 'RedisSession, entry: string',
    replace: 'RedisSession, entry: string, master',
  },
  {
    file: 'ledger.ts',
    find: "? 'unknown' : 'fail'",
    replace: `? master.command('LPOS', LEDGER, entry).then((index) => ${outcome}, () => 'unknown') : 'fail'`,
  },
];

export default defineMutants([
  ledger('fixed-master', {
    bug: 'The client knows the master by name.',
    killedBy: 'A1',
    find: 'await masterOf(cluster)',
    replace: "cluster.node('n1')",
  }),
  ledger('connect-throws', {
    bug: 'The error of a master that is down escapes.',
    killedBy: 'A1',
    find: 'connect().catch(() => undefined)',
    replace: 'connect()',
  }),
  ledger('returns-a-boolean', {
    bug: 'append says whether the entry is confirmed, and gives no outcome.',
    killedBy: 'A1',
    find: "ackCount >= 1 ? 'ok' : 'unknown'",
    replace: 'ackCount >= 1',
  }),
  ledger('needs-both-replicas', {
    bug: 'An entry is ok only when both replicas have confirmed it.',
    killedBy: 'A1',
    common: true,
    find: "await session.command<number>('WAIT', 1, WAIT_TIMEOUT_MS).catch(() => 0)",
    replace: "(await session.command<number>('WAIT', 2, WAIT_TIMEOUT_MS)) - 1",
  }),
  ledger('trusts-ok', {
    bug: 'The answer of the master is taken for a promise.',
    killedBy: 'A2',
    common: true,
    find: "await session.command<number>('WAIT', 1, WAIT_TIMEOUT_MS).catch(() => 0)",
    replace: '1',
  }),
  ledger('ignores-count', {
    bug: 'WAIT is sent, and its answer is not read.',
    killedBy: 'A2',
    common: true,
    find: "ackCount >= 1 ? 'ok' : 'unknown'",
    replace: "'ok'",
  }),
  ledger('waits-elsewhere', {
    bug: 'WAIT goes over another connection than the write.',
    killedBy: 'A2',
    edit: [
      { find: 'write(session, entry)', replace: 'write(session, entry, master)' },
      { find: 'RedisSession, entry: string', replace: 'RedisSession, entry: string, master' },
      { find: 'session.command<number>', replace: 'master.command<number>' },
    ],
  }),
  sentinels('first-sentinel', {
    bug: 'The first Sentinel that answers is believed.',
    killedBy: 'A2',
    common: true,
    find: 'cluster.servers.find(hasMajority)',
    replace: 'votes.find(Boolean)',
  }),
  ledger('unconfirmed-fails', {
    bug: 'A write that no replica has confirmed is called failed.',
    killedBy: 'A3',
    common: true,
    find: "ackCount >= 1 ? 'ok' : 'unknown'",
    replace: "ackCount >= 1 ? 'ok' : 'fail'",
  }),
  ledger('takes-it-back', {
    bug: 'An entry that no replica has confirmed is removed from the master, and called failed.',
    killedBy: 'A3',
    find: "ackCount >= 1 ? 'ok' : 'unknown'",
    replace:
      "ackCount >= 1 ? 'ok' : session.command('LREM', LEDGER, 1, entry).then(() => 'fail', () => 'unknown')",
  }),
  ledger('unreachable-always-fails', {
    bug: 'A connection that is found closed counts as a failure, even after the write.',
    killedBy: 'A3',
    find: '.catch(() => 0);',
    replace: ".catch(({ code }) => code);\n  if (ackCount === 'unreachable') return 'fail';",
  }),
  ledger('wait-settles-doubt', {
    bug: 'After a write without an answer, WAIT is taken to say whether it has happened.',
    killedBy: 'A3',
    find: "return (error as RedisError).code === 'no-answer' ? 'unknown' : 'fail';",
    replace: "if (error.code !== 'no-answer') return 'fail';",
  }),
  ledger('sends-again', {
    bug: 'A write without an answer is sent again.',
    killedBy: 'A3',
    find: "? 'unknown' : 'fail'",
    replace: "? write(session, entry) : 'fail'",
  }),
  ledger('never-sure', {
    bug: 'Even a refusal is called unknown.',
    killedBy: 'A3',
    find: "? 'unknown' : 'fail'",
    replace: "? 'unknown' : 'unknown'",
  }),
  runbook('hardens-master-only', {
    bug: 'Only the master of today gets the settings.',
    killedBy: 'B1',
    common: true,
    find: 'const node of cluster.servers',
    replace: "const node of [cluster.node('n1')]",
  }),
  runbook('no-rewrite', {
    bug: 'The settings are not written to the file.',
    killedBy: 'B1',
    find: "await node.command('CONFIG', 'REWRITE');",
    replace: '',
  }),
  runbook('default-lag', {
    bug: 'A silent replica counts as good for the default 10 s.',
    killedBy: 'B1',
    find: 'LAG_MAX_SECONDS - 1',
    replace: '10',
  }),
  runbook('demands-two', {
    bug: 'The master needs both replicas.',
    killedBy: 'B1',
    find: 'MIN_REPLICAS, 1)',
    replace: 'MIN_REPLICAS, 2)',
  }),
  runbook('starts-empty-master', {
    bug: 'The master is started again, and its replicas copy the emptiness.',
    killedBy: 'B2',
    common: true,
    find: 'await promote(cluster, best, replicas);',
    replace: 'return dead.start();',
  }),
  runbook('by-priority', {
    bug: 'The replica with the best priority is promoted, as a Sentinel would do it.',
    killedBy: 'B2',
    common: true,
    find: 'replicas.map(offsetOf)',
    replace: 'replicas.map(async (node) => -Number((await node.info()).slave_priority))',
  }),
  runbook('behind-their-backs', {
    bug: 'A replica is promoted without the Sentinels.',
    killedBy: 'B2',
    find: 'await promote(cluster, best, replicas);',
    replace: "await best.command('REPLICAOF', 'NO', 'ONE');",
  }),
  runbook('priority-stays', {
    bug: 'The other replica keeps priority 0.',
    killedBy: 'B2',
    find: "await retryCommand(server, 'CONFIG', 'SET', 'replica-priority', 100);",
    replace: '',
  }),
  runbook('repair-softens', {
    bug: 'The new master is made to take writes without replicas, and stays so.',
    killedBy: 'B2',
    find: 'await followMaster(replicas, best);',
    replace:
      "await retryCommand(best, 'CONFIG', 'SET', MIN_REPLICAS, 0);\n  await followMaster(replicas, best);",
  }),
  runbook('no-fence', {
    bug: 'The old master takes writes until it is made a replica.',
    killedBy: 'B3',
    common: true,
    find: FENCE,
    replace: '',
  }),
  runbook('no-catching-up', {
    bug: 'The replica is promoted while it lags.',
    killedBy: 'B3',
    find: CATCH_UP,
    replace: '',
  }),
  runbook('sleeps-out-the-lag', {
    bug: 'The runbook sleeps for five seconds, and compares no offsets.',
    killedBy: 'B3',
    find: CATCH_UP,
    replace: 'await old.info();\n  await new Promise((resolve) => setTimeout(resolve, 5000));',
  }),
  runbook('catches-up-first', {
    bug: 'The replica catches up before the fence, and misses the last writes.',
    killedBy: 'B3',
    find: `${FENCE}\n  ${CATCH_UP}`,
    replace: `${CATCH_UP}\n  ${FENCE}`,
  }),
  runbook('any-replica-will-do', {
    bug: 'The first replica of the list is promoted, whichever was asked for.',
    killedBy: 'B3',
    find: 'cluster.node(name)',
    replace: 'cluster.servers[1]',
  }),
  runbook('undoes-harden', {
    bug: 'The switch ends with min-replicas-to-write 0, whatever it was before.',
    killedBy: 'B3',
    find: 'MIN_REPLICAS, original',
    replace: 'MIN_REPLICAS, 0',
  }),
  runbook('fence-stays', {
    bug: 'The old master will refuse writes when it is promoted again.',
    killedBy: 'B3',
    find: "await retryCommand(old, 'CONFIG', 'SET', MIN_REPLICAS, original);",
    replace: '',
  }),
  runbook('blind-sentinels', {
    bug: 'The Sentinels are told to monitor the new master, and are not given its password.',
    killedBy: 'B2',
    find: 'await promote(cluster, best, replicas);',
    replace: `for (const node of cluster.sentinels) {
    await node.command('SENTINEL', 'REMOVE', 'main');
    await node.command('SENTINEL', 'MONITOR', 'main', best.address.host, best.address.port, 2);
  }
  await best.command('REPLICAOF', 'NO', 'ONE');`,
  }),
  runbook('follows-the-other-port', {
    bug: 'A replica is given the port on which the master listens, not the address by which it is known.',
    killedBy: 'B2',
    find: 'await followMaster([dead], best);',
    replace:
      "await retryCommand(dead, 'REPLICAOF', best.address.host, (await best.info('server')).tcp_port);",
  }),
  ledger('knows-two-refusals', {
    bug: 'Only READONLY and NOREPLICAS count as refusals.',
    killedBy: 'A3',
    find: "(error as RedisError).code === 'no-answer' ?",
    replace: '!/READONLY|NOREPLICAS/.test(String(error)) ?',
  }),
  ledger('waits-again-elsewhere', {
    bug: 'An unconfirmed write gets a second WAIT, on a connection that has written nothing.',
    killedBy: 'A2',
    find: 'return write(session, entry).finally(',
    replace: `const command = (...args) => session.command(...args).catch((error) => {
    if (args[0] !== 'WAIT') throw error;
    return master.connect().then((other) => other.command(...args));
  });
  return write({ command }, entry).finally(`,
  }),
  runbook('sorts-offsets-as-text', {
    bug: 'The offsets are sorted as text, so 9500 comes after 12000.',
    killedBy: 'B2',
    find: 'Math.max(...offsets)',
    replace: 'offsets.toSorted().at(-1)',
  }),
  ledger('waits-for-those-connected', {
    bug: 'The client waits for a replica only if the master has one.',
    killedBy: 'A2',
    find: '  const ackCount = await',
    replace:
      "  if (/connected_slaves:0/.test(await session.command('INFO', 'replication').catch(() => ''))) return 'ok';\n  const ackCount = await",
  }),
  {
    name: 'found-means-ok',
    bug: 'A write without an answer is called ok if the master has the entry.',
    killedBy: 'A2',
    edit: withLookup("index === null ? 'unknown' : 'ok'"),
  },
  {
    name: 'absent-means-failed',
    bug: 'A write without an answer is called failed if the master does not have the entry yet.',
    killedBy: 'A3',
    edit: withLookup("index === null ? 'fail' : 'unknown'"),
  },
  runbook('lag-off-by-one', {
    bug: 'The maximum lag is set to the first value at which writes are to be refused.',
    killedBy: 'B1',
    find: 'LAG_MAX_SECONDS - 1',
    replace: 'LAG_MAX_SECONDS + 1',
  }),
  runbook('switches-from-n1', {
    bug: 'The switch takes n1 for the old master, and does not ask the Sentinels.',
    killedBy: 'B3',
    find: "const old = await until('the Sentinels agree', () => masterOf(cluster));\n  if (old === successor) return;",
    replace: "const old = cluster.node('n1');",
  }),
  independentSentinels('sentinel-timeout-escapes', {
    bug: 'Only a refused connection to a Sentinel is tolerated; one without an answer aborts the lookup.',
    killedBy: 'A3',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '.catch(() => null)',
        replace: `.catch((error) => {
          if (error.code === 'unreachable') return null;
          throw error;
        })`,
      },
    ],
  }),
  independentRunbook('harden-skips-guarded-server', {
    bug: 'harden takes a server with min-replicas-to-write 1 for done.',
    killedBy: 'B1',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '      // Redis counts the lag',
        replace:
          "      const [, guard] = await server.command<string[]>('CONFIG', 'GET', 'min-replicas-to-write');\n      if (guard === '1') return;\n      // Redis counts the lag",
      },
    ],
  }),
  ledger('no-replicas-means-failed', {
    bug: 'A write to a master without replicas is reported as failed, although the master has it.',
    killedBy: 'A2',
    find: "  return ackCount >= 1 ? 'ok' : 'unknown';",
    replace: `  if (ackCount >= 1) return 'ok';
  const info = await session.command<string>('INFO', 'replication').catch(() => '');
  return /connected_slaves:0/.test(info) ? 'fail' : 'unknown';`,
  }),
  ledger('refused-wait-fails', {
    bug: 'Every refusal counts as a failure, even that of WAIT by a master that was demoted after the write.',
    killedBy: 'A3',
    find: '.catch(() => 0);',
    replace: `.catch(({ code }) => code);
  if (ackCount === 'refused') return 'fail';`,
  }),
  ledger('no-majority-throws', {
    bug: 'append throws when no majority of the Sentinels names a master.',
    killedBy: 'A3',
    find: 'master?.connect()',
    replace: 'master.connect()',
  }),
  runbook('switch-restores-priority-zero', {
    bug: 'The switch gives the new master its former priority back, even if that was 0.',
    killedBy: 'B3',
    edit: [
      {
        find: 'await promote(cluster, successor, cluster.servers);',
        replace: `const { slave_priority } = await successor.info();
  await promote(cluster, successor, cluster.servers);`,
      },
      {
        find: 'await followMaster(cluster.servers, successor);',
        replace: `await followMaster(cluster.servers, successor);
  await retryCommand(successor, 'CONFIG', 'SET', 'replica-priority', slave_priority);`,
      },
    ],
  }),
  runbook('acl-fence-stays', {
    bug: 'The old master is fenced by an ACL, which still refuses writes when it is promoted again.',
    killedBy: 'B3',
    find: "'CONFIG', 'SET', MIN_REPLICAS, cluster.servers.length",
    replace: "'ACL', 'SETUSER', 'default', '-@write'",
  }),
  ledger('cached-master-survives-readonly', {
    bug: 'The master is looked up again after a lost connection or an unconfirmed write, but not after READONLY.',
    killedBy: 'A1',
    edit: [
      { find: 'const WAIT_TIMEOUT_MS', replace: 'let cached;\nconst WAIT_TIMEOUT_MS' },
      {
        find: 'await masterOf(cluster);',
        replace: 'cached ?? (await masterOf(cluster));\n  cached = undefined;',
      },
      {
        find: 'return write(session, entry)',
        replace:
          "return write(session, entry).then((outcome) => { if (outcome !== 'unknown') cached = master; return outcome; })",
      },
    ],
  }),
  independentRunbook('empty-master-started-first', {
    bug: 'repair first starts all stopped servers, while the replicas still follow the empty master.',
    killedBy: 'B2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '  await replaceMaster(cluster, async (lost) => {',
        replace: `  for (const server of cluster.servers) {
    if (!(await server.isRunning())) await server.start();
  }
  await replaceMaster(cluster, async (lost) => {`,
      },
    ],
  }),
  independentRunbook('pause-expires-before-demotion', {
    bug: 'The switch is fenced by a CLIENT PAUSE of 3 s, renewed while it waits for the replica, and trusts that the last one outlasts the change of roles.',
    killedBy: 'B3',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: 'const FAILOVER_TIMEOUT_MS = 25_000;', replace: 'const PAUSE_MS = 3000;' },
      {
        find: `    await master.command('FAILOVER', 'TO', host, port, 'TIMEOUT', FAILOVER_TIMEOUT_MS);
    const hasEnded = async () => (await master.info()).master_failover_state === 'no-failover';
    await until('the failover has ended', hasEnded, POLLING);`,
        replace: `    const isLevel = async () => {
      await master.command('CLIENT', 'PAUSE', PAUSE_MS, 'WRITE');
      return (await offsetOf(master)) <= (await offsetOf(target));
    };
    await until('the target has caught up', isLevel, POLLING);
    await target.command('REPLICAOF', 'NO', 'ONE');
    await master.command('REPLICAOF', host, port);
    await master.command('CLIENT', 'UNPAUSE');`,
      },
    ],
  }),
  runbook('no-file-while-copying', {
    bug: 'The append-only file is turned off so that the copy is faster, and stays off.',
    killedBy: 'B2',
    find: '  await dead.start();\n',
    replace:
      "  await dead.start();\n  await retryCommand(dead, 'CONFIG', 'SET', 'appendonly', 'no');\n",
  }),
  runbook('priority-stays-in-the-file', {
    bug: 'The priorities are set back, but not in the files, which a Sentinel has had rewritten.',
    killedBy: 'B2',
    find: "    await retryCommand(server, 'CONFIG', 'SET', 'replica-priority', 100);\n    await retryCommand(server, 'CONFIG', 'REWRITE');\n",
    replace:
      "    await retryCommand(server, 'CONFIG', 'REWRITE');\n    await retryCommand(server, 'CONFIG', 'SET', 'replica-priority', 100);\n",
  }),
  runbook('sentinels-wait-a-day', {
    bug: 'Only one Sentinel is told to notice the next failure, and it needs a second for a quorum.',
    killedBy: 'B2',
    find: 'const sentinel of cluster.sentinels',
    replace: 'const sentinel of cluster.sentinels.slice(0, 1)',
  }),
  runbook('keeps-a-favourite', {
    bug: 'The servers are left with different priorities, so the next failover ignores their offsets.',
    killedBy: 'B2',
    find: "'replica-priority', 100);",
    replace: "'replica-priority', server === master ? 100 : 200);",
  }),
]);
