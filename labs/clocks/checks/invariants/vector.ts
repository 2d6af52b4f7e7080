/** Part B: comparing two vector stamps must give exactly the happened-before relation. */

import type { Invariant, InvariantContext, NodeId, Rule } from 'faultlab';
import type { CausalRelation, VectorStamp } from '../../contract.ts';
import type { Causality } from '../causality.ts';
import { clauses } from '../clauses.ts';
import { formatVector } from '../format.ts';
import type { ClocksContract } from '../types.ts';
import { type ClockEvent, clockInvariant, describeEvent, EventLog } from './clock-events.ts';

type Event = ClockEvent<VectorStamp>;

const isCount = (count: unknown) => Number.isSafeInteger(count) && (count as number) >= 0;

export function vectorRules(causality: Causality): Invariant<ClocksContract> {
  const events = new EventLog<VectorStamp>(causality);
  let firstDeviation: StampDeviation | undefined;
  const trueRelation = (a: Event, b: Event): CausalRelation => {
    if (a === b) return 'same';
    if (events.happenedBefore(a, b)) return 'before';
    return events.happenedBefore(b, a) ? 'after' : 'concurrent';
  };

  return clockInvariant('VectorClockLike', events, {
    nodePrefix: 'v',
    validateStamp(stamp) {
      const isVector = typeof stamp === 'object' && stamp !== null;
      return isVector && Object.values(stamp).every(isCount)
        ? ''
        : 'it must hold whole numbers, by node';
    },
    onEvent(event, last) {
      if (firstDeviation === undefined && deviatingEntries(event, last).length > 0)
        firstDeviation = { event, last };
    },
    onEmit(node, name, value, context) {
      if (name !== 'compared') return;
      const { ids, relations } = value;
      const comparedEvents = ids.map((id) => events.get(id));
      for (const [i, a] of comparedEvents.entries()) {
        for (const [j, b] of comparedEvents.entries()) {
          const actual = relations[i]?.[j];
          if (actual !== trueRelation(a, b))
            failWrongComparison(
              { a, b, actual, expected: trueRelation(a, b), firstDeviation },
              node,
              context,
            );
        }
      }
    },
  });
}

/**
 * The first stamp that deviates from Mattern's rules. Other schemes are allowed, so it only helps
 * to explain a failure.
 */
interface StampDeviation {
  readonly event: Event;
  readonly last: Event | undefined;
}

/** The nodes whose entries do not follow from the last stamp and the message. */
function deviatingEntries({ stamp, sent = {}, causal }: Event, last: Event | undefined): NodeId[] {
  const previousStamp = last?.stamp ?? {};
  return Object.keys({ ...previousStamp, ...sent, ...stamp, [causal.node]: 0 }).filter((node) => {
    const mergedCount = Math.max(previousStamp[node] ?? 0, sent[node] ?? 0);
    const count = stamp[node] ?? 0;
    return node === causal.node ? count <= mergedCount : count !== mergedCount;
  });
}

/** Determines whether the bug is in a stamp or in the comparison of two correct stamps. */
function diagnoseMismatch(firstDeviation: StampDeviation | undefined): {
  diagram?: string[];
  hint: string;
} {
  if (firstDeviation === undefined)
    return {
      hint: 'all stamps are right: how does the comparison go through the entries, and what does it take a missing one for?',
    };
  const { event, last } = firstDeviation;
  const relevantNodes = deviatingEntries(event, last);
  const diagram = [
    `The first stamp that does not follow from those before it: ${event.id}`,
    `  before       ${last === undefined ? 'no event' : formatVector(last.stamp, relevantNodes)}`,
    ...(event.sent === undefined
      ? []
      : [`  the message  ${formatVector(event.sent, relevantNodes)}`]),
    `  afterwards   ${formatVector(event.stamp, relevantNodes)}`,
  ];
  const method = event.sent === undefined ? 'tick' : 'receive';
  return { diagram, hint: `what does ${method} make of each entry, and of its own?` };
}

interface WrongComparison {
  readonly firstDeviation: StampDeviation | undefined;
  readonly a: Event;
  readonly b: Event;
  readonly actual: unknown;
  readonly expected: CausalRelation;
}

const RULE_BY_RELATION: Readonly<Record<CausalRelation, Rule>> = {
  before: clauses.vectorBefore,
  after: clauses.vectorBefore,
  concurrent: clauses.vectorConcurrent,
  same: clauses.vectorSame,
};

function failWrongComparison(
  { a, b, actual, expected, firstDeviation }: WrongComparison,
  node: NodeId,
  context: InvariantContext,
): never {
  const actualText = JSON.stringify(actual) ?? String(actual);
  const relevantNodes = [a.causal.node, b.causal.node];
  const evidence =
    expected === 'same'
      ? `${describeEvent(a)} has ${formatVector(a.stamp, relevantNodes)}; compared with itself on ${node}, it is ${actualText}`
      : `${describeEvent(a)} has ${formatVector(a.stamp, relevantNodes)}, ${describeEvent(b)} has ${formatVector(b.stamp, relevantNodes)}; ${node} calls the first ${actualText}, and in truth it is ${expected}`;
  const details = expected === 'same' ? {} : diagnoseMismatch(firstDeviation);
  return context.violate(RULE_BY_RELATION[expected], evidence, details);
}
