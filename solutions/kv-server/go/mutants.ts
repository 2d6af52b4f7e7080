/** Classic bugs, planted in the reference in Go. */
import { defineMutants, mutantsIn } from 'faultlab';

export default defineMutants([
  mutantsIn('client.go')('never-maybe', {
    bug: 'The refusal of a retry is passed on as if it answered the first attempt.',
    killedBy: 'B2',
    find: 'attempts > 1',
    replace: 'attempts < 1',
  }),
  mutantsIn('lock.go')('maybe-is-yes', {
    bug: 'A put that says maybe is taken for a success.',
    killedBy: 'C10',
    find: 'l.owner, current.Version).OK',
    replace: 'l.owner, current.Version).Error != ErrVersion',
  }),
  mutantsIn('lease.go')('wall-clock', {
    bug: 'A waiter measures the lease with a time that has lost its monotonic reading.',
    killedBy: 'D3',
    find: 'time.Now()',
    replace: 'time.Now().Round(0)',
  }),
]);
