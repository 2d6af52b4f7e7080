/** Classic bugs, planted in the reference in Go. */
import { defineMutants, mutantsIn } from 'faultlab';

const inWorker = mutantsIn('worker.go');

export default defineMutants([
  inWorker('output-cut-by-bytes', {
    bug: 'An output is cut into pieces by bytes, and not by characters.',
    killedBy: 'A5',
    find: '[]rune(',
    replace: '[]byte(',
  }),
  inWorker('pairs-not-synced', {
    bug: 'A map task is reported when its pairs are written, not when they are durable.',
    killedBy: 'B4',
    find: 'return disk.Fsync(attempt.Name)',
    replace: 'return nil',
  }),
  mutantsIn('tasks.go')('no-backups', {
    bug: 'A task gets a second worker only when the first one is silent.',
    killedBy: 'C2',
    find: 'len(t.running) == 1',
    replace: 'len(t.running) == 0',
  }),
]);
