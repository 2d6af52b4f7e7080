/** Questions about happened-before, and about the effect of a message on its receiver. */
import type { QuestionMaker, RunEvent, RunRecord } from '../lab/question.ts';
import { question } from './question.ts';
import { bodyOf, citeEvent } from './words.ts';

/** The number of wrong options, all of which are concurrent with the target. */
const OTHERS = 3;

/** The kinds of events that are offered as options. Timers and disk operations are too minor. */
const TELLING = new Set(['send', 'deliver', 'emit', 'crash', 'state', 'call', 'return']);

/**
 * Asks which of four earlier events happened before a target event, in Lamport's sense. The other
 * three are concurrent with it. `pick` selects the targets, by default outputs and role changes.
 */
export function whatHappenedBefore({
  pick = (event) => event.kind === 'emit' || event.kind === 'state',
}: {
  readonly pick?: (event: RunEvent, run: RunRecord) => boolean;
} = {}): QuestionMaker {
  return question('before', (run) => {
    const found = run.events
      .filter((target) => target.node !== undefined && pick(target, run))
      .flatMap((target) => {
        const earlier = run.events.filter(
          (e) => e.number < target.number && e.node !== target.node && TELLING.has(e.kind),
        );
        const concurrent = ofMany(
          spread(earlier.filter((e) => run.order(e, target) === 'concurrent')),
        ).slice(0, OTHERS);
        // Choose a correct answer that is older than the wrong ones, so that timestamps mislead.
        const first = Math.min(...concurrent.map(({ number }) => number));
        const before = earlier.findLast(
          (e) => e.number < first && run.order(e, target) === 'before',
        );
        if (before === undefined || concurrent.length < OTHERS) return [];
        return [{ target, before, concurrent, places: nodesOf(concurrent) }];
      })
      .sort((a, b) => b.places - a.places || b.target.number - a.target.number);
    const [best] = found;
    if (best === undefined) return undefined;
    const { target, before, concurrent } = best;
    return {
      text: `Which of these events happened before ${citeEvent(target)}, in Lamport's sense: which could have influenced it, through messages and the order of events on each node? By the clock, all are earlier.`,
      fact: `Only #${before.number} leads to #${target.number} by way of messages. The others are concurrent with it: nothing from any of them had reached ${target.node}.`,
      about: [before, target],
      answer: { choice: citeEvent(before), wrong: concurrent.map(citeEvent), inOrder: true },
    };
  });
}

/** The last of each node and kind, the latest first. */
function spread(events: readonly RunEvent[]): RunEvent[] {
  const seen = new Set<string>();
  return [...events].reverse().filter(({ node, kind }) => {
    const key = `${node} ${kind}`;
    return !seen.has(key) && seen.add(key);
  });
}

/** Moves one event of each node to the front, so that the options cover many nodes. */
function ofMany(events: readonly RunEvent[]): RunEvent[] {
  const first = events.filter(({ node }, i) => events.findIndex((e) => e.node === node) === i);
  return [...first, ...events.filter((event) => !first.includes(event))];
}

const nodesOf = (events: readonly RunEvent[]) => new Set(events.map(({ node }) => node)).size;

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
} = {}): QuestionMaker {
  return question('changed', (run) => {
    const arrivals = run
      .all('deliver')
      .filter((event) => pick(event, run))
      .map((event) => {
        const changes = changesBy(run, event, fields);
        return { event, count: changes.length, words: changes.join(', ') || NOTHING };
      });
    const richest = Math.max(0, ...arrivals.map(({ count }) => count));
    if (richest === 0) return undefined;
    const rich = arrivals.filter(({ count }) => count === richest);
    const { event, words } = run.draw('changed').pick(rich);
    const near = [...arrivals]
      .sort((a, b) => distance(a.event, event) - distance(b.event, event))
      .map((other) => other.words);
    return {
      text: `${citeEvent(event)}: ${bodyOf(event)}. What has changed in what ${event.node} says of itself (inspect) once it is done with this?`,
      fact: `At ${event.node}, #${event.number} changed: ${words}.`,
      about: [event],
      answer: { choice: words, wrong: [NOTHING, ...near].slice(0, 40) },
    };
  });
}

const NOTHING = 'nothing';
const distance = (a: RunEvent, b: RunEvent) => Math.abs(a.number - b.number);

function changesBy(run: RunRecord, event: RunEvent, fields: readonly string[] | undefined) {
  return run
    .changesBy(event)
    .filter(({ field }) => fields === undefined || fields.includes(field))
    .map(({ field, before, after }) => `${field} ${show(before)} → ${show(after)}`);
}

const show = (value: unknown) => {
  const text = typeof value === 'string' ? value : (JSON.stringify(value) ?? '-');
  return text.length > 30 ? `${text.slice(0, 29)}…` : text;
};
