/**
 * The questions that Raft adds to the generic diagnosis. Each has a premise, which is a fact of the
 * trace, and is asked only for the rules that this fact can explain.
 */
import { askIf, type FailedRun, firstDiagnosis } from 'faultlab';
import { explainUnsafeReplacement } from '../../kit/files.ts';
import { formatSeconds } from '../../kit/format.ts';
import type { RaftContract } from '../checks/types.ts';
import { groundlessRefusal, serialRequests } from './elections.ts';
import { firstSuspectStep, replyTo, type Step, termOfBody } from './suspect-steps.ts';

type Run = FailedRun<RaftContract>;

const NO_PROGRESS = ['no-leader', 'not-followed', 'no-commit', 'not-applied-everywhere'];
const LOST_STATE = ['durability', 'term-monotonic', 'vote-forgotten', 'snapshot-forgotten'];
const SECOND_VOTE = ['one-vote-per-term', 'vote-forgotten'];

const stepsOn = ({ steps, about }: Run, node: string | undefined) =>
  steps.filter((step) => step.node === node && step.atMs <= about.atMs);

/** The steps of the node on which an invariant has ended the run. */
const culpritSteps = (run: Run) =>
  stepsOn(
    run,
    run.steps.findLast(({ node, atMs }) => run.about.nodes.includes(node) && atMs <= run.about.atMs)
      ?.node,
  );

/** The steps of a node before and since its last restart. All are before, if there was none. */
function splitAtRestart(steps: readonly Step[]): [before: Step[], after: Step[]] {
  const index = steps.findLastIndex(({ cause }) => cause.kind === 'restart');
  return index < 0 ? [[...steps], []] : [steps.slice(0, index), steps.slice(index)];
}

const lastChange = (steps: readonly Step[], field: keyof Step['changes']) =>
  steps.findLast(({ changes }) => field in changes);

const diskOperationOf = ({ cause }: Step) => cause.details.request?.kind;

const hasSent = ({ effects }: Step) => effects.some(({ kind }) => kind === 'send');

/** The steps of a node that is up, has peers, and has sent nothing since its restart. */
function silentNodeSteps(run: Run): Step[] | undefined {
  if (run.steps.every(({ node }) => node === run.steps[0]?.node)) return undefined;
  return run.about.nodes
    .map((node) => stepsOn(run, node))
    .find((steps) => {
      const [, after] = splitAtRestart(steps);
      return after.length > 0 && after.at(-1)?.cause.kind !== 'crash' && !after.some(hasSent);
    });
}

/** Asks about the last crash of a node that has lost a promise in it, or has not come back. */
function diagnoseCrash(run: Run) {
  const { ruleId } = run.finding;
  const silentSteps = NO_PROGRESS.includes(ruleId) ? silentNodeSteps(run) : undefined;
  const steps = LOST_STATE.includes(ruleId) ? culpritSteps(run) : (silentSteps ?? []);
  const [before, [restart]] = splitAtRestart(steps);
  const crash = before.at(-1);
  if (restart === undefined || crash === undefined) return undefined;
  const failedFsync = before.findLast(({ cause }) => cause.details.error === 'EIO');
  if (failedFsync !== undefined && before.slice(before.indexOf(failedFsync)).some(hasSent))
    return {
      suspects: [failedFsync, crash],
      hint: `an fsync failed at ${formatSeconds(failedFsync.atMs)}, and ${crash.node} sent more: what did it believe to be durable?`,
    };
  const requests = before.flatMap(({ cause }) => cause.details.request ?? []);
  const hint =
    explainUnsafeReplacement(requests, crash.cause.details.undoneNames ?? []) ??
    (silentSteps &&
      `${crash.node} has sent nothing since its restart: what have its crashes left in the files, and can start read that?`);
  return hint === undefined ? undefined : { suspects: [crash, restart], hint };
}

const unwrittenTerm = askIf<RaftContract>({
  rules: ['term-monotonic'],
  premise(run) {
    const [before] = splitAtRestart(culpritSteps(run));
    const step = lastChange(before, 'term');
    if (step === undefined || step.cause.kind === 'disk') return undefined;
    const laterSteps = before.slice(before.indexOf(step));
    const isSynced = laterSteps.some((later) => diskOperationOf(later) === 'fsync');
    const hasWritten = step.effects.some(({ kind }) => kind === 'disk');
    return (!isSynced || !hasWritten) && step;
  },
  question: ({ node, changes, atMs }) =>
    `${node} came to term ${changes.term} at ${formatSeconds(atMs)}: which write holds that term, and what waits for its fsync?`,
});

const voteBeforeRecovery = askIf<RaftContract>({
  rules: SECOND_VOTE,
  premise(run) {
    const [, after] = splitAtRestart(culpritSteps(run));
    const readIndex = after.findIndex((step) => diskOperationOf(step) === 'read');
    const stepsBeforeRead = readIndex < 0 ? after : after.slice(0, readIndex);
    return stepsBeforeRead.find(
      (step) => step.cause.details.method === 'requestVote' && step.effects.length > 0,
    );
  },
  question: () =>
    'this request was handled before the disk had been read: what do handlers wait for after a boot?',
});

const voteNotRecovered = askIf<RaftContract>({
  rules: ['one-vote-per-term'],
  premise(run) {
    const [, after] = splitAtRestart(culpritSteps(run));
    const step = lastChange(after, 'term');
    return step?.cause.kind === 'disk' && !step.changes.votedFor && step;
  },
  question: ({ node }) =>
    `${node} has read its term after the restart, but no vote: is the vote in all that is written, also when a file is written anew?`,
});

const logGrownInCrash = askIf<RaftContract, [Step, Step]>({
  rules: ['vote-for-older-log', 'replaced-entries-kept', 'wrong-last-entry'],
  premise(run) {
    const [before, after] = splitAtRestart(culpritSteps(run));
    const last = lastChange(before, 'lastLogIndex');
    const read = after.find(({ cause, changes }) => cause.kind === 'disk' && changes.lastLogIndex);
    const hasGrown = Number(read?.changes.lastLogIndex) > Number(last?.changes.lastLogIndex);
    return last && read && hasGrown && [last, read];
  },
  question: ([last, read]) =>
    `its log ended at ${last.changes.lastLogIndex} before the crash, and at ${read.changes.lastLogIndex} after it: how does start read entries that were replaced?`,
});

const restReadAtBoot = askIf<RaftContract>({
  rules: ['conflicting-rest-kept'],
  premise(run) {
    const [, after] = splitAtRestart(culpritSteps(run));
    return after.find(({ cause, changes }) => cause.kind === 'disk' && changes.lastLogIndex);
  },
  question: ({ node }) =>
    `${node} has read this log at its boot: can a crash leave a new snapshot beside an old log, and what does start compare?`,
});

const logInSnapshot = askIf<RaftContract>({
  rules: ['vote-for-older-log'],
  premise(run) {
    const steps = culpritSteps(run);
    const lastLogIndex = lastChange(steps, 'lastLogIndex')?.changes.lastLogIndex;
    const step = steps.findLast(({ cause }) => cause.details.called?.method === 'snapshot');
    return step?.cause.details.called?.args[0] === lastLogIndex && step;
  },
  question: ({ node }) =>
    `the whole log of ${node} is in its snapshot: which last index and term does it compare with?`,
});

const commitAtBoot = askIf<RaftContract>({
  rules: ['committed-without-majority', 'old-term-committed', 'state-machine-safety'],
  premise(run) {
    const [, after] = splitAtRestart(culpritSteps(run));
    const isAlone = after.every(
      ({ cause, changes }) => cause.kind !== 'deliver' && changes.role !== 'leader',
    );
    return isAlone && lastChange(after.slice(1), 'commitIndex');
  },
  question: ({ node }) =>
    `${node} has heard from nobody since its restart, and moves its commitIndex: how much of a log on the disk is known to be committed?`,
});

const throwOnOldRequest = askIf<RaftContract>({
  rules: ['node-threw'],
  premise(run) {
    const steps = culpritSteps(run);
    const last = steps.at(-1);
    const wire = last?.cause.details.wire;
    const term = lastChange(steps, 'term')?.changes.term ?? 0;
    return wire?.kind === 'request' && termOfBody(wire.body) < term && last;
  },
  question: ({ node }) =>
    `${node} throws on a request of an older term: what does the handler compare first?`,
});

const secondReign = askIf<RaftContract, Step[]>({
  rules: ['committed-without-majority'],
  premise(run) {
    const [before, after] = splitAtRestart(culpritSteps(run));
    const steps = after.length > 0 ? after : before;
    const elections = steps.filter(({ changes }) => changes.role === 'leader');
    return (
      elections.length > 1 && elections.at(-1) === lastChange(steps, 'role') && elections.slice(-2)
    );
  },
  question: ([first]) =>
    `${first?.node} has led before: what does it count, and is any of that left from its earlier term?`,
});

const commitBeyondReply = askIf<RaftContract>({
  rules: ['committed-without-majority'],
  premise(run) {
    const step = lastChange(culpritSteps(run), 'commitIndex');
    return (
      step?.atMs === run.about.atMs &&
      confirmedIndexOf(step) < Number(step.changes.commitIndex) &&
      step
    );
  },
  question: (step) =>
    `this reply confirms a log only up to index ${confirmedIndexOf(step)}, and ${step.node} commits ${step.changes.commitIndex}: which copies does it count, and what has proved each?`,
});

/** The end of the AppendEntries whose success this step hears. */
function confirmedIndexOf({
  cause: {
    details: { wire },
  },
}: Step): number {
  const isSuccess = wire?.kind === 'reply' && wire.method === 'appendEntries' && wire.body.success;
  return isSuccess ? wire.args.prevLogIndex + wire.args.entries.length : Infinity;
}

const stuckCandidate = askIf<RaftContract>({
  rules: ['not-followed'],
  premise: (run) =>
    run.about.nodes.flatMap((node) => {
      const steps = stepsOn(run, node);
      const term = lastChange(steps, 'term')?.changes.term;
      const isCandidate = lastChange(steps, 'role')?.changes.role === 'candidate';
      const heartbeat = steps.findLast(
        ({ cause: { details } }) =>
          details.method === 'appendEntries' && termOfBody(details.wire?.args) === term,
      );
      return (isCandidate && heartbeat) || [];
    })[0],
  question: ({ node }) =>
    `${node} hears the leader of its term, and stays a candidate: what makes a candidate a follower again? (§5.2)`,
});

const resignation = askIf<RaftContract>({
  rules: ['needless-election', 'disturbed'],
  premise: ({ steps }) =>
    steps.findLast(
      ({ effects, changes }) =>
        'role' in changes && effects.some(({ details }) => details.before?.role === 'leader'),
    ),
  question: ({ node, changes, cause }) =>
    'term' in changes
      ? `${cause.details.wire?.from ?? node} has brought term ${changes.term} to ${node}: who began that term, why did its timer fire, and who let it?`
      : `${node} stepped down without a higher term: whom had it heard, how long ago, and by which clock?`,
});

const termNotAdopted = askIf<RaftContract>({
  rules: ['no-leader'],
  premise: ({ steps }) =>
    steps
      .filter(({ cause }) => cause.details.method === 'requestVote')
      .slice(-3)
      .find((step) => termOfBody(replyTo(step)?.body) < termOfBody(step.cause.details.wire?.args)),
  question: ({ node }) =>
    `${node} refuses a vote, and stays below the term of the request: when does a request raise the term of its receiver? (§5.1)`,
});

/** Shows the requests that were counted, and none from before. */
function diagnoseSnapshotFlood({ finding, about, steps, describe }: Run) {
  if (finding.ruleId !== 'snapshots-sent') return undefined;
  const sendsSnapshot = ({ atMs, effects }: Step) =>
    atMs >= about.sinceMs &&
    effects.some(
      ({ details: { wire } }) => wire?.method === 'installSnapshot' && wire.kind === 'request',
    );
  return { title: 'The steps that sent them', moments: steps.filter(sendsSnapshot).map(describe) };
}

export const diagnose = firstDiagnosis<RaftContract>(
  ({ steps }) => {
    const suspect = firstSuspectStep(steps);
    return suspect && { suspects: [suspect.step], hint: suspect.hint };
  },
  voteBeforeRecovery,
  diagnoseCrash,
  unwrittenTerm,
  voteNotRecovered,
  logGrownInCrash,
  restReadAtBoot,
  logInSnapshot,
  commitAtBoot,
  throwOnOldRequest,
  secondReign,
  commitBeyondReply,
  stuckCandidate,
  resignation,
  termNotAdopted,
  serialRequests,
  groundlessRefusal,
  diagnoseSnapshotFlood,
);
