/**
 * The questions of `lab explain leaderless-kv`: about siblings and the two charts of part F.
 * Students choose their messages, so the questions use only calls, results and the order of events.
 */
import {
  type Measurement,
  predictMetric,
  type QuestionSet,
  question,
  type RunRecord,
  seconds,
  whichLine,
} from 'faultlab';
import type { LeaderlessContract } from '../checks/types.ts';
import type { Level } from '../contract.ts';

/** The calls of one method that were answered. */
function callsOf(run: RunRecord<LeaderlessContract>, method: 'get' | 'put') {
  const completions = new Map(
    run.all('return').map((end) => [`${end.node} ${end.details.call}`, end]),
  );
  return run.all('call').flatMap((begin) => {
    const { called, call } = begin.details;
    const end = completions.get(`${begin.node} ${call}`);
    if (called?.method !== method || end === undefined) return [];
    const { ok, values = [] } = (end.details.answered?.value ?? {}) as {
      ok?: boolean;
      values?: string[];
    };
    const [key, value] = called.args;
    const level = called.method === 'get' ? called.args[1] : called.args[3];
    return [{ begin, end, key, value: value ?? '', level, ok, values }];
  });
}

const siblingsQuestion = question('siblings', (run) => {
  const [first, second] = callsOf(run, 'get');
  if (!first || !second) return undefined;
  const puts = callsOf(run, 'put').filter(
    ({ begin }) => begin.number > first.end.number && begin.number < second.begin.number,
  );
  return {
    text: `A get returned ${first.values.join(', ')}. With its context, clients then put ${puts.map(({ value, begin }) => `${value} on ${begin.node}`).join(', then ')}. Each put had succeeded before the next began. How many values does the next quorum get return?`,
    fact: `It returns ${second.values.join(', ')}. A put replaces what its client has seen. Neither the time nor the node matters.`,
    about: [first.end, second.end],
    answer: { number: second.values.length, tolerance: 0, unit: 'values' },
  };
});

const indeterminatePutsQuestion = question('maybes', (run) => {
  const failedPuts = callsOf(run, 'put').filter(({ level, ok }) => level === 'all' && !ok);
  const returnedValues = new Set(callsOf(run, 'get').flatMap(({ values }) => values));
  const visiblePuts = failedPuts.filter(({ value }) => returnedValues.has(value));
  const [first] = failedPuts;
  if (first === undefined) return undefined;
  return {
    text: `With R=1 W=3, the chart shows no successful put in the partition: ${failedPuts.length} puts were answered with "maybe". How many of their values did some get return?`,
    fact: `${visiblePuts.length} of ${failedPuts.length}. A put that fails is not undone on the owners that have it. R + W > N promises something only about puts that succeed.`,
    about: [first.begin, first.end],
    answer: { number: visiblePuts.length, tolerance: 2, unit: 'values' },
  };
});

const partitionSiblingsQuestion = question('after-the-cut', (run) => {
  const gets = callsOf(run, 'get').filter(({ level }) => level === 'quorum');
  const [largestGet] = gets.toSorted((a, b) => b.values.length - a.values.length);
  const failedGet = gets.find(({ ok }) => !ok);
  if (!largestGet || !failedGet) return undefined;
  const { node } = failedGet.begin;
  return {
    text: `With R=2 W=2, the gets on ${node} fail for the 12 rounds of the partition. Its client goes on to put a value in each round, with the last context that it got. What is the largest number of siblings that a get of this key returns afterwards?`,
    fact: `${largestGet.values.length}, at ${seconds(largestGet.end.atMs)}. Puts with the same context do not replace each other, so each one that ${node} kept is a sibling.`,
    about: [largestGet.begin, largestGet.end],
    answer: { number: largestGet.values.length, tolerance: 2, unit: 'siblings' },
  };
});

const staleReadQuestion = question('stale-without-fault', (run) => {
  const staleGet = callsOf(run, 'get').find(({ values }) => values.length === 0);
  const put = callsOf(run, 'put').find(({ key }) => key === staleGet?.key);
  if (!staleGet || !put) return undefined;
  const arrival = run
    .all('deliver', staleGet.begin.node)
    .find(({ details }) => JSON.stringify([details.wire?.body]).includes(put.value));
  if (arrival === undefined) return undefined;
  const windowMs = Math.round(arrival.atMs - put.end.atMs);
  return {
    text: `With R=1 W=1, gets are stale though nothing has failed. The put of ${put.value} on ${put.end.node} succeeded at ${seconds(put.end.atMs)}. For how many more ms could ${arrival.node} not know of it?`,
    fact: `The value arrived there ${windowMs} ms later. The time that the writer did not wait is the time in which readers can miss its put.`,
    about: [put.end, arrival],
    answer: { number: windowMs, tolerance: 3, unit: 'ms' },
  };
});

const putLatencies =
  (putLevel: Level) =>
  (run: RunRecord): Measurement[] =>
    callsOf(run, 'put')
      .filter(({ level }) => level === putLevel)
      .map(({ begin, end }) => ({ value: end.atMs - begin.atMs, about: [begin, end] }));

const farOwnerDownQuestion = question('far-owner-down', async (run) => {
  const [baseline] = putLatencies('quorum')(run);
  const [withOwnerDown] = putLatencies('quorum')(
    await run.rerun({ before: (cluster) => cluster.deferBoot(cluster.ids.n3) }),
  );
  if (!baseline || !withOwnerDown) return undefined;
  const latencyMs = Math.round(withOwnerDown.value);
  return {
    text: `With W=2, a put takes ${Math.round(baseline.value)} ms. How many would it take if the far owner were down?`,
    fact: `Run again: ${latencyMs} ms. A quorum waits for the fastest owners. It need not know whether the last one is slow or dead.`,
    about: baseline.about,
    answer: { number: latencyMs, tolerance: 5, unit: 'ms' },
  };
});

export const explain: readonly QuestionSet[] = [
  {
    scenario: 'B4',
    questions: [siblingsQuestion, whichLine()],
  },
  { scenario: 'F1', questions: [indeterminatePutsQuestion, partitionSiblingsQuestion] },
  {
    scenario: 'F2',
    questions: [
      staleReadQuestion,
      farOwnerDownQuestion,
      predictMetric({
        id: 'half-the-distance',
        measure: putLatencies('all'),
        describeBaseline: (ms) => `With W=3, a put takes ${ms} ms.`,
        change: { latencyFactor: 0.5 },
        prompt: 'How many would it take if every message took half as long?',
        unit: 'ms',
        explanation:
          'Nearly all of it is the way to the farthest owner and back. Writers pay that, so that a get of one copy is fresh.',
      }),
    ],
  },
];
