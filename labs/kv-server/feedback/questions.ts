/**
 * The questions of `lab explain kv-server`. One run loses a fifth of all messages; in the other a
 * holder is paused beyond its lease.
 */
import {
  callOf,
  citeEvent,
  formatList,
  type Measurement,
  outputs,
  predictMetric,
  type QuestionSet,
  question,
  type RunEvent,
  type RunRecord,
  seconds,
  whatHappenedBefore,
  whatIfLost,
  whatResultIfLost,
} from 'faultlab';
import type { KvServerContract } from '../checks/types.ts';
import type { PutResult, WriteArgs } from '../contract.ts';

type Run = RunRecord<KvServerContract>;

function putResultOf({ details: { answered } }: RunEvent<KvServerContract>): PutResult | undefined {
  return answered?.method === 'put' && answered.ok ? answered.value : undefined;
}

const formatAnswer = (value: unknown) => {
  const result = value as PutResult;
  return result.ok ? `ok, version ${result.version}` : result.error;
};

const isSuccessfulPut = (answer: RunEvent) => putResultOf(answer)?.ok === true;

/** Asks what the server did with a put that resolved to `maybe`. */
const indeterminatePutQuestion = question('maybe', (run: Run) => {
  const indeterminatePuts = run.all('return').flatMap((answer) => {
    const result = putResultOf(answer);
    const call = callOf(run, answer);
    if (call === undefined || result?.ok !== false || result.error !== 'maybe') return [];
    const [key, value] = call.details.called?.args ?? [];
    const replies = run.all('send').filter(({ details: { wire } }) => {
      if (wire?.kind !== 'reply' || wire.method !== 'put') return false;
      return wire.args?.key === key && wire.args?.value === value && wire.to === call.node;
    });
    const successReply = replies.find(
      ({ details: { wire } }) => wire?.kind === 'reply' && wire.body?.ok === true,
    );
    return [{ answer, call, replies, successReply }];
  });
  // Prefer a put that did not take effect, which makes the more instructive question.
  const chosenPut =
    indeterminatePuts.find(({ successReply }) => successReply === undefined) ??
    indeterminatePuts[0];
  if (chosenPut === undefined) return undefined;
  const { answer, call, replies, successReply } = chosenPut;
  const describeSuccess = (event: RunEvent) => `it happened once, at ${seconds(event.atMs)}`;
  const refusedChoice = `it did not happen: the server refused every request that reached it`;
  const successChoices = replies.map(describeSuccess);
  return {
    text: `${citeEvent(call)}; it resolves to maybe at ${seconds(answer.atMs)}. What became of this put on the server?`,
    fact: `The server answered ${replies.length === 1 ? 'one request' : `${replies.length} requests`} of this put: ${formatList(
      replies.map(({ number, details }) => `#${number} ${JSON.stringify(details.wire?.body)}`),
    )}. The client could not tell which of these stories was true, and said so.`,
    about: [call, answer],
    answer: {
      choice: successReply === undefined ? refusedChoice : describeSuccess(successReply),
      wrong: [
        refusedChoice,
        ...successChoices,
        'it happened twice: with the first request and with the one after it',
        'it did not happen: none of its requests reached the server',
        'it had not happened when the client said maybe, but a late request did it afterwards',
      ],
    },
  };
});

const isWrite = (event: RunEvent) =>
  event.kind === 'call' && event.details.called?.method === 'write';

/** Asks what would have been written without fencing. */
const fencingQuestion = question('fence', (run: Run) => {
  const writes = run.all('deliver').flatMap((event) => {
    const { wire } = event.details;
    return wire?.method === 'write' && wire.kind === 'request' ? { event, args: wire.body } : [];
  });
  const writtenValues = outputs<WriteArgs>(run, 'written').map(({ value }) => value.value);
  const refusedWrites = writes.filter(({ args }) => !writtenValues.includes(args.value));
  const [staleWrite] = refusedWrites;
  if (staleWrite === undefined) return undefined;
  const formatValues = (list: typeof writes) => list.map(({ args }) => args.value).join(' → ');
  const acceptedWrites = writes.filter((write) => !refusedWrites.includes(write));
  const writesByToken = [...writes].sort((a, b) => a.args.token - b.args.token);
  return {
    text: `Suppose that the storage service took every write, whatever its token, and all else in this run stayed the same. In which order would the values be written?`,
    fact: `${citeEvent(staleWrite.event)} with token ${staleWrite.args.token}, after a write with token ${Math.max(...acceptedWrites.filter(({ event }) => event.number < staleWrite.event.number).map(({ args }) => args.token))}: without the fence, ${staleWrite.args.value}, from a lease that was over, would overwrite it.`,
    about: writes.map(({ event }) => event),
    answer: {
      choice: formatValues(writes),
      wrong: [
        formatValues(acceptedWrites),
        formatValues(writesByToken),
        formatValues([...acceptedWrites, ...refusedWrites]),
        formatValues([...writes].reverse()),
      ],
    },
  };
});

const isLeaseGrant = (answer: RunEvent, run: RunRecord) =>
  callOf(run, answer)?.details.called?.method === 'acquireLease';

/** The time from the waiting client's call until it gets its token. */
function measureLeaseWait(run: RunRecord): Measurement[] {
  const grantEvent = run.all('return').findLast((answer) => isLeaseGrant(answer, run));
  const call = grantEvent && callOf(run, grantEvent);
  return grantEvent && call
    ? [{ value: grantEvent.atMs - call.atMs, about: [call, grantEvent] }]
    : [];
}

const PLAUSIBLE_ANSWERS = ['maybe', 'version', 'no-key'];

export const explain: readonly QuestionSet[] = [
  {
    scenario: 'B1',
    questions: [
      indeterminatePutQuestion,
      whatResultIfLost({
        id: 'reply-lost',
        messageToDrop: 'reply',
        pick: isSuccessfulPut,
        distractors: PLAUSIBLE_ANSWERS,
        formatResult: formatAnswer,
      }),
      whatResultIfLost({
        id: 'request-lost',
        messageToDrop: 'request',
        pick: isSuccessfulPut,
        distractors: PLAUSIBLE_ANSWERS,
        formatResult: formatAnswer,
      }),
    ],
  },
  {
    scenario: 'D4',
    questions: [
      whatHappenedBefore({
        pick: (event, run) => isWrite(event) && event.node === pausedClient(run),
      }),
      fencingQuestion,
      whatIfLost({
        pick: (event, run) =>
          event.kind === 'return' && isLeaseGrant(event, run) && event.atMs > 100,
      }),
      predictMetric({
        id: 'waiting',
        measure: measureLeaseWait,
        describeBaseline: (ms) =>
          `The second client has waited ${ms} ms for the lease when it gets its token.`,
        change: { latencyFactor: 20 },
        prompt: 'How many would it be if every message took twenty times as long?',
        unit: 'ms',
        relativeTolerance: 0.08,
        explanation:
          'The lease itself lasts as long as before; only the round trips to the server get longer, before the client begins to count and after.',
      }),
    ],
  },
];

/** The client that wrote with a token that was too old. */
function pausedClient(run: RunRecord): string | undefined {
  return run.all('resume')[0]?.node;
}
