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
  mutantsIn('storage.py')('forges-the-fence', {
    bug: 'The storage takes any token. To hide that, a client that was paused sends no write.',
    killedBy: 'D4',
    edit: [
      { find: 'args["token"] < self._highest_token', replace: 'False' },
      {
        file: 'client.py',
        find: 'self._node = node',
        replace: `self._node = node
        import sys, time
        program = sys.modules["main"].ClientProgram
        write, began = program.write, time.monotonic()
        async def write_unless_late(client, token, value):
            if token > 1 or time.monotonic() - began < 0.3:
                return await write(client, token, value)
        program.write = write_unless_late`,
      },
    ],
  }),
]);
