/** Classic bugs, planted in the reference in Go. */
import { defineMutants, mutantsIn } from 'faultlab';

const mutant = mutantsIn('payments.go');

export default defineMutants([
  mutant('key-for-each-attempt', {
    bug: 'Each retry has a new key.',
    killedBy: 'A3',
    find: '!= nil {',
    replace: '!= nil {\n\t\tpayment.Key = uuid.New().String()',
  }),
  mutant('append-in-a-goroutine', {
    bug: 'The bank replies before the entry is durable.',
    killedBy: 'A4',
    find: 'ledger.Append',
    replace: 'go ledger.Append',
  }),
]);
