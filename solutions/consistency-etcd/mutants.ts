/** Experiments that fail to show a violation by etcd's serializable reads. */
import { defineMutants, mutantsIn } from 'faultlab';

const mutate = mutantsIn('experiments.ts');

export default defineMutants([
  mutate('relies-on-lag', {
    bug: 'There is no fault: the experiment hopes for a member that lags.',
    killedBy: 'A1',
    common: true,
    find: "{ atMs: 0, forMs: 1000, do: 'isolate', node: 'n3' }",
    replace: '',
  }),
  mutate('isolates-too-late', {
    bug: 'The member is isolated when it has the write.',
    killedBy: 'A1',
    common: true,
    find: 'atMs: 0,',
    replace: 'atMs: 15,',
  }),
  mutate('heals-too-early', {
    bug: 'The member has caught up when it is read.',
    killedBy: 'A1',
    find: 'forMs: 1000',
    replace: 'forMs: 15',
  }),
  mutate('writes-to-the-minority', {
    bug: 'The write goes to the isolated member, and its timeout is taken for a success.',
    killedBy: 'A1',
    common: true,
    find: "'n1', do: [write('mine'",
    replace: "'n3', do: [write('mine'",
  }),
  mutate('valid-for-nothing', {
    bug: 'All reads go to the isolated member, so no linearizable one is answered.',
    killedBy: 'A1',
    common: true,
    find: "'n2', do: [read('mine')",
    replace: "'n3', do: [read('mine')",
  }),
  mutate('fault-of-the-simulation', {
    bug: 'The fault is of a kind that this lab does not have.',
    killedBy: 'A1',
    find: "do: 'isolate'",
    replace: "do: 'slow', byMs: 200",
  }),
  mutate('writer-is-the-reader', {
    bug: 'The reader is the writer, and knows the revision.',
    killedBy: 'A2',
    common: true,
    find: "'c1', node: 'n1', do: [write('news'",
    replace: "'c2', node: 'n1', do: [write('news'",
  }),
  mutate('two-readers', {
    bug: 'The two reads are in two sessions.',
    killedBy: 'A2',
    find: "'c2', node: 'n3', do: [read('news')",
    replace: "'c3', node: 'n3', do: [read('news')",
  }),
  mutate('reads-both-keys', {
    bug: 'The stale read includes a key that the client knows.',
    killedBy: 'A3',
    common: true,
    find: "read('photo')",
    replace: "read('photo'), read('album')",
  }),
  mutate('earlier-taken-for-cause', {
    bug: 'Two clients make the two writes, so neither is a cause of the other.',
    killedBy: 'A3',
    common: true,
    find: "'c1', node: 'n1', do: [write('album'",
    replace: "'c3', node: 'n1', do: [write('album'",
  }),
  mutate('reader-knows-too-much', {
    bug: 'The stale read is by a client that has seen a newer revision.',
    killedBy: 'A4',
    common: true,
    find: "client: 'c3'",
    replace: "client: 'c2'",
  }),
]);
