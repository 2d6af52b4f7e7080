/** Classic bugs, planted in the reference in Python. */
import { defineMutants, mutantsIn } from 'faultlab';

export default defineMutants([
  mutantsIn('client.py')('never-maybe', {
    bug: 'After a second attempt, "version" is passed on as if it answered the first.',
    killedBy: 'B2',
    find: 'was_repeated = True',
    replace: 'pass',
  }),
  mutantsIn('lock.py')('maybe-is-success', {
    bug: 'A put that says maybe is regarded as a success.',
    killedBy: 'C10',
    find: 'continue',
    replace: 'return',
  }),
  mutantsIn('lease.py')('wall-clock', {
    bug: 'A waiter measures the silence of the holder by the wall clock.',
    killedBy: 'D3',
    find: 'time.monotonic()',
    replace: 'time.time()',
  }),
]);
