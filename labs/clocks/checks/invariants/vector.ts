/** Part B: comparing two vector stamps must give exactly the happened-before relation. */

import type { Invariant, InvariantContext, NodeId } from 'faultlab';
import type { CausalRelation, VectorStamp } from '../../contract.ts';
import { formatVector } from '../../feedback/format.ts';
import type { Causality } from '../causality.ts';
import type { ClocksContract } from '../types.ts';
import { type ClockEvent, clockInvariant, describeEvent, EventLog } from './clock-events.ts';

type Event = ClockEvent<VectorStamp>;

const isCount = (count: unknown) => Number.isSafeInteger(count) && (count as number) >= 0;

export function vectorRules(causality: Causality): Invariant<ClocksContract> {
  const events = new EventLog<VectorStamp>(causality);
  let irregular: IrregularStamp | undefined;
  const trueRelation = (a: Event, b: Event): CausalRelation => {
    if (a === b) return 'same';
    if (events.isBefore(a, b)) return 'before';
    return events.isBefore(b, a) ? 'after' : 'concurrent';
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
      if (irregular === undefined && irregularEntries(event, last).length > 0)
        irregular = { event, last };
    },
    onEmit(node, name, value, context) {
      if (name !== 'compared') return;
      const { ids, relations } = value;
      const list = ids.map((id) => events.get(id));
      for (const [i, a] of list.entries()) {
        for (const [j, b] of list.entries()) {
          const answer = relations[i]?.[j];
          if (answer !== trueRelation(a, b))
            failWrongComparison(
              { a, b, answer, expected: trueRelation(a, b), irregular },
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
interface IrregularStamp {
  readonly event: Event;
  readonly last: Event | undefined;
}

/** The nodes whose entries do not follow from the last stamp and the message. */
function irregularEntries({ stamp, sent = {}, causal }: Event, last: Event | undefined): NodeId[] {
  const before = last?.stamp ?? {};
  return Object.keys({ ...before, ...sent, ...stamp, [causal.node]: 0 }).filter((node) => {
    const known = Math.max(before[node] ?? 0, sent[node] ?? 0);
    const count = stamp[node] ?? 0;
    return node === causal.node ? count <= known : count !== known;
  });
}

/** Finds out whether a stamp is wrong, or the comparison of two correct stamps. */
function locateMistake(irregular: IrregularStamp | undefined): {
  picture?: string[];
  lookAt: string;
} {
  if (irregular === undefined)
    return {
      lookAt:
        'all stamps are right: how does the comparison go through the entries, and what does it take a missing one for?',
    };
  const { event, last } = irregular;
  const focus = irregularEntries(event, last);
  const picture = [
    `The first stamp that does not follow from those before it: ${event.id}`,
    `  before       ${last === undefined ? 'no event' : formatVector(last.stamp, focus)}`,
    ...(event.sent === undefined ? [] : [`  the message  ${formatVector(event.sent, focus)}`]),
    `  afterwards   ${formatVector(event.stamp, focus)}`,
  ];
  const method = event.sent === undefined ? 'tick' : 'receive';
  return { picture, lookAt: `what does ${method} make of each entry, and of its own?` };
}

interface WrongComparison {
  readonly irregular: IrregularStamp | undefined;
  readonly a: Event;
  readonly b: Event;
  readonly answer: unknown;
  readonly expected: CausalRelation;
}

/** The rule id for each expected relation. */
const RULE_IDS: Readonly<Record<CausalRelation, { ruleId: string }>> = {
  before: { ruleId: 'vector-before' },
  after: { ruleId: 'vector-before' },
  concurrent: { ruleId: 'vector-concurrent' },
  same: { ruleId: 'vector-same' },
};

function failWrongComparison(
  { a, b, answer, expected, irregular }: WrongComparison,
  node: NodeId,
  context: InvariantContext,
): never {
  const answerText = JSON.stringify(answer) ?? String(answer);
  const focus = [a.causal.node, b.causal.node];
  const evidence =
    expected === 'same'
      ? `${describeEvent(a)} has ${formatVector(a.stamp, focus)}; compared with itself on ${node}, it is ${answerText}`
      : `${describeEvent(a)} has ${formatVector(a.stamp, focus)}, ${describeEvent(b)} has ${formatVector(b.stamp, focus)}; ${node} calls the first ${answerText}, and in truth it is ${expected}`;
  return context.fail({
    kind: 'safety',
    ...RULE_IDS[expected],
    ...(expected === 'same'
      ? { lookAt: 'how does a stamp compare with itself?' }
      : locateMistake(irregular)),
    rule: 'Two events are compared as they happened: before, after or concurrent (Mattern 1989)',
    evidence,
  });
}
