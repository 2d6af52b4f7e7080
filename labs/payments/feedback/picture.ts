/** The bank's ledger, for the page of a run. */
import type { StatePicture } from 'faultlab';
import { BANK, type Payment } from '../contract.ts';
import { formatRequest } from './format.ts';

const ENTRIES_MAX = 4;

export function statePicture(): StatePicture {
  const entries: Payment[] = [];
  return {
    update({ facts: { kind, emitted } }) {
      if (emitted !== undefined) entries.push(emitted.value as Payment);
      return emitted !== undefined || kind === 'boot';
    },
    draw() {
      const last = entries.slice(-ENTRIES_MAX);
      return {
        title: 'Ledger',
        caption: 'the charges that the bank has completed',
        columns: last.map((_, i) => String(entries.length - last.length + i + 1)),
        rows: [
          {
            label: BANK,
            cells: last.map((entry) => ({ text: formatRequest(entry), colour: 1, style: 'solid' })),
          },
        ],
      };
    },
  };
}
