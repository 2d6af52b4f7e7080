/**
 * The questions of `lab explain replicated-kv`: about group commit, and about a partitioned primary
 * with entries that no other replica has.
 */
import {
  callOf,
  citeEvent,
  growsUpTo,
  type Measurement,
  predictMetric,
  type QuestionSet,
  question,
  type RunEvent,
  type RunRecord,
  seconds,
  whatHappenedBefore,
  whatIfCrashed,
  whatResultIfLost,
} from 'faultlab';
import type { ReplicatedKvContract } from '../checks/types.ts';
import type { Entry, PutResult } from '../contract.ts';

type Run = RunRecord<ReplicatedKvContract>;

const isFsync = ({ details }: RunEvent) => details.request?.kind === 'fsync';

const isPutReturn = (answer: RunEvent, run: RunRecord) =>
  answer.kind === 'return' && callOf(run, answer)?.details.called?.method === 'put';

/** Asks which fsync made a put durable, when group commit shares one among several puts. */
const groupCommitQuestion = question('group', (run) => {
  const groups = run.events.filter(isFsync).map((fsync) => {
    const puts = run
      .all('return')
      .filter((event) => isPutReturn(event, run) && run.causeOf(event) === fsync);
    return { fsync, puts };
  });
  const groupCommits = groups.filter(({ puts }) => puts.length > 1);
  if (groupCommits.length === 0) return undefined;
  const { fsync, puts } = run.rng('group').pick(groupCommits);
  const put = run.rng('put').pick(puts);
  const call = callOf(run, put);
  return {
    text: `${call ? citeEvent(call) : 'A put'} is answered at ${seconds(put.atMs)}. Which event made it safe: after which one could no crash lose it any more?`,
    fact: `${citeEvent(fsync)}; ${puts.length} puts were answered because of it.`,
    about: [call ?? put, put],
    answer: { event: fsync },
  };
});

/** Counts the fsyncs between the first and the last reply to the twenty concurrent callers. */
function fsyncCounts(run: RunRecord): Measurement[] {
  const puts = run.all('return').filter((answer) => isPutReturn(answer, run));
  const [first, last] = [puts[1], puts[PUT_COUNT]];
  if (first === undefined || last === undefined) return [];
  const fsyncs = run.events.filter(
    (event) => isFsync(event) && event.number > first.number && event.number < last.number,
  );
  return [{ value: fsyncs.length, about: [first, last] }];
}

/** How many puts the scenario makes with all callers. */
const PUT_COUNT = 400;

interface Overwrite {
  readonly event: RunEvent;
  readonly oldEntry: Entry;
  readonly newEntry: Entry;
}

/** Finds where a node acknowledges an entry that overwrites one that it had sent as primary. */
function overwritesIn(run: Run): Overwrite[] {
  const sentEntries = new Map<string, Entry>();
  return run.all('send').flatMap((event) => {
    const { wire } = event.details;
    if (wire?.method !== 'append') return [];
    const { entries } = wire.args;
    if (wire.kind === 'request') {
      for (const entry of entries) sentEntries.set(`${wire.from} ${entry.index}`, entry);
      return [];
    }
    if (wire.body.ok !== true) return [];
    return entries.flatMap((newEntry) => {
      const oldEntry = sentEntries.get(`${wire.from} ${newEntry.index}`);
      const isOverwritten = oldEntry !== undefined && oldEntry.epoch !== newEntry.epoch;
      return isOverwritten ? [{ event, oldEntry, newEntry }] : [];
    });
  });
}

const describeEntry = ({ key, value, epoch }: Entry) =>
  `${key === null ? 'an entry without a key' : `${key}=${value}`} of epoch ${epoch}`;

/** Asks what a client knew about a put whose entry on a partitioned primary was overwritten. */
const overwrittenEntryQuestion = question('replaced', (run) => {
  const overwrite = overwritesIn(run).find(({ oldEntry }) => oldEntry.key !== null);
  if (overwrite === undefined) return undefined;
  const { event, oldEntry, newEntry } = overwrite;
  const put = run
    .all('call')
    .find(
      ({ details }) =>
        details.called?.method === 'put' && details.called.args[1] === oldEntry.value,
    );
  const answer =
    put && run.all('return', put.node).find((event) => callOf(run, event)?.number === put.number);
  const isPending = answer === undefined || answer.number > event.number;
  const describeReply = (replyText: string) => `${put?.node} had been told ${replyText}`;
  const formatResult = (event: RunEvent | undefined) =>
    formatAnswer(event?.details.answered?.value);
  const pendingChoice = `nothing: the put of ${put?.node} was still open, because it was on too few disks`;
  if (put === undefined) return undefined;
  return {
    text: `${citeEvent(event)}: ${event.node} confirms ${describeEntry(newEntry)} at index ${oldEntry.index}, where as primary it had ${describeEntry(oldEntry)}. What did the client of that put know by then?`,
    fact: isPending
      ? `${citeEvent(put)} was ${answer === undefined ? 'not answered in this run' : `answered at ${seconds(answer.atMs)} with ${formatResult(answer)}`}: nothing that was promised is lost.`
      : `${citeEvent(put)} was answered at ${seconds(answer.atMs)} with ${formatResult(answer)}.`,
    about: [put, event],
    answer: {
      choice: isPending ? pendingChoice : describeReply(formatResult(answer)),
      wrong: [
        pendingChoice,
        describeReply('ok, and the promise was withdrawn when the next epoch began'),
        describeReply(
          'ok, and the put is found again at a higher index: the new primary has copied it',
        ),
        describeReply('that it had failed, and would never happen'),
      ],
    },
  };
});

/** Asks from which event a deposed primary can tell that it has been replaced. */
const deposedPrimaryQuestion = question('deposed', (run: Run) => {
  const [first, second] = run.all('emit').flatMap((event) => {
    const { emitted } = event.details;
    return emitted?.name === 'view' ? { ...emitted.value, event } : [];
  });
  if (first === undefined || second === undefined || first.primary === second.primary)
    return undefined;
  const { primary } = first;
  const revealsLaterEpoch = ({ details: { wire } }: RunEvent) => {
    const { epoch } = (wire?.body ?? {}) as { epoch?: number };
    return typeof epoch === 'number' && epoch > first.epoch;
  };
  const event = run.all('deliver', primary).find(revealsLaterEpoch);
  if (event === undefined) return undefined;
  const viewChange = second.event;
  return {
    text: `At ${seconds(viewChange.atMs)} the view service names ${second.primary} as primary of epoch ${second.epoch}. ${primary}, the primary of epoch ${first.epoch}, does not hear of it at once. Which is the first event from which it can tell that there is a later epoch?`,
    fact: `${citeEvent(event)}: ${JSON.stringify(event.details.wire?.body)?.slice(0, 120)}.`,
    about: [viewChange, event],
    answer: { event },
  };
});

/** The latency of each successful put. */
function putLatencies(run: Run): Measurement[] {
  return run.all('return').flatMap((answer) => {
    const call = callOf(run, answer);
    const { answered } = answer.details;
    const isDone = answered?.method === 'put' && answered.ok && answered.value?.ok === true;
    return call && isDone ? [{ value: answer.atMs - call.atMs, about: [call, answer] }] : [];
  });
}

const formatAnswer = (value: unknown) => {
  const result = value as PutResult;
  return result.ok ? `ok, version ${result.version}` : result.error;
};

export const explain: readonly QuestionSet[] = [
  {
    scenario: 'A5',
    questions: [
      groupCommitQuestion,
      predictMetric({
        id: 'slow-disk',
        measure: fsyncCounts,
        describeBaseline: (count) =>
          `Twenty callers made ${PUT_COUNT} puts, which took ${count} fsyncs.`,
        change: { diskFactor: 3 },
        prompt:
          'How many fsyncs would these puts take if every disk operation took three times as long?',
        unit: 'fsyncs',
        isExpectedChange: (before, after) => Math.abs(after - before) <= 3,
        explanation:
          'Each caller waits for its answer before it puts again, so what gathers behind an fsync is one put from each caller, however long it takes: the time triples, the number does not.',
      }),
    ],
  },
  {
    scenario: 'C6',
    questions: [
      overwrittenEntryQuestion,
      deposedPrimaryQuestion,
      whatHappenedBefore({ pick: ({ details }) => details.emitted?.name === 'view' }),
      whatIfCrashed({ pick: isPutReturn }),
      whatResultIfLost({
        id: 'reply-lost',
        messageToDrop: 'reply',
        pick: isPutReturn,
        distractors: ['ok, the next version', 'unavailable', 'maybe'],
        formatResult: formatAnswer,
      }),
      predictMetric({
        id: 'latency',
        measure: putLatencies,
        isExpectedChange: growsUpTo(5),
        describeBaseline: (ms, [call]) =>
          `${call ? citeEvent(call) : ''}; it is answered after ${ms} ms.`,
        change: { latencyFactor: 5 },
        prompt: 'How many would it be if every message took five times as long?',
        unit: 'ms',
        explanation:
          'Every message on its way counts five times: to the primary, to a follower and back, to the client; for the first put of a client also to the view service and back. The time that the disks take stays the same.',
      }),
    ],
  },
];
