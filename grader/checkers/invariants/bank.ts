/**
 * Jepsen's bank: clients transfer money between accounts, and read all balances at once. Under
 * snapshot isolation or better, every read has the same accounts and the same total.
 */
import { plural } from '../../results/text.ts';
import { HistoryError } from '../formats/parser.ts';
import { operationOf, requireField, throwUnknownOperation } from '../formats/reader.ts';
import type { RawOperation } from '../formats/recording.ts';
import type { Operation } from '../history.ts';
import { partition } from '../linearizability/check.ts';
import { entriesOf, formatJson, formatTruncated } from '../value.ts';
import type { InvariantWorkload } from './invariant.ts';

export interface BankOptions {
  /** The sum of all balances. @default the sum that most reads have */
  readonly total?: number;
  /** Lets a balance fall below 0. @default false */
  readonly allowNegative?: boolean;
}

type BankInput = {
  readonly kind: 'read' | 'transfer';
  readonly key: string;
  readonly value?: unknown;
};
/** A balance is null if the account was not found. */
type Balances = readonly (readonly [account: string, balance: number | null])[];
type Read = Operation<BankInput, Balances>;

const keyOf = ({ key }: BankInput) => key;
const totalOf = ({ output = [] }: Read) =>
  output.reduce((sum, [, balance]) => sum + (balance ?? 0), 0);
const accountsOf = ({ output = [] }: Read) =>
  output
    .flatMap(([account, balance]) => (balance === null ? [] : account))
    .sort()
    .join(', ');

export function bank(options: BankOptions): InvariantWorkload<BankInput, Balances> {
  return {
    violationSummary: 'the bank is inconsistent',
    key: keyOf,
    read(raw, key) {
      if (raw.f === 'transfer')
        return operationOf(raw, { kind: 'transfer', key, value: raw.argument });
      if (raw.f !== 'read') return throwUnknownOperation(raw, ['read', 'transfer']);
      if (raw.outcome !== 'ok') return undefined;
      return operationOf(raw, { kind: 'read', key }, balancesOf(raw));
    },
    describe({ kind, value }, balances = []) {
      if (kind === 'read')
        return `read → {${balances.map((entry) => entry.map(String).join(': ')).join(', ')}}`;
      const { from, to, amount } = Object(value);
      return `transfer ${formatJson(amount)} from ${formatJson(from)} to ${formatJson(to)}`;
    },
    check(history) {
      const reads = history.filter(({ input }) => input.kind === 'read');
      if (reads.length === 0) return { verdict: 'undecided', reason: 'no read succeeded' };
      const totals = new Set<number>();
      for (const [key, keyReads] of partition({ key: keyOf }, reads)) {
        const total = options.total ?? mostFrequent(keyReads.map(totalOf));
        const expected = { ...options, total, accounts: mostFrequent(keyReads.map(accountsOf)) };
        const [culprit, ...others] = keyReads.filter(
          (read) => anomalyOf(read, expected) !== undefined,
        );
        totals.add(total);
        if (culprit === undefined) continue;
        const [pattern, description] = anomalyOf(culprit, expected)!;
        const countSuffix =
          others.length > 0
            ? ` In all, ${others.length + 1} of ${keyReads.length} reads are wrong.`
            : '';
        const sentence = (describe: (read: Read) => string) =>
          `${describe(culprit)} ${description}.${countSuffix}`;
        return { verdict: 'violated', key, proof: { pattern, culprit, witnesses: [], sentence } };
      }
      const summary = `the bank is consistent: a total of ${[...totals].join(' or ')} in ${plural(reads.length, 'read')}`;
      return { verdict: 'ok', summary };
    },
  };
}

function anomalyOf(
  read: Read,
  expected: BankOptions & { readonly total: number; readonly accounts: string },
): [pattern: string, what: string] | undefined {
  const [missingAccount] = read.output?.find(([, balance]) => balance === null) ?? [];
  if (missingAccount !== undefined)
    return ['no-balance', `has no balance for account ${missingAccount}`];
  if (accountsOf(read) !== expected.accounts)
    return ['wrong-accounts', `has the accounts ${accountsOf(read)}, and not ${expected.accounts}`];
  if (totalOf(read) !== expected.total)
    return ['wrong-total', `has a total of ${totalOf(read)}, and not ${expected.total}`];
  const negative = read.output?.find(([, balance]) => (balance ?? 0) < 0);
  if (negative === undefined || expected.allowNegative) return undefined;
  return ['negative-balance', `has ${negative[1]} in account ${negative[0]}`];
}

function balancesOf(raw: RawOperation): Balances {
  const balances = requireField(raw, 'result');
  if (typeof balances !== 'object' || balances === null) {
    const description = `the read returned ${formatTruncated(balances)}; expected the balance of each account`;
    throw new HistoryError(raw.line, description);
  }
  return entriesOf(balances).map(([account, value]) => {
    const balance = typeof value === 'bigint' ? Number(value) : (value ?? null);
    if (balance === null || (typeof balance === 'number' && Number.isSafeInteger(balance)))
      return [account, balance];
    const description = `the balance of account ${account} is ${formatTruncated(value)}; expected a whole number`;
    throw new HistoryError(raw.line, description);
  });
}

/** Ties go to the first value. */
function mostFrequent<Value>(values: readonly Value[]): Value {
  const counts = new Map<Value, number>();
  for (const value of values) counts.set(value, (counts.get(value) ?? 0) + 1);
  return [...counts].reduce((a, b) => (b[1] > a[1] ? b : a))[0];
}
