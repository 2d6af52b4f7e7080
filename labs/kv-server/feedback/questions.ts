/**
 * The questions of `lab explain kv-server`. One run loses a fifth of all messages; in the other a
 * holder is paused beyond its lease.
 */
import {
  callOf,
  citeEvent,
  type Explain,
  formatList,
  type Measurement,
  outputs,
  predict,
  question,
  type RunEvent,
  type RunRecord,
  seconds,
  whatAnswerIfLost,
  whatHappenedBefore,
  whatIfLost,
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
const maybe = question('maybe', (run) => {
  const maybes = run.all('return').flatMap((answer) => {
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
    return [{ answer, call, replies, done: successReply }];
  });
  // Prefer a put that did not take effect, which makes the more instructive question.
  const chosen = maybes.find(({ done }) => done === undefined) ?? maybes[0];
  if (chosen === undefined) return undefined;
  const { answer, call, replies, done } = chosen;
  const happened = (event: RunEvent) => `it happened once, at ${seconds(event.atMs)}`;
  const refused = `it did not happen: the server refused every request that reached it`;
  const others = replies.map(happened);
  return {
    text: `${citeEvent(call)}; it resolves to maybe at ${seconds(answer.atMs)}. What became of this put on the server?`,
    fact: `The server answered ${replies.length === 1 ? 'one request' : `${replies.length} requests`} of this put: ${formatList(
      replies.map(({ number, details }) => `#${number} ${JSON.stringify(details.wire?.body)}`),
    )}. The client could not tell which of these stories was true, and said so.`,
    about: [call, answer],
    answer: {
      choice: done === undefined ? refused : happened(done),
      wrong: [
        refused,
        ...others,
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
const fence = question('fence', (run) => {
  const writes = run.all('deliver').filter(({ details: { wire } }) => {
    return wire?.method === 'write' && wire.kind === 'request';
  });
  const argsOf = ({ details }: RunEvent) => details.wire?.body as WriteArgs;
  const written = outputs<WriteArgs>(run, 'written').map(({ value }) => value.value);
  const refused = writes.filter((event) => !written.includes(argsOf(event).value));
  const [late] = refused;
  if (late === undefined) return undefined;
  const values = (list: readonly RunEvent[]) =>
    list.map((event) => argsOf(event).value).join(' → ');
  const accepted = writes.filter((event) => !refused.includes(event));
  const byToken = [...writes].sort((a, b) => argsOf(a).token - argsOf(b).token);
  return {
    text: `Suppose that the storage service took every write, whatever its token, and all else in this run stayed the same. In which order would the values be written?`,
    fact: `${citeEvent(late)} with token ${argsOf(late).token}, after a write with token ${Math.max(...accepted.filter((event) => event.number < late.number).map((event) => argsOf(event).token))}: without the fence, ${argsOf(late).value}, from a lease that was over, would overwrite it.`,
    about: writes,
    answer: {
      choice: values(writes),
      wrong: [
        values(accepted),
        values(byToken),
        values([...accepted, ...refused]),
        values([...writes].reverse()),
      ],
    },
  };
});

const isLeaseGrant = (answer: RunEvent, run: RunRecord) =>
  callOf(run, answer)?.details.called?.method === 'acquireLease';

/** The time from the waiting client's call until it gets its token. */
function leaseWait(run: RunRecord): Measurement[] {
  const token = run.all('return').findLast((answer) => isLeaseGrant(answer, run));
  const call = token && callOf(run, token);
  return token && call ? [{ value: token.atMs - call.atMs, about: [call, token] }] : [];
}

const plausible = ['maybe', 'version', 'no-key'];

export const explain: readonly Explain[] = [
  {
    scenario: 'B1',
    questions: [
      maybe,
      whatAnswerIfLost({
        id: 'reply-lost',
        lose: 'reply',
        pick: (answer, run) => isPut(answer, run) && resultOf(answer)?.ok === true,
        plausible,
        answerWords: formatAnswer,
      }),
      whatAnswerIfLost({
        id: 'request-lost',
        lose: 'request',
        pick: (answer, run) => isPut(answer, run) && resultOf(answer)?.ok === true,
        plausible,
        answerWords: formatAnswer,
      }),
    ],
  },
  {
    scenario: 'D4',
    questions: [
      whatHappenedBefore({
        pick: (event, run) => isWrite(event) && event.node === pausedClient(run),
      }),
      fence,
      whatIfLost({
        pick: (event, run) =>
          event.kind === 'return' && isLeaseGrant(event, run) && event.atMs > 100,
      }),
      predict({
        id: 'waiting',
        of: leaseWait,
        is: (ms) => `The second client has waited ${ms} ms for the lease when it gets its token.`,
        change: { latencyFactor: 20 },
        asks: 'How many would it be if every message took twenty times as long?',
        unit: 'ms',
        within: 0.08,
        because:
          'The lease itself lasts as long as before; only the round trips to the server get longer, before the client begins to count and after.',
      }),
    ],
  },
];

/** The client that wrote with a token that was too old. */
function pausedClient(run: RunRecord): string | undefined {
  return run.all('resume')[0]?.node;
}
