/**
 * What `lab explain clocks` asks: about nodes that wait for the mutex, stamps of concurrent events,
 * messages that came too early, whose wall clock a stamp shows, and how much of a commit's wait
 * turned out to be needed.
 */
import {
  citeEvent,
  type Explain,
  type QuestionMaker,
  question,
  type RunEvent,
  type RunRecord,
  seconds,
  whatHappenedBefore,
  whatIfLost,
} from 'faultlab';
import type { HlcTimestamp, StampedEvent, VectorStamp } from '../contract.ts';
import { formatStamp, timeOfDay } from './format.ts';

const isEmitted = (name: string) => (event: RunEvent) => event.details.emitted?.name === name;

const valueIn = <Value>(event: RunEvent) => event.details.emitted?.value as Value;
const stampedEventOf = <Stamp>(event: RunEvent) => valueIn<StampedEvent<Stamp>>(event);

/** Asks the student to compare two vector stamps, without looking at any message. */
const concurrentQuestion: QuestionMaker = question('concurrent', (run) => {
  const events = run.events.filter(isEmitted('happened'));
  const candidates = events.flatMap((target) => {
    const others = events.filter((e) => e.node !== target.node);
    const concurrent = others.filter((e) => run.order(e, target) === 'concurrent');
    const before = others.filter((e) => run.order(e, target) === 'before');
    const early = concurrent.filter(({ number }) => number < (before.at(-1)?.number ?? 0));
    return early.length === 0 || before.length < 3 ? [] : [{ target, before, early }];
  });
  const last = candidates.at(-1);
  if (last === undefined) return undefined;
  const { target, before, early } = last;
  const concurrent = early.at(-1) as RunEvent;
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
const holdBackQuestion: QuestionMaker = question('waited', (run) => {
  const candidates = run.events.filter(isEmitted('delivers')).flatMap((delivery) => {
    const { text, from } = valueIn<{ text: string; from: string }>(delivery);
    const arrival = run.all('deliver', delivery.node).find(({ details: { wire } }) => {
      const isRequest = wire?.kind === 'request' && wire.from === from;
      return isRequest && JSON.stringify(wire.body).includes(JSON.stringify(text));
    });
    const waitedMs = delivery.atMs - (arrival?.atMs ?? delivery.atMs);
    return arrival === undefined || waitedMs < 50 ? [] : [{ delivery, arrival, waitedMs }];
  });
  if (candidates.length < 2) return undefined;
  const { delivery, arrival, waitedMs } = run.draw('waited').pick(candidates);
  const cause = run.causeOf(delivery);
  return {
    text: `${citeEvent(delivery)}. For how many milliseconds had this message been on ${delivery.node} by then?`,
    fact: `It came with #${arrival.number} (${seconds(arrival.atMs)}), and waited ${waitedMs.toFixed(0)} ms${cause === undefined ? '' : `, until ${citeEvent(cause)}`}.`,
    about: [arrival, delivery],
    answer: { number: Math.round(waitedMs), tolerance: 3, unit: 'ms' },
  };
});

/** Asks whose wall clock a hybrid stamp shows. It is often that of another node. */
const clockSourceQuestion: QuestionMaker = question('whose-clock', (run) => {
  const events = run.events.filter(isEmitted('happened'));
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
function commitsInARow(run: RunRecord): { first: Commit; second: Commit }[] {
  const commits = run.events.filter(isEmitted('begins')).flatMap((begins) => {
    const { id, value } = valueIn<{ id: string; value: string }>(begins);
    const isDone = (event: RunEvent) => valueIn<{ id: string }>(event).id === id;
    const done = run.events.filter(isEmitted('commits')).find(isDone);
    if (done === undefined) return [];
    const { at: stamp } = valueIn<{ at: number }>(done);
    return [{ begins, done, at: stamp, value }];
  });
  return commits.flatMap((second, i) => {
    const first = commits[i - 1];
    return first === undefined || first.done.node === second.done.node ? [] : [{ first, second }];
  });
}

interface Commit {
  readonly begins: RunEvent;
  readonly done: RunEvent;
  readonly at: number;
  readonly value: string;
}

/** Asks how much of a commit wait was unnecessary. The wait assumes the worst clock skew. */
const spareWaitQuestion: QuestionMaker = question('spare', (run) => {
  const rows = commitsInARow(run).flatMap(({ first, second }) => {
    const waitMs = first.done.atMs - first.begins.atMs;
    const spareMs = second.at - first.at;
    // Commits whose whole wait was unnecessary are skipped, because an answer cannot come before
    // its commit began.
    return spareMs >= 5 && spareMs <= waitMs - 5 ? [{ first, second, waitMs, spareMs }] : [];
  });
  if (rows.length === 0) return undefined;
  const { first, second, waitMs, spareMs } = run.draw('spare').pick(rows);
  return {
    text: `The commit of ${first.value} on ${first.done.node} (${citeEvent(first.begins)}) was answered after ${waitMs.toFixed(0)} ms, and that of ${second.value} on ${second.done.node} began at once. With the clocks as they were, how many milliseconds earlier could the answer have come, and the timestamps still be in order?`,
    fact: `${first.value} has ${timeOfDay(first.at)} and ${second.value} ${timeOfDay(second.at)}: ${spareMs.toFixed(1)} ms apart. ${first.done.node} could not know that: it has to allow for two clocks as far apart as can be.`,
    about: [first.begins, second.done],
    answer: { number: Math.round(spareMs), tolerance: 2, unit: 'ms' },
  };
});

export const explain: readonly Explain[] = [
  {
    scenario: 'A5',
    questions: [
      whatIfLost({
        pick: isEmitted('enters'),
        messages: ({ details }) => details.wire?.kind === 'request',
      }),
    ],
  },
  { scenario: 'A6', questions: [whatHappenedBefore({ pick: isEmitted('enters') })] },
  { scenario: 'B1', questions: [concurrentQuestion] },
  { scenario: 'B6', questions: [holdBackQuestion] },
  { scenario: 'C1', questions: [clockSourceQuestion] },
  { scenario: 'D1', questions: [spareWaitQuestion] },
];
