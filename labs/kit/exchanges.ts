/** Recovers the RPCs of a run from its trace, and formats them for diagnoses and diagrams. */
import type {
  AnyContract,
  FailedRun,
  MessageOf,
  NodeId,
  TimelineEntry,
  TraceRecord,
} from 'faultlab';
import { lineSuffixOf } from 'faultlab';
import { formatTimestamp, formatValue } from './format.ts';

export { mentions } from 'faultlab';

/** The events of a failed run. */
export type Trace<C = AnyContract> = FailedRun<C>['trace'];

/** A request, with what became of it. */
export interface Exchange<Method = string, Arguments = unknown, Reply = unknown> {
  readonly atMs: number;
  readonly from: NodeId;
  readonly to: NodeId;
  readonly method: Method;
  /** The `rpc` of its messages. */
  readonly rpc: number;
  readonly args: Arguments;
  /** The event in which the request was sent. */
  readonly send?: Pick<TraceRecord, 'location' | 'index'>;
  arrivedMs?: number;
  /** The index of the event in which it arrived. */
  arrivalEvent?: number;
  /** The first reply. `atMs` and `event` are those of its send. */
  reply?: { readonly body: Reply; readonly atMs: number; readonly event: number };
  /** The first reply that reached the caller's node, if any did. `atMs` is when it arrived. */
  received?: { readonly body: Reply; readonly atMs: number };
  /** Whether the request or its first reply was dropped. */
  isLost?: boolean;
  /** Whether the caller crashed before a reply arrived. */
  isOrphaned?: boolean;
}

type RpcMethodOf<C> = MessageOf<C>['method'];

/** An exchange of a contract, discriminated by `method`. */
export type ExchangeOf<C, Method extends RpcMethodOf<C> = RpcMethodOf<C>> = Method extends string
  ? Exchange<Method, ReplyOf<C, Method>['args'], ReplyOf<C, Method>['body']>
  : never;

type ReplyOf<C, Method> = MessageOf<C> & { method: Method; kind: 'reply' };

/** A message or reply that takes longer than this is shown with its time. */
export const LATE_THRESHOLD_MS = 150;

/** The exchanges of the wanted methods, or of all methods, oldest first. */
export function exchangesOf<C, Method extends RpcMethodOf<C>>(
  trace: Trace<C>,
  matchesMethod: (method: RpcMethodOf<C>) => method is Method,
): ExchangeOf<C, Method>[];
export function exchangesOf<C>(
  trace: Trace<C>,
  matchesMethod?: (method: RpcMethodOf<C>) => boolean,
): ExchangeOf<C>[];
export function exchangesOf(trace: Trace, matchesMethod = (_method: string) => true): Exchange[] {
  const exchanges = new Map<number, Exchange>();
  /** The numbers of the requests and of their first replies. */
  const firstMessages = new Set<number | undefined>();
  const pending = new Set<Exchange>();
  for (const record of trace) {
    const { atMs, kind, node, details } = record;
    if (kind === 'crash') orphanCallsOf(node, pending);
    const { wire, message } = details;
    if (wire === undefined || !matchesMethod(wire.method)) continue;
    const { from, to, method, rpc, args, body } = wire;
    const exchange = exchanges.get(rpc);
    if (exchange === undefined) {
      if (wire.kind === 'reply') continue;
      const request = { atMs, from, to, method, rpc, args, send: record };
      exchanges.set(rpc, request);
      pending.add(request);
      firstMessages.add(message);
    } else if (kind === 'drop') {
      if (firstMessages.has(message)) exchange.isLost = true;
    } else if (wire.kind === 'request') {
      exchange.arrivedMs ??= atMs;
      exchange.arrivalEvent ??= record.index;
    } else if (kind === 'deliver') {
      exchange.received ??= { body, atMs };
      pending.delete(exchange);
    } else if (exchange.reply === undefined) {
      exchange.reply = { body, atMs, event: record.index };
      firstMessages.add(message);
    }
  }
  return [...exchanges.values()];
}

function orphanCallsOf(caller: NodeId | undefined, pending: Set<Exchange>): void {
  for (const exchange of pending) {
    if (exchange.from !== caller) continue;
    exchange.isOrphaned = true;
    pending.delete(exchange);
  }
}

/** Describes how an exchange ended: `lost`, `no reply`, `true (reply lost)`. */
export function describeOutcome<E extends Exchange>(
  { from, reply, arrivedMs, isLost, isOrphaned }: E,
  format: (body: NonNullable<E['reply']>['body']) => string = formatValue,
): string {
  if (arrivedMs === undefined) return isLost ? 'lost' : 'not delivered';
  if (reply === undefined) return 'no reply';
  const timeSuffix =
    reply.atMs - arrivedMs > LATE_THRESHOLD_MS ? ` at ${formatTimestamp(reply.atMs)}` : '';
  const text = `${format(reply.body)}${timeSuffix}`;
  if (isLost) return `${text} (reply lost)`;
  return isOrphaned ? `${text} (not received: ${from} crashed)` : text;
}

/** The timeline entry of an exchange. A late request is placed at the time of its arrival. */
export function exchangeEntry(
  exchange: Exchange,
  request = `${exchange.method} ${formatValue(exchange.args)}`,
  outcome = describeOutcome(exchange),
): TimelineEntry {
  const { from, to, atMs, arrivedMs = atMs } = exchange;
  const isLate = arrivedMs - atMs > LATE_THRESHOLD_MS;
  const lateSuffix = isLate ? ` (late: sent at ${formatTimestamp(atMs)})` : '';
  return {
    atMs: isLate ? arrivedMs : atMs,
    event: isLate ? exchange.arrivalEvent : exchange.send?.index,
    text: `${from} → ${to} ${request}${lineSuffixOf(exchange.send)}${lateSuffix} ⇒ ${outcome}`,
  };
}

/** An event as a moment of a diagnosis. */
export const eventEntry = ({
  atMs,
  index,
  node,
  text,
  location,
}: Trace[number]): TimelineEntry => ({
  atMs,
  event: index,
  text: node === undefined ? text : `${node} ${text}${lineSuffixOf({ location })}`,
});

/** Merges entries with the same text into the first of them, and lists the repetitions there. */
export function mergeRepeats(entries: readonly TimelineEntry[]): TimelineEntry[] {
  const sorted = entries.toSorted((a, b) => a.atMs - b.atMs);
  return [...Map.groupBy(sorted, ({ text }) => text).values()].map((equals) => {
    const [first, ...repeats] = equals as [TimelineEntry, ...TimelineEntry[]];
    if (repeats.length === 0) return first;
    const prefix = repeats.length > 2 ? `${repeats.length} × more, last` : 'again';
    const times = repeats.slice(-2).map(({ atMs }) => formatTimestamp(atMs));
    return { ...first, text: `${first.text}; ${prefix} at ${times.join(', ')}` };
  });
}

/** A predicate for `filter`. Both ends of the interval are inclusive. */
export const between =
  (fromMs: number, untilMs = Number.POSITIVE_INFINITY) =>
  ({ atMs }: { readonly atMs: number }) =>
    atMs >= fromMs && atMs <= untilMs;
