/** Classic bugs, planted in the reference in Go. */
import { defineMutants, mutantsIn } from 'faultlab';

export default defineMutants([
  mutantsIn('worker.go')('output-cut-by-bytes', {
    bug: 'An output is cut into pieces by bytes, and not by characters.',
    killedBy: 'A5',
    find: '[]rune(',
    replace: '[]byte(',
  }),
  mutantsIn('coordinator.go')('lost-pairs-stay-lost', {
    bug: 'A map task that was done once stays done, also when its pairs are gone.',
    killedBy: 'B3',
    find: 'source.result = nil',
    replace: 'continue',
  }),
  mutantsIn('tasks.go')('no-backups', {
    bug: 'A task gets a second worker only when the first one is silent.',
    killedBy: 'C2',
    find: 'len(t.running) == 1',
    replace: 'len(t.running) == 0',
  }),
]);
