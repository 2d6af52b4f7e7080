/**
 * For diagnoses of stores on Raft: outlines the text of a snapshot, whose format students choose.
 */
import type { NodeId } from 'faultlab';
import type { Trace } from './exchanges.ts';
import { formatValue } from './format.ts';
import { requestIn, tryParseJson } from './store-requests.ts';

const FIELDS_MAX = 5;

/** Parses the JSON objects that are embedded as strings in `json`, except for commands. */
function embeddedStates(json: string): object[] {
  const strings = json.match(/"\{(?:\\.|[^"\\])*"/g) ?? [];
  return strings
    .map((text) => tryParseJson(tryParseJson(text) as string))
    .filter(
      (value): value is object => typeof value === 'object' && value !== null && !requestIn(value),
    );
}

/**
 * Outlines the last snapshot that a node received or wrote, if it is JSON:
 * `keys: 4, such as …; sessions: none`.
 */
export function describeSnapshot(trace: Trace, node: NodeId): string {
  const strings = trace.flatMap(({ node: eventNode, kind, details: { request, wire } }) => {
    if (eventNode !== node) return [];
    if (kind === 'deliver' && wire?.method === 'installSnapshot') return JSON.stringify(wire.body);
    return request?.kind === 'write' ? request.data : [];
  });
  const state = strings.map((text) => embeddedStates(text)[0]).findLast(Boolean);
  if (state === undefined) return '';
  const fields = Object.entries(state).map(([field, value]) => `${field}: ${describeField(value)}`);
  return `, whose text has ${fields.join('; ')}`;
}

/** Outlines a record by its fields and numbers, and a list or map by its size and an example. */
function describeField(value: unknown): string {
  if (typeof value !== 'object' || value === null) return formatValue(value);
  const members = Object.entries(value);
  if (members.length === 0) return 'none';
  if (!Array.isArray(value) && members.length <= FIELDS_MAX)
    return `{${members.map(([name, value]) => (typeof value === 'number' ? `${name}: ${value}` : name)).join(', ')}}`;
  const examples = members
    .map(([, value]) => formatValue(value))
    .filter(({ length }) => length < 50);
  const [example] = examples.sort((a, b) => b.length - a.length);
  return `${members.length}${example ? `, such as ${example}` : ''}`;
}
