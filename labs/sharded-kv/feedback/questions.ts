/**
 * The questions of `lab explain sharded-kv`: about a shard that is unserved during a move, an
 * append that two groups acknowledge, the timestamp of a snapshot, the serial order of
 * transactions, and an append whose shard is split.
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
  whatIfLost,
} from 'faultlab';
import { isReturnOf } from '../../kit/store-calls.ts';
import { formatSteps } from '../checks/format.ts';
import { isBetweenGroups } from '../checks/messages.ts';
import { groupOf } from '../checks/observed-state.ts';
import type { ShardedKvContract } from '../checks/types.ts';
import {
  type GroupId,
  type RequestArgs,
  type Result,
  type Shard,
  type Snapshot,
  type Step,
  shardOf,
} from '../contract.ts';

type Run = RunRecord<ShardedKvContract>;

const isAppend = isReturnOf('append');
const isSnapshot = isReturnOf('snapshot');
const isPutAt = isReturnOf('putAt');

/** The first application of each log entry in each group. */
function firstApplyEvents(run: Run): { event: RunEvent; group: GroupId; serving: Shard[] }[] {
  const lastApplied = new Map<GroupId, number>();
  return run.all('emit').flatMap((event) => {
    const { emitted } = event.details;
    const group = groupOf(event.node as NodeId);
    if (emitted?.name !== 'applied') return [];
    const { index, serving } = emitted.value;
    if (index <= (lastApplied.get(group) ?? 0)) return [];
    lastApplied.set(group, index);
    return [{ event, group, serving: [...serving] }];
  });
}

/** Asks for the time between the entry that gives up a shard and the entry that installs it. */
const unservedGapQuestion = question('nobody', (run) => {
  const applyEvents = firstApplyEvents(run);
  const gaps = applyEvents.flatMap(({ event: releaseEvent, group, serving }, i) => {
    const previous = applyEvents.slice(0, i).findLast((candidate) => candidate.group === group);
    return (previous?.serving ?? [])
      .filter((shard) => !serving.includes(shard))
      .flatMap((shard) => {
        const next = applyEvents
          .slice(i)
          .find((candidate) => candidate.group !== group && candidate.serving.includes(shard));
        return next === undefined ? [] : [{ shard, releaseEvent, from: group, next }];
      });
  });
  if (gaps.length === 0) return undefined;
  const { shard, releaseEvent, from, next } = run.rng('nobody').pick(gaps);
  const gapMs = next.event.atMs - releaseEvent.atMs;
  return {
    text: `Shard ${shard} goes from group ${from} to group ${next.group}. For how many milliseconds did nobody serve it, going by the first replica of each group to apply the change?`,
    fact: `${citeEvent(releaseEvent)}: the first replica of ${from} without shard ${shard}. ${citeEvent(next.event)}: the first of ${next.group} with it.`,
    about: [releaseEvent, next.event],
    answer: { number: Math.round(gapMs), tolerance: 2, unit: 'ms' },
  };
});

/** Asks about an append whose first reply was lost and that was retried at the next owner. */
const firstAckQuestion = question('answered-by', (run: Run) => {
  const isSuccessReply = (
    { details: { wire } }: RunEvent,
    client: NodeId | undefined,
    value: string,
  ) => {
    const { operation } = (wire?.args ?? {}) as Partial<RequestArgs>;
    const isOk = (wire?.body as { ok?: boolean } | null)?.ok === true;
    const isSameAppend = operation?.kind === 'append' && operation.value === value;
    return wire?.kind === 'reply' && wire.to === client && isOk && isSameAppend;
  };
  const candidates = run.all('return').flatMap((answer) => {
    const call = callOf(run, answer);
    if (call?.details.called?.method !== 'append') return [];
    const [key, value] = call.details.called.args;
    const replies = run.all('send').filter((send) => isSuccessReply(send, answer.node, value));
    const groups = new Set(replies.map(({ node = '' }) => groupOf(node)));
    return groups.size < 2 ? [] : [{ call, answer, key, replies }];
  });
  const [candidate] = candidates;
  if (candidate === undefined) return undefined;
  const { call, answer, key, replies } = candidate;
  const first = replies[0] as RunEvent;
  const last = replies.at(-1) as RunEvent;
  const [oldOwner, newOwner] = [groupOf(first.node ?? ''), groupOf(last.node ?? '')];
  return {
    text: `${citeEvent(call)}; it resolves at ${seconds(answer.atMs)}, when ${last.node} of group ${newOwner} has said that it is done. Which event is the first message that says so, heard or not? From then on no crash may lose the append, and nobody may do it again.`,
    fact: `${citeEvent(first)}. It was lost. Group ${oldOwner} had the append in its log, and what it had answered ${call.node} went to group ${newOwner} with the shard of "${key}": so ${last.node} answered without appending.`,
    about: [call, answer],
    answer: { event: first },
  };
});

/** Asks about a snapshot that moved to the timestamp of a write in its uncertainty interval. */
const snapshotTimestampQuestion = question('which-time', (run) => {
  const timeOf = ({ details: { answered } }: RunEvent): number | undefined => {
    const value = answered?.value as number | Partial<Snapshot> | null | undefined;
    return typeof value === 'number' ? value : value?.at;
  };
  const returns = run.all('return');
  const candidates = returns.flatMap((read) => {
    const call = callOf(run, read);
    if (call === undefined || !isSnapshot(read, run)) return [];
    const sameTimeReturns = returns.filter(
      (event) => event.number < read.number && timeOf(event) === timeOf(read),
    );
    const [write] = sameTimeReturns;
    if (write === undefined || !isPutAt(write, run) || write.number > call.number) return [];
    return sameTimeReturns.some(({ node }) => node === read.node) ? [] : [{ call, read, write }];
  });
  if (candidates.length === 0) return undefined;
  const { call, read, write } = run.rng('which-time').pick(candidates);
  const writeCall = callOf(run, write) ?? write;
  // Also accept the messages with that timestamp: the reply to the write, or to the uncertain read.
  const carriesTimestamp = ({ kind, details: { wire } }: RunEvent) => {
    const { at, uncertain } = ((wire?.body as { result?: Result } | null)?.result ?? {}) as Result;
    return (kind === 'send' || kind === 'deliver') && [at, uncertain].includes(timeOf(read));
  };
  const timestampMessages = run.events.filter(
    (event) => event.number < read.number && carriesTimestamp(event),
  );
  return {
    text: `${citeEvent(call)}; at ${seconds(read.atMs)} it resolves to a snapshot at the time ${timeOf(read)}, of which ${read.node} had not been told before. Which event is the reason for exactly this time?`,
    fact: `${citeEvent(write)}: a version with this very time. By its own clock ${read.node} could not know whether it was written before the snapshot was asked for, so everything was read once more, at this time.`,
    about: [writeCall, read],
    answer: { event: write, orAlso: [writeCall, ...timestampMessages] },
  };
});

/**
 * Asks about a request that arrived before a split and was executed after it: log order decides.
 */
const splitOrderQuestion = question('which-shard', (run: Run) => {
  const splits = run.all('emit').flatMap(({ details: { emitted } }) => {
    return emitted?.name === 'configured' ? emitted.value.splits : [];
  });
  const arrivals = run.all('deliver').filter(({ details: { wire } }) => wire?.kind === 'request');
  const candidates = run.all('send').flatMap((reply) => {
    const { wire } = reply.details;
    const { client, seq, operation } = (wire?.args ?? {}) as Partial<RequestArgs>;
    const isOk = (wire?.body as { ok?: boolean } | null)?.ok === true;
    if (wire?.kind !== 'reply' || !isOk || operation?.kind !== 'append') return [];
    const arrival = arrivals.find(({ node, number, details }) => {
      const args = details.wire?.args as Partial<RequestArgs>;
      return (
        node === reply.node && number < reply.number && args.client === client && args.seq === seq
      );
    });
    if (arrival === undefined) return [];
    const outputs = run.all('emit', reply.node).flatMap((event) => {
      const { emitted } = event.details;
      return emitted?.name === 'applied' ? { event, serving: emitted.value.serving } : [];
    });
    const outputAtArrival = outputs.findLast(({ event }) => event.number < arrival.number);
    const outputsDuringRequest = outputs.filter(
      ({ event }) => event.number > arrival.number && event.number < reply.number,
    );
    const last = outputsDuringRequest.at(-1)?.event;
    if (outputAtArrival === undefined || last === undefined || last.atMs < reply.atMs) return [];
    const split = outputsDuringRequest.find(
      ({ serving }) => serving.join() !== outputAtArrival.serving.join(),
    );
    if (split === undefined || split.event.atMs === last.atMs) return [];
    const newShard = split.serving.find(
      (candidate) => !outputAtArrival.serving.includes(candidate),
    );
    const { key } = operation;
    const isInUpperHalf = splits.some(({ shard, at: from }) => shard === newShard && key >= from);
    return isInUpperHalf ? [{ client, key, arrival, reply, split: split.event, newShard }] : [];
  });
  if (candidates.length === 0) return undefined;
  const { client, key, arrival, reply, split, newShard } = run.rng('which-shard').pick(candidates);
  return {
    text: `${citeEvent(arrival)}: an append to "${key}", which for ${arrival.node} is in shard ${shardOf(key)} at that moment. At ${seconds(reply.atMs)} ${client} is told that it is done, and it was done in shard ${newShard}. Which event on ${arrival.node} is the reason?`,
    fact: `${citeEvent(split)}: the entry that splits the shard stands in the log before the append. When the message came, and what the leader knew then, decides nothing: so it is the same on all replicas.`,
    about: [arrival, reply],
    answer: { event: split },
  };
});

interface Transaction {
  readonly call: RunEvent;
  readonly answer: RunEvent;
  readonly steps: readonly Step[];
  readonly values: readonly (string | null)[];
}

const transactionsOf = (run: Run): Transaction[] =>
  run.all('return').flatMap((answer) => {
    const call = callOf(run, answer);
    if (call?.details.called?.method !== 'transact') return [];
    const [steps] = call.details.called.args;
    const { answered } = answer.details;
    const committed = answered?.method === 'transact' && answered.ok ? answered.value : undefined;
    return [{ call, answer, steps, values: committed?.values ?? [] }];
  });

const parseList = (value: string) => value.split('.').filter((token) => token !== '');

/**
 * Asks for the serial order: a transaction follows the writes it read and precedes those it missed.
 */
const serialOrderQuestion = question('comes-before', (run) => {
  const transactions = transactionsOf(run);
  const finalLists = new Map<string, string[]>();
  for (const { steps, values } of transactions)
    for (const [i, { key }] of steps.entries()) {
      const seen = parseList(values[i] ?? '');
      if (seen.length > (finalLists.get(key)?.length ?? 0)) finalLists.set(key, seen);
    }
  const writerOf = (key: string, token: string) =>
    transactions.find(({ steps }) =>
      steps.some(
        (step) => step.kind === 'append' && step.key === key && step.value === `${token}.`,
      ),
    );
  const candidates = transactions.flatMap((candidate) => {
    const reads = candidate.steps.flatMap(({ kind, key }, i) => {
      const seen = parseList(candidate.values[i] ?? '');
      return kind === 'get'
        ? [{ key, seen, later: finalLists.get(key)?.slice(seen.length) ?? [] }]
        : [];
    });
    const otherWriters = (tokens: 'seen' | 'later') =>
      reads
        .flatMap(({ key, ...read }) => read[tokens].map((token) => writerOf(key, token)))
        .filter((other) => other !== undefined && other !== candidate) as Transaction[];
    // Use concurrent transactions, whose order does not follow from their start and end times.
    const isConcurrent = (other: Transaction) =>
      other.call.number < candidate.answer.number && candidate.call.number < other.answer.number;
    const before = otherWriters('seen').findLast(isConcurrent);
    // Exclude the same client's transactions, which come later anyway.
    const later = otherWriters('later').filter((other) => other.call.node !== candidate.call.node);
    const after = [...new Set([...later.filter(isConcurrent), ...later])].slice(0, 3);
    return before === undefined || after.length < 2 ? [] : [{ candidate, before, after }];
  });
  const last = candidates.at(-1);
  if (last === undefined) return undefined;
  const { candidate, before, after } = last;
  const formatChoice = ({ call, steps }: Transaction) =>
    `that of ${call.node}: ${formatSteps(steps)}`;
  return {
    text: `${candidate.call.node} transacts ${formatSteps(candidate.steps)} (#${candidate.call.number}, ${seconds(candidate.call.atMs)}) and is told ${JSON.stringify(candidate.values)} at ${seconds(candidate.answer.atMs)}. Which of these transactions comes before it in every serial order?`,
    fact: `It has read what #${before.call.number} appended. It has not seen what the others append to the same keys: they come after it.`,
    about: [candidate.call, candidate.answer],
    answer: { choice: formatChoice(before), wrong: after.map(formatChoice) },
  };
});

/** The latency of each transaction that writes and uses several keys. */
function commitLatencies(run: RunRecord): Measurement[] {
  return transactionsOf(run).flatMap(({ call, answer, steps }) => {
    const keys = new Set(steps.map(({ key }) => key));
    const isWriter = steps.some(({ kind }) => kind === 'append');
    return isWriter && keys.size > 1
      ? [{ value: answer.atMs - call.atMs, about: [call, answer] }]
      : [];
  });
}

/** An operation that takes longer than this had to wait for something. */
const SLOW_MS = 40;
const isSlowAppend = (event: RunEvent, run: RunRecord) =>
  isAppend(event, run) && event.atMs - (callOf(run, event)?.atMs ?? 0) > SLOW_MS;

export const explain: readonly QuestionSet[] = [
  {
    scenario: 'C1',
    questions: [unservedGapQuestion],
  },
  { scenario: 'C4', questions: [firstAckQuestion, whatHappenedBefore({ pick: isAppend })] },
  {
    scenario: 'C6',
    questions: [
      whatCaused({ pick: isSlowAppend }),
      whatIfLost({
        pick: isSlowAppend,
        messages: ({ details: { wire } }) => wire !== undefined && isBetweenGroups(wire),
      }),
    ],
  },
  { scenario: 'E3', questions: [snapshotTimestampQuestion] },
  {
    scenario: 'F1',
    questions: [
      predictMetric({
        id: 'latency',
        measure: commitLatencies,
        isExpectedChange: growsUpTo(3),
        describeBaseline: (ms, [call]) =>
          `${call ? citeEvent(call) : ''}; it is answered after ${ms} ms.`,
        change: { latencyFactor: 3 },
        prompt: 'How many would it be if every message took three times as long?',
        unit: 'ms',
        relativeTolerance: 0.2,
        explanation:
          'The reads, the record, the promises and the decision come one after the other, and for each of them messages go to a leader and among its replicas: those take three times as long. What the disks take stays as it is.',
      }),
    ],
  },
  { scenario: 'F3', questions: [serialOrderQuestion] },
  { scenario: 'G1', questions: [splitOrderQuestion] },
];
