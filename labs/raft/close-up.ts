/** Which steps of which node decided a failure. The broken rule says where to look; the trace says what is there. */
import type { Diagnosis, FailedRun, NodeId } from 'faultlab';
import { between, LATE_MS, mentions, withoutRepeats } from '../kit/exchanges.ts';
import { unsafeReplacement } from '../kit/files.ts';
import { s } from '../kit/words.ts';
import type { AppendEntriesArgs, AppendEntriesReply } from './contract.ts';
import { firstSlip, termIn } from './slips.ts';
import { type Step, stepsOf, toldStep } from './steps.ts';

type Topic = (step: Step) => boolean;

const has = ({ cause, effects }: Step, method: string) =>
  [cause, ...effects].some(({ facts }) => facts.method === method);
const isBreak: Topic = ({ cause }) => ['crash', 'restart', 'pause', 'resume'].includes(cause.kind);
const ofTerms: Topic = ({ changes, cause }) =>
  cause.kind !== 'boot' && ['role', 'term', 'votedFor'].some((field) => field in changes);
const ofVotes: Topic = (step) => isBreak(step) || ofTerms(step) || has(step, 'requestVote');
const ofCampaigns: Topic = (step) => ofVotes(step) || has(step, 'preVote');
const ofLog: Topic = (step) =>
  isBreak(step) ||
  step.cause.kind === 'call' ||
  has(step, 'installSnapshot') ||
  step.effects.some(({ kind }) => kind !== 'send');
const ofDisk: Topic = (step) => ofLog(step) || step.cause.kind === 'disk';
const isSnapshot: Topic = ({ cause }) => cause.facts.called?.method === 'snapshot';
const isReply: Topic = ({ cause }) => cause.facts.wire?.kind === 'reply';
const isActive: Topic = (step) => step.effects.length > 0 || step.cause.kind !== 'timer';

const shown = (title: string, steps: readonly Step[], lookAt?: string): Diagnosis => ({
  title,
  moments: [...new Set(steps)].sort((a, b) => a.place - b.place).map(toldStep),
  lookAt,
});

/** The very last step is among them, whatever it is about. */
const lastOf = (steps: readonly Step[], topic: Topic, count: number) => [
  ...steps
    .slice(0, -1)
    .filter(topic)
    .slice(1 - count),
  ...steps.slice(-1),
];

/** A slip goes before the steps at which the rule broke, and has the better question. */
export function closeUp(run: FailedRun): Diagnosis | undefined {
  const steps = stepsOf(run.trace);
  const late = atTheEnd(run, steps);
  const slip = firstSlip(steps);
  if (slip === undefined) return late;
  const moment = toldStep(slip.step);
  const others = late?.moments.filter(({ text }) => !text.startsWith(moment.text)) ?? [];
  return {
    title: `A step against the rules (>)${late ? `. ${late.title}` : ''}`,
    moments: [...others.slice(-5), { ...moment, text: `> ${moment.text}` }],
    lookAt: slip.lookAt,
  };
}

function atTheEnd({ finding, about }: FailedRun, all: readonly Step[]): Diagnosis | undefined {
  // An entry that a later leader lacks: the story goes on to that leader, but its commit has decided.
  const decidedMs = finding.ruleId === 'leader-completeness' ? about.sinceMs : about.atMs;
  const steps = all.filter(between(0, decidedMs));
  const of = (node: NodeId | undefined) => steps.filter((step) => step.node === node);
  // An invariant ends the run in the step that breaks it.
  const node = steps.findLast((step) => about.nodes.includes(step.node))?.node;
  const own = of(node);
  const title = `The last steps of ${node} that bear on this`;
  switch (finding.ruleId) {
    case 'one-vote-per-term':
      return shown(title, lastOf(own, ofVotes, 7), secondVote(own));
    case 'leader-without-majority':
    case 'election-safety':
      return shown(title, lastOf(own, ofVotes, 7));
    case 'durable-before-reply': {
      const failed = own.filter(({ cause }) => cause.facts.error).slice(-1);
      const last = lastOf(own, (step) => ofDisk(step) || ofVotes(step), failed.length > 0 ? 6 : 4);
      const lookAt =
        failed.length > 0
          ? 'the disk has reported an error: what does the code do then, and what may it still believe to be durable?'
          : undefined;
      return shown(title, [...own.filter(isSnapshot).slice(-1), ...failed, ...last], lookAt);
    }
    case 'term-monotonic':
    case 'durability':
    case 'snapshot-forgotten':
      return acrossCrash(own);
    case 'node-threw':
    case 'apply-in-order':
    case 'log-matching':
    case 'state-machine-safety':
    case 'leader-completeness':
    case 'confirmed-entry-gone':
    case 'conflict-kept':
    case 'commits-too-far':
    case 'vote-for-older-log':
      return shown(
        title,
        [
          ...own.filter(isSnapshot).slice(-1),
          ...sinceRestart(own).filter(ofLog).slice(0, 2),
          ...lastOf(own, ofLog, 3),
        ],
        afterLastStep(finding.ruleId, own),
      );
    case 'committed-without-majority':
      return earlyCommit(steps, about.keys[0]);
    case 'stale-read':
    case 'read-not-answered': {
      const reader = of(about.nodes[0]);
      const asked = reader.findLastIndex(({ cause }) => cause.facts.called?.method === 'readIndex');
      const since = reader.slice(asked).filter(isActive);
      return shown(`The read on ${about.nodes[0]}`, [
        ...reader.slice(0, asked).filter(ofTerms).slice(-1),
        ...since.slice(0, 4),
        ...since.filter(ofTerms).slice(0, 1),
        ...since.filter(ofLog).slice(-1),
      ]);
    }
    case 'not-followed':
      return unyielding(about.nodes.map(of));
    case 'needless-election':
    case 'disturbed':
    case 'leader-flapping':
      return unrest(steps);
    case 'no-leader':
      return muteSinceRestart(about.nodes.map(of)) ?? campaigns(about.nodes.map(of));
    case 'no-commit':
    case 'not-applied-everywhere':
    case 'snapshots-sent':
      return muteSinceRestart(about.nodes.map(of)) ?? replication(steps, about.nodes[0]);
    default:
      return undefined;
  }
}

/** What became of the first vote. */
function secondVote(own: readonly Step[]): string | undefined {
  const life = sinceRestart(own);
  const read = life.findIndex(({ cause }) => cause.facts.request?.kind === 'read');
  if (life.slice(0, Math.max(read, 0)).some((step) => has(step, 'requestVote')))
    return 'this request was handled before the disk had been read: what do handlers wait for after a boot?';
  const term = own.slice(own.findLastIndex(({ changes }) => 'term' in changes));
  if (life.includes(term[0] as Step) && term[0]?.cause.kind === 'disk')
    return 'its vote was not read after the restart: is it in all that is written, also when a file is written anew?';
  return undefined;
}

/** Several handlers can break each of these rules. The one that ran last has. */
function afterLastStep(ruleId: string, own: readonly Step[]): string | undefined {
  const last = own.at(-1);
  if (last === undefined) return undefined;
  const { node, cause, changes } = last;
  const request = cause.facts.wire?.kind === 'request' ? cause.facts.wire : undefined;
  const life = sinceRestart(own);
  const isUntold = life.length > 0 && life.every(({ cause }) => cause.kind !== 'deliver');
  if (isUntold && 'commitIndex' in changes)
    return `${node} has heard from nobody since its restart, and moves its commitIndex: how much of a log on the disk is known to be committed?`;
  const end = own.findLast(({ changes }) => changes.lastLogIndex)?.changes.lastLogIndex;
  if (ruleId === 'vote-for-older-log' && end !== undefined && snapshotIndex(own) === end)
    return `the whole log of ${node} is in its snapshot: which last index and term does it compare with?`;
  if (request?.method !== 'appendEntries') return undefined;
  const { term, prevLogIndex } = request.body as AppendEntriesArgs;
  const ownTerm = own.findLast(({ changes }) => changes.term)?.changes.term ?? 0;
  if (term < ownTerm)
    return `${node} is in term ${ownTerm}, and acts on an appendEntries of term ${term}: what does the handler compare first?`;
  return ruleId === 'state-machine-safety'
    ? `${node} applied it when it took an appendEntries: was its own entry at prevLogIndex ${prevLogIndex} that of the leader, and where is that compared?`
    : undefined;
}

const snapshotIndex = (own: readonly Step[]) =>
  Number(own.findLast(isSnapshot)?.cause.facts.called?.args[0] ?? 0);

function sinceRestart(own: readonly Step[]): Step[] {
  const i = own.findLastIndex(({ cause }) => cause.kind === 'restart');
  return i < 0 ? [] : own.slice(i);
}

/** What a node wrote before its last crash, and what it made of that. */
function acrossCrash(own: readonly Step[], lookAt?: string): Diagnosis | undefined {
  const after = sinceRestart(own);
  if (after.length === 0) return undefined;
  const before = own.slice(0, -after.length);
  const lastChange = (field: 'term' | 'lastLogIndex') =>
    before.findLast(({ changes }) => field in changes);
  const found = after.find(({ changes }) => changes.term)?.changes;
  const newTerm = lastChange('term');
  const hasLostTerm = newTerm !== undefined && Number(found?.term) < Number(newTerm.changes.term);
  const isWhole =
    found !== undefined &&
    !hasLostTerm &&
    found.lastLogIndex === lastChange('lastLogIndex')?.changes.lastLogIndex;
  const torn = before.findLastIndex(({ cause }) => cause.facts.lostOperations);
  const steps = [
    ...(hasLostTerm ? before.slice(before.indexOf(newTerm)).filter(ofDisk).slice(0, 3) : []),
    ...(torn < 0
      ? []
      : before
          .slice(torn)
          .filter((step) => isBreak(step) || step.cause.kind === 'disk')
          .slice(0, 4)),
    ...before.filter(ofDisk).slice(-5),
    ...after.filter(ofDisk).slice(0, 2),
    ...after.filter(ofLog).slice(0, 2),
    ...after.filter(ofVotes).slice(-2),
  ];
  const hasVoted = after.slice(-1).some((step) => has(step, 'requestVote'));
  const vote =
    isWhole && hasVoted
      ? 'its log is as long as before the crash: what does it compare before it votes?'
      : undefined;
  const lengths = [lastChange('lastLogIndex')?.changes.lastLogIndex, found?.lastLogIndex];
  const longer =
    Number(lengths[1]) > Number(lengths[0])
      ? `its log ended at ${lengths[0]} before the crash, and at ${lengths[1]} after it: how does start read entries that were replaced?`
      : undefined;
  return shown(
    `${own[0]?.node} before and after its last crash`,
    steps,
    longer ?? vote ?? unsafeWrite(before) ?? lookAt ?? unsavedTerm(hasLostTerm && newTerm, before),
  );
}

/** Of the steps up to a crash. */
function unsafeWrite(before: readonly Step[]): string | undefined {
  const requests = before.flatMap(({ cause }) => cause.facts.request ?? []);
  return unsafeReplacement(requests, before.at(-1)?.cause.facts.undoneNames ?? []);
}

/** `step` has raised a term that is gone after the crash. */
function unsavedTerm(step: Step | false | undefined, before: readonly Step[]): string | undefined {
  if (!step) return undefined;
  const since = before.slice(before.indexOf(step));
  if (since.some(({ cause }) => cause.facts.request?.kind === 'fsync'))
    return `term ${step.changes.term} came at ${s(step.atMs)}, and later fsyncs did not save it: does this way to a new term write it?`;
  return step.changes.role === 'candidate'
    ? `${step.node} asked for votes in term ${step.changes.term} before an fsync: what must a campaign wait for?`
    : undefined;
}

function muteSinceRestart(nodes: readonly Step[][]): Diagnosis | undefined {
  const mute = nodes.find((own) => {
    const life = sinceRestart(own);
    return (
      life.length > 0 &&
      life.at(-1)?.cause.kind !== 'crash' &&
      life.every(({ effects }) => effects.every(({ kind }) => kind !== 'send'))
    );
  });
  return (
    mute &&
    acrossCrash(
      mute,
      `${mute[0]?.node} has sent nothing since its restart: what have its crashes left in the files, and can start read that?`,
    )
  );
}

/** What the leader had heard when it applied the command; without one, when it applied last. */
function earlyCommit(steps: readonly Step[], command: string | undefined): Diagnosis | undefined {
  const applies = ({ effects }: Step) =>
    effects.some(({ facts }) => facts.emitted && mentions(facts.emitted.value, command ?? 'index'));
  const commit = command === undefined ? steps.findLast(applies) : steps.find(applies);
  if (commit === undefined) return undefined;
  const own = steps.slice(0, steps.indexOf(commit) + 1).filter(({ node }) => node === commit.node);
  const term = own.slice(own.findLastIndex(({ changes }) => changes.role === 'leader'));
  const replies = term.filter((step) => isReply(step) && has(step, 'appendEntries'));
  const lastOfEach = new Map(replies.map((step) => [step.cause.facts.wire?.from, step]));
  const late = replies.filter(({ atMs, sentMs = atMs }) => atMs - sentMs > LATE_MS);
  const hasLed = own.filter(({ changes }) => changes.role === 'leader').length > 1;
  return shown(
    `What ${commit.node} had heard in this term when it committed`,
    [
      ...term.slice(0, 1),
      ...late.slice(-2),
      ...lastOfEach.values(),
      ...lastOf(term, (step) => isReply(step) || ofLog(step), 4),
    ],
    hasLed
      ? `${commit.node} has led before: what does it count, and is any of that left from its earlier term?`
      : undefined,
  );
}

function unyielding(nodes: readonly Step[][]): Diagnosis | undefined {
  const own = nodes.find(
    (steps) => steps.findLast(({ changes }) => changes.role)?.changes.role === 'candidate',
  );
  return (
    own &&
    shown(
      `The last steps of ${own[0]?.node}`,
      lastOf(own, ofLog, 4),
      'what makes a candidate a follower again? (§5.2)',
    )
  );
}

/** How the first leader lost its place. */
function unrest(steps: readonly Step[]): Diagnosis | undefined {
  const elected = steps.findIndex(({ changes }) => changes.role === 'leader');
  const since = steps.slice(elected + 1);
  const end = since.find(({ node, changes }) => node === steps[elected]?.node && changes.role);
  if (end === undefined) return undefined;
  const before = since.slice(0, since.indexOf(end) + 1);
  const rival = before.find(({ changes }) => changes.role === 'candidate') ?? end;
  const title = `How ${end.node} lost the lead`;
  if ('term' in end.changes)
    return shown(title, [
      ...before
        .slice(0, before.indexOf(rival))
        .filter(({ node }) => node === rival.node)
        .filter(isActive)
        .slice(-3),
      rival,
      ...lastOf(before, ofCampaigns, 2),
    ]);
  return shown(
    title,
    lastOf(
      before.filter(({ node }) => node === end.node),
      isActive,
      5,
    ),
    `${end.node} stepped down without a higher term: whom had it heard, how long ago, and by which clock?`,
  );
}

/** The last thing that each node has asked, answered or become. */
function campaigns(nodes: readonly Step[][]): Diagnosis {
  const steps = nodes
    .slice(0, 3)
    .flatMap((own) => [
      ...own.filter(ofTerms).slice(-1),
      ...own.filter((step) => ofCampaigns(step) && step.cause.kind === 'timer').slice(-1),
      ...own.filter((step) => step.cause.facts.wire?.kind === 'request').slice(-1),
    ]);
  const unmoved = steps.find(({ cause: { facts }, effects }) => {
    const reply = effects.find((one) => one.facts.wire?.args === facts.wire?.args)?.facts.wire;
    return facts.method === 'requestVote' && termIn(reply?.body) < termIn(facts.wire?.args);
  });
  return shown(
    'What these nodes last became, asked, and were asked',
    steps,
    unmoved &&
      `${unmoved.node} refuses a vote, and stays below the term of the request: when does a request raise the term of its receiver? (§5.1)`,
  );
}

function replication(steps: readonly Step[], leader: NodeId | undefined): Diagnosis {
  if (leader === undefined)
    return shown(
      'The last steps with a snapshot',
      steps.filter((step) => has(step, 'installSnapshot')).slice(0, 6),
    );
  const snapshots = steps.filter(isSnapshot);
  const own = steps.filter((step) => step.node === leader && isActive(step));
  return {
    title: `The last steps of ${leader}`,
    moments: withoutRepeats([...snapshots.slice(-1), ...own.slice(-6)].map(toldStep)),
    lookAt: refusedInSnapshot(steps, own),
  };
}

/** A follower refuses to go on from an entry that it has compacted. `own` are the steps of its leader. */
function refusedInSnapshot(steps: readonly Step[], own: readonly Step[]): string | undefined {
  const wire = own.findLast(isReply)?.cause.facts.wire;
  if (wire?.method !== 'appendEntries' || (wire.body as AppendEntriesReply).success)
    return undefined;
  const { prevLogIndex } = wire.args as AppendEntriesArgs;
  const index = snapshotIndex(steps.filter(({ node }) => node === wire.from));
  return prevLogIndex < index
    ? `${wire.from} refuses what comes after index ${prevLogIndex}, which its snapshot of ${index} covers: how does it check such a prevLogIndex, and what does it tell the leader?`
    : undefined;
}
