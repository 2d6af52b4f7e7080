/** Classic bugs, planted in the reference in Python. */
import { defineMutants, mutantsIn } from 'faultlab';

const mutant = mutantsIn('payments.py');

export default defineMutants([
  mutant('key-for-each-attempt', {
    bug: 'The key is made inside the retry loop.',
    killedBy: 'A3',
    find: '"key": key}',
    replace: '"key": str(uuid.uuid4())}',
  }),
  mutant('keys-in-memory', {
    bug: 'The bank keeps the keys in a global set, which a crash empties.',
    killedBy: 'A4',
    edit: [
      { find: 'async def pay', replace: 'seen = set()\nasync def pay' },
      {
        find: 'all(entry["key"] != payment["key"] for entry in ledger.entries):',
        replace: 'payment["key"] not in seen:\n        seen.add(payment["key"])',
      },
    ],
  }),
]);
