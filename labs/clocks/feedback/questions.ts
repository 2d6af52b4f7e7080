/**
 * What `lab explain clocks` asks: about nodes that wait for the mutex, stamps of concurrent events,
 * messages that were held back, whose wall clock a stamp shows, and how much of a commit's wait
 * turned out to be needed.
 */
import {
  citeEvent,
  outputs,
  type QuestionGenerator,
  type QuestionSet,
  question,
  type RunEvent,
  type RunRecord,
  seconds,
  whatHappenedBefore,
  whatIfLost,
} from 'faultlab';
import { timeOfDay } from '../checks/format.ts';
import type { Outputs } from '../checks/types.ts';
import type { HlcTimestamp, StampedEvent, VectorStamp } from '../contract.ts';
import { formatStamp } from './format.ts';

const isOutputNamed = (name: string) => (event: RunEvent) => event.details.emitted?.name === name;

const stampedEventOf = <Stamp>(event: RunEvent) =>
  event.details.emitted?.value as StampedEvent<Stamp>;

/** Asks the student to compare two vector stamps, without looking at any message. */
const concurrentQuestion: QuestionGenerator = question('concurrent', (run) => {
  const events = run.events.filter(isOutputNamed('happened'));
  const candidates = events.flatMap((target) => {
    const others = events.filter((e) => e.node !== target.node);
    const concurrent = others.filter((e) => run.order(e, target) === 'concurrent');
    const before = others.filter((e) => run.order(e, target) === 'before');
    const earlierConcurrent = concurrent.filter(
      ({ number }) => number < (before.at(-1)?.number ?? 0),
    );
    return earlierConcurrent.length === 0 || before.length < 3
      ? []
      : [{ target, before, earlierConcurrent }];
  });
  const last = candidates.at(-1);
  if (last === undefined) return undefined;
  const { target, before, earlierConcurrent } = last;
  const concurrent = earlierConcurrent.at(-1) as RunEvent;
  const format = (event: RunEvent) => {
    const { id, stamp } = stampedEventOf<VectorStamp>(event);
    return `${id}, with ${formatStamp(stamp)}`;
  };
  return {
    text: `${format(target)}: which of these events is concurrent with it? All were earlier in real time. The stamps are those that your clock gave out.`,
    fact: `${stampedEventOf(target).id} counts fewer events of ${concurrent.node} than ${stampedEventOf(concurrent).id} does; it knows of the others.`,
    about: [concurrent, target],
    answer: { choice: format(concurrent), wrong: before.slice(-3).map(format) },
  };
});

/** Asks how long a message that arrived before its dependencies was held back. */
const holdBackQuestion: QuestionGenerator = question('waited', (run) => {
  const deliveries = outputs<Outputs['delivers']>(run, 'delivers');
  const candidates = deliveries.flatMap(({ event: delivery, value: { text, from } }) => {
    const arrival = run.all('deliver', delivery.node).find(({ details: { wire } }) => {
      const isRequest = wire?.kind === 'request' && wire.from === from;
      return isRequest && JSON.stringify([wire.body]).includes(JSON.stringify(text));
    });
    const waitedMs = delivery.atMs - (arrival?.atMs ?? delivery.atMs);
    return arrival === undefined || waitedMs < 50 ? [] : [{ delivery, arrival, waitedMs }];
  });
  if (candidates.length < 2) return undefined;
  const { delivery, arrival, waitedMs } = run.rng('waited').pick(candidates);
  const cause = run.causeOf(delivery);
  return {
    text: `${citeEvent(delivery)}. For how many milliseconds had this message been on ${delivery.node} by then?`,
    fact: `It came with #${arrival.number} (${seconds(arrival.atMs)}), and waited ${waitedMs.toFixed(0)} ms${cause === undefined ? '' : `, until ${citeEvent(cause)}`}.`,
    about: [arrival, delivery],
    answer: { number: Math.round(waitedMs), tolerance: 3, unit: 'ms' },
  };
});

/** Asks whose wall clock a hybrid stamp shows. It is often that of another node. */
const clockSourceQuestion: QuestionGenerator = question('whose-clock', (run) => {
  const events = run.events.filter(isOutputNamed('happened'));
  const candidates = events.flatMap((event) => {
    const { stamp, wallMs } = stampedEventOf<HlcTimestamp>(event);
    if (stamp.wallMs === wallMs) return [];
    const source = events.find(
      (e) => stampedEventOf(e).wallMs === stamp.wallMs && run.order(e, event) === 'before',
    );
    return source === undefined || source.node === event.node ? [] : [{ event, source }];
  });
  const last = candidates.at(-1);
  if (last === undefined) return undefined;
  const { event, source } = last;
  const { id, stamp, wallMs } = stampedEventOf<HlcTimestamp>(event);
  return {
    text: `${id} on ${event.node} has the stamp ${formatStamp(stamp)}. The wall clock of which node showed ${timeOfDay(stamp.wallMs)}?`,
    fact: `That of ${source.node}, at ${stampedEventOf(source).id}, which happened before ${id}. The clock of ${event.node} itself said ${timeOfDay(wallMs)}.`,
    about: [source, event],
    answer: { choice: source.node ?? '', wrong: run.nodes, inOrder: true },
  };
});

/** Pairs of commits in a row on different nodes. */
function consecutiveCommits(run: RunRecord): { first: Commit; second: Commit }[] {
  const begins = outputs<Outputs['begins']>(run, 'begins');
  const ends = outputs<Outputs['commits']>(run, 'commits');
  const commits = begins.flatMap(({ event: beginEvent, value: { id, value } }) => {
    const end = ends.find((each) => each.value.id === id);
    return end ? [{ beginEvent, commitEvent: end.event, at: end.value.at, value }] : [];
  });
  return commits.flatMap((second, i) => {
    const first = commits[i - 1];
    return first === undefined || first.commitEvent.node === second.commitEvent.node
      ? []
      : [{ first, second }];
  });
}

interface Commit {
  readonly beginEvent: RunEvent;
  readonly commitEvent: RunEvent;
  readonly at: number;
  readonly value: string;
}

/** Asks how much of a commit wait was unnecessary. The wait assumes the worst clock skew. */
const excessWaitQuestion: QuestionGenerator = question('spare', (run) => {
  const candidates = consecutiveCommits(run).flatMap(({ first, second }) => {
    const waitMs = first.commitEvent.atMs - first.beginEvent.atMs;
    const excessMs = second.at - first.at;
    // Commits whose whole wait was unnecessary are skipped, because an answer cannot come before
    // its commit began.
    return excessMs >= 5 && excessMs <= waitMs - 5 ? [{ first, second, waitMs, excessMs }] : [];
  });
  if (candidates.length === 0) return undefined;
  const { first, second, waitMs, excessMs } = run.rng('spare').pick(candidates);
  return {
    text: `The commit of ${first.value} on ${first.commitEvent.node} (${citeEvent(first.beginEvent)}) was answered after ${waitMs.toFixed(0)} ms, and that of ${second.value} on ${second.commitEvent.node} began at once. With the clocks as they were, how many milliseconds earlier could the answer have come, and the timestamps still be in order?`,
    fact: `${first.value} has ${timeOfDay(first.at)} and ${second.value} ${timeOfDay(second.at)}: ${excessMs.toFixed(1)} ms apart. ${first.commitEvent.node} could not know that: it has to allow for two clocks as far apart as can be.`,
    about: [first.beginEvent, second.commitEvent],
    answer: { number: Math.round(excessMs), tolerance: 2, unit: 'ms' },
  };
});

export const explain: readonly QuestionSet[] = [
  {
    scenario: 'A5',
    questions: [
      whatIfLost({
        pick: isOutputNamed('enters'),
        messages: ({ details }) => details.wire?.kind === 'request',
      }),
    ],
  },
  { scenario: 'A6', questions: [whatHappenedBefore({ pick: isOutputNamed('enters') })] },
  { scenario: 'B1', questions: [concurrentQuestion] },
  { scenario: 'B6', questions: [holdBackQuestion] },
  { scenario: 'C1', questions: [clockSourceQuestion] },
  { scenario: 'D1', questions: [excessWaitQuestion] },
];
