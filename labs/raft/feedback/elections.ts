/**
 * The questions about elections that nobody wins. Most refusals of a vote are right, so only one that
 * Figure 2 does not explain is asked about.
 */
import { askIf, type FailedRun } from 'faultlab';
import { isAhead } from '../checks/liveness-hints.ts';
import type { RaftContract } from '../checks/types.ts';
import type { RaftState, RequestVoteArgs } from '../contract.ts';
import type { Step } from './suspect-steps.ts';

/** A request that is older than this says nothing about why the wait has run out. */
const RECENT_MS = 3000;

const messagesOf = ({ effects }: Step) => effects.flatMap(({ details }) => details.wire ?? []);
const voteRequestsOf = (step: Step) =>
  messagesOf(step).flatMap((wire) =>
    wire.kind === 'request' && wire.method === 'requestVote' ? wire : [],
  );

/** A candidate that asks a peer for the first time only when the call to another has timed out. */
export const serialRequests = askIf<RaftContract>({
  rules: ['no-leader'],
  premise({ steps, about }) {
    const asked = new Set<string>();
    return steps
      .filter((step) => {
        const keys = voteRequestsOf(step).map(({ from, to, body }) => `${from} ${to} ${body.term}`);
        const hasNewPeer = keys.some((key) => !asked.has(key));
        const failedPeer = step.cause.details.unanswered?.to;
        const isSameCampaign = voteRequestsOf(step).some(
          ({ from, to, body }) =>
            to !== failedPeer && asked.has(`${from} ${failedPeer} ${body.term}`),
        );
        for (const key of keys) asked.add(key);
        return hasNewPeer && isSameCampaign && step.atMs >= about.atMs - RECENT_MS;
      })
      .at(-1);
  },
  question: (step) =>
    `${step.node} asks ${voteRequestsOf(step)[0]?.to} only when its call to ${step.cause.details.unanswered?.to} has timed out: does a candidate ask all peers at once? (§5.2)`,
});

/** The last refusal by a node that is in the candidate's term, has not voted, and has no better log. */
function lastGroundlessRefusal({ steps, about }: FailedRun<RaftContract>): Step | undefined {
  const states = new Map<string, Partial<RaftState>>();
  // `inspect` does not show the last term of a log, but the node's own requests do.
  const logs = new Map<string, RequestVoteArgs>();
  let refusal: Step | undefined;
  for (const step of steps) {
    const { node, changes } = step;
    const state = { ...states.get(node), ...changes };
    states.set(node, state);
    if ('lastLogIndex' in changes || step.cause.details.method === 'appendEntries')
      logs.delete(node);
    for (const { body } of voteRequestsOf(step)) logs.set(node, body);
    const log = logs.get(node);
    if (log === undefined || state.votedFor !== null || step.atMs < about.atMs - RECENT_MS)
      continue;
    for (const wire of messagesOf(step))
      if (wire.kind === 'reply' && wire.method === 'requestVote' && !wire.body.voteGranted)
        if (
          wire.args.term === state.term &&
          wire.body.term === state.term &&
          !isAhead(log, wire.args)
        )
          refusal = step;
  }
  return refusal;
}

export const groundlessRefusal = askIf<RaftContract>({
  rules: ['no-leader'],
  premise: lastGroundlessRefusal,
  question(step) {
    const candidate = messagesOf(step).find(({ kind }) => kind === 'reply')?.to;
    return `${step.node} refuses ${candidate}, though it has not voted in that term and its log is no more up to date: why? (§5.4.1)`;
  },
});
