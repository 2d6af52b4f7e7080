/**
 * Diagnoses two replicas that applied different entries at one index: shows the preceding fence,
 * and the step in which each applied its entry.
 */
import type { Diagnosis, NodeId } from 'faultlab';
import { type Exchange, eventEntry, exchangesOf, type Trace } from '../../kit/exchanges.ts';
import type { AppendArgs, Entry, FenceArgs, FenceReply, LogPosition, View } from '../contract.ts';
import { formatPosition, messageEntry } from './format.ts';

type Event = Trace[number];

const entryOf = ({ details: { emitted } }: Event) =>
  emitted?.name === 'apply' ? (emitted.value as Entry) : undefined;
const reportedLogEndOf = ({ reply }: Exchange) =>
  (reply?.body as FenceReply | undefined)?.last as LogPosition;

export function diagnoseDisagreement(trace: Trace): Diagnosis | undefined {
  const [first, second] = firstDisagreement(trace) ?? [];
  if (first === undefined || second === undefined) return undefined;
  const deliveredExchanges = exchangesOf(trace, () => true).filter(
    ({ arrivedMs }) => arrivedMs !== undefined,
  );
  const views = trace.flatMap(({ atMs, details: { emitted } }) =>
    emitted?.name === 'view' ? { atMs, ...(emitted.value as View) } : [],
  );
  const viewAt = ({ atMs }: Event) => views.findLast((view) => view.atMs <= atMs);
  const view = viewAt(second);
  const fences = deliveredExchanges.filter(
    ({ method, args, reply }) =>
      method === 'fence' &&
      (reply?.body as FenceReply | undefined)?.ok &&
      (args as FenceArgs).epoch === view?.epoch,
  );
  /** The append that a follower acted on; for a primary, the last one that it sent. */
  const appendAt = ({ node, atMs }: Event) =>
    deliveredExchanges.findLast(
      (exchange) =>
        exchange.method === 'append' &&
        (exchange.arrivedMs ?? 0) <= atMs &&
        (exchange.to === node ||
          (exchange.from === node && (exchange.reply?.atMs ?? Infinity) <= atMs)),
    );
  const appends = [first, second].flatMap((applyEvent) => appendAt(applyEvent) ?? []);
  const [firstView, firstEntry] = [viewAt(first), entryOf(first)];
  const hasCommittedOldEpoch =
    firstView !== undefined &&
    firstView.primary === first.node &&
    Number(firstEntry?.epoch) < firstView.epoch;
  const oldEpochHint = hasCommittedOldEpoch
    ? `${first.node}, primary of epoch ${firstView.epoch}, committed an entry of epoch ${firstEntry?.epoch}: which entries may a primary commit by counting copies?`
    : undefined;
  return {
    title: `The last fence, and where each applied index ${entryOf(first)?.index}`,
    moments: [...[...fences, ...appends].map(messageEntry), eventEntry(first), eventEntry(second)],
    hint:
      explainWrongPrimary(fences, view?.primary) ??
      explainFollowerDivergence(second, appendAt(second)) ??
      oldEpochHint,
  };
}

function firstDisagreement(trace: Trace): [Event, Event] | undefined {
  const firstApplies = new Map<string, Event>();
  let isAsync = false;
  for (const event of trace) {
    const { emitted } = event.details;
    if (emitted?.name === 'view') isAsync = (emitted.value as View).mode === 'async';
    const entry = entryOf(event);
    if (entry === undefined) continue;
    // In mode `async`, a later epoch may replace an entry.
    const slot = isAsync ? `${entry.index} ${entry.epoch}` : `${entry.index}`;
    const first = firstApplies.get(slot) ?? event;
    firstApplies.set(slot, first);
    if (!isSameEntry(entry, entryOf(first) as Entry)) return [first, event];
  }
  return undefined;
}

const isSameEntry = (a: Entry, b: Entry) =>
  a.epoch === b.epoch && a.key === b.key && a.value === b.value;

function explainWrongPrimary(
  fences: readonly Exchange[],
  primary: NodeId | undefined,
): string | undefined {
  const primaryFence = fences.find(({ to }) => to === primary);
  if (primaryFence === undefined) return undefined;
  const primaryLogEnd = reportedLogEndOf(primaryFence);
  const moreUpToDateFence = fences.find(
    (fence) =>
      (reportedLogEndOf(fence).epoch - primaryLogEnd.epoch ||
        reportedLogEndOf(fence).index - primaryLogEnd.index) > 0,
  );
  return (
    moreUpToDateFence &&
    `${primary} was named with a log up to ${formatPosition(primaryLogEnd)}, and ${moreUpToDateFence.to} had reported ${formatPosition(reportedLogEndOf(moreUpToDateFence))}: how is the next primary chosen?`
  );
}

function explainFollowerDivergence(
  applyEvent: Event,
  append: Exchange | undefined,
): string | undefined {
  if (append === undefined || append.to !== applyEvent.node) return undefined;
  const { prev, entries } = append.args as AppendArgs;
  const entry = entryOf(applyEvent) as Entry;
  const { index } = entry;
  const lastMatchedIndex = prev.index + entries.length;
  if (index > lastMatchedIndex)
    return `${append.to} applied index ${index}, and this append shows its log to be right only up to ${lastMatchedIndex}: how far may a follower commit?`;
  const sentEntry = entries.find((entry) => entry.index === index);
  return sentEntry && !isSameEntry(sentEntry, entry)
    ? `${append.to} was sent another entry for index ${index} than it applied: what does the handler of append do with an entry that differs from its own?`
    : undefined;
}
