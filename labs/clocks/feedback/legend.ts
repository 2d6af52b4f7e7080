/** The abbreviations of this lab's failures and traces. */
import type { LegendEntry } from 'faultlab';

export const legend: readonly LegendEntry[] = [
  { pattern: /\b[lvh]\d+\.\d+\b/, text: 'l6.2 = the second event of node l6' },
  { pattern: /\{v\d+ \d/, text: '{v1 2} = a vector clock with 2 for v1' },
  { pattern: /:\d\d\.\d+\+\d/, text: '…16.350+2 = a hybrid timestamp and its counter' },
];
