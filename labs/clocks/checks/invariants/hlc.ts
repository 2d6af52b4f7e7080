/** Part C: the theorems of "Logical Physical Clocks" (Kulkarni et al. 2014), at every event. */

import type { Invariant, InvariantContext, NodeId } from 'faultlab';
import { formatSeconds } from '../../../kit/format.ts';
import { type HlcTimestamp, LOGICAL_MAX } from '../../contract.ts';
import type { Causality } from '../causality.ts';
import { clauses } from '../clauses.ts';
import { timeOfDay } from '../format.ts';
import { MAX_OFFSET_MS } from '../limits.ts';
import type { ClocksContract, Outputs } from '../types.ts';
import {
  type ClockEvent,
  clockInvariant,
  describeEvent,
  describeSign,
  EventLog,
} from './clock-events.ts';

type Event = ClockEvent<HlcTimestamp>;

const compare = (a: HlcTimestamp, b: HlcTimestamp) => a.wallMs - b.wallMs || a.logical - b.logical;
/** `00:00:01.204+3`. */
export const formatHlc = ({ wallMs, logical }: HlcTimestamp) => `${timeOfDay(wallMs)}+${logical}`;

export function hlcRules(causality: Causality): Invariant<ClocksContract> {
  const events = new EventLog<HlcTimestamp>(causality);
  /** The number of unreported events in each burst, keyed by the id of the burst's last event. */
  const unreportedCounts = new Map<string, number>();

  const checkEvent = (event: Event, last: Event | undefined, context: InvariantContext) => {
    expectMonotonic(event, last, context);
    expectWithinOffset(event, context);
    const causalPast = events.causalPastOf(event);
    expectWallPart(event, causalPast, unreportedCounts, context);
    expectLogicalPart(event, causalPast, unreportedCounts, context);
  };

  return clockInvariant('HlcLike', events, {
    nodePrefix: 'h',
    validateStamp(stamp) {
      const { wallMs, logical } = (stamp ?? {}) as HlcTimestamp;
      if (!Number.isSafeInteger(wallMs)) return 'wallMs must be a whole number';
      const isLogicalValid = Number.isInteger(logical) && logical >= 0 && logical <= LOGICAL_MAX;
      return isLogicalValid ? '' : `logical must be a whole number from 0 to ${LOGICAL_MAX}`;
    },
    onEvent: checkEvent,
    onRefusal({ id, sent, wallMs }, _node, context) {
      const sentWallMs = (sent as unknown as HlcTimestamp | undefined)?.wallMs ?? 0;
      if (sentWallMs > wallMs + MAX_OFFSET_MS) return;
      context.violate(
        clauses.refusedNeedlessly,
        `${id}: a message with ${timeOfDay(sentWallMs)} arrived when the wall clock said ${timeOfDay(wallMs)}; it was ${Math.abs(sentWallMs - wallMs)} ms ${sentWallMs > wallMs ? 'ahead' : 'behind'}, and was refused; ${MAX_OFFSET_MS} ms ahead are allowed`,
      );
    },
    onEmit(node, name, value, context) {
      if (name === 'notAscending') failNotAscending(node, value, context);
      if (name === 'ordered') expectOrder(value, events, context);
      if (name !== 'burst') return;
      const { count, stamp, wallMs } = value;
      const last = events.last(node);
      const id = `${node}.burst at ${formatSeconds(context.nowMs)}`;
      unreportedCounts.set(id, count - 1);
      const event = events.record(node, { id, kind: 'local', stamp, wallMs }, context.nowMs, count);
      checkEvent(event, last, context);
    },
  });
}

/** Checks Theorem 1 against the previous event on the node and, for a receipt, the send. */
function expectMonotonic(event: Event, last: Event | undefined, context: InvariantContext): void {
  const { sent, stamp } = event;
  const isAfterLast = last === undefined || compare(last.stamp, stamp) < 0;
  if (isAfterLast && (sent === undefined || compare(sent, stamp) < 0)) return;
  const predecessorText = isAfterLast
    ? `the message was sent with ${sent && formatHlc(sent)}`
    : `${last.id}, before it on this node, has ${formatHlc(last.stamp)}`;
  context.violate(
    clauses.hlcMonotone,
    `${describeEvent(event)} has ${formatHlc(stamp)};  ${predecessorText}`,
  );
}

function expectWithinOffset(event: Event, context: InvariantContext): void {
  const { sent, wallMs, stamp } = event;
  if (sent === undefined || sent.wallMs <= wallMs + MAX_OFFSET_MS) return;
  context.violate(
    clauses.offset,
    `${describeEvent(event)}: the message has ${formatHlc(sent)}, the wall clock here says ${timeOfDay(wallMs)}, so it is ${sent.wallMs - wallMs} ms ahead, with ${MAX_OFFSET_MS} allowed; it was given ${formatHlc(stamp)}`,
  );
}

/**
 * Checks Theorems 2 and 3: `wallMs` is the highest wall-clock reading in the causal past. It may be
 * higher only by carries from a logical counter that overflowed.
 */
function expectWallPart(
  event: Event,
  causalPast: readonly Event[],
  unreportedCounts: ReadonlyMap<string, number>,
  context: InvariantContext,
): void {
  const highest = causalPast.reduce((a, b) => (b.wallMs > a.wallMs ? b : a));
  const earlierCount = causalPast.reduce(
    (sum, { id }) => sum + 1 + (unreportedCounts.get(id) ?? 0),
    -1,
  );
  const carriesMax = Math.floor(earlierCount / (LOGICAL_MAX + 1));
  const aheadMs = event.stamp.wallMs - highest.wallMs;
  if (aheadMs >= 0 && aheadMs <= carriesMax) return;
  const source = highest === event ? 'its own wall clock' : `the wall clock of ${highest.id}`;
  context.violate(
    aheadMs < 0 ? clauses.hlcBehind : clauses.hlcAhead,
    `${describeEvent(event)} has ${formatHlc(event.stamp)}; the highest it knows of is ${timeOfDay(highest.wallMs)}, ${source}: ${Math.abs(aheadMs)} ms ${aheadMs < 0 ? 'more' : 'less'}`,
  );
}

/** Checks Corollary 2: `logical` is at most the number of earlier events with this `wallMs`. */
function expectLogicalPart(
  event: Event,
  causalPast: readonly Event[],
  unreportedCounts: ReadonlyMap<string, number>,
  context: InvariantContext,
): void {
  const { wallMs, logical } = event.stamp;
  const earlierCount = causalPast
    .filter((other) => other.stamp.wallMs === wallMs)
    .reduce((sum, { id }) => sum + 1 + (unreportedCounts.get(id) ?? 0), -1);
  if (logical <= earlierCount) return;
  context.violate(
    clauses.logicalBound,
    `${describeEvent(event)} has ${formatHlc(event.stamp)}; ${earlierCount} ${earlierCount === 1 ? 'event' : 'events'} with ${timeOfDay(wallMs)} happened before it`,
  );
}

function expectOrder(
  { ids, signs }: Outputs['ordered'],
  events: EventLog<HlcTimestamp>,
  context: InvariantContext,
): void {
  const stamps = ids.map((id) => events.get(id).stamp);
  for (const [i, a] of stamps.entries())
    for (const [j, b] of stamps.entries()) {
      const [sign, expected] = [signs[i]?.[j], Math.sign(compare(a, b))];
      if (sign === expected) continue;
      context.violate(
        clauses.hlcCompared,
        `compareHlc of ${formatHlc(a)} and ${formatHlc(b)} is ${describeSign(sign)}, not ${describeSign(expected)}`,
      );
    }
}

function failNotAscending(
  node: NodeId,
  { first, second }: Outputs['notAscending'],
  context: InvariantContext,
): never {
  return context.violate(
    clauses.hlcMonotoneBurst,
    `on ${node}, one after the other: ${formatHlc(first)} and ${formatHlc(second)}`,
    {
      hint:
        (second.wallMs - first.wallMs || second.logical - first.logical) > 0
          ? 'these stamps ascend: what does your comparison return for them?'
          : 'what comes after the highest logical part?',
    },
  );
}
