/** The abbreviations of this lab's failures and traces. */
import type { LegendEntry } from 'faultlab';

export const legend: readonly LegendEntry[] = [
  { pattern: /(?:[ (])t\d+\b/, text: 't3 = term 3' },
  { pattern: /\d\/t\d/, text: '5/t2 = the entry at index 5, of term 2' },
  { pattern: /prev \d+\/t\d+ \+/, text: 'prev 5/t2 +1 = one entry to follow that one' },
  { pattern: /commit \d+\/\d/, text: 'commit 4/6 = commitIndex 4, last index 6' },
];
