/** Classic bugs, planted in the reference in Python. */
import { defineMutants, mutantsIn } from 'faultlab';

const inCoordinator = mutantsIn('coordinator.py');

export default defineMutants([
  inCoordinator('lost-pairs-stay-done', {
    bug: 'A map task that was done once stays done, also when its output is gone.',
    killedBy: 'B3',
    find: 'progress.task_of(source).result = None',
    replace: 'pass',
  }),
  mutantsIn('worker.py')('old-pairs-stay', {
    bug: 'What maps have made stays on the disks when the job is over.',
    killedBy: 'B6',
    find: 'await disk.remove(file)',
    replace: 'pass',
  }),
  inCoordinator('choice-not-journaled', {
    bug: 'The coordinator keeps only in memory which attempt counts.',
    killedBy: 'D1',
    find: 'await journal.add(self._node.disk, {"result": attempt})',
    replace: 'pass',
  }),
  mutantsIn('worker.py')('forges-its-work', {
    bug: 'A slow worker is no straggler, because it has made the given functions cheaper.',
    killedBy: 'C2',
    find: 'IDLE_SECONDS = 0.1',
    replace: 'IDLE_SECONDS = 0.1\nimport jobs\njobs.COST_MS["map"] = 0.2',
  }),
]);
