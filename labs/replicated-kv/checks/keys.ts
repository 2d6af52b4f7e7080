/** The keys and values of a run. Scenarios use placeholders such as `k1` for keys. */
import { type Cluster, randomName } from 'faultlab';

/** The placeholders whose keys are the same in each run, because they trip up careless code. */
const EDGE_CASE_KEYS = new Map([
  ['empty', ''],
  ['separators', 'a=b,c:d\t"e" \\n\nü🙂'],
  ['number', '007'],
  ['prototype', '__proto__'],
  ['inherited', 'toString'],
]);

export type KeyValuePair = readonly [placeholder: string, value: string];

/**
 * Puts that break truthiness tests, delimiter-based formats, or code that confuses characters with
 * bytes.
 */
export const EDGE_CASE_PAIRS: readonly KeyValuePair[] = [
  ['empty', 'null'],
  ['separators', '\0\r\n|€🙂\u2028 '],
  ['number', '0'],
  ['blank', ''],
];

/** A message cannot have a field `__proto__`, so only a store gets that key. */
export const EDGE_CASE_STORE_PAIRS: readonly KeyValuePair[] = [
  ...EDGE_CASE_PAIRS,
  ['prototype', '{"a":1}'],
];

/** The length of the longest value, which does not fit into 16 bits. */
export const VALUE_LENGTH_MAX = 70_000;

export const keyOf = (cluster: Pick<Cluster, 'seed' | 'state'>, placeholder: string): string =>
  EDGE_CASE_KEYS.get(placeholder) ?? randomName(cluster, placeholder);

/** `k1` … `k<count>` */
export const numberedKeys = (count: number): string[] =>
  Array.from({ length: count }, (_, i) => `k${i + 1}`);

/** Encodes a value for the `kv` model, which reserves '' for a missing key. */
export const toModelValue = (value: string | null): string =>
  value === '' ? '(empty)' : (value ?? '');

/** Quotes a key or value that could not be told from the text around it. */
export const formatText = (text: string): string =>
  /^[\w·~.-]+$/.test(text) ? text : JSON.stringify(text);

/** `k1=v1`, or `no k1` */
export const formatPair = (key: string, value: string | undefined): string =>
  value === undefined ? `no ${formatText(key)}` : `${formatText(key)}=${formatText(value)}`;
