/** Asks why two replicas applied different entries at one index, where the trace shows it. */
import type { Diagnosis } from 'faultlab';
import { type Exchange, type ExchangeOf, exchangesOf, type Trace } from '../../kit/exchanges.ts';
import type { ReplicatedKvContract } from '../checks/types.ts';
import type { Entry } from '../contract.ts';

type Event = Trace<ReplicatedKvContract>[number];

const entryOf = ({ details: { emitted } }: Event) =>
  emitted?.name === 'apply' ? emitted.value : undefined;
const isDelivered = ({ arrivedMs }: Exchange) => arrivedMs !== undefined;

export function diagnoseDisagreement(trace: Trace<ReplicatedKvContract>): Diagnosis | undefined {
  const [first, second] = firstDisagreement(trace) ?? [];
  if (first === undefined || second === undefined) return undefined;
  const views = trace.flatMap(({ atMs, details: { emitted } }) =>
    emitted?.name === 'view' ? { atMs, ...emitted.value } : [],
  );
  const viewAt = ({ atMs }: Event) => views.findLast((view) => view.atMs <= atMs);

  const deliveredAppends = exchangesOf(trace, (method) => method === 'append').filter(isDelivered);
  const lastAppend = deliveredAppends.findLast(
    ({ to, arrivedMs = 0 }) => to === second.node && arrivedMs <= second.atMs,
  );
  // A node that has become primary since then has not acted on that append.
  const isFollower = viewAt(second)?.primary !== second.node;
  const [firstView, firstEntry] = [viewAt(first), entryOf(first)];
  const hasCommittedOldEpoch =
    firstView !== undefined &&
    firstView.primary === first.node &&
    Number(firstEntry?.epoch) < firstView.epoch;
  const oldEpochHint = hasCommittedOldEpoch
    ? `${first.node}, primary of epoch ${firstView.epoch}, committed an entry of epoch ${firstEntry?.epoch}: which entries may a primary commit by counting copies?`
    : undefined;
  return {
    hint: explainFollowerDivergence(second, isFollower ? lastAppend : undefined) ?? oldEpochHint,
  };
}

function firstDisagreement(trace: Trace<ReplicatedKvContract>): [Event, Event] | undefined {
  const firstApplies = new Map<string, Event>();
  let isAsync = false;
  for (const event of trace) {
    const { emitted } = event.details;
    if (emitted?.name === 'view') isAsync = emitted.value.mode === 'async';
    const entry = entryOf(event);
    if (entry === undefined) continue;
    // In mode `async`, a later epoch may replace an entry.
    const slot = isAsync ? `${entry.index} ${entry.epoch}` : `${entry.index}`;
    const first = firstApplies.getOrInsert(slot, event);
    if (!isSameEntry(entry, entryOf(first) as Entry)) return [first, event];
  }
  return undefined;
}

const isSameEntry = (a: Entry, b: Entry) =>
  a.epoch === b.epoch && a.key === b.key && a.value === b.value;

function explainFollowerDivergence(
  applyEvent: Event,
  append: ExchangeOf<ReplicatedKvContract, 'append'> | undefined,
): string | undefined {
  if (append === undefined || append.to !== applyEvent.node) return undefined;
  const { prev, entries } = append.args;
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
