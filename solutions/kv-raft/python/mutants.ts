/** Classic bugs, planted in the reference in Python. */
import { defineMutants, mutantsIn } from 'faultlab';

const inServer = mutantsIn('server.py');

export default defineMutants([
  inServer('no-deduplication', {
    bug: 'Every entry is executed, even a request’s second one.',
    killedBy: 'B1',
    find: 'request["seq"] > last_seq',
    replace: 'True',
  }),
  inServer('term-not-compared', {
    bug: 'The client that waits at an index is answered when any entry is applied there.',
    killedBy: 'B4',
    find: 'term == proposal["term"]',
    replace: 'term is not None',
  }),
  inServer('snapshot-without-sessions', {
    bug: 'A snapshot holds the keys, but not what each client was last told.',
    killedBy: 'C3',
    find: '[self._data, self._sessions]',
    replace: '[self._data, {}]',
  }),
]);
