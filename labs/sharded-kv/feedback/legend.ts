/** The abbreviations of this lab's failures and traces. */
import type { LegendEntry } from 'faultlab';

export const legend: readonly LegendEntry[] = [
  { pattern: /\([p-z–]{10,}\)/, text: '(ppq–…) = the group of each shard, – for none' },
  { pattern: /\d ms \+ \d/, text: '12 ms + 3 = a hybrid timestamp and its counter' },
];
