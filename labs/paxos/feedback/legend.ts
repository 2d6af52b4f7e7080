/** The abbreviations of this lab's failures and traces. */
import type { LegendEntry } from 'faultlab';

export const legend: readonly LegendEntry[] = [
  { pattern: /\b\d+\.[prt]\d/, text: '3.p7 = the ballot of p7 in round 3' },
  { pattern: / #\d/, text: '#4 = slot 4' },
];
