import { defineMutants, mutantsIn } from 'faultlab';
import { useIndependentSolution } from '../edits.ts';
import { PROBE, REQUIRE_LEADER, WATCH_ALL_MEMBERS } from './variants.ts';

const USE_INDEPENDENT_SOLUTION = useIndependentSolution('holder.ts');

const holder = mutantsIn('holder.ts');
const mirror = mutantsIn('mirror.ts');
const watchAllMembers = mutantsIn('alternatives/watch-all-members/solution.ts');
const independentMirror = mutantsIn('alternatives/independent/mirror.ts');
const independentHolder = mutantsIn('alternatives/independent/holder.ts');

const CLAIM = 'await retry(() => node.txn(claim)).catch(ignoreExpiredLease);';
const FENCE = 'const compare = [{ key: LOCK_KEY, createRevision: handle.token }];';
const NAME_AS_VALUE = { file: 'holder.ts', find: "value: 'held'", replace: 'value: name' };
const LEASE_AS_VALUE = [
  { file: 'holder.ts', find: "value: 'held'", replace: 'value: lease' },
  { file: 'holder.ts', find: 'createRevision: handle.token', replace: 'value: handle.lease' },
];
const RELIST = "if (error.code === 'compacted') revision = undefined;";

export default defineMutants([
  holder('looks-then-takes', {
    bug: 'A read finds the lock free, and a plain put takes it.',
    killedBy: 'A1',
    common: true,
    find: CLAIM,
    replace: "if (!(await node.get(LOCK_KEY))) await node.put(LOCK_KEY, 'held', { lease });",
  }),
  holder('same-token', {
    bug: 'The token counts the writes of the key, which begins anew with each holder.',
    killedBy: 'A1',
    find: 'token: entry.createRevision',
    replace: 'token: entry.modRevision - entry.createRevision + 1',
  }),
  holder('clock-as-token', {
    bug: 'The token is the time at which the worker learns that it has the lock.',
    killedBy: 'A1',
    edit: [
      ...LEASE_AS_VALUE,
      { find: 'token: entry.createRevision', replace: 'token: Date.now()' },
    ],
  }),
  holder('clock-within-the-hold', {
    bug: 'The token is a time at which the worker held the lock, by its own clock.',
    killedBy: 'A1',
    edit: [
      ...LEASE_AS_VALUE,
      { find: CLAIM, replace: `${CLAIM}\n  const token = Date.now();` },
      { find: 'token: entry.createRevision', replace: 'token' },
    ],
  }),
  holder('token-read-before', {
    bug: 'The token is a revision that the worker reads before it takes the lock.',
    killedBy: 'A1',
    edit: [
      ...LEASE_AS_VALUE,
      {
        find: 'const isFree =',
        replace: 'const { revision } = await retry(() => node.range(LOCK_KEY));\n  const isFree =',
      },
      { find: 'token: entry.createRevision', replace: 'token: revision' },
    ],
  }),
  holder('mine-by-name', {
    bug: 'A worker takes the lock for its own if the key names its member.',
    killedBy: 'A1',
    edit: [NAME_AS_VALUE, { find: 'entry?.lease === lease', replace: 'entry?.value === name' }],
  }),
  holder('lease-outlasts-acquire', {
    bug: 'acquire throws when its lease ends before the transaction arrives.',
    killedBy: 'A1',
    find: CLAIM,
    replace: 'await retry(() => node.txn(claim));',
  }),
  holder('returns-another-lease', {
    bug: 'The handle names a second lease, which the key does not have.',
    killedBy: 'A1',
    find: 'return { lease, token',
    replace: 'return { lease: await node.grant(ttlSeconds), token',
  }),
  holder('fixed-ttl', {
    bug: 'Every lease lasts ten seconds, whatever was asked for.',
    killedBy: 'A2',
    find: 'node.grant(ttlSeconds)',
    replace: 'node.grant(10)',
  }),
  holder('any-answer-renews', {
    bug: 'Any answer to a keepalive is taken for success.',
    killedBy: 'A2',
    common: true,
    find: 'ttlSeconds > 0',
    replace: 'true',
  }),
  holder('trusts-the-lock', {
    bug: 'Who has got the lock writes plainly.',
    killedBy: 'A3',
    find: FENCE,
    replace: 'const compare = [];',
  }),
  holder('checks-then-writes', {
    bug: 'The holder makes sure of its lease, and then writes plainly.',
    killedBy: 'A3',
    common: true,
    isExample: true,
    find: FENCE,
    replace: 'if (!(await renew(cluster, name, handle))) return false;\n  const compare = [];',
  }),
  holder('somebody-holds-it', {
    bug: 'The write checks that the lock is held, but not by whom.',
    killedBy: 'A3',
    find: 'createRevision: handle.token',
    replace: "value: 'held'",
  }),
  holder('fences-by-name', {
    bug: 'The fence compares the name of the member, which a successor can share.',
    killedBy: 'A3',
    edit: [NAME_AS_VALUE, { find: 'createRevision: handle.token', replace: 'value: name' }],
  }),
  holder('data-has-the-lease', {
    bug: 'The data is written with the lease of the lock, and is deleted with it.',
    killedBy: 'A3',
    find: '{ put: key, value }',
    replace: '{ put: key, value, lease: handle.lease }',
  }),
  holder('deletes-the-key', {
    bug: 'release deletes the key, whoever holds the lock by then.',
    killedBy: 'A3',
    common: true,
    find: 'revoke(handle.lease)',
    replace: 'delete(LOCK_KEY)',
  }),
  holder('loses-against-itself', {
    bug: 'The second try finds the key of the first, and gives up.',
    killedBy: 'A4',
    common: true,
    find: CLAIM,
    replace: 'if (!(await retry(() => node.txn(claim))).succeeded) return undefined;',
  }),
  holder('release-does-nothing', {
    bug: 'The release leaves the lock to the end of its lease.',
    killedBy: 'A1',
    find: 'revoke(handle.lease)',
    replace: 'get(LOCK_KEY)',
  }),
  holder('fences-only-a-successor', {
    bug: 'A former holder may write as long as nobody else has the lock.',
    killedBy: 'A3',
    find: FENCE,
    replace:
      'const compare = [{ key: LOCK_KEY, createRevision: (await retry(() => cluster.node(name).get(LOCK_KEY))) ? handle.token : 0 }];',
  }),
  holder('doubt-means-mine', {
    bug: 'After a lost reply, any key of the lock is taken for one’s own.',
    killedBy: 'A4',
    find: CLAIM,
    replace: `let tries = 0;
  await retry(() => (tries++, node.txn(claim))).catch(ignoreExpiredLease);
  if (tries > 1) return { lease, token: (await retry(() => node.get(LOCK_KEY))).createRevision };`,
  }),
  holder('timeout-means-lapsed', {
    bug: 'A renewal without a reply is taken for the end of the lease.',
    killedBy: 'A4',
    find: 'retry(() => cluster.node(name).keepAlive(handle.lease))',
    replace: 'cluster.node(name).keepAlive(handle.lease).catch(() => 0)',
  }),
  holder('timeout-means-fenced', {
    bug: 'A write without a reply resolves to false.',
    killedBy: 'A4',
    find: 'retry(() => cluster.node(name).txn(fenced))',
    replace: 'cluster.node(name).txn(fenced).catch(() => ({ succeeded: false }))',
  }),
  holder('releases-once', {
    bug: 'The release ignores every error, also when its request has not arrived.',
    killedBy: 'A4',
    find: 'retry(() => cluster.node(name).revoke(handle.lease)).catch(ignoreExpiredLease)',
    replace: 'cluster.node(name).revoke(handle.lease).catch(() => {})',
  }),
  mirror('watches-from-now', {
    bug: 'The watch begins with whatever happens next.',
    killedBy: 'B1',
    common: true,
    find: 'fromRevision: revision + 1',
    replace: '',
  }),
  mirror('repeats-the-last', {
    bug: 'The watch begins at the revision that the copy has already.',
    killedBy: 'B1',
    find: 'revision + 1',
    replace: 'revision',
  }),
  mirror('one-event-a-revision', {
    bug: 'An event with the revision of the one before is taken for a duplicate.',
    killedBy: 'B1',
    find: 'await copy.apply(event);',
    replace: 'if (event.revision > revision) await copy.apply(event);',
  }),
  mirror('revision-asked-apart', {
    bug: 'The revision of a listing is asked for in a request of its own.',
    killedBy: 'B1',
    find: 'await node.range(prefix);',
    replace:
      '{ revision: (await node.status()).revision, entries: (await node.range(prefix)).entries };',
  }),
  mirror('first-listing-throws', {
    bug: 'The first listing is outside the loop that handles errors.',
    killedBy: 'B1',
    find: 'let revision: number | undefined;',
    replace: `const first = await cluster.nodes[0].range(prefix);
  await copy.reset(first);
  let revision = first.revision;`,
  }),
  mirror('ends-with-its-watch', {
    bug: 'The mirror returns when its first watch is over.',
    killedBy: 'B2',
    find: 'await sleep(50);',
    replace: 'return;',
  }),
  mirror('forgets-its-place', {
    bug: 'Each new watch begins after the first listing.',
    killedBy: 'B2',
    find: 'revision = event.revision;',
    replace: '',
  }),
  mirror('always-lists', {
    bug: 'After any error all keys are listed again, so the changes in between are never seen.',
    killedBy: 'B2',
    common: true,
    find: RELIST,
    replace: 'revision = undefined;',
  }),
  mirror('trusts-the-silence', {
    bug: 'A watch that is open and silent is taken for a quiet store.',
    killedBy: 'B3',
    common: true,
    find: PROBE,
    replace: 'continue;',
  }),
  mirror('skips-what-is-compacted', {
    bug: 'After a compaction the watch goes on from the current revision, without a listing.',
    killedBy: 'B4',
    common: true,
    find: 'revision = undefined;',
    replace: 'return node.status().then((status) => { revision = status.revision - 1; });',
  }),
  mirror('lists-serializably', {
    bug: 'The listing is serializable, so a member that is behind takes the copy back.',
    killedBy: 'B4',
    find: 'node.range(prefix)',
    replace: 'node.range(prefix, { serializable: true })',
  }),
  watchAllMembers('counts-on-other-watches', {
    bug: 'The mirror watches all members, and has no answer to a compaction.',
    killedBy: 'B4',
    edit: [
      WATCH_ALL_MEMBERS,
      {
        find: 'revision = listing.revision;',
        replace: 'revision = listing.revision; if (startRevision > 0) return;',
      },
    ],
  }),
  holder('release-falls-back-on-delete', {
    bug: 'When the revoke gets no answer, the key is deleted, whoever holds it.',
    killedBy: 'A4',
    find: 'retry(() => cluster.node(name).revoke(handle.lease)).catch(ignoreExpiredLease)',
    replace:
      'cluster.node(name).revoke(handle.lease).catch(ignoreExpiredLease).catch(() => cluster.node(name).delete(LOCK_KEY))',
  }),
  holder('renew-falls-back-on-read', {
    bug: 'When the keepAlive gets no answer, renew only reads who holds the lock.',
    killedBy: 'A4',
    find: 'retry(() => cluster.node(name).keepAlive(handle.lease))',
    replace:
      'cluster.node(name).keepAlive(handle.lease).catch(async () => (await cluster.node(name).get(LOCK_KEY))?.lease === handle.lease)',
  }),
  mirror('deletions-keep-the-revision', {
    bug: 'Only a put advances the revision, so the next watch repeats a deletion.',
    killedBy: 'B2',
    find: 'revision = event.revision;',
    replace: "if (event.type === 'put') revision = event.revision;",
  }),
  mirror('skips-an-empty-listing', {
    bug: 'An empty listing does not reset the copy, which keeps deleted keys.',
    killedBy: 'B4',
    find: 'await copy.reset(listing);',
    replace: 'if (listing.entries.length > 0) await copy.reset(listing);',
  }),
  holder('takes-the-token-of-its-successor', {
    bug: 'After a successful claim, acquire takes the token of whichever key it then reads.',
    killedBy: 'A1',
    edit: [
      {
        find: 'await retry(() => node.txn(claim))',
        replace: 'const claimed = await retry(() => node.txn(claim))',
      },
      {
        find: 'if (entry?.lease === lease)',
        replace: 'if (entry && (claimed?.succeeded || entry.lease === lease))',
      },
    ],
  }),
  mirror('idle-watch-resumes-from-now', {
    bug: 'A watch that has had no event yet resumes at the current revision.',
    killedBy: 'B2',
    edit: [
      {
        find: '  async function follow',
        replace: '  let hasSeenEvent = false;\n  async function follow',
      },
      {
        find: 'revision = listing.revision;\n    }',
        replace:
          'revision = listing.revision;\n    } else if (!hasSeenEvent) revision = (await node.range(prefix)).revision;',
      },
      {
        find: 'revision = event.revision;',
        replace: 'revision = event.revision;\nhasSeenEvent = true;',
      },
    ],
  }),
  holder('three-tries', {
    bug: 'A request is given up after three tries.',
    killedBy: 'A4',
    find: 'for (;;) {',
    replace: 'for (let tries = 1; ; tries++) {\n    if (tries === 3) return request();',
  }),
  holder('sleeps-through-the-outage', {
    bug: 'After a refused connection the worker sleeps for 3.5 s, and then tries one last time.',
    killedBy: 'A4',
    find: 'await sleep(50);',
    replace: `if (error.code === 'unreachable') return sleep(3500).then(request);
      await sleep(50);`,
  }),
  mirror('expects-an-event', {
    bug: 'The revision is taken from the last event of a batch, and a quiet watch gives none.',
    killedBy: 'B3',
    find: 'for (const event of events) {',
    replace: `revision = events.at(-1).revision;
        for (const event of events) {`,
  }),
  mirror('stays-compacted', {
    bug: 'A compaction sets a flag that is never cleared, so every later error resets the copy.',
    killedBy: 'B4',
    edit: [
      {
        find: '  async function follow',
        replace: '  let isCompacted = false;\n  async function follow',
      },
      {
        find: RELIST,
        replace:
          "isCompacted ||= error.code === 'compacted';\nif (isCompacted) revision = undefined;",
      },
    ],
  }),
  holder('release-leaves-lease', {
    bug: 'release deletes the key in a fenced transaction but never revokes the lease.',
    killedBy: 'A2',
    find: 'await retry(() => cluster.node(name).revoke(handle.lease)).catch(ignoreExpiredLease);',
    replace:
      'const mine = { key: LOCK_KEY, createRevision: handle.token };\n  await retry(() => cluster.node(name).txn({ compare: [mine], success: [{ delete: LOCK_KEY }] }));',
  }),
  mirror('watch-from-max-modrevision', {
    bug: "The watch starts after the newest modRevision of the listed keys instead of the listing's revision.",
    killedBy: 'B2',
    find: 'revision = listing.revision;',
    replace:
      'revision = Math.max(0, ...listing.entries.map((entry) => entry.modRevision)) || listing.revision;',
  }),
  holder('fenced-retry-means-unwritten', {
    bug: 'A write resolves to false when the fence stops its retry, although its first try has happened.',
    killedBy: 'A4',
    find: 'return isWritten;',
    replace: 'return succeeded;',
  }),
  holder('receipt-has-the-lease', {
    bug: 'The receipt of a write is deleted with the lease of the lock.',
    killedBy: 'A4',
    find: 'put: receipt,',
    replace: 'put: receipt, lease: handle.lease,',
  }),
  mirror('lists-on-one-member', {
    bug: 'A listing that fails is tried again on the same member.',
    killedBy: 'B1',
    find: 'node.range(prefix)',
    replace: 'cluster.nodes[0].range(prefix)',
  }),
  mirror('resumes-from-watch-creation', {
    bug: 'A new watch advances the revision to that of its member, before the backlog has arrived.',
    killedBy: 'B2',
    find: 'try {',
    replace: 'try {\nrevision = Math.max(revision, (await node.status()).revision);',
  }),
  mirror('silence-means-caught-up', {
    bug: 'A silent watch advances the revision to that of the store, though events are on their way.',
    killedBy: 'B2',
    find: PROBE,
    replace: 'revision = (await node.range(prefix)).revision;',
  }),
  mirror('require-leader-only', {
    bug: 'The mirror relies on requireLeader, but a member that hangs sends no error.',
    killedBy: 'B3',
    edit: [REQUIRE_LEADER, { find: PROBE, replace: 'continue;' }],
  }),
  mirror('probes-with-status', {
    bug: 'A silent member counts as healthy if it answers status, which needs no quorum.',
    killedBy: 'B3',
    find: PROBE,
    replace: 'await node.status();',
  }),
  mirror('resume-clamped-to-member', {
    bug: 'The revision is lowered to that of a member that is behind the copy.',
    killedBy: 'B4',
    find: 'const watch =',
    replace: 'revision = Math.min(revision, (await node.status()).revision);\nconst watch =',
  }),
  independentMirror('resume-point-from-header', {
    bug: 'Once a watch delivers, the resume point is raised to the revision that the store had when the watch began.',
    killedBy: 'B2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '        for await (',
        replace:
          '        const head = (await node.status({ withinMs: TIMEOUT_MS })).revision;\n        for await (',
      },
      { find: 'revision = event.revision;', replace: 'revision = Math.max(head, event.revision);' },
    ],
  }),
  independentHolder('unlock-retry-frees-by-name', {
    bug: 'release checks ownership once, and its retry then frees whichever incarnation of the lock key exists.',
    killedBy: 'A4',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '  await revoke(cluster.node(name), handle.lease);',
        replace: `  const client = cluster.node(name);
  let isChecked = false;
  await retry(async () => {
    const lock = await client.get(LOCK_KEY);
    if (!lock || (!isChecked && lock.value !== handle.lease)) return;
    isChecked = true;
    await client.revoke(lock.value);
  }).catch(ignoreEndedLease);`,
      },
    ],
  }),
  independentHolder('receipt-expires-early', {
    bug: 'The receipt lives five seconds, less than a call may stall.',
    killedBy: 'A4',
    edit: [...USE_INDEPENDENT_SOLUTION, { find: '= 3600', replace: '= 5' }],
  }),
  independentHolder('equal-value-counts-as-written', {
    bug: 'A failed txn counts as written if the key holds the wanted value.',
    killedBy: 'A3',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '!== undefined;',
        replace: '!== undefined ||\n    (await retry(() => client.get(key)))?.value === value;',
      },
    ],
  }),
  independentHolder('receipt-read-not-retried', {
    bug: 'An error while reading the receipt counts as no receipt.',
    killedBy: 'A4',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'retry(() => client.get(receiptKey))',
        replace: 'client.get(receiptKey).catch(() => undefined)',
      },
    ],
  }),
  independentMirror('probe-once-per-silence', {
    bug: 'The quorum is probed once in each period of silence.',
    killedBy: 'B3',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: '  const watch =', replace: '  let isProbed = false;\n  const watch =' },
      { find: 'length === 0)', replace: 'length === 0 && !isProbed)' },
      { find: 'yield*', replace: 'isProbed = events.length === 0;\n      yield*' },
    ],
  }),
  independentMirror('relist-after-repeated-failures', {
    bug: 'After two rounds of failures the mirror lists anew.',
    killedBy: 'B2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'let revision: number | undefined;',
        replace: 'let revision: number | undefined;\n  let failures = 0;',
      },
      { find: '= event.revision;', replace: '= event.revision;\n          failures = 0;' },
      {
        find: "'compacted')",
        replace: "'compacted' || ++failures % (2 * cluster.nodes.length) === 0)",
      },
    ],
  }),
  independentMirror('backoff-never-reset', {
    bug: 'The reconnect delay doubles up to 30 s and is never reset.',
    killedBy: 'B2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'let revision: number | undefined;',
        replace: 'let revision: number | undefined;\n  let failures = 0;',
      },
      {
        find: 'sleep(RETRY_DELAY_MS)',
        replace: 'sleep(Math.min(30_000, RETRY_DELAY_MS * 2 ** failures++))',
      },
    ],
  }),
  holder('checks-then-renews', {
    bug: 'renew reads who holds the lock, and then ignores the answer to its keepAlive.',
    killedBy: 'A2',
    find: 'const ttlSeconds = await retry(() => cluster.node(name).keepAlive(handle.lease));\n  return ttlSeconds > 0;',
    replace: `if ((await retry(() => cluster.node(name).get(LOCK_KEY)))?.lease !== handle.lease) return false;
  await retry(() => cluster.node(name).keepAlive(handle.lease));
  return true;`,
  }),
]);
