/**
 * Traces a key from disk to disk. Students choose the format of rows and messages, so these are
 * found by searching for the key and its values, and rows are shown abbreviated.
 */
import type { Diagnosis, FailedRun, TimelineEntry } from 'faultlab';
import { formatTimestamp, formatValue } from '../../kit/calls.ts';
import {
  between,
  describeOutcome,
  type Exchange,
  exchangesOf,
  mentions,
  mergeRepeats,
} from '../../kit/exchanges.ts';
import { explainFailure } from './causes.ts';
import { changesOf, firstWrongRow, type RowChange } from './rows.ts';

/** Nodes that do the same thing within this time share a line. */
const GROUP_WITHIN_MS = 50;
const DAY_MS = 86_400_000;
/** If no message mentions the key for this long, the diagnosis shows the other traffic. */
const QUIET_MS = 5000;

interface NodeEvent {
  readonly atMs: number;
  readonly node: string;
  readonly describe: (nodes: string) => string;
}

export function diagnose(run: FailedRun): Diagnosis | undefined {
  const { finding, trace } = run;
  const calls = trace.flatMap(({ atMs, node, facts: { called } }) =>
    called?.method === 'put' || called?.method === 'get'
      ? {
          atMs,
          node,
          isPut: called.method === 'put',
          key: String(called.args[0]),
          value: called.method === 'put' ? (called.args[1] as string | null) : null,
        }
      : [],
  );
  const citedPuts = calls.filter(({ value }) => value && mentions(finding.evidence, value));
  const first =
    citedPuts.at(-2) ??
    citedPuts[0] ??
    calls.findLast(({ key }) => mentions(finding.evidence, key));
  if (first === undefined) return undefined;
  const { key } = first;
  const values = calls.flatMap((call) => (call.key === key && call.value) || []);
  const valuesIn = (body: unknown) =>
    `[${values.filter((value) => mentions(body, value)).join(', ')}]`;
  const isSinceFirstCall = between(first.atMs);
  const exchanges = exchangesOf(trace, () => true);
  const messages = exchanges
    .filter(
      (exchange) =>
        isSinceFirstCall(exchange) && mentions([exchange.args, exchange.reply?.body], key),
    )
    .map((exchange): NodeEvent => {
      const summarize = (body: unknown) =>
        typeof body === 'object' ? valuesIn(body) : formatValue(body);
      const rest = `${exchange.method} ${summarize(exchange.args)} ⇒ ${describeOutcome(exchange, summarize)}`;
      return {
        atMs: exchange.atMs,
        node: exchange.to,
        describe: (nodes) => `${exchange.from} → ${nodes} ${rest}`,
      };
    });
  const changes = changesOf(trace, key);
  const rows = groupByNode(changes.map((change) => rowEvent(change, run.epochMs)));
  const earlier = rows.filter((row) => !isSinceFirstCall(row)).slice(-2);
  const quietSinceMs = (messages.at(-1) ?? first).atMs + 1;
  const otherTraffic =
    finding.atMs - quietSinceMs > QUIET_MS
      ? summariseTraffic(exchanges, quietSinceMs, finding.atMs)
      : [];
  const put = trace.findLast(
    ({ facts: { called } }) =>
      called?.method === 'put' && called.args[2] && called.args[1] === citedPuts.at(-1)?.value,
  );
  const context = put
    ? [{ atMs: put.atMs, text: `${put.node} is given the context ${put.facts.called?.args[2]}` }]
    : [];
  const moments = [
    ...context,
    ...earlier,
    ...rows.filter(isSinceFirstCall),
    ...groupByNode(messages),
  ];
  const title = `Rows with ${key}, and the values in messages that name it`;
  const [culprit] = finding.core ?? [];
  const subject = calls.find(
    ({ atMs, node, isPut }) => isPut && atMs === culprit?.callAtMs && node === culprit.client,
  );
  const citedValues = values.filter((value) => mentions(finding.evidence, value));
  const wrongRow = firstWrongRow(trace, { key, changes, named: citedValues });
  if (wrongRow !== undefined) {
    const { change, lookAt } = wrongRow;
    const changesSoFar = changes.slice(0, changes.indexOf(change) + 1);
    const lastChangeByNode = new Map(changesSoFar.slice(0, -1).map((item) => [item.node, item]));
    const last = changesSoFar.filter(
      (item) => item === change || lastChangeByNode.get(item.node) === item,
    );
    const received = messages.filter(
      ({ node, atMs }) => node === change.node && atMs <= change.atMs,
    );
    const args = context.filter(between(0, change.atMs));
    const events = [...received.slice(-2), ...last.map((item) => rowEvent(item, run.epochMs))];
    return { title, moments: [...args, ...groupByNode(events)], lookAt };
  }
  return {
    title,
    moments: mergeRepeats([...moments, ...otherTraffic]),
    lookAt: explainFailure(run, {
      key,
      value: (subject ?? citedPuts.at(-1))?.value ?? null,
      changes,
      exchanges,
    }),
  };
}

function rowEvent({ atMs, node, table, row }: RowChange, epochMs: number): NodeEvent {
  const what = row === undefined ? 'deleted' : formatRow(row, epochMs);
  return { atMs, node, describe: (nodes) => `${table} of ${nodes}: ${what}` };
}

function groupByNode(events: readonly NodeEvent[]): TimelineEntry[] {
  const groups: (NodeEvent & { nodes: Set<string> })[] = [];
  for (const event of events) {
    const group = groups
      .slice(-10)
      .findLast(
        ({ atMs, describe }) =>
          event.atMs - atMs < GROUP_WITHIN_MS && describe('') === event.describe(''),
      );
    if (group === undefined) groups.push({ ...event, nodes: new Set([event.node]) });
    else group.nodes.add(event.node);
  }
  return groups.map(({ atMs, nodes, describe }) => ({
    atMs,
    text: describe([...nodes].sort().join(',')),
  }));
}

/**
 * Formats a row: fields sorted, records in lists without field names, and wall-clock times as
 * seconds since the start of the run.
 */
function formatRow(value: unknown, epochMs: number): string {
  const describe = (item: unknown) => formatRow(item, epochMs);
  if (typeof value === 'number' && Math.abs(value - epochMs) < DAY_MS)
    return `${((value - epochMs) / 1000).toFixed(1)} s`;
  if (typeof value !== 'object' || value === null) return String(value);
  if (Array.isArray(value))
    return `[${value.map((item) => (typeof item === 'object' ? Object.values(item ?? {}) : [item]).map(describe).join(' ')).join(', ')}]`;
  return `{${Object.entries(value)
    .map(([field, item]) => `${field}: ${describe(item)}`)
    .sort()
    .join(', ')}}`;
}

/** Summarises who sent requests to whom. */
function summariseTraffic(
  exchanges: readonly Exchange[],
  sinceMs: number,
  atMs: number,
): TimelineEntry[] {
  const answered = exchanges.filter((exchange) => exchange.atMs >= sinceMs && exchange.reply);
  const distinct = (names: readonly string[]) => [...new Set(names)].sort();
  const routes = distinct(answered.map(({ from }) => from)).map(
    (node) =>
      `${node} → ${distinct(answered.flatMap(({ from, to }) => (from === node ? to : [])))}`,
  );
  const what =
    answered.length === 0
      ? 'none'
      : `${answered.length} (${distinct(answered.map(({ method }) => method)).join(', ')}); ${routes.join('; ')}`;
  return [{ atMs, text: `other requests answered since ${formatTimestamp(sinceMs)}: ${what}` }];
}
