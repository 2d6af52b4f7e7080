/** Classic bugs, planted in the reference in Go. */
import { defineMutants, mutantsIn } from 'faultlab';

const inServer = mutantsIn('server.go');

export default defineMutants([
  inServer('waits-for-index-only', {
    bug: 'The client that waits at an index is answered when any entry is applied there.',
    killedBy: 'B4',
    find: 's.waiters[entry.Index].term != entry.Term',
    replace: 'false',
  }),
  inServer('sessions-not-in-the-snapshot', {
    bug: 'A snapshot holds the keys, and not the sessions.',
    killedBy: 'C3',
    find: 'Encode(s.store)',
    replace: 'Encode(store{Values: s.store.Values})',
  }),
  inServer('any-entry-wakes-the-readers', {
    bug: 'A get does not check its index again when the condition variable wakes it.',
    killedBy: 'D8',
    find: 'for s.applied < index {',
    replace: 'if s.applied < index {',
  }),
]);
