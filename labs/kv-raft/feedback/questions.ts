/**
 * The questions of `lab explain kv-raft`: about an append whose leader crashed before replying, a
 * deposed leader with an uncommitted append, and reads.
 */
import {
  callOf,
  citeEvent,
  growsUpTo,
  type Measurement,
  type NodeId,
  predictMetric,
  type QuestionSet,
  question,
  type RunEvent,
  type RunRecord,
  seconds,
  whatCaused,
  whatHappenedBefore,
  whatIfCrashed,
  whatIfLost,
} from 'faultlab';
import { isReturnOf } from '../../kit/store-calls.ts';
import type { KvRaftContract } from '../checks/types.ts';
import type { RequestArgs } from '../contract.ts';

type Run = RunRecord<KvRaftContract>;

const isAppend = isReturnOf('append');
const isGet = isReturnOf('get');

/** The successful replies that were sent for the operation that `returnEvent` completes. */
function successReplies(run: Run, returnEvent: RunEvent): RunEvent[] {
  const callEventNumber = callOf(run, returnEvent)?.number ?? 0;
  return run.all('send').filter(({ number, details: { wire } }) => {
    const isReply =
      wire?.kind === 'reply' && wire.method === 'request' && wire.to === returnEvent.node;
    return isReply && wire.body.ok && number > callEventNumber && number < returnEvent.number;
  });
}

/** Asks for the final value of a key if the client has to retry an append that took effect. */
const exactlyOnceQuestion = question('once', async (run: Run) => {
  for (const append of run.all('return')) {
    const call = callOf(run, append);
    if (call?.details.called?.method !== 'append') continue;
    const [key, value] = call.details.called.args;
    const [reply, ...laterReplies] = successReplies(run, append);
    const isGetOfKey = (event: RunEvent) =>
      callOf(run, event)?.details.called?.args[0] === key && isGet(event, run);
    if (reply === undefined || laterReplies.length > 0) continue;
    const rerun = await run.rerun({ drop: [reply.details.message ?? 0] });
    const isGetOfKeyInRerun = (event: RunEvent) =>
      callOf(rerun, event)?.details.called?.args[0] === key && isGet(event, rerun);
    const valueInRerun = rerun.all('return').findLast(isGetOfKeyInRerun)?.details.answered?.value;
    const originalValue = run.all('return').findLast(isGetOfKey)?.details.answered?.value;
    if (
      typeof valueInRerun !== 'string' ||
      typeof originalValue !== 'string' ||
      !originalValue.includes(value)
    )
      continue;
    const arrivals = rerun.all('deliver').filter(({ details: { wire } }: RunEvent) => {
      const args = wire?.body as Partial<RequestArgs> | undefined;
      const operation = args?.operation as { key?: string; value?: string } | undefined;
      return wire?.kind === 'request' && operation?.key === key && operation.value === value;
    });
    return {
      text: `${citeEvent(call)}; it is answered at ${seconds(append.atMs)}. Suppose that the reply that said so, #${reply.number}, had been lost. What would the last get of "${key}" in this run have given?`,
      fact: `Run again without #${reply.number}: ${JSON.stringify(valueInRerun)}. The request for this append then reached servers ${arrivals.length} times.`,
      about: [call, append],
      answer: {
        choice: JSON.stringify(valueInRerun),
        wrong: [
          originalValue.replace(value, value + value),
          originalValue.replace(value, ''),
          originalValue.replace(value, '') + value,
          originalValue,
        ].map((text) => JSON.stringify(text)),
      },
    };
  }
  return undefined;
});

interface AppendEntriesArgs {
  readonly term: number;
  readonly prevLogIndex: number;
  readonly entries: readonly { readonly term: number }[];
}

/** Which entries a node sends, as index → term, with the first message that carries each. */
function entriesOf(run: RunRecord, node: NodeId): Map<number, { term: number; event: RunEvent }> {
  const sentEntries = new Map<number, { term: number; event: RunEvent }>();
  for (const event of run.all('send', node)) {
    const { wire } = event.details;
    if (wire?.kind !== 'request' || wire.method !== 'appendEntries') continue;
    const { prevLogIndex, entries } = wire.body as AppendEntriesArgs;
    entries.forEach(({ term }, i) => {
      const index = prevLogIndex + 1 + i;
      if (sentEntries.get(index)?.term !== term) sentEntries.set(index, { term, event });
    });
  }
  return sentEntries;
}

/** Asks what a deposed leader may answer when another leader has overwritten its entry. */
const deposedLeaderQuestion = question('deposed', (run: Run) => {
  for (const oldLeader of run.nodes) {
    for (const newLeader of run.nodes.filter((node) => node !== oldLeader)) {
      const [oldEntries, newEntries] = [entriesOf(run, oldLeader), entriesOf(run, newLeader)];
      const overwrittenEntry = [...oldEntries].find(
        ([index, { term }]) => (newEntries.get(index)?.term ?? 0) > term,
      );
      if (overwrittenEntry === undefined) continue;
      const [index, { term, event }] = overwrittenEntry;
      const newTerm = newEntries.get(index)?.term ?? 0;
      const request = run.all('deliver', oldLeader).findLast(({ number, details: { wire } }) => {
        return wire?.method === 'request' && wire.kind === 'request' && number <= event.number;
      });
      const { wire } = request?.details ?? {};
      if (request === undefined || wire?.kind !== 'request') continue;
      const { client, operation } = wire.body;
      const operationText = `the ${operation.kind} of ${client}`;
      return {
        text: `${citeEvent(request)}: ${oldLeader}, leader of term ${term}, puts it at index ${index}, and no other node gets it. Later ${oldLeader} applies index ${index}. What may it then tell ${client}?`,
        fact: `Index ${index} holds an entry of term ${newTerm}, made by ${newLeader}. The index alone does not tell whose entry it is: index and term together do.`,
        about: [request, newEntries.get(index)?.event ?? event],
        answer: {
          choice: `not that it is done: what it applies at index ${index} is an entry of term ${newTerm}, made by ${newLeader}`,
          wrong: [
            `that it is done: the entry at index ${index} is committed, and that is where it put ${operationText}`,
            `that it is done: ${newLeader} has taken over ${operationText} into term ${newTerm}`,
            `nothing, ever: whether ${operationText} is done can no longer be known`,
          ],
        },
      };
    }
  }
  return undefined;
});

/** The latency of each append. */
function appendLatencies(run: RunRecord): Measurement[] {
  return run.all('return').flatMap((returnEvent) => {
    const call = callOf(run, returnEvent);
    const isAppendReturn = call !== undefined && isAppend(returnEvent, run);
    return isAppendReturn
      ? [{ value: returnEvent.atMs - call.atMs, about: [call, returnEvent] }]
      : [];
  });
}

export const explain: readonly QuestionSet[] = [
  {
    scenario: 'B3',
    questions: [whatIfCrashed({ pick: isAppend }), whatCaused({ pick: isAppend })],
  },
  {
    scenario: 'B4',
    questions: [deposedLeaderQuestion, exactlyOnceQuestion, whatHappenedBefore({ pick: isAppend })],
  },
  {
    scenario: 'D2',
    questions: [
      whatIfLost({ pick: isGet }),
      predictMetric({
        id: 'latency',
        measure: appendLatencies,
        isExpectedChange: growsUpTo(3),
        describeBaseline: (ms, [call]) =>
          `${call ? citeEvent(call) : ''}; it is answered after ${ms} ms.`,
        change: { latencyFactor: 3 },
        prompt: 'How many would it be if every message took three times as long?',
        unit: 'ms',
        relativeTolerance: 0.2,
        explanation:
          'To the leader, to a follower and back, to the client: all of these take three times as long. What the disks take stays as it is.',
      }),
    ],
  },
];
