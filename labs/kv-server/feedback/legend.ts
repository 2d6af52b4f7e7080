/** The abbreviations of this lab's failures and traces. */
import type { LegendEntry } from 'faultlab';

export const legend: readonly LegendEntry[] = [
  { pattern: /\bc\d+\.\d+\b/, text: 'c4.2 = a further call of c4 at the same time' },
];
