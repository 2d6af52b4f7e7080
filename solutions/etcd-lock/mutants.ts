import { defineMutants, mutantsIn } from 'faultlab';
import { WATCH_ALL_MEMBERS } from './variants.ts';

const holder = mutantsIn('holder.ts');
const mirror = mutantsIn('mirror.ts');

const CLAIM = 'await retry(() => node.txn(claim)).catch(ignoreExpiredLease);';
const FENCE = 'const compare = [{ key: LOCK_KEY, createRevision: hold.token }];';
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
    shown: true,
    find: FENCE,
    replace: 'if (!(await renew(cluster, name, hold))) return false;\n  const compare = [];',
  }),
  holder('somebody-holds-it', {
    bug: 'The write checks that the lock is held, but not by whom.',
    killedBy: 'A3',
    find: 'createRevision: hold.token',
    replace: "value: 'held'",
  }),
  holder('deletes-the-key', {
    bug: 'release deletes the key, whoever holds the lock by then.',
    killedBy: 'A3',
    common: true,
    find: 'revoke(hold.lease)',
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
    find: 'revoke(hold.lease)',
    replace: 'get(LOCK_KEY)',
  }),
  holder('fences-only-a-successor', {
    bug: 'A former holder may write as long as nobody else has the lock.',
    killedBy: 'A3',
    find: FENCE,
    replace:
      'const compare = [{ key: LOCK_KEY, createRevision: (await retry(() => cluster.node(name).get(LOCK_KEY))) ? hold.token : 0 }];',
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
    find: 'retry(() => cluster.node(name).keepAlive(hold.lease))',
    replace: 'cluster.node(name).keepAlive(hold.lease).catch(() => 0)',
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
    find: 'retry(() => cluster.node(name).revoke(hold.lease)).catch(ignoreExpiredLease)',
    replace: 'cluster.node(name).revoke(hold.lease).catch(() => {})',
  }),
  mirror('watches-from-now', {
    bug: 'The watch begins with whatever happens next.',
    killedBy: 'B1',
    common: true,
    find: 'fromRevision: revision + 1, ',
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
    find: ', requireLeader: true',
    replace: '',
  }),
  mirror('skips-what-is-compacted', {
    bug: 'After a compaction the watch goes on from the current revision, without a listing.',
    killedBy: 'B4',
    common: true,
    find: 'revision = undefined;',
    replace: 'return node.status().then((status) => { revision = status.revision - 1; });',
  }),
  {
    name: 'counts-on-other-watches',
    bug: 'The mirror watches all members, and has no answer to a compaction.',
    killedBy: 'B4',
    edit: [
      WATCH_ALL_MEMBERS,
      {
        file: 'alternatives/watch-all-members/solution.ts',
        find: 'revision = listing.revision;',
        replace: 'revision = listing.revision; if (had > 0) return;',
      },
    ],
  },
]);
