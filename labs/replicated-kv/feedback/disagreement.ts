/**
 * Diagnoses two replicas that applied different entries at one index: shows the preceding fence,
 * and the step in which each applied its entry.
 */
import type { Diagnosis, NodeId } from 'faultlab';
import { type Exchange, eventEntry, exchangesOf, type Trace } from '../../kit/exchanges.ts';
import type { AppendArgs, Entry, FenceArgs, FenceReply, Place, View } from '../contract.ts';
import { formatPosition, messageEntry } from './format.ts';

type Event = Trace[number];

const entryOf = ({ facts: { emitted } }: Event) =>
  emitted?.name === 'apply' ? (emitted.value as Entry) : undefined;
const lastOf = ({ reply }: Exchange) => (reply?.body as FenceReply | undefined)?.last as Place;

export function diagnoseDisagreement(trace: Trace): Diagnosis | undefined {
  const [first, second] = firstDisagreement(trace) ?? [];
  if (first === undefined || second === undefined) return undefined;
  const arrived = exchangesOf(trace, () => true).filter(({ arrivedMs }) => arrivedMs !== undefined);
  const views = trace.flatMap(({ atMs, facts: { emitted } }) =>
    emitted?.name === 'view' ? { atMs, ...(emitted.value as View) } : [],
  );
  const viewAt = ({ atMs }: Event) => views.findLast((view) => view.atMs <= atMs);
  const view = viewAt(second);
  const fences = arrived.filter(
    ({ method, args, reply }) =>
      method === 'fence' && reply && (args as FenceArgs).epoch === view?.epoch,
  );
  /** The append that a follower acted on; for a primary, the last one that it sent. */
  const appendAt = ({ node, atMs }: Event) =>
    arrived.findLast(
      (exchange) =>
        exchange.method === 'append' &&
        (exchange.arrivedMs ?? 0) <= atMs &&
        (exchange.to === node ||
          (exchange.from === node && (exchange.reply?.atMs ?? Infinity) <= atMs)),
    );
  const appends = [first, second].flatMap((exchange) => appendAt(exchange) ?? []);
  const [firstView, firstEntry] = [viewAt(first), entryOf(first)];
  const isOldCounted =
    firstView !== undefined &&
    firstView.primary === first.node &&
    Number(firstEntry?.epoch) < firstView.epoch;
  const counted = isOldCounted
    ? `${first.node}, primary of epoch ${firstView.epoch}, committed an entry of epoch ${firstEntry?.epoch}: which entries may a primary commit by counting copies?`
    : undefined;
  return {
    title: `The last fence, and where each applied index ${entryOf(first)?.index}`,
    moments: [...[...fences, ...appends].map(messageEntry), eventEntry(first), eventEntry(second)],
    lookAt:
      whyWrongPrimary(fences, view?.primary) ??
      whyFollowerDiverged(second, appendAt(second)) ??
      counted,
  };
}

function firstDisagreement(trace: Trace): [Event, Event] | undefined {
  const firsts = new Map<number, Event>();
  for (const event of trace) {
    const entry = entryOf(event);
    if (entry === undefined) continue;
    const first = firsts.get(entry.index) ?? event;
    firsts.set(entry.index, first);
    if (!isSame(entry, entryOf(first) as Entry)) return [first, event];
  }
  return undefined;
}

const isSame = (a: Entry, b: Entry) =>
  a.epoch === b.epoch && a.key === b.key && a.value === b.value;

function whyWrongPrimary(
  fences: readonly Exchange[],
  primary: NodeId | undefined,
): string | undefined {
  const named = fences.find(({ to }) => to === primary);
  if (named === undefined) return undefined;
  const own = lastOf(named);
  const better = fences.find(
    (fence) => (lastOf(fence).epoch - own.epoch || lastOf(fence).index - own.index) > 0,
  );
  return (
    better &&
    `${primary} was named with a log up to ${formatPosition(own)}, and ${better.to} had reported ${formatPosition(lastOf(better))}: how is the next primary chosen?`
  );
}

function whyFollowerDiverged(applied: Event, append: Exchange | undefined): string | undefined {
  if (append === undefined || append.to !== applied.node) return undefined;
  const { prev, entries } = append.args as AppendArgs;
  const entry = entryOf(applied) as Entry;
  const { index } = entry;
  const end = prev.index + entries.length;
  if (index > end)
    return `${append.to} applied index ${index}, and this append shows its log to be right only up to ${end}: how far may a follower commit?`;
  const sent = entries.find((entry) => entry.index === index);
  return sent && !isSame(sent, entry)
    ? `${append.to} was sent another entry for index ${index} than it applied: what does the handler of append do with an entry that differs from its own?`
    : undefined;
}
