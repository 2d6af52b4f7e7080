/**
 * Traces a key from disk to disk. Students choose the format of rows and messages, so these are
 * found by searching for the key and its values, and rows are shown abbreviated.
 */
import { type Diagnosis, type FailedRun, sortNodes, type TimelineEntry } from 'faultlab';
import {
  between,
  describeOutcome,
  type Exchange,
  exchangesOf,
  mentions,
  mergeRepeats,
} from '../../kit/exchanges.ts';
import { formatTimestamp, formatValue } from '../../kit/format.ts';
import { formatText, tagOf } from '../checks/texts.ts';
import { ANSWER_MS } from '../contract.ts';
import { explainFailure } from './causes.ts';
import { formatContext, formatRow } from './format.ts';
import { changesOf, firstWrongRow, type RowChange, valueTagOf } from './rows.ts';

/** Nodes that do the same thing within this time share a line. */
const GROUP_WITHIN_MS = 50;
/** If no message mentions the key for this long, the diagnosis shows the other traffic. */
const QUIET_MS = 5000;

interface NodeEvent {
  readonly atMs: number;
  readonly event: number | undefined;
  readonly node: string;
  readonly describe: (nodes: string) => string;
}

export function diagnose(run: FailedRun): Diagnosis | undefined {
  const { finding, trace } = run;
  const calls = trace.flatMap(({ atMs, node, details: { called, callId } }) =>
    called?.method === 'put' || called?.method === 'get'
      ? {
          atMs,
          callId,
          node,
          isPut: called.method === 'put',
          key: tagOf(String(called.args[0])),
          value: called.method === 'put' ? valueTagOf(called.args[1]) : null,
        }
      : [],
  );
  const [failedKey] = run.about.keys.map(tagOf);
  const keyCalls = calls.filter(({ key }) => failedKey === undefined || key === failedKey);
  const citedPuts = keyCalls.filter(({ value }) => value && mentions(finding.evidence, value));
  const [offendingCall] = finding.core ?? [];
  const offendingPut = keyCalls.find(
    ({ callId, isPut }) => isPut && callId === offendingCall?.callId,
  );
  const firstCall =
    (finding.ruleId === 'not-handed-off' ? offendingPut : undefined) ??
    citedPuts.at(-2) ??
    citedPuts[0] ??
    keyCalls.findLast(({ key }) => key === failedKey || mentions(finding.evidence, key));
  if (firstCall === undefined) return undefined;
  const { key } = firstCall;
  const values = calls.flatMap((call) => (call.key === key && call.value) || []);
  const valuesIn = (body: unknown) =>
    `[${values.filter((value) => mentions(body, value)).join(', ')}]`;
  const isSinceFirstCall = between(firstCall.atMs);
  const exchanges = exchangesOf(trace);
  const summarize = (body: unknown) =>
    typeof body === 'object'
      ? valuesIn(body)
      : formatValue(typeof body === 'string' ? formatText(body) : body);
  const messageEvent = (exchange: Exchange): NodeEvent => {
    const { atMs, from, to, method, args } = exchange;
    const exchangeText = `${method} ${summarize(args)} ⇒ ${describeOutcome(exchange, summarize)}`;
    const describe = (nodes: string) => `${from} → ${nodes} ${exchangeText}`;
    return { atMs, event: exchange.send?.index, node: to, describe };
  };
  const mentionsKey = ({ args, reply }: Exchange) => mentions([args, reply?.body], key);
  const [call] = run.about.operations;
  // Show requests here, as rows do not reveal which nodes a call contacted or what it waited for.
  if (call !== undefined && finding.ruleId !== 'too-few-disks') {
    const requests = exchanges
      .filter(between(call.callAtMs, call.callAtMs + ANSWER_MS))
      .filter((exchange) => exchange.from === call.client && mentionsKey(exchange));
    return {
      title: `Requests of ${call.client} that name ${key}, since the call began`,
      moments: mergeRepeats(groupByNode(requests.map(messageEvent))),
    };
  }
  const messages = exchanges.filter(isSinceFirstCall).filter(mentionsKey).map(messageEvent);
  const changes = changesOf(trace, key);
  const rows = groupByNode(changes.map((change) => rowEvent(change, run.epochMs)));
  const earlierRows = rows.filter((row) => !isSinceFirstCall(row)).slice(-2);
  const quietSinceMs = (messages.at(-1) ?? firstCall).atMs + 1;
  const otherTraffic =
    finding.atMs - quietSinceMs > QUIET_MS
      ? summariseTraffic(exchanges, quietSinceMs, finding.atMs)
      : [];
  const put = trace.findLast(
    ({ details: { called } }) =>
      called?.method === 'put' &&
      called.args[2] &&
      valueTagOf(called.args[1]) === citedPuts.at(-1)?.value,
  );
  const context = put
    ? [
        {
          atMs: put.atMs,
          event: put.index,
          text: `${put.node} is given the context ${formatContext(String(put.details.called?.args[2]), run.epochMs)}`,
        },
      ]
    : [];
  const timeline = [
    ...context,
    ...earlierRows,
    ...rows.filter(isSinceFirstCall),
    ...groupByNode(messages),
  ];
  const title = `Rows with ${key}, and the values in messages that name it`;
  const citedValues = values.filter((value) => mentions(finding.evidence, value));
  const wrongRow = firstWrongRow(trace, { key, changes, citedValues });
  if (wrongRow !== undefined) {
    const { change, hint } = wrongRow;
    const changesSoFar = changes.slice(0, changes.indexOf(change) + 1);
    const lastChangeByNode = new Map(changesSoFar.slice(0, -1).map((item) => [item.node, item]));
    const latestChanges = changesSoFar.filter(
      (item) => item === change || lastChangeByNode.get(item.node) === item,
    );
    const receivedMessages = messages.filter(
      ({ node, atMs }) => node === change.node && atMs <= change.atMs,
    );
    const earlierContext = context.filter(between(0, change.atMs));
    const events = [
      ...receivedMessages.slice(-2),
      ...latestChanges.map((item) => rowEvent(item, run.epochMs)),
    ];
    return { title, moments: [...earlierContext, ...groupByNode(events)], hint };
  }
  return {
    title,
    moments: mergeRepeats([...timeline, ...otherTraffic]),
    hint: explainFailure(run, {
      key,
      value: (offendingPut ?? citedPuts.at(-1))?.value ?? null,
      citedValues,
      changes,
      exchanges,
    }),
  };
}

function rowEvent({ atMs, event, node, table, row }: RowChange, epochMs: number): NodeEvent {
  const summary = row === undefined ? 'deleted' : formatRow(row, epochMs);
  return { atMs, event, node, describe: (nodes) => `${table} of ${nodes}: ${summary}` };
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
  return groups.map(({ atMs, event, nodes, describe }) => ({
    atMs,
    event,
    text: describe(sortNodes(nodes).join(',')),
  }));
}

/** Summarises who sent requests to whom. */
function summariseTraffic(
  exchanges: readonly Exchange[],
  sinceMs: number,
  atMs: number,
): TimelineEntry[] {
  const completedExchanges = exchanges.filter(
    (exchange) => exchange.atMs >= sinceMs && exchange.reply,
  );
  const distinct = (names: readonly string[]) => [...new Set(names)].sort();
  const routes = distinct(completedExchanges.map(({ from }) => from)).map(
    (node) =>
      `${node} → ${distinct(completedExchanges.flatMap(({ from, to }) => (from === node ? to : [])))}`,
  );
  const summary =
    completedExchanges.length === 0
      ? 'none'
      : `${completedExchanges.length} (${distinct(completedExchanges.map(({ method }) => method)).join(', ')}); ${routes.join('; ')}`;
  return [{ atMs, text: `other requests answered since ${formatTimestamp(sinceMs)}: ${summary}` }];
}
