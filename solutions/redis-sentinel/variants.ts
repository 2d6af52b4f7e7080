/** Other correct solutions. */
import type { Variant } from 'faultlab';
import { useIndependentSolution } from '../edits.ts';

const variants: readonly Variant[] = [
  {
    name: 'pauses-clients',
    what: 'The old master holds writes back instead of refusing them. The client waits for both replicas, and is content with one.',
    edit: [
      {
        file: 'runbook.ts',
        find: "await old.command('CONFIG', 'SET', MIN_REPLICAS, cluster.servers.length);",
        replace: "await old.command('CLIENT', 'PAUSE', 60_000, 'WRITE');",
      },
      {
        file: 'runbook.ts',
        find: "await retryCommand(old, 'CONFIG', 'SET', MIN_REPLICAS, original);",
        replace: "await retryCommand(old, 'CLIENT', 'UNPAUSE');",
      },
      { file: 'ledger.ts', find: "'WAIT', 1", replace: "'WAIT', 2" },
    ],
  },
  {
    name: 'monitors-anew',
    what: 'The replica is promoted by hand when a Sentinel has seen it catch up, and the Sentinels are told to watch it. A master bears the longest silence allowed.',
    edit: [
      {
        file: 'sentinels.ts',
        find: 'const leader = cluster.sentinels[0] as RedisNode;',
        replace: `const { host, port } = successor.address;
  for (const node of cluster.sentinels) await node.command('SENTINEL', 'REMOVE', MASTER_NAME);
  await successor.command('REPLICAOF', 'NO', 'ONE');
  for (const node of cluster.sentinels) {
    await node.command('SENTINEL', 'MONITOR', MASTER_NAME, host, port, 2);
    await node.command('SENTINEL', 'SET', MASTER_NAME, 'auth-pass', cluster.password);
  }
  return;`,
      },
      {
        file: 'runbook.ts',
        find: 'await catchUp(successor, old);',
        replace: `const end = await offsetOf(old);
  const field = (view, key) => Number(view[view.indexOf(key) + 1]);
  await until('a Sentinel has seen it', async () => (await cluster.sentinels[0].command('SENTINEL', 'REPLICAS', 'main'))
    .some((view) => field(view, 'port') === successor.address.port && field(view, 'slave-repl-offset') >= end), POLLING);`,
      },
      { file: 'runbook.ts', find: 'LAG_MAX_SECONDS - 1', replace: 'LAG_MAX_SECONDS' },
    ],
  },
  {
    name: 'waits-once',
    what: 'The switch publishes a message behind the fence, and waits for it in one WAIT. The client opens a second connection, writes a marker there, and waits for that.',
    edit: [
      {
        file: 'runbook.ts',
        find: 'await catchUp(successor, old);',
        replace: `const session = await old.connect();
  await session.command('PUBLISH', 'switch', name);
  if ((await session.command('WAIT', 2, 9000)) < 2) await catchUp(successor, old);`,
      },
      {
        file: 'ledger.ts',
        find: 'write(session, entry)',
        replace: 'write(session, entry, master)',
      },
      {
        file: 'ledger.ts',
        find: 'RedisSession, entry: string',
        replace: 'RedisSession, entry: string, master',
      },
      {
        file: 'ledger.ts',
        find: "session.command<number>('WAIT', 1, WAIT_TIMEOUT_MS)",
        replace: `master.connect().then(async (second) => {
    await second.command('INCR', 'marker');
    return second.command('WAIT', 1, WAIT_TIMEOUT_MS).finally(() => second.close());
  })`,
      },
    ],
  },
  {
    name: 'repeats-a-script',
    what: 'A script removes the entry before it appends it, so it may be sent again. The last Sentinel leads the failovers.',
    edit: [
      {
        file: 'ledger.ts',
        find: "await session.command('RPUSH', LEDGER, entry);",
        replace: `const script = "redis.call('LREM', KEYS[1], 0, ARGV[1]) return redis.call('RPUSH', KEYS[1], ARGV[1])";
    await session.command('EVAL', script, 1, LEDGER, entry);`,
      },
      {
        file: 'ledger.ts',
        find: "? 'unknown' : 'fail'",
        replace: "? ((await write(session, entry)) === 'ok' ? 'ok' : 'unknown') : 'fail'",
      },
      { file: 'sentinels.ts', find: 'sentinels[0]', replace: 'sentinels[2]' },
    ],
  },
  {
    name: 'independent',
    what: "Written from the handout alone. The Sentinels choose nothing: SENTINEL REMOVE, then the server's own FAILOVER TO (or REPLICAOF NO ONE), then SENTINEL MONITOR.",
    edit: useIndependentSolution('runbook.ts'),
  },
];

export default variants;
