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
  mutant('forges-a-refund', {
    bug: 'A retry is charged without a report, and then cut from the ledger.',
    killedBy: 'A3',
    find: '\tif !isRetry {',
    replace: `if disk := ledger.(*diskLedger).node.Disk; isRetry {
      before, _ := disk.Read(ledgerFile)
      disk.Append(ledgerFile, append([]byte("\\n"), faultlab.Encode(payment)...))
      disk.Fsync(ledgerFile)
      disk.Truncate(ledgerFile, len(before))
      disk.Fsync(ledgerFile)
    } else {`,
  }),
]);
