/**
 * Formats the most recent RPCs of a run as the diagram of a finding.
 *
 * A finding's story lists the injected faults. Its diagram shows what the nodes' code did, which
 * distinguishes different causes of the same symptom.
 */
import { type InvariantContext, type NodeId, sortNodes, wrap } from 'faultlab';
import { type Exchange, exchangesOf } from './exchanges.ts';
import { formatTimestamp, formatValue } from './format.ts';

const LINE_WIDTH = 76;
/** The most receivers, replies or repetitions that one row lists. */
const ITEMS_PER_ROW_MAX = 3;
/** A reply that takes this long may have arrived after the caller's timeout. */
const SLOW_REPLY_MS = 300;

/** A cluster, or the context of an invariant. */
type Run = Pick<InvariantContext, 'traceSoFar'>;

interface LastCallsOptions {
  /** Completes the heading "Last calls …", for example `of c1`. */
  readonly title: string;
  readonly pick: (call: Exchange) => boolean;
  /** @default 6 */
  readonly rowsMax?: number;
  /** Omits the replies, for methods whose replies carry no information. */
  readonly isOneWay?: boolean;
  /** Reduces arguments and replies to the part that matters. @default the whole value */
  readonly summarize?: (value: unknown, call: Exchange) => unknown;
}

/**
 * Formats the last calls. A broadcast takes one row, as do repeats with the same outcome. This reads
 * the whole trace, so call it only after a violation.
 */
export function lastCalls(run: Run, options: LastCallsOptions): string[] {
  const trace = run.traceSoFar();
  if (trace === undefined) return [];
  const { title, pick, rowsMax = 6, isOneWay = false } = options;
  const summarize = options.summarize ?? ((value: unknown) => value);
  const formatRequest = (call: Exchange) =>
    `${call.method} ${formatValue(summarize(call.args, call))}`;
  const formatReply = (call: Exchange) => {
    if (call.received === undefined) return 'no reply so far';
    const { body, atMs } = call.received;
    const afterMs = atMs - call.atMs;
    return `${formatValue(summarize(body, call))}${afterMs < SLOW_REPLY_MS ? '' : ` after ${(afterMs / 1000).toFixed(1)} s`}`;
  };
  const selectedCalls = exchangesOf(trace).filter(pick);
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
  const lines = rows.map(([{ time, text }, ...repeats]) => {
    const times = repeats
      .slice(-ITEMS_PER_ROW_MAX)
      .map((repeat) => repeat.time)
      .join(', ');
    const prefix = repeats.length > ITEMS_PER_ROW_MAX ? `${repeats.length} × more, last` : 'again';
    return `  ${time} ${text}${repeats.length === 0 ? '' : `; ${prefix} at ${times}`}`;
  });
  const heading = `Last calls ${title}:${lines.length === 0 ? ' none' : ''}`;
  return wrap([heading, ...lines].join('\n'), LINE_WIDTH, { indent: 6 });
}

/** The last calls that these nodes have made, as a `diagram`. */
export const lastCallsOf = (run: Run, ...nodes: readonly (NodeId | undefined)[]): string[] =>
  lastCalls(run, {
    title: `of ${sortNodes(new Set(nodes.flatMap((node) => node ?? []))).join(', ') || 'those who wait'}`,
    pick: ({ from }) => nodes.includes(from),
  });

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
