/** The abbreviations of this lab's failures and traces. */
import type { LegendEntry } from 'faultlab';

export const legend: readonly LegendEntry[] = [
  { pattern: /[ (]#\d/, text: '#9 = the request with sequence number 9' },
];
