/** The bank's ledger, and the calls that led to it, for the page of a run. */
import type { Grid, StateDiagram, TraceRecord } from 'faultlab';
import { callsDiagram } from '../../kit/calls-diagram.ts';
import { numberedColumns } from '../../kit/columns.ts';
import { formatPayment } from '../checks/format.ts';
import type { PaymentsContract } from '../checks/types.ts';
import { BANK, type Payment } from '../contract.ts';
import { formatRequest } from './format.ts';

export function stateDiagram(): StateDiagram {
  const entries: Payment[] = [];
  const calls = callsDiagram({
    formatCall: ({ args }) => `pay ${formatPayment(args[0] as Payment)}`,
    formatResult: () => 'done',
  });
  let isBankDown = false;
  let subjects: readonly string[] = [];
  return {
    focusOn(finding, about) {
      subjects = about.keys;
      calls.focusOn?.(finding, about);
    },
    update(record: TraceRecord<PaymentsContract>) {
      const { kind, emitted } = record.details;
      if (record.node === BANK && (kind === 'crash' || kind === 'restart'))
        isBankDown = kind === 'crash';
      if (emitted !== undefined) entries.push(emitted.value);
      return calls.update(record) || emitted !== undefined;
    },
    draw: () => [drawLedger(entries, subjects, isBankDown), calls.draw()],
  };
}

function drawLedger(
  entries: readonly Payment[],
  subjects: readonly string[],
  isDown: boolean,
): Grid {
  const subjectNumbers = entries.flatMap((entry, i) =>
    subjects.includes(formatPayment(entry)) ? i + 1 : [],
  );
  const { numbers, ...view } = numberedColumns(1, entries.length, subjectNumbers.reverse());
  return {
    ...view,
    title: 'Ledger',
    caption: 'the charges that the bank has completed',
    columns: numbers.map(String),
    rows: [
      {
        label: BANK,
        note: isDown ? 'down' : entries.length === 0 ? 'none yet' : undefined,
        cells: numbers.map((number) => ({
          text: formatRequest(entries[number - 1] as Payment),
          colour: 1,
          style: 'solid',
        })),
      },
    ],
  };
}
