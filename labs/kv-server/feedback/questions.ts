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
import type { PutArgs, PutReply, PutResult, WriteArgs } from '../contract.ts';

function resultOf(event: RunEvent): PutResult | undefined {
  return event.details.answered?.value as PutResult | undefined;
}

const formatAnswer = (value: unknown) => {
  const result = value as PutResult;
  return result.ok ? `ok, version ${result.version}` : result.error;
};

const isPut = (answer: RunEvent, run: RunRecord) =>
  callOf(run, answer)?.details.called?.method === 'put';

/** Asks what the server did with a put that resolved to `maybe`. */
const indeterminatePutQuestion = question('maybe', (run) => {
  const indeterminatePuts = run.all('return').flatMap((answer) => {
    const result = resultOf(answer);
    const call = callOf(run, answer);
    if (call === undefined || result?.ok !== false || result.error !== 'maybe') return [];
    const [key, value] = call.details.called?.args ?? [];
    const replies = run.all('send').filter(({ details: { wire } }) => {
      const args = wire?.args as Partial<PutArgs> | undefined;
      const isSamePut = args?.key === key && args?.value === value && wire?.to === call.node;
      return wire?.kind === 'reply' && wire.method === 'put' && isSamePut;
    });
    const successReply = replies.find(
      ({ details }) => (details.wire?.body as PutReply | undefined)?.ok === true,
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
const fencingQuestion = question('fence', (run) => {
  const writes = run.all('deliver').filter(({ details: { wire } }) => {
    return wire?.method === 'write' && wire.kind === 'request';
  });
  const argsOf = ({ details }: RunEvent) => details.wire?.body as WriteArgs;
  const writtenValues = outputs<WriteArgs>(run, 'written').map(({ value }) => value.value);
  const refusedWrites = writes.filter((event) => !writtenValues.includes(argsOf(event).value));
  const [staleWrite] = refusedWrites;
  if (staleWrite === undefined) return undefined;
  const formatValues = (list: readonly RunEvent[]) =>
    list.map((event) => argsOf(event).value).join(' → ');
  const acceptedWrites = writes.filter((event) => !refusedWrites.includes(event));
  const writesByToken = [...writes].sort((a, b) => argsOf(a).token - argsOf(b).token);
  return {
    text: `Suppose that the storage service took every write, whatever its token, and all else in this run stayed the same. In which order would the values be written?`,
    fact: `${citeEvent(staleWrite)} with token ${argsOf(staleWrite).token}, after a write with token ${Math.max(...acceptedWrites.filter((event) => event.number < staleWrite.number).map((event) => argsOf(event).token))}: without the fence, ${argsOf(staleWrite).value}, from a lease that was over, would overwrite it.`,
    about: writes,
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
        pick: (answer, run) => isPut(answer, run) && resultOf(answer)?.ok === true,
        distractors: PLAUSIBLE_ANSWERS,
        formatResult: formatAnswer,
      }),
      whatResultIfLost({
        id: 'request-lost',
        messageToDrop: 'request',
        pick: (answer, run) => isPut(answer, run) && resultOf(answer)?.ok === true,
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
