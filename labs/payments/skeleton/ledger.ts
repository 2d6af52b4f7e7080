/**
 * The format of the ledger on the bank's disk: one payment on each line, as JSON. This file is
 * given.
 */
import type { Payment } from './contract.ts';

export const LEDGER_FILE = 'ledger';

/** The line break comes first, so that an entry never continues one that a crash has torn. */
export const formatEntry = (payment: Payment) => `\n${JSON.stringify(payment)}`;

export function parseLedger(text = ''): Payment[] {
  return text.split('\n').flatMap((line) => {
    try {
      return line === '' ? [] : [JSON.parse(line)];
    } catch {
      return []; // A torn entry was never acknowledged.
    }
  });
}
