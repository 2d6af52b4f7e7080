/**
 * Records the most recent RPCs of a run and formats them as the diagram of a finding.
 *
 * A finding's story lists the injected faults. Its diagram shows what the nodes' code did, which
 * distinguishes different causes of the same symptom. Recording never changes a run.
 */
import {
  type Invariant,
  type InvariantContext,
  type NodeId,
  sortNodes,
  type WireMessage,
} from 'faultlab';

/** When the log exceeds either limit, its older half is dropped. */
const MESSAGES_MAX = 20_000;
const BYTES_MAX = 4_000_000;
const LINE_WIDTH = 76;
const VALUE_CHARS_MAX = 130;
/** The most receivers, replies or repetitions that one row lists. */
const ITEMS_PER_ROW_MAX = 3;
/** A reply that takes this long may have arrived after the caller's timeout. */
const SLOW_REPLY_MS = 300;

interface Call {
  readonly atMs: number;
  readonly from: NodeId;
  readonly to: NodeId;
  readonly method: string;
  readonly args: unknown;
  /** Absent until a reply has arrived. */
  reply?: { readonly body: unknown; readonly afterMs: number };
}

type RunState = Pick<InvariantContext, 'state'>;
interface CallLog {
  readonly messages: { readonly atMs: number; readonly wire: WireMessage }[];
  /** Messages up to this time have been dropped from the log. */
  droppedUntilMs?: number;
  /** Calls are recorded only in runs with a trace. */
  isRecording?: boolean;
}
const callLogOf = (run: RunState) => run.state<CallLog>('calls', () => ({ messages: [] }));

/**
 * A diagnostic invariant that records the calls of these methods, or all calls if none is named.
 */
export function recordCalls(...methods: readonly string[]): Invariant {
  let log: CallLog | undefined;
  let sizeBytes = 0;
  const record = (kind: WireMessage['kind']) => (wire: WireMessage, context: InvariantContext) => {
    if (wire.kind !== kind || (methods.length > 0 && !methods.includes(wire.method))) return;
    log ??= callLogOf(context);
    const { messages } = log;
    messages.push({ atMs: context.nowMs, wire });
    sizeBytes += wire.sizeBytes;
    if (messages.length <= MESSAGES_MAX && sizeBytes <= BYTES_MAX) return;
    for (const evictedMessage of messages.splice(0, messages.length >> 1)) {
      sizeBytes -= evictedMessage.wire.sizeBytes;
      log.droppedUntilMs = evictedMessage.atMs;
    }
  };
  const onBoot = (_: NodeId, context: InvariantContext) => {
    callLogOf(context).isRecording = true;
  };
  return {
    name: 'keeps calls',
    isDiagnostic: true,
    onBoot,
    onSend: record('request'),
    onDeliver: record('reply'),
  };
}

/**
 * The recorded calls, oldest first. This scans the whole log, so call it only after a violation.
 */
export function callsOf(run: RunState): readonly Call[] {
  const calls: Call[] = [];
  const byLink = new Map<string, Call[]>();
  for (const { atMs, wire } of callLogOf(run).messages) {
    const { kind, from, to, method, args, body } = wire;
    const link = kind === 'request' ? `${from} ${to} ${method}` : `${to} ${from} ${method}`;
    const linkCalls = byLink.get(link) ?? [];
    byLink.set(link, linkCalls);
    if (kind === 'request') {
      const call = { atMs, from, to, method, args };
      linkCalls.push(call);
      calls.push(call);
    } else {
      // A reply's `args` is the same object as that of its request.
      const call = linkCalls.findLast(
        (request) => request.args === args && request.reply === undefined,
      );
      if (call !== undefined) call.reply = { body, afterMs: atMs - call.atMs };
    }
  }
  return calls;
}

interface LastCallsOptions {
  /** Completes the heading "Last calls …", for example `of c1`. */
  readonly title: string;
  readonly pick: (call: Call) => boolean;
  /** @default 6 */
  readonly rowsMax?: number;
  /** Omits the replies, for methods whose replies carry no information. */
  readonly isOneWay?: boolean;
  /** Reduces arguments and replies to the part that matters. @default the whole value */
  readonly summarize?: (value: unknown, call: Call) => unknown;
}

/** Formats the last calls. A broadcast takes one row, as do repeats with the same outcome. */
export function lastCalls(run: RunState, options: LastCallsOptions): string[] {
  if (!callLogOf(run).isRecording) return [];
  const { title, pick, rowsMax = 6, isOneWay = false } = options;
  const summarize = options.summarize ?? ((value: unknown) => value);
  const formatRequest = (call: Call) => `${call.method} ${formatValue(summarize(call.args, call))}`;
  const formatReply = (call: Call) => {
    if (call.reply === undefined) return 'no reply so far';
    const { body, afterMs } = call.reply;
    return `${formatValue(summarize(body, call))}${afterMs < SLOW_REPLY_MS ? '' : ` after ${(afterMs / 1000).toFixed(1)} s`}`;
  };
  const selectedCalls = callsOf(run).filter(pick);
  const broadcasts = groupConsecutive(
    selectedCalls,
    (call) => `${call.atMs} ${call.from} ${formatRequest(call)}`,
  ).map((calls) => {
    const [first] = calls;
    const receivers = [...new Set(calls.map(({ to }) => to))];
    const to =
      receivers.length > ITEMS_PER_ROW_MAX
        ? `${receivers.length} nodes`
        : sortNodes(receivers).join(',');
    const replies = isOneWay ? '' : ` ⇒ ${formatCounts(calls.map(formatReply))}`;
    return {
      time: formatTimestamp(first.atMs),
      text: `${first.from} → ${to} ${formatRequest(first)}${replies}`,
    };
  });
  const rows = groupConsecutive(broadcasts, ({ text }) => text).slice(-rowsMax);
  const lines = rows.flatMap(([{ time, text }, ...repeats]) => {
    const times = repeats
      .slice(-ITEMS_PER_ROW_MAX)
      .map((repeat) => repeat.time)
      .join(', ');
    const prefix = repeats.length > ITEMS_PER_ROW_MAX ? `${repeats.length} × more, last` : 'again';
    return wrapLine(`  ${time} ${text}${repeats.length === 0 ? '' : `; ${prefix} at ${times}`}`);
  });
  const { droppedUntilMs } = callLogOf(run);
  const emptyText =
    droppedUntilMs === undefined ? ' none' : ` none since ${formatTimestamp(droppedUntilMs)}`;
  return [...wrapLine(`Last calls ${title}:${lines.length === 0 ? emptyText : ''}`), ...lines];
}

/** The last calls that these nodes have made, as a `diagram`. It needs {@link recordCalls}. */
export const lastCallsOf = (run: RunState, ...nodes: readonly (NodeId | undefined)[]): string[] =>
  lastCalls(run, {
    title: `of ${sortNodes(new Set(nodes.flatMap((node) => node ?? []))).join(', ') || 'those who wait'}`,
    pick: ({ from }) => nodes.includes(from),
  });

/** Formats a time in seconds without a unit, as stories do. */
export const formatTimestamp = (ms: number) => (ms / 1000).toFixed(3);

/** Groups consecutive items that have the same key. */
function groupConsecutive<T>(items: readonly T[], keyOf: (item: T) => string): [T, ...T[]][] {
  const groups: [T, ...T[]][] = [];
  let lastKey: string | undefined;
  for (const item of items) {
    const key = keyOf(item);
    if (key === lastKey) groups.at(-1)?.push(item);
    else groups.push([item]);
    lastKey = key;
  }
  return groups;
}

/** Counts equal strings and lists the most frequent first: `17 × true, 2 × false`. */
function formatCounts(texts: readonly string[]): string {
  const counts = new Map<string, number>();
  for (const text of texts) counts.set(text, (counts.get(text) ?? 0) + 1);
  const countTexts = [...counts]
    .sort((a, b) => b[1] - a[1])
    .map(([text, count]) => (count > 1 ? `${count} × ${text}` : text));
  return [
    ...countTexts.slice(0, ITEMS_PER_ROW_MAX),
    ...(countTexts.length > ITEMS_PER_ROW_MAX ? ['…'] : []),
  ].join(', ');
}

/** Formats a value like a JavaScript literal, with spaces at which a line can be wrapped. */
export function formatValue(value: unknown): string {
  const json = JSON.stringify(value) ?? 'undefined';
  const text = json
    .slice(0, 2 * VALUE_CHARS_MAX)
    .replace(/"(\w+)":|"(?:\\.|[^"\\])*"|,/g, (token, field) => {
      if (field !== undefined) return `${field}: `;
      return token === ',' ? ', ' : token.replaceAll('\\"', "'");
    });
  return text.length > VALUE_CHARS_MAX
    ? `${text.slice(0, VALUE_CHARS_MAX)}… (${json.length} characters)`
    : text;
}

function wrapLine(line: string): string[] {
  if (line.length <= LINE_WIDTH) return [line];
  const spaceIndex = line.lastIndexOf(' ', LINE_WIDTH);
  const end = spaceIndex > LINE_WIDTH / 4 ? spaceIndex : LINE_WIDTH;
  return [line.slice(0, end), ...wrapLine(`      ${line.slice(end).trimStart()}`)];
}
