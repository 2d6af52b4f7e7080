/** What shows values, steps and counts. It runs in a browser, and does not load the search. */

export { changesBetween } from '../changes.ts';
export {
  coverageJson,
  formatActionCall,
  formatCount,
  formatCounts,
  formatHeadline,
} from '../report.ts';
export { formatUntruncated } from '../values/format.ts';
export { deserializeValue, type SerializedValue, serializeValue } from '../values/serialize.ts';
