/** Wrong recipes. A comment names the public report of the mistake, if there is one. */
import { defineMutants, mutantsIn } from 'faultlab';
import { useIndependentSolution } from '../edits.ts';
import { ONE_ZNODE } from './variants.ts';

const reads = mutantsIn('reads.ts');
const lock = mutantsIn('lock.ts');
const oneZnode = mutantsIn('alternatives/one-znode/solution.ts');
const independentReads = mutantsIn('alternatives/independent/reads.ts');
const independentLock = mutantsIn('alternatives/independent/lock.ts');

/** Ten attempts outlast the losses that B2 counts, so only a disconnection leads to the sleep. */
const retryThenSleep = (attempt: string, sleepMs: number) => `(async () => {
    for (let losses = 0; losses < 10; losses++) {
      try {
        return await ${attempt};
      } catch (error) {
        rethrowUnless(error, 'connection-loss');
      }
    }
    await new Promise((resolve) => setTimeout(resolve, ${sleepMs}));
    return ${attempt};
  })()`;

export default defineMutants([
  reads('read-overlaps-write', {
    bug: 'The stale read begins before the write has returned, which linearizability allows.',
    killedBy: 'A1',
    common: true,
    find: "await writer.set(REGISTER, '1');\n  await reader.get(REGISTER);",
    replace: "await Promise.all([reader.get(REGISTER), writer.set(REGISTER, '1')]);",
  }),
  reads('sync-then-set', {
    bug: 'The counter syncs, reads, and sets without a version.',
    killedBy: 'A2',
    common: true,
    find: 'await session.set(path, String(next), { version });\n    return next;',
    replace:
      'await session.sync(path); const fresh = Number((await session.get(path)).data) + 1; await session.set(path, String(fresh)); return fresh;',
  }),
  reads('reads-result-back', {
    bug: 'The result comes from a second read.',
    killedBy: 'A2',
    find: 'return next;',
    replace: 'return Number((await session.get(path)).data);',
  }),
  reads('sleeps-before-read', {
    bug: 'The read waits a while for the follower to catch up.',
    killedBy: 'A3',
    find: "await session.set(SCRATCH, '');",
    replace: 'await new Promise((resolve) => setTimeout(resolve, 500));',
  }),
  // Many tutorials give this advice.
  reads('sync-then-read', {
    bug: 'A sync is trusted, which a deposed leader answers by itself.',
    killedBy: 'A3',
    common: true,
    find: "await session.set(SCRATCH, '');",
    replace: 'await session.sync(path);',
  }),
  reads('ignores-failed-barrier', {
    bug: 'The read goes on when the write before it has failed.',
    killedBy: 'A3',
    find: "await session.set(SCRATCH, '');",
    replace: "await session.set(SCRATCH, '').catch(() => {});",
  }),
  reads('gives-up-when-behind', {
    bug: 'The read gives up when it finds that its server was behind.',
    killedBy: 'A3',
    find: "await session.set(SCRATCH, '');",
    replace:
      "const old = await session.get(path); await session.set(SCRATCH, ''); if ((await session.get(path)).version !== old.version) return undefined;",
  }),
  // github.com/apache/zookeeper/pull/413
  lock('sorts-by-name', {
    bug: 'The children are sorted by their whole names, which begin with the session.',
    killedBy: 'B1',
    common: true,
    find: '(a, b) => sequenceOf(a) - sequenceOf(b)',
    replace: '',
  }),
  // github.com/spring-projects/spring-integration/pull/2557 reports a similar leak.
  lock('loser-stays', {
    bug: 'A client that does not get the lock leaves its znode behind.',
    killedBy: 'B1',
    find: 'await session.delete(path);',
    replace: '',
  }),
  lock('persistent-znode', {
    bug: 'The znode does not end with its session.',
    killedBy: 'B1',
    find: 'ephemeral: true',
    replace: 'ephemeral: false',
  }),
  // github.com/samuel/go-zookeeper/issues/207 asks for the sequence number as a token;
  // github.com/zk-ruby/zk/issues/34 reports that the sequence number is reset.
  lock('sequence-as-token', {
    bug: 'The token is the sequence number, which begins anew with the parent.',
    killedBy: 'B1',
    common: true,
    find: '(await session.get(path)).czxid',
    replace: 'sequenceOf(path) + 1',
  }),
  lock('clock-as-token', {
    bug: 'The token is the time.',
    killedBy: 'B1',
    find: '(await session.get(path)).czxid',
    replace: 'Date.now()',
  }),
  // github.com/mozilla-services/zktools/issues/2, github.com/zk-ruby/zk/issues/54
  lock('creates-again', {
    bug: 'After a lost reply a second znode is created, which queues behind the first.',
    killedBy: 'B2',
    common: true,
    find: 'earlier ?? ',
    replace: '',
  }),
  // github.com/samuel/go-zookeeper/pull/237
  lock('loss-is-refusal', {
    bug: 'A lost connection is taken for a create that has failed.',
    killedBy: 'B2',
    find: "retryOn('connection-loss', () => tryLock(session))",
    replace: 'tryLock(session).catch(() => undefined)',
  }),
  lock('releases-once', {
    bug: 'A delete that is lost is not sent again.',
    killedBy: 'B2',
    find: "retryOn('connection-loss', () => session.delete(handle.path))",
    replace: 'session.delete(handle.path).catch(() => {})',
  }),
  lock('second-delete-throws', {
    bug: 'The retry of a delete does not expect that the first has worked.',
    killedBy: 'B2',
    find: "'no-node', ",
    replace: '',
  }),
  // github.com/docker/libkv/pull/156
  lock('no-fence', {
    bug: 'Whoever has acquired the lock once goes on writing.',
    killedBy: 'B3',
    find: 'if (token > handle.token) return false;',
    replace: '',
  }),
  lock('asks-zookeeper', {
    bug: 'The holder checks that its znode exists, and then writes.',
    killedBy: 'B3',
    common: true,
    find: 'if (token > handle.token) return false;',
    replace: 'if (!(await _session.get(handle.path).catch(() => false))) return false;',
  }),
  lock('checks-token-once', {
    bug: 'The token is compared once, and not again when compareAndSet is retried.',
    killedBy: 'B3',
    find: 'if (await storage.compareAndSet(version, { value, token: handle.token })) return true;',
    replace:
      'while (!(await storage.compareAndSet((await storage.load()).version, { value, token: handle.token }))); return true;',
  }),
  lock('conflict-is-loss', {
    bug: 'A failed compareAndSet is taken for the loss of the lock.',
    killedBy: 'B3',
    common: true,
    find: 'if (await storage.compareAndSet(version, { value, token: handle.token })) return true;',
    replace: 'return storage.compareAndSet(version, { value, token: handle.token });',
  }),
  oneZnode('deletes-successor', {
    bug: 'The lock has a fixed name, and the retry of a delete removes the znode of the next holder.',
    killedBy: 'B2',
    edit: [ONE_ZNODE, { find: 'if (await findOwnHandle(session)) await', replace: 'await' }],
  }),
  reads('get-outside-try', {
    bug: 'The get is not awaited within the try, so its connection-loss is thrown.',
    killedBy: 'A3',
    find: 'return (await session.get(path)).data;',
    replace: 'return session.get(path).then(({ data }) => data);',
  }),
  lock('cleans-up-twice', {
    bug: 'A client that does not get the lock tries only twice to delete its znode.',
    killedBy: 'B2',
    find: 'await session.delete(path);',
    replace:
      'try { await session.delete(path).catch(() => session.delete(path)); } catch { return undefined; }',
  }),
  lock('trusts-stale-children', {
    bug: 'acquire gives up when it sees a child, which a server that lags shows after its release.',
    killedBy: 'B3',
    find: 'const path = earlier',
    replace:
      'if (!earlier && (await contenders(session)).length > 0) return undefined; const path = earlier',
  }),
  lock('three-attempts-to-write', {
    bug: 'The holder gives up after three conflicts.',
    killedBy: 'B3',
    find: 'for (;;) {',
    replace: 'for (let attempt = 0; ; attempt++) { if (attempt === 3) return false;',
  }),
  reads('barrier-with-version', {
    bug: 'The barrier is a conditional write of /scratch, which fails when another client sets it.',
    killedBy: 'A3',
    find: "await session.set(SCRATCH, '');",
    replace:
      "const { version } = await session.get(SCRATCH);\n    await session.set(SCRATCH, '', { version });",
  }),
  independentReads('version-zero-is-any', {
    bug: 'Version 0 is falsy and becomes -1, any version.',
    killedBy: 'A2',
    edit: [
      ...useIndependentSolution('reads.ts'),
      { find: 'String(next), { version })', replace: 'String(next), { version: version || -1 })' },
    ],
  }),
  independentLock('release-throws-no-node', {
    bug: 'release does not expect the znode to be gone when it reads its owner.',
    killedBy: 'B2',
    edit: [
      ...useIndependentSolution('reads.ts'),
      { find: "'no-node', 'session-expired'))", replace: "'session-expired'))" },
    ],
  }),
  independentReads('empty-data-is-undefined', {
    bug: 'read turns empty data into undefined.',
    killedBy: 'A3',
    edit: [
      ...useIndependentSolution('reads.ts'),
      { find: 'return znode.data;', replace: 'return znode.data || undefined;' },
    ],
  }),
  independentLock('acquire-deadline-orphan', {
    bug: 'acquire stops retrying after two seconds and gives undefined without knowing.',
    killedBy: 'B2',
    edit: [
      ...useIndependentSolution('reads.ts'),
      {
        find: '  const callId = crypto.randomUUID();',
        replace:
          '  const callId = crypto.randomUUID();\n  const deadline = performance.now() + 2000;',
      },
      {
        find: "'connection-loss', 'no-node')) throw error;",
        replace:
          "'connection-loss', 'no-node')) throw error;\n      if (performance.now() > deadline) return undefined;",
      },
    ],
  }),
  independentLock('token-drops-epoch', {
    bug: 'The token is the low 32 bits of the czxid.',
    killedBy: 'B1',
    edit: [
      ...useIndependentSolution('reads.ts'),
      { find: 'token: czxid }', replace: 'token: czxid >>> 0 }' },
      { find: 'if (czxid === handle.token)', replace: 'if (czxid >>> 0 === handle.token)' },
    ],
  }),
  independentLock('same-value-skips-fence', {
    bug: 'write skips the compare-and-set when the value is already stored, so the token is not raised.',
    killedBy: 'B3',
    edit: [
      ...useIndependentSolution('reads.ts'),
      {
        find: '    if (stored.token > token) return false;',
        replace:
          '    if (stored.token > token) return false;\n    if (stored.value === value) return true;',
      },
    ],
  }),
  lock('token-before-lock', {
    bug: 'The token is drawn before the lock is taken, so a rival can hold a larger one in between.',
    killedBy: 'B1',
    edit: [
      { find: 'type LockHandle, type Storage', replace: 'type LockHandle, SCRATCH, type Storage' },
      {
        find: 'const earlier =',
        replace: `await session.set(SCRATCH, '');
  const { mzxid: token } = await session.get(SCRATCH);
  const earlier =`,
      },
      { find: 'token: (await session.get(path)).czxid', replace: 'token' },
    ],
  }),
  reads('writes-back-without-version', {
    bug: 'read confirms its data by writing it back without a version, which undoes a concurrent set.',
    killedBy: 'A3',
    find: "await session.set(SCRATCH, '');",
    replace: `await session.sync(path);
    await session.set(path, (await session.get(path)).data);`,
  }),
  lock('loser-throws-on-expiry', {
    bug: 'A client that does not get the lock does not expect session-expired when it deletes its znode.',
    killedBy: 'B1',
    find: 'await session.delete(path);',
    replace: `await session.delete(path).catch((error) => {
    throw error.code === 'session-expired' ? new Error(error.message) : error;
  });`,
  }),
  lock('release-throws-on-expiry', {
    bug: 'release expects session-expired when it reads its znode, but not when it deletes it.',
    killedBy: 'B1',
    edit: [
      {
        find: 'const deleting = retryOn(',
        replace: `const reading = retryOn('connection-loss', () => session.get(handle.path));
  const remove = () => retryOn(`,
      },
      {
        find: 'return deleting.catch(',
        replace:
          "return reading.then(() => remove().catch((error) => rethrowUnless(error, 'no-node')), ",
      },
    ],
  }),
  oneZnode('node-exists-means-mine', {
    bug: 'The lock was free before a create that got no reply, so the znode that the retry finds is taken for its own.',
    killedBy: 'B2',
    edit: [
      { file: 'reads.ts', find: './lock.ts', replace: './alternatives/one-znode/solution.ts' },
      {
        find: 'acquire = (_: ZooKeeperCluster, session: Session)',
        replace: 'acquire = (_: ZooKeeperCluster, session: Session, creates = 0)',
      },
      {
        find: `await session
      .create(`,
        replace: `await session.sync(LOCK);
    if (creates === 0 && (await session.children(LOCK)).length > 0) return undefined;
    creates++;
    await session.create(`,
      },
      {
        find: 'return findOwnHandle(session);',
        replace:
          'return creates > 1 ? { path, token: (await session.get(path)).mzxid } : findOwnHandle(session);',
      },
    ],
  }),
  lock('loser-blocks-free-lock', {
    bug: 'A loser does not look again after its delete, though its znode has kept a rival from the free lock.',
    killedBy: 'B1',
    common: true,
    find: '(await contenders(session)).length === 0',
    replace: 'false',
  }),
  mutantsIn('errors.ts')('retries-for-ten-seconds', {
    bug: 'The retry loop gives up after 10 s, though the session lives on.',
    killedBy: 'B2',
    find: 'for (;;) {',
    replace: `for (const deadlineMs = performance.now() + 10_000; ; ) {
    if (performance.now() > deadlineMs) return attempt();`,
  }),
  lock('acquire-outwaits-disconnection', {
    bug: 'After ten losses acquire sleeps for 12 s, and takes the connection to be back.',
    killedBy: 'B2',
    find: "retryOn('connection-loss', () => tryLock(session))",
    replace: retryThenSleep('tryLock(session)', 12_000),
  }),
  lock('release-outwaits-disconnection', {
    bug: 'After ten losses release sleeps for 7 s, and takes the connection to be back.',
    killedBy: 'B2',
    find: "retryOn('connection-loss', () => session.delete(handle.path))",
    replace: retryThenSleep('session.delete(handle.path)', 7000),
  }),
]);
