/**
 * Finds suspect steps: those that violate Figure 2 on their own, though the harm may show seconds
 * later on another node. The search runs only after a run has failed, and never changes a verdict.
 * The diagnosis shows the step with a hint.
 */

import type { NodeStep } from 'faultlab';
import type { RaftContract } from '../checks/types.ts';
import type { AppendEntriesReply, RaftState } from '../contract.ts';

export type Step = NodeStep<RaftContract>;

export interface SuspectStep {
  readonly step: Step;
  readonly hint: string;
}

interface StepWithStates extends Step {
  readonly before: RaftState;
  readonly after: RaftState;
}

/** Returns a hint if the step is suspect. */
type Check = (step: StepWithStates) => string | false | undefined;

/** The term of a message; NaN for a student's own messages that have none. */
export const termOfBody = (body: unknown) => (body as { term?: number } | null)?.term ?? Number.NaN;
const receivedMessageOf = ({ cause }: Step, kind: 'request' | 'reply') =>
  cause.details.wire?.kind === kind ? cause.details.wire : undefined;
const sentMessagesOf = ({ effects }: Step) => effects.flatMap(({ details }) => details.wire ?? []);
const appliedEntriesOf = ({ effects }: Step) =>
  effects.flatMap(({ details: { emitted } }) => (emitted?.name === 'apply' ? emitted.value : []));
/** The reply to the step's request, if it is sent within the same step. */
export const replyTo = (step: Step) =>
  sentMessagesOf(step).find(
    ({ kind, rpc }) => kind === 'reply' && rpc === receivedMessageOf(step, 'request')?.rpc,
  );
const advancesCommitIndex = ({ before, after }: StepWithStates) =>
  after.commitIndex > before.commitIndex;

const checkRequest: Check = (step) => {
  const { node, before, after } = step;
  const request = receivedMessageOf(step, 'request');
  if (request === undefined) return undefined;
  const { method } = request;
  const term = termOfBody(request.body);
  const reply = replyTo(step)?.body;
  if (method === 'preVote' && after.term > before.term && after.term === term)
    return `${node} has taken term ${term} from a preVote: what may that handler change? (thesis §9.6)`;
  if (reply !== undefined && termOfBody(reply) < before.term)
    return `${node} is in term ${before.term}, and its reply to ${method} says ${termOfBody(reply)}: whose term belongs into a reply?`;
  if (method !== 'appendEntries') return undefined;
  const { success } = (reply ?? {}) as Partial<AppendEntriesReply>;
  if (term < before.term && (success || after.lastLogIndex !== before.lastLogIndex))
    return `${node} is in term ${before.term}, and takes an appendEntries of term ${term}: what does the handler compare first?`;
  return (
    success === false &&
    advancesCommitIndex(step) &&
    `${node} refuses this appendEntries, and moves its commitIndex all the same: which comes first in the handler?`
  );
};

const checkReply: Check = (step) => {
  const { node, before, after } = step;
  const reply = receivedMessageOf(step, 'reply');
  if (reply === undefined) return undefined;
  const isFromOlderTerm = reply.method !== 'preVote' && termOfBody(reply.args) < before.term;
  if (
    isFromOlderTerm &&
    (advancesCommitIndex(step) || (after.role === 'leader' && before.role !== 'leader'))
  )
    return `${node} is in term ${before.term}, and counts a reply to its ${reply.method} of term ${termOfBody(reply.args)}: what does it check after the await?`;
  return undefined;
};

const checkSends: Check = (step) => {
  const { node, before, after } = step;
  const requests = sentMessagesOf(step).filter((wire) => wire.kind === 'request');
  const append = requests.find((wire) => wire.method === 'appendEntries');
  const isFollower = before.role === 'follower' && after.role === 'follower';
  if (append !== undefined && isFollower && termOfBody(append.body) === after.term)
    return `${node} is a follower, and sends appendEntries in term ${after.term}: what can happen between its check of the role and the call?`;
  const vote = requests.find((wire) => wire.method === 'requestVote');
  if (vote !== undefined && isFollower && termOfBody(vote.body) === after.term)
    return `${node} is a follower, and asks for votes in term ${after.term}: what did its campaign wait for, and what does it check afterwards?`;
  const prev = append?.body?.prevLogIndex ?? 0;
  return (
    prev > Math.max(before.lastLogIndex, after.lastLogIndex) &&
    `the log of ${node} ends at ${after.lastLogIndex}, and it sends what follows ${prev}: how does a reply move matchIndex and nextIndex?`
  );
};

const checkState: Check = (step) => {
  const { node, cause, before, after } = step;
  if (cause.details.called?.method === 'snapshot' && after.lastLogIndex !== before.lastLogIndex)
    return `snapshot() has moved the end of the log from ${before.lastLogIndex} to ${after.lastLogIndex}: which index may it take, and which entries does it cut?`;
  const last = appliedEntriesOf(step).at(-1);
  if (last === undefined) return undefined;
  if (last.index > after.commitIndex)
    return `${node} applies index ${last.index}, and its commitIndex is ${after.commitIndex}: can the loop that applies run twice at once, or too far?`;
  const isLeaderCommit =
    before.role === 'leader' && after.role === 'leader' && advancesCommitIndex(step);
  return (
    isLeaderCommit &&
    last.index === after.commitIndex &&
    last.term < after.term &&
    `${node} leads term ${after.term}, and commits up to an entry of term ${last.term}: which entries may a leader commit by counting? (§5.4.2)`
  );
};

const CHECKS = [checkRequest, checkReply, checkSends, checkState];

/** The first suspect step of a run. */
export function firstSuspectStep(steps: readonly Step[]): SuspectStep | undefined {
  const states = new Map<string, RaftState>();
  for (const step of steps) {
    const before = states.get(step.node);
    const after = { ...before, ...step.changes } as RaftState;
    states.set(step.node, after);
    if (before === undefined || step.cause.kind === 'restart') continue;
    for (const check of CHECKS) {
      const hint = check({ ...step, before, after });
      if (hint) return { step, hint };
    }
  }
  return undefined;
}
