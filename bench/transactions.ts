/**
 * Checks list-append and rw-register histories for strict serializability. Targets: ≥ 200,000
 * transactions per CPU second, at the same rate for 100,000 and 1,000,000 transactions. The
 * histories are first correct, and then have one stale read in a thousand.
 *
 * Run: npm run bench -- transactions
 */
import { checkListAppend, checkRwRegister } from '../grader/checkers/transactions/check.ts';
import { generateTransactions } from '../grader/testing/histories/transactions.ts';

const CHECKERS = { append: checkListAppend, w: checkRwRegister } as const;

for (const writeKind of ['append', 'w'] as const) {
  CHECKERS[writeKind](generateTransactions(20_000, writeKind, 0.001));
  const rates = new Map<number, number>();
  for (const [count, staleFraction] of [
    [100_000, 0],
    [1_000_000, 0],
    [100_000, 0.001],
  ] as const) {
    const history = generateTransactions(count, writeKind, staleFraction);
    const startUsage = process.cpuUsage();
    const { verdict } = CHECKERS[writeKind](history);
    const { user, system } = process.cpuUsage(startUsage);
    const rate = count / ((user + system) / 1e6);
    if (staleFraction === 0) rates.set(count, rate);
    const expected = staleFraction === 0 ? 'ok' : 'violated';
    if (verdict !== expected) throw new Error(`${writeKind} ${count}: ${verdict}, not ${expected}`);
    const name = writeKind === 'append' ? 'list-append' : 'rw-register';
    const staleSuffix = staleFraction === 0 ? '' : ', stale reads';
    console.log(
      `${name} ${count.toLocaleString('en')}${staleSuffix}: ${Math.round(rate / 1000)} k transactions per CPU second   (bar 200)`,
    );
  }
  const ratio = (rates.get(1_000_000) ?? 0) / (rates.get(100_000) ?? 1);
  console.log(
    `  from 100,000 to 1,000,000 the rate is ${ratio.toFixed(2)} × as high   (linear: 1)`,
  );
}
