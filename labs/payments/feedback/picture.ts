/** The bank's ledger, and the calls that led to it, for the page of a run. */
import type { Grid, StatePicture } from 'faultlab';
import { callsPicture } from '../../kit/calls-picture.ts';
import { BANK, type Payment } from '../contract.ts';
import { formatPayment, formatRequest } from './format.ts';

const ENTRIES_MAX = 4;

export function statePicture(): StatePicture {
  const entries: Payment[] = [];
  const calls = callsPicture({
    formatCall: ({ args }) => `pay ${formatPayment(args[0] as Payment)}`,
    formatResult: () => 'done',
  });
  return {
    update(record) {
      const { emitted } = record.details;
      if (emitted !== undefined) entries.push(emitted.value as Payment);
      return calls.update(record) || emitted !== undefined;
    },
    draw: () => [ledgerOf(entries), calls.draw()],
  };
}

function ledgerOf(entries: readonly Payment[]): Grid {
  const last = entries.slice(-ENTRIES_MAX);
  return {
    title: 'Ledger',
    caption: 'the charges that the bank has completed',
    columns: last.map((_, i) => String(entries.length - last.length + i + 1)),
    rows: [
      {
        label: BANK,
        note: entries.length === 0 ? 'none yet' : undefined,
        cells: last.map((entry) => ({ text: formatRequest(entry), colour: 1, style: 'solid' })),
      },
    ],
  };
}
