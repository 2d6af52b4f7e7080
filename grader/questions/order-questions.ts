/** Questions about happened-before, and about the effect of a message on its receiver. */
import type { QuestionGenerator, RunEvent, RunRecord } from '../lab/question.ts';
import { truncate } from '../text/truncate.ts';
import { VectorClocks } from './causality.ts';
import { lastPerNodeAndKind, nearestTo } from './code-questions.ts';
import { citeEvent, formatBody } from './format.ts';
import { type DraftWithLegacyAnswer, question } from './question.ts';

/** The number of wrong options, all of which are concurrent with the target. */
const DISTRACTOR_COUNT = 3;

/** The kinds of events that are offered as options. Timers and disk operations are too minor. */
const NOTABLE_KINDS = new Set(['send', 'deliver', 'emit', 'crash', 'state', 'call', 'return']);

/**
 * Asks which of four earlier events happened before a target event, in Lamport's sense. The other
 * three are concurrent with it. `pick` selects the targets, by default outputs and role changes.
 */
export function whatHappenedBefore({
  pick = (event) => event.kind === 'emit' || event.kind === 'state',
}: {
  readonly pick?: (event: RunEvent, run: RunRecord) => boolean;
} = {}): QuestionGenerator {
  return question('before', (run): DraftWithLegacyAnswer | undefined => {
    const targets = run.events.filter((target) => target.node !== undefined && pick(target, run));
    const candidates = run
      .sample(targets)
      .flatMap((target) => {
        const earlierEvents = run.events.filter(
          (e) => e.number < target.number && e.node !== target.node && NOTABLE_KINDS.has(e.kind),
        );
        const concurrent = distinctNodesFirst(
          lastPerNodeAndKind(earlierEvents.filter((e) => run.order(e, target) === 'concurrent')),
        ).slice(0, DISTRACTOR_COUNT);
        // It must be possible that the oldest option is the correct one.
        const firstConcurrentNumber = Math.min(...concurrent.map(({ number }) => number));
        const oldest = earlierEvents.findLast(
          (e) => e.number < firstConcurrentNumber && run.order(e, target) === 'before',
        );
        if (oldest === undefined || concurrent.length < DISTRACTOR_COUNT) return [];
        return [{ target, oldest, earlierEvents, concurrent, nodeCount: countNodes(concurrent) }];
      })
      .sort((a, b) => b.nodeCount - a.nodeCount || b.target.number - a.target.number);
    const [bestCandidate] = candidates;
    if (bestCandidate === undefined) return undefined;
    const { target, oldest, earlierEvents, concurrent } = bestCandidate;
    // Randomize the correct option's position in time, so that timestamps do not give it away.
    const rankOf = ({ number }: RunEvent) => concurrent.filter((e) => e.number < number).length;
    const predecessors = earlierEvents.filter((e) => run.order(e, target) === 'before');
    const lastByRank = new Map(predecessors.map((e) => [rankOf(e), e]));
    const before = run.rng(`before ${target.number}`).pick([...lastByRank.values()]);
    const wrong = concurrent.map(citeEvent);
    const spare = nearestTo(
      before,
      earlierEvents.filter((e) => run.order(e, target) === 'concurrent'),
    ).map(citeEvent);
    return {
      text: `Which of these events happened before ${citeEvent(target)}, in Lamport's sense: which could have influenced it, through messages and the order of events on each node? By the clock, all are earlier.`,
      fact: `Only #${before.number} leads to #${target.number} by way of messages. The others are concurrent with it: nothing from any of them had reached ${target.node}.`,
      about: [before, ...concurrent, target],
      answer: { choice: citeEvent(before), wrong, spare },
      legacyAnswer: { choice: citeEvent(oldest), wrong, inOrder: true },
    };
  });
}

const TARGETS_SAMPLED = 60;
/** A longer stretch of the run does not fit on a sheet. */
const KNOWN_SPAN_EVENTS_MAX = 60;

/**
 * Asks for the last event of another node that happened before a target event. It is never simply
 * the last message that this node has sent.
 */
export function whatWasKnown(): QuestionGenerator {
  return question('known', (run) => {
    for (const target of run.sample(run.events, TARGETS_SAMPLED)) {
      if (target.node === undefined || !NOTABLE_KINDS.has(target.kind)) continue;
      const span = run.events.slice(
        Math.max(0, target.number - KNOWN_SPAN_EVENTS_MAX),
        target.number,
      );
      // `run.order` would compute the clocks of the whole run.
      const clocks = new VectorClocks(
        span.map(({ node, kind, details: { message } }) => ({ node, kind, message })),
      );
      const sends = span.filter(({ kind, node }) => kind === 'send' && node !== target.node);
      for (const [node, own] of Map.groupBy(sends, ({ node }) => node)) {
        const known = own.findLast(
          (send) => clocks.order(span.indexOf(send), span.length - 1) === 'before',
        );
        if (known === undefined || known === own.at(-1)) continue;
        return {
          text: `${citeEvent(target)}. Which is the last event of ${node} that happened before this, in Lamport's sense: the last that could have influenced it, through messages and the order of events on each node?`,
          fact: `${citeEvent(known)} leads to #${target.number} by way of messages. Nothing that ${node} sent later had reached ${target.node}.`,
          about: [known, target],
          answer: { event: known },
        };
      }
    }
    return undefined;
  });
}

/** Moves one event of each node to the front, so that the options cover many nodes. */
function distinctNodesFirst(events: readonly RunEvent[]): RunEvent[] {
  const firstPerNode = events.filter(
    ({ node }, i) => events.findIndex((e) => e.node === node) === i,
  );
  return [...firstPerNode, ...events.filter((event) => !firstPerNode.includes(event))];
}

const countNodes = (events: readonly RunEvent[]) => new Set(events.map(({ node }) => node)).size;

/**
 * Asks how the arrival of a message changed the receiver's `inspect()`. `pick` selects the
 * candidate deliveries.
 */
export function whatChanged({
  pick = () => true,
  fields,
}: {
  readonly pick?: (event: RunEvent, run: RunRecord) => boolean;
  /** The fields of `inspect()` to consider. @default all */
  readonly fields?: readonly string[];
} = {}): QuestionGenerator {
  return question('changed', (run) => {
    const deliveries = run.all('deliver').filter((event) => pick(event, run));
    const arrivals = run.sample(deliveries, ARRIVALS_SAMPLED).map((event) => {
      const changes = describeChanges(run, event, fields);
      return { event, count: changes.length, description: changes.join(', ') || NO_CHANGE_TEXT };
    });
    const maxChangeCount = Math.max(0, ...arrivals.map(({ count }) => count));
    if (maxChangeCount === 0) return undefined;
    const candidates = arrivals.filter(({ count }) => count === maxChangeCount);
    const { event, description } = run.rng('changed').pick(candidates);
    const nearbyDescriptions = [...arrivals]
      .sort((a, b) => distance(a.event, event) - distance(b.event, event))
      .map((other) => other.description);
    return {
      text: `${citeEvent(event)}: ${formatBody(event)}. What has changed in what ${event.node} says of itself (inspect) once it is done with this?`,
      fact: `At ${event.node}, #${event.number} changed: ${description}.`,
      about: [event],
      answer: { choice: description, wrong: [NO_CHANGE_TEXT, ...nearbyDescriptions].slice(0, 40) },
    };
  });
}

/** A larger number is mostly a time or an id, which nobody can work out. */
const VALUE_MAX = 1000;

/** Asks for a number in the receiver's `inspect()` that the arrival of a message has changed. */
export function whatValue(): QuestionGenerator {
  return question('value', (run) => {
    for (const event of run.sample(run.all('deliver'), ARRIVALS_SAMPLED)) {
      for (const { field, before, after } of run.changesBy(event)) {
        if (typeof after !== 'number' || !Number.isInteger(after) || after > VALUE_MAX) continue;
        return {
          text: `${citeEvent(event)}: ${formatBody(event)}. What does ${event.node} give as its ${field} (inspect) once it is done with this?`,
          fact: `At ${event.node}, #${event.number} changed ${field} from ${formatValue(before)} to ${after}.`,
          about: [event],
          answer: { number: after, tolerance: 0, unit: '' },
        };
      }
    }
    return undefined;
  });
}

const ARRIVALS_SAMPLED = 60;
const NO_CHANGE_TEXT = 'nothing';
const distance = (a: RunEvent, b: RunEvent) => Math.abs(a.number - b.number);

function describeChanges(run: RunRecord, event: RunEvent, fields: readonly string[] | undefined) {
  return run
    .changesBy(event)
    .filter(({ field }) => fields === undefined || fields.includes(field))
    .map(({ field, before, after }) => `${field} ${formatValue(before)} → ${formatValue(after)}`);
}

const formatValue = (value: unknown) => {
  const text = typeof value === 'string' ? value : (JSON.stringify(value) ?? '-');
  return truncate(text, 30);
};
