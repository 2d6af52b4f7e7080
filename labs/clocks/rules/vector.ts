/** Part B: vector stamps tell exactly what happened before what. */
import type { Invariant, InvariantContext, NodeId } from 'faultlab';
import type { Causality } from '../causality.ts';
import type { CausalRelation, VectorStamp } from '../contract.ts';
import { clockInvariant, Events, type Happened, nameOf } from './events.ts';
import { vectorWords as show } from './words.ts';

type Event = Happened<VectorStamp>;

const isCount = (count: unknown) => Number.isSafeInteger(count) && (count as number) >= 0;

export function vectorRules(causality: Causality): Invariant {
  const events = new Events<VectorStamp>(causality);
  let oddity: Oddity | undefined;
  const truth = (a: Event, b: Event): CausalRelation => {
    if (a === b) return 'same';
    if (events.isBefore(a, b)) return 'before';
    return events.isBefore(b, a) ? 'after' : 'concurrent';
  };

  return clockInvariant('VectorClockLike', events, {
    kind: 'v',
    whyNoStamp(stamp) {
      const isVector = typeof stamp === 'object' && stamp !== null;
      return isVector && Object.values(stamp).every(isCount)
        ? ''
        : 'it must hold whole numbers, by node';
    },
    onEvent(event, last) {
      if (oddity === undefined && !isMerged(event, last)) oddity = { event, last };
    },
    onEmit(node, name, value, watch) {
      if (name !== 'compared') return;
      const { ids, relations } = value as { ids: string[]; relations: CausalRelation[][] };
      const list = ids.map((id) => events.get(id));
      for (const [i, a] of list.entries()) {
        for (const [j, b] of list.entries()) {
          const answer = relations[i]?.[j];
          if (answer !== truth(a, b))
            tellWrong({ a, b, answer, truth: truth(a, b), oddity }, node, watch);
        }
      }
    },
  });
}

/** The first stamp that is not what Mattern's rules make. Other schemes are allowed, so it only explains a failure. */
interface Oddity {
  readonly event: Event;
  readonly last: Event | undefined;
}

function isMerged({ stamp, sent = {}, moment }: Event, last: Event | undefined): boolean {
  const before = last?.stamp ?? {};
  return Object.keys({ ...before, ...sent, ...stamp, [moment.node]: 0 }).every((node) => {
    const known = Math.max(before[node] ?? 0, sent[node] ?? 0);
    const count = stamp[node] ?? 0;
    return node === moment.node ? count > known : count === known;
  });
}

/** Either a stamp is wrong, or the comparison of two that are right. */
function blamed(oddity: Oddity | undefined): { picture?: string[]; lookAt: string } {
  if (oddity === undefined)
    return {
      lookAt:
        'all stamps are right: how does the comparison go through the entries, and what does it take a missing one for?',
    };
  const { event, last } = oddity;
  const picture = [
    `The first stamp that does not follow from those before it: ${event.id}`,
    `  before       ${last === undefined ? 'no event' : show(last.stamp)}`,
    ...(event.sent === undefined ? [] : [`  the message  ${show(event.sent)}`]),
    `  afterwards   ${show(event.stamp)}`,
  ];
  const method = event.sent === undefined ? 'tick' : 'receive';
  return { picture, lookAt: `what does ${method} make of each entry, and of its own?` };
}

interface Wrong {
  readonly oddity: Oddity | undefined;
  readonly a: Event;
  readonly b: Event;
  readonly answer: unknown;
  readonly truth: CausalRelation;
}

/** By what would have been right. */
const WRONG: Readonly<Record<CausalRelation, { ruleId: string }>> = {
  before: { ruleId: 'vector-before' },
  after: { ruleId: 'vector-before' },
  concurrent: { ruleId: 'vector-concurrent' },
  same: { ruleId: 'vector-same' },
};

function tellWrong(
  { a, b, answer, truth, oddity }: Wrong,
  node: NodeId,
  watch: InvariantContext,
): never {
  const told = JSON.stringify(answer) ?? String(answer);
  const evidence =
    truth === 'same'
      ? `${nameOf(a)} has ${show(a.stamp)}; compared with itself on ${node}, it is ${told}`
      : `${nameOf(a)} has ${show(a.stamp)}, ${nameOf(b)} has ${show(b.stamp)}; ${node} calls the first ${told}, and in truth it is ${truth}`;
  return watch.fail({
    kind: 'safety',
    ...WRONG[truth],
    ...(truth === 'same' ? { lookAt: 'how does a stamp compare with itself?' } : blamed(oddity)),
    rule: 'Two events are compared as they happened: before, after or concurrent (Mattern 1989)',
    evidence,
  });
}
