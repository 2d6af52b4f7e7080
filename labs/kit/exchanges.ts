/** For close-ups: the requests of a trace, each with all that became of it, and how such moments are told. */
import type { FailedRun, NodeId, TimelineEntry } from 'faultlab';
import { timeOf, valueWords } from './calls.ts';

export type Trace = FailedRun['trace'];

export interface Exchange {
  readonly atMs: number;
  readonly from: NodeId;
  readonly to: NodeId;
  readonly method: string;
  readonly args: unknown;
  arrivedMs?: number;
  /** The first one. `atMs` is when it was sent. */
  reply?: { readonly body: unknown; readonly atMs: number };
  /** The request, or else its reply. */
  isLost?: boolean;
}

/** What takes longer is told with its time. */
export const LATE_MS = 150;

/** Oldest first. */
export function exchangesOf(trace: Trace, isWanted: (method: string) => boolean): Exchange[] {
  const exchanges: Exchange[] = [];
  const byMessage = new Map<number | undefined, Exchange>();
  for (const { atMs, kind, facts } of trace) {
    const { wire, message } = facts;
    if (wire === undefined || !isWanted(wire.method)) continue;
    const { from, to, method, args, body } = wire;
    const known = byMessage.get(message);
    if (known !== undefined) {
      if (kind === 'drop') known.isLost = true;
      else known.arrivedMs ??= atMs;
    } else if (wire.kind === 'request') {
      const exchange = { atMs, from, to, method, args };
      exchanges.push(exchange);
      byMessage.set(message, exchange);
    } else {
      // A reply carries the very object that it answers.
      const asked = exchanges.findLast(
        (one) => one.args === args && one.from === to && one.to === from && one.method === method,
      );
      if (asked === undefined || asked.reply !== undefined) continue;
      asked.reply = { body, atMs };
      byMessage.set(message, asked);
    }
  }
  return exchanges;
}

/** `lost`, `no reply`, `true (reply lost)` */
export function outcomeWords(
  { reply, arrivedMs, isLost }: Exchange,
  words: (body: unknown) => string = valueWords,
): string {
  if (arrivedMs === undefined) return isLost ? 'lost' : 'not delivered';
  if (reply === undefined) return 'no reply';
  const when = reply.atMs - arrivedMs > LATE_MS ? ` at ${timeOf(reply.atMs)}` : '';
  return `${words(reply.body)}${when}${isLost ? ' (reply lost)' : ''}`;
}

/** A request that is late stands where it arrives. */
export function toldExchange(
  exchange: Exchange,
  asked = `${exchange.method} ${valueWords(exchange.args)}`,
  outcome = outcomeWords(exchange),
): TimelineEntry {
  const { from, to, atMs, arrivedMs = atMs } = exchange;
  const isLate = arrivedMs - atMs > LATE_MS;
  const sent = isLate ? ` (late: sent at ${timeOf(atMs)})` : '';
  return { atMs: isLate ? arrivedMs : atMs, text: `${from} → ${to} ${asked}${sent} ⇒ ${outcome}` };
}

export const toldEvent = ({ atMs, node, text }: Trace[number]): TimelineEntry => ({
  atMs,
  text: node === undefined ? text : `${node} ${text}`,
});

/** Each text once, where it first occurs, with its repetitions. */
export function withoutRepeats(moments: readonly TimelineEntry[]): TimelineEntry[] {
  const times = new Map<string, number[]>();
  for (const { atMs, text } of moments.toSorted((a, b) => a.atMs - b.atMs)) {
    if (!times.has(text)) times.set(text, []);
    times.get(text)?.push(atMs);
  }
  return [...times].map(([text, [atMs = 0, ...again]]) => {
    if (again.length === 0) return { atMs, text };
    const how = again.length > 2 ? `${again.length} × more, last` : 'again';
    return { atMs, text: `${text}; ${how} at ${again.slice(-2).map(timeOf).join(', ')}` };
  });
}

/** For `filter`; both ends count. */
export const between =
  (fromMs: number, untilMs = Number.POSITIVE_INFINITY) =>
  ({ atMs }: { readonly atMs: number }) =>
    atMs >= fromMs && atMs <= untilMs;

/** As a word of its own, anywhere in a value: `domi` is not in `domi3`. */
export const mentions = (value: unknown, word: string): boolean =>
  new RegExp(`(?<!\\w)${word.replace(/\W/g, '\\$&')}${/\w$/.test(word) ? '(?!\\w)' : ''}`).test(
    JSON.stringify(value) ?? '',
  );
