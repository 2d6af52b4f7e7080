/** The abbreviations of this lab's failures and traces. */
import type { LegendEntry } from 'faultlab';

export const legend: readonly LegendEntry[] = [
  { pattern: /[ (]e\d+\b/, text: 'e3 = epoch 3' },
  { pattern: /\d\/e\d/, text: '5/e2 = the entry at index 5, of epoch 2' },
  { pattern: /prev \d+\/e\d+ \+/, text: 'prev 5/e2 +1 = one entry to follow that one' },
  { pattern: /\bc\d+\.\d+\b/, text: 'c4.2 = a further call of c4 at the same time' },
];
