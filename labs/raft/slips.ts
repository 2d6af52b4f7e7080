/**
 * Steps that go against Figure 2 all by themselves. What they break may show seconds later, on another node. They are
 * looked for only after a run has failed, and accuse nobody: a close-up shows the step, and asks about it.
 */
import type { AppendEntriesArgs, AppendEntriesReply, RaftOutputs, RaftState } from './contract.ts';
import type { Step } from './steps.ts';

export interface Slip {
  readonly step: Step;
  readonly lookAt: string;
}

interface Seen extends Step {
  readonly before: RaftState;
  readonly after: RaftState;
}

/** A question about the step, if it is a slip of this kind. */
type Check = (step: Seen) => string | false | undefined;

/** Messages of a student's own may have none. */
export const termIn = (body: unknown) => (body as { term?: number } | null)?.term ?? Number.NaN;
const received = ({ cause }: Step, kind: 'request' | 'reply') =>
  cause.facts.wire?.kind === kind ? cause.facts.wire : undefined;
const sent = ({ effects }: Step) => effects.flatMap(({ facts }) => facts.wire ?? []);
const applied = ({ effects }: Step) =>
  effects.flatMap(({ facts: { emitted } }) =>
    emitted?.name === 'apply' ? (emitted.value as RaftOutputs['apply']) : [],
  );
/** Only one that leaves in the step in which its request arrives. */
const replyTo = (step: Step) =>
  sent(step).find(({ kind, args }) => kind === 'reply' && args === received(step, 'request')?.args);
const commits = ({ before, after }: Seen) => after.commitIndex > before.commitIndex;

const ofRequest: Check = (step) => {
  const { node, before, after } = step;
  const request = received(step, 'request');
  if (request === undefined) return undefined;
  const { method } = request;
  const term = termIn(request.body);
  const reply = replyTo(step)?.body;
  if (method === 'preVote' && after.term > before.term && after.term === term)
    return `${node} has taken term ${term} from a preVote: what may that handler change? (thesis §9.6)`;
  if (reply !== undefined && termIn(reply) < before.term)
    return `${node} is in term ${before.term}, and its reply to ${method} says ${termIn(reply)}: whose term belongs into a reply?`;
  if (method !== 'appendEntries' || reply === undefined) return undefined;
  const { success } = reply as AppendEntriesReply;
  if (success && term < before.term)
    return `${node} is in term ${before.term}, and takes an appendEntries of term ${term}: what does the handler compare first?`;
  return (
    !success &&
    commits(step) &&
    `${node} refuses this appendEntries, and moves its commitIndex all the same: which comes first in the handler?`
  );
};

const ofReply: Check = (step) => {
  const { node, before, after } = step;
  const reply = received(step, 'reply');
  if (reply === undefined) return undefined;
  const isOld = reply.method !== 'preVote' && termIn(reply.args) < before.term;
  if (isOld && (commits(step) || (after.role === 'leader' && before.role !== 'leader')))
    return `${node} is in term ${before.term}, and counts a reply to its ${reply.method} of term ${termIn(reply.args)}: what does it check after the await?`;
  return undefined;
};

const ofSending: Check = (step) => {
  const { node, before, after } = step;
  const requests = sent(step).filter(({ kind }) => kind === 'request');
  const append = requests.find(({ method }) => method === 'appendEntries');
  const isFollower = before.role === 'follower' && after.role === 'follower';
  if (append !== undefined && isFollower && termIn(append.body) === after.term)
    return `${node} is a follower, and sends appendEntries in term ${after.term}: what can happen between its check of the role and the call?`;
  const vote = requests.find(({ method }) => method === 'requestVote');
  if (vote !== undefined && isFollower && termIn(vote.body) === after.term)
    return `${node} is a follower, and asks for votes in term ${after.term}: what did its campaign wait for, and what does it check afterwards?`;
  const prev = (append?.body as AppendEntriesArgs | undefined)?.prevLogIndex ?? 0;
  return (
    prev > Math.max(before.lastLogIndex, after.lastLogIndex) &&
    `the log of ${node} ends at ${after.lastLogIndex}, and it sends what follows ${prev}: how does a reply move matchIndex and nextIndex?`
  );
};

const ofState: Check = (step) => {
  const { node, cause, before, after } = step;
  if (cause.facts.called?.method === 'snapshot' && after.lastLogIndex !== before.lastLogIndex)
    return `snapshot() has moved the end of the log from ${before.lastLogIndex} to ${after.lastLogIndex}: which index may it take, and which entries does it cut?`;
  const last = applied(step).at(-1);
  if (last === undefined) return undefined;
  if (last.index > after.commitIndex)
    return `${node} applies index ${last.index}, and its commitIndex is ${after.commitIndex}: can the loop that applies run twice at once, or too far?`;
  const isCounted = before.role === 'leader' && after.role === 'leader' && commits(step);
  return (
    isCounted &&
    last.index === after.commitIndex &&
    last.term < after.term &&
    `${node} leads term ${after.term}, and commits up to an entry of term ${last.term}: which entries may a leader commit by counting? (§5.4.2)`
  );
};

const CHECKS = [ofRequest, ofReply, ofSending, ofState];

/** The first one of a run. */
export function firstSlip(steps: readonly Step[]): Slip | undefined {
  const states = new Map<string, RaftState>();
  for (const step of steps) {
    const before = states.get(step.node);
    const after = { ...before, ...step.changes } as RaftState;
    states.set(step.node, after);
    if (before === undefined || step.cause.kind === 'restart') continue;
    for (const check of CHECKS) {
      const lookAt = check({ ...step, before, after });
      if (lookAt) return { step, lookAt };
    }
  }
  return undefined;
}
