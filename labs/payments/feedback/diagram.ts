/** The bank's ledger, and the calls that led to it, for the page of a run. */
import type { Grid, StateDiagram, TraceRecord } from 'faultlab';
import { callsDiagram } from '../../kit/calls-diagram.ts';
import type { PaymentsContract } from '../checks/types.ts';
import { BANK, type Payment } from '../contract.ts';
import { formatPayment, formatRequest } from './format.ts';

const ENTRIES_MAX = 4;

export function stateDiagram(): StateDiagram {
  const entries: Payment[] = [];
  const calls = callsDiagram({
    formatCall: ({ args }) => `pay ${formatPayment(args[0] as Payment)}`,
    formatResult: () => 'done',
  });
  return {
    update(record: TraceRecord<PaymentsContract>) {
      const { emitted } = record.details;
      if (emitted !== undefined) entries.push(emitted.value);
      return calls.update(record) || emitted !== undefined;
    },
    draw: () => [drawLedger(entries), calls.draw()],
  };
}

function drawLedger(entries: readonly Payment[]): Grid {
  const lastEntries = entries.slice(-ENTRIES_MAX);
  return {
    title: 'Ledger',
    caption: 'the charges that the bank has completed',
    columns: lastEntries.map((_, i) => String(entries.length - lastEntries.length + i + 1)),
    rows: [
      {
        label: BANK,
        note: entries.length === 0 ? 'none yet' : undefined,
        cells: lastEntries.map((entry) => ({
          text: formatRequest(entry),
          colour: 1,
          style: 'solid',
        })),
      },
    ],
  };
}
