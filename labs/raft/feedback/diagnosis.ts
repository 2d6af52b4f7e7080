/**
 * The diagnosis of a failed run: the steps that caused the failure. The broken rule selects the
 * node and the kind of steps; the trace supplies them.
 */
import type { Diagnosis, FailedRun, NodeId } from 'faultlab';
import { between, LATE_MS, mentions, mergeRepeats } from '../../kit/exchanges.ts';
import { unsafeReplacement } from '../../kit/files.ts';
import { formatSeconds } from '../../kit/format.ts';
import type { AppendEntriesArgs, AppendEntriesReply } from '../contract.ts';
import { describeStep, type Step, stepsOf } from './steps.ts';
import { firstSuspectStep, termIn } from './suspect-steps.ts';

type StepFilter = (step: Step) => boolean;

const involvesRpc = ({ cause, effects }: Step, method: string) =>
  [cause, ...effects].some(({ details }) => details.method === method);
const isInterruption: StepFilter = ({ cause }) =>
  ['crash', 'restart', 'pause', 'resume'].includes(cause.kind);
const concernsTerm: StepFilter = ({ changes, cause }) =>
  cause.kind !== 'boot' && ['role', 'term', 'votedFor'].some((field) => field in changes);
const concernsVote: StepFilter = (step) =>
  isInterruption(step) || concernsTerm(step) || involvesRpc(step, 'requestVote');
const concernsCampaign: StepFilter = (step) => concernsVote(step) || involvesRpc(step, 'preVote');
const concernsLog: StepFilter = (step) =>
  isInterruption(step) ||
  step.cause.kind === 'call' ||
  involvesRpc(step, 'installSnapshot') ||
  step.effects.some(({ kind }) => kind !== 'send');
const concernsDisk: StepFilter = (step) => concernsLog(step) || step.cause.kind === 'disk';
const isSnapshot: StepFilter = ({ cause }) => cause.details.called?.method === 'snapshot';
const isReply: StepFilter = ({ cause }) => cause.details.wire?.kind === 'reply';
const isActive: StepFilter = (step) => step.effects.length > 0 || step.cause.kind !== 'timer';

const diagnosisOf = (title: string, steps: readonly Step[], lookAt?: string): Diagnosis => ({
  title,
  moments: [...new Set(steps)].sort((a, b) => a.position - b.position).map(describeStep),
  lookAt,
});

/** The last `count` steps that match. The final step is included even if it does not match. */
const lastMatching = (steps: readonly Step[], filter: StepFilter, count: number) => [
  ...steps
    .slice(0, -1)
    .filter(filter)
    .slice(1 - count),
  ...steps.slice(-1),
];

/** Diagnoses a run. A suspect step is added to the steps shown, and its hint takes precedence. */
export function diagnose(run: FailedRun): Diagnosis | undefined {
  const steps = stepsOf(run.trace);
  const ruleDiagnosis = diagnoseRule(run, steps);
  const suspect = firstSuspectStep(steps);
  if (suspect === undefined) return ruleDiagnosis;
  const entry = describeStep(suspect.step);
  const others = ruleDiagnosis?.moments.filter(({ text }) => !text.startsWith(entry.text)) ?? [];
  return {
    title: `A step against the rules (>)${ruleDiagnosis ? `. ${ruleDiagnosis.title}` : ''}`,
    moments: [...others.slice(-5), { ...entry, text: `> ${entry.text}` }],
    lookAt: suspect.lookAt,
  };
}

function diagnoseRule({ finding, about }: FailedRun, all: readonly Step[]): Diagnosis | undefined {
  // For leader completeness the cause is the commit, although the story goes on to the later
  // leader.
  const decidedMs = finding.ruleId === 'leader-completeness' ? about.sinceMs : about.atMs;
  const steps = all.filter(between(0, decidedMs));
  const stepsOn = (node: NodeId | undefined) => steps.filter((step) => step.node === node);
  // An invariant ends the run in the step that breaks it.
  const node = steps.findLast((step) => about.nodes.includes(step.node))?.node;
  const nodeSteps = stepsOn(node);
  const title = `The last steps of ${node} that bear on this`;
  // A voter that has restarted may have read back a different log from the one it had.
  const isVoteAfterCrash =
    finding.ruleId === 'vote-for-older-log' && sinceRestart(nodeSteps).length > 0;
  if (isVoteAfterCrash) return diagnoseCrash(nodeSteps);
  switch (finding.ruleId) {
    case 'vote-forgotten':
    case 'one-vote-per-term':
      return diagnosisOf(
        title,
        lastMatching(nodeSteps, concernsVote, 7),
        secondVoteHint(nodeSteps),
      );
    case 'hopeless-term':
    case 'no-campaign':
      return diagnosisOf(title, lastMatching(nodeSteps, concernsCampaign, 6));
    case 'leader-without-majority':
    case 'election-safety':
      return diagnosisOf(title, lastMatching(nodeSteps, concernsVote, 7));
    case 'not-silent':
    case 'committed-before-durable':
    case 'durable-before-reply': {
      const failed = nodeSteps.filter(({ cause }) => cause.details.error).slice(-1);
      const last = lastMatching(
        nodeSteps,
        (step) => concernsDisk(step) || concernsVote(step),
        failed.length > 0 ? 6 : 4,
      );
      const lookAt =
        failed.length > 0
          ? 'the disk has reported an error: what does the code do then, and what may it still believe to be durable?'
          : undefined;
      return diagnosisOf(
        title,
        [...nodeSteps.filter(isSnapshot).slice(-1), ...failed, ...last],
        lookAt,
      );
    }
    case 'term-monotonic':
    case 'durability':
    case 'snapshot-forgotten':
      return diagnoseCrash(nodeSteps);
    case 'node-threw':
    case 'apply-in-order':
    case 'restore-goes-back':
    case 'snapshot-content':
    case 'stale-term':
    case 'wrong-last-entry':
    case 'replaced-entries-kept':
    case 'old-term-committed':
    case 'log-matching':
    case 'state-machine-safety':
    case 'leader-completeness':
    case 'confirmed-entry-gone':
    case 'conflict-kept':
    case 'commits-too-far':
    case 'vote-for-older-log':
      return diagnosisOf(
        title,
        [
          ...nodeSteps.filter(isSnapshot).slice(-1),
          ...sinceRestart(nodeSteps).filter(concernsLog).slice(0, 2),
          ...lastMatching(nodeSteps, concernsLog, 3),
        ],
        lastHandlerHint(finding.ruleId, nodeSteps),
      );
    case 'committed-without-majority':
      return diagnoseEarlyCommit(steps, about.keys[0]);
    case 'stale-read':
    case 'unconfirmed-read':
    case 'read-not-answered': {
      const reader = stepsOn(about.nodes[0]);
      const readPosition = reader.findLastIndex(
        ({ cause }) => cause.details.called?.method === 'readIndex',
      );
      const since = reader.slice(readPosition).filter(isActive);
      return diagnosisOf(`The read on ${about.nodes[0]}`, [
        ...reader.slice(0, readPosition).filter(concernsTerm).slice(-1),
        ...since.slice(0, 4),
        ...since.filter(concernsTerm).slice(0, 1),
        ...since.filter(concernsLog).slice(-1),
      ]);
    }
    case 'not-followed':
      return diagnoseStuckCandidate(about.nodes.map(stepsOn));
    case 'needless-election':
    case 'disturbed':
    case 'leader-flapping':
      return diagnoseLostLeadership(steps);
    case 'no-leader':
      return (
        diagnoseSilentRestart(about.nodes.map(stepsOn)) ??
        diagnoseCampaigns(about.nodes.map(stepsOn))
      );
    case 'no-commit':
    case 'not-applied-everywhere':
    case 'snapshots-sent':
      return (
        diagnoseSilentRestart(about.nodes.map(stepsOn)) ??
        diagnoseReplication(steps, about.nodes[0])
      );
    default:
      return undefined;
  }
}

/** A hint about how the first vote was lost. */
function secondVoteHint(nodeSteps: readonly Step[]): string | undefined {
  const sinceBoot = sinceRestart(nodeSteps);
  const read = sinceBoot.findIndex(({ cause }) => cause.details.request?.kind === 'read');
  if (sinceBoot.slice(0, Math.max(read, 0)).some((step) => involvesRpc(step, 'requestVote')))
    return 'this request was handled before the disk had been read: what do handlers wait for after a boot?';
  const term = nodeSteps.slice(nodeSteps.findLastIndex(({ changes }) => 'term' in changes));
  if (sinceBoot.includes(term[0] as Step) && term[0]?.cause.kind === 'disk')
    return 'its vote was not read after the restart: is it in all that is written, also when a file is written anew?';
  return undefined;
}

/** Several handlers can break each of these rules, so the hint is about the one that ran last. */
function lastHandlerHint(ruleId: string, nodeSteps: readonly Step[]): string | undefined {
  const last = nodeSteps.at(-1);
  if (last === undefined) return undefined;
  const { node, cause, changes } = last;
  const request = cause.details.wire?.kind === 'request' ? cause.details.wire : undefined;
  const sinceBoot = sinceRestart(nodeSteps);
  const hasHeardNothing =
    sinceBoot.length > 0 && sinceBoot.every(({ cause }) => cause.kind !== 'deliver');
  if (hasHeardNothing && 'commitIndex' in changes)
    return `${node} has heard from nobody since its restart, and moves its commitIndex: how much of a log on the disk is known to be committed?`;
  const end = nodeSteps.findLast(({ changes }) => changes.lastLogIndex)?.changes.lastLogIndex;
  if (ruleId === 'vote-for-older-log' && end !== undefined && snapshotIndex(nodeSteps) === end)
    return `the whole log of ${node} is in its snapshot: which last index and term does it compare with?`;
  if (request?.method !== 'appendEntries') return undefined;
  const { term, prevLogIndex } = request.body as AppendEntriesArgs;
  const ownTerm = nodeSteps.findLast(({ changes }) => changes.term)?.changes.term ?? 0;
  if (term < ownTerm)
    return `${node} is in term ${ownTerm}, and acts on an appendEntries of term ${term}: what does the handler compare first?`;
  return ruleId === 'state-machine-safety'
    ? `${node} applied it when it took an appendEntries: was its own entry at prevLogIndex ${prevLogIndex} that of the leader, and where is that compared?`
    : undefined;
}

const snapshotIndex = (nodeSteps: readonly Step[]) =>
  Number(nodeSteps.findLast(isSnapshot)?.cause.details.called?.args[0] ?? 0);

function sinceRestart(nodeSteps: readonly Step[]): Step[] {
  const i = nodeSteps.findLastIndex(({ cause }) => cause.kind === 'restart');
  return i < 0 ? [] : nodeSteps.slice(i);
}

/** The steps of the latest incarnation, which may be the first. */
function sinceBootOf(nodeSteps: readonly Step[]): readonly Step[] {
  const steps = sinceRestart(nodeSteps);
  return steps.length > 0 ? steps : nodeSteps;
}

/** Shows what a node wrote before its last crash, and what it recovered afterwards. */
function diagnoseCrash(nodeSteps: readonly Step[], lookAt?: string): Diagnosis | undefined {
  const after = sinceRestart(nodeSteps);
  if (after.length === 0) return undefined;
  const before = nodeSteps.slice(0, -after.length);
  const lastChange = (field: 'term' | 'lastLogIndex') =>
    before.findLast(({ changes }) => field in changes);
  const recovered = after.find(({ changes }) => changes.term)?.changes;
  const newTerm = lastChange('term');
  const hasLostTerm =
    newTerm !== undefined && Number(recovered?.term) < Number(newTerm.changes.term);
  const isIntact =
    recovered !== undefined &&
    !hasLostTerm &&
    recovered.lastLogIndex === lastChange('lastLogIndex')?.changes.lastLogIndex;
  const lossyCrashIndex = before.findLastIndex(({ cause }) => cause.details.lostOperations);
  const failedFsync = sinceBootOf(before).find(({ cause }) => cause.details.error === 'EIO');
  const failedFsyncHint =
    failedFsync &&
    `an fsync failed at ${formatSeconds(failedFsync.atMs)}, before this crash: what did the code do then, and what did it believe to be durable?`;
  const steps = [
    ...(failedFsync ? [failedFsync] : []),
    ...(hasLostTerm ? before.slice(before.indexOf(newTerm)).filter(concernsDisk).slice(0, 3) : []),
    ...(lossyCrashIndex < 0
      ? []
      : before
          .slice(lossyCrashIndex)
          .filter((step) => isInterruption(step) || step.cause.kind === 'disk')
          .slice(0, 4)),
    ...before.filter(concernsDisk).slice(-5),
    ...after.filter(concernsDisk).slice(0, 2),
    ...after.filter(concernsLog).slice(0, 2),
    ...after.filter(concernsVote).slice(-2),
  ];
  const hasVoted = after.slice(-1).some((step) => involvesRpc(step, 'requestVote'));
  const voteHint =
    isIntact && hasVoted
      ? 'its log is as long as before the crash: what does it compare before it votes?'
      : undefined;
  const lengths = [lastChange('lastLogIndex')?.changes.lastLogIndex, recovered?.lastLogIndex];
  const longerLogHint =
    Number(lengths[1]) > Number(lengths[0])
      ? `its log ended at ${lengths[0]} before the crash, and at ${lengths[1]} after it: how does start read entries that were replaced?`
      : undefined;
  return diagnosisOf(
    `${nodeSteps[0]?.node} before and after its last crash`,
    steps,
    failedFsyncHint ??
      longerLogHint ??
      voteHint ??
      unsafeWriteHint(before) ??
      lookAt ??
      unsavedTermHint(hasLostTerm && newTerm, before),
  );
}

/** A hint for a file that was replaced unsafely. `before` holds the steps up to the crash. */
function unsafeWriteHint(before: readonly Step[]): string | undefined {
  const requests = before.flatMap(({ cause }) => cause.details.request ?? []);
  return unsafeReplacement(requests, before.at(-1)?.cause.details.undoneNames ?? []);
}

/** A hint for a term that `step` raised, and that was lost in the crash. */
function unsavedTermHint(
  step: Step | false | undefined,
  before: readonly Step[],
): string | undefined {
  if (!step) return undefined;
  const since = before.slice(before.indexOf(step));
  if (since.some(({ cause }) => cause.details.request?.kind === 'fsync'))
    return `term ${step.changes.term} came at ${formatSeconds(step.atMs)}, and later fsyncs did not save it: does this way to a new term write it?`;
  return step.changes.role === 'candidate'
    ? `${step.node} asked for votes in term ${step.changes.term} before an fsync: what must a campaign wait for?`
    : undefined;
}

function diagnoseSilentRestart(nodes: readonly Step[][]): Diagnosis | undefined {
  const silent = nodes.find((nodeSteps) => {
    const sinceBoot = sinceRestart(nodeSteps);
    return (
      sinceBoot.length > 0 &&
      sinceBoot.at(-1)?.cause.kind !== 'crash' &&
      sinceBoot.every(({ effects }) => effects.every(({ kind }) => kind !== 'send'))
    );
  });
  return (
    silent &&
    diagnoseCrash(
      silent,
      `${silent[0]?.node} has sent nothing since its restart: what have its crashes left in the files, and can start read that?`,
    )
  );
}

/** Shows the replies that the leader had when it applied `command`, or else its last entry. */
function diagnoseEarlyCommit(
  steps: readonly Step[],
  command: string | undefined,
): Diagnosis | undefined {
  const applies = ({ effects }: Step) =>
    effects.some(
      ({ details }) => details.emitted && mentions(details.emitted.value, command ?? 'index'),
    );
  const commit = command === undefined ? steps.findLast(applies) : steps.find(applies);
  if (commit === undefined) return undefined;
  const nodeSteps = steps
    .slice(0, steps.indexOf(commit) + 1)
    .filter(({ node }) => node === commit.node);
  const term = nodeSteps.slice(nodeSteps.findLastIndex(({ changes }) => changes.role === 'leader'));
  const replies = term.filter((step) => isReply(step) && involvesRpc(step, 'appendEntries'));
  const lastOfEach = new Map(replies.map((step) => [step.cause.details.wire?.from, step]));
  const lateReplies = replies.filter(({ atMs, sentMs = atMs }) => atMs - sentMs > LATE_MS);
  const hasLedBefore = nodeSteps.filter(({ changes }) => changes.role === 'leader').length > 1;
  return diagnosisOf(
    `What ${commit.node} had heard in this term when it committed`,
    [
      ...term.slice(0, 1),
      ...lateReplies.slice(-2),
      ...lastOfEach.values(),
      ...lastMatching(term, (step) => isReply(step) || concernsLog(step), 4),
    ],
    hasLedBefore
      ? `${commit.node} has led before: what does it count, and is any of that left from its earlier term?`
      : undefined,
  );
}

function diagnoseStuckCandidate(nodes: readonly Step[][]): Diagnosis | undefined {
  const nodeSteps = nodes.find(
    (steps) => steps.findLast(({ changes }) => changes.role)?.changes.role === 'candidate',
  );
  return (
    nodeSteps &&
    diagnosisOf(
      `The last steps of ${nodeSteps[0]?.node}`,
      lastMatching(nodeSteps, concernsLog, 4),
      'what makes a candidate a follower again? (§5.2)',
    )
  );
}

/** Shows how the first leader was deposed. */
function diagnoseLostLeadership(steps: readonly Step[]): Diagnosis | undefined {
  const elected = steps.findIndex(({ changes }) => changes.role === 'leader');
  const since = steps.slice(elected + 1);
  const end = since.find(({ node, changes }) => node === steps[elected]?.node && changes.role);
  if (end === undefined) return undefined;
  const before = since.slice(0, since.indexOf(end) + 1);
  const rival = before.find(({ changes }) => changes.role === 'candidate') ?? end;
  const title = `How ${end.node} lost the lead`;
  if ('term' in end.changes)
    return diagnosisOf(title, [
      ...before
        .slice(0, before.indexOf(rival))
        .filter(({ node }) => node === rival.node)
        .filter(isActive)
        .slice(-3),
      rival,
      ...lastMatching(before, concernsCampaign, 2),
    ]);
  return diagnosisOf(
    title,
    lastMatching(
      before.filter(({ node }) => node === end.node),
      isActive,
      5,
    ),
    `${end.node} stepped down without a higher term: whom had it heard, how long ago, and by which clock?`,
  );
}

/** Shows the last role change, campaign and incoming request of each node. */
function diagnoseCampaigns(nodes: readonly Step[][]): Diagnosis {
  const steps = nodes
    .slice(0, 3)
    .flatMap((nodeSteps) => [
      ...nodeSteps.filter(concernsTerm).slice(-1),
      ...nodeSteps
        .filter((step) => concernsCampaign(step) && step.cause.kind === 'timer')
        .slice(-1),
      ...nodeSteps.filter((step) => step.cause.details.wire?.kind === 'request').slice(-1),
    ]);
  const termNotRaised = steps.find(({ cause: { details }, effects }) => {
    const reply = effects.find((effect) => effect.details.wire?.args === details.wire?.args)
      ?.details.wire;
    return details.method === 'requestVote' && termIn(reply?.body) < termIn(details.wire?.args);
  });
  return diagnosisOf(
    'What these nodes last became, asked, and were asked',
    steps,
    termNotRaised &&
      `${termNotRaised.node} refuses a vote, and stays below the term of the request: when does a request raise the term of its receiver? (§5.1)`,
  );
}

function diagnoseReplication(steps: readonly Step[], leader: NodeId | undefined): Diagnosis {
  if (leader === undefined)
    return diagnosisOf(
      'The last steps with a snapshot',
      steps.filter((step) => involvesRpc(step, 'installSnapshot')).slice(0, 6),
    );
  const snapshots = steps.filter(isSnapshot);
  const nodeSteps = steps.filter((step) => step.node === leader && isActive(step));
  return {
    title: `The last steps of ${leader}`,
    moments: mergeRepeats([...snapshots.slice(-1), ...nodeSteps.slice(-6)].map(describeStep)),
    lookAt: compactedRefusalHint(steps, nodeSteps),
  };
}

/**
 * A hint for a follower that rejects a `prevLogIndex` inside its snapshot. `nodeSteps` are the
 * steps of its leader.
 */
function compactedRefusalHint(
  steps: readonly Step[],
  nodeSteps: readonly Step[],
): string | undefined {
  const wire = nodeSteps.findLast(isReply)?.cause.details.wire;
  if (wire?.method !== 'appendEntries' || (wire.body as AppendEntriesReply).success)
    return undefined;
  const { prevLogIndex } = wire.args as AppendEntriesArgs;
  const index = snapshotIndex(steps.filter(({ node }) => node === wire.from));
  return prevLogIndex < index
    ? `${wire.from} refuses what comes after index ${prevLogIndex}, which its snapshot of ${index} covers: how does it check such a prevLogIndex, and what does it tell the leader?`
    : undefined;
}
