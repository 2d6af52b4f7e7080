/**
 * What `lab explain raft` asks: about a run of Figure 8, in which an entry that a majority holds is
 * replaced, and about one in which all nodes lose power again and again.
 */
import {
  citeEvent,
  formatList,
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
  whichLine,
} from 'faultlab';
import type { RaftContract } from '../checks/types.ts';
import type { LogEntry, RaftState } from '../contract.ts';
import { Logs } from './logs.ts';

const formatEntry = ({ term, command }: LogEntry) =>
  `${command === null ? 'a no-op' : command} of term ${term}`;

/** Asks why the overwrite in Figure 8 is safe (§5.4.2). */
const overwriteQuestion = question('overwritten', (run) => {
  const { overwrites } = new Logs(run);
  const [widestOverwrite] = [...overwrites].sort((a, b) => b.holders.length - a.holders.length);
  if (widestOverwrite === undefined) return undefined;
  const { event, node, leader, index, before, after, holders } = widestOverwrite;
  const isMajority = holders.length > run.nodes.length / 2;
  const holdersText = `${formatList(holders)} – ${holders.length} of ${run.nodes.length} –`;
  const correctAnswer = isMajority
    ? `it was not committed: a majority held it, but no entry of a later leader’s own term after it, and entries of older terms are not committed by counting (§5.4.2)`
    : `it was not committed: only a minority held it, so no leader could count a majority for it (§5.3)`;
  return {
    text: `${citeEvent(event)}: ${node} confirms ${formatEntry(after)} from its leader ${leader} at index ${index}, in place of ${formatEntry(before)}, which ${holdersText} had confirmed by then. Why does this break no promise?`,
    fact: `No node applied ${formatEntry(before)} in this run, before #${event.number} or after it.`,
    about: [event],
    answer: {
      choice: correctAnswer,
      wrong: [
        `it was committed, but ${leader} leads a later term, and a later leader may replace what an earlier one has committed`,
        `it was committed, but ${node} had not applied it yet, and only what is applied is promised`,
        isMajority
          ? `it was not committed: some of the nodes that held it were cut off at the time, and a copy on such a node does not count`
          : `it was not committed: its leader had not written it to its own disk when it was cut off`,
      ],
    },
  };
});

/** Asks why a node may vote for a candidate that lacks some of the voter's entries (§5.4.1). */
const voteQuestion = question('voted', (run: RunRecord<RaftContract>) => {
  const grantedVotes = run.all('send').flatMap((event) => {
    const { wire } = event.details;
    const isGranted =
      wire?.kind === 'reply' && wire.method === 'requestVote' && wire.body.voteGranted;
    if (!isGranted) return [];
    const { args } = wire;
    const logs = new Logs(run, event.number);
    const voterLastEntry = logs.lastPosition(wire.from);
    if (
      voterLastEntry === undefined ||
      logs.entryAt(wire.to, voterLastEntry.index)?.term === voterLastEntry.term
    )
      return [];
    return [{ event, args, voterLastEntry, voter: wire.from, candidate: wire.to }];
  });
  // Pick a candidate whose log has a newer last term than the voter's, and at most 1 more entry.
  const vote = grantedVotes.find(
    ({ args, voterLastEntry }) =>
      args.lastLogTerm > voterLastEntry.term && args.lastLogIndex <= voterLastEntry.index + 1,
  );
  if (vote === undefined) return undefined;
  const { event, args, voterLastEntry, voter, candidate } = vote;
  const [index, term] = [args.lastLogIndex, args.lastLogTerm];
  return {
    text: `${citeEvent(event)}: ${voter} votes for ${candidate} in term ${args.term}. The log of ${voter} holds entries that ${candidate} lacks. Why may ${voter} vote for it all the same?`,
    fact: `${candidate} asked with last index ${index} of term ${term}; the last entry of ${voter} was index ${voterLastEntry.index} of term ${voterLastEntry.term}.`,
    about: [event],
    answer: {
      choice: `the last entry of ${candidate} is of term ${term}, and that of ${voter} is of term ${voterLastEntry.term}: the later term wins`,
      wrong: [
        `${candidate} had led before, in term ${term}, and a node that has led is up to date`,
        `the log of ${candidate} has more committed entries than that of ${voter}`,
        `${voter} had not voted in term ${args.term}, and votes for whoever asks first`,
      ],
    },
  };
});

const isElected = ({ details }: RunEvent) => details.role === 'leader';

/** Asks which nodes claim to be leader, at a moment when the answer is least obvious. */
const leadersQuestion = question('who-led', (run: RunRecord<RaftContract>) => {
  const firstMs = run.all('state').find(isElected)?.atMs ?? 0;
  const sampleTimesMs = run
    .all('state')
    .filter(({ atMs }) => atMs > firstMs)
    .map(({ atMs }) => atMs + 15);
  const samples = sampleTimesMs.map((ms) => {
    const leaders = run.nodes.flatMap((node) => {
      const { role, term } = run.stateAt(node, ms) ?? {};
      return role === 'leader' ? [{ node, term }] : [];
    });
    return { ms, leaders };
  });
  // Prefers several leaders, then none, and among equals the latest moment.
  const rank = (count: number) => (count > 1 ? count : count === 0 ? 1 : 0);
  const [best] = samples.reverse().sort((a, b) => rank(b.leaders.length) - rank(a.leaders.length));
  if (best === undefined) return undefined;
  const { ms, leaders } = best;
  const format = (list: readonly { node: NodeId; term?: number | undefined }[]) =>
    list.length === 0
      ? 'nobody'
      : formatList(list.map(({ node, term }) => `${node} (term ${term})`));
  const elections = run
    .all('state')
    .filter((event) => isElected(event) && event.atMs <= ms)
    .map(({ node = '', details }) => ({ node, term: details.term as number }));
  const { term: newestTerm } = elections.at(-1) ?? {};
  const singleLeaderChoices = run.nodes.map((node) => [{ node, term: newestTerm }]);
  const subsets = [
    leaders.slice(0, 1),
    leaders.slice(1),
    elections,
    elections.slice(-1),
    elections.slice(-2),
  ];
  return {
    text: `At ${seconds(ms)}, which nodes say of themselves (inspect) that they lead?`,
    fact: `At ${seconds(ms)}: ${run.nodes
      .map((node) => {
        const { role = 'down', term = '-' } = run.stateAt(node, ms) ?? {};
        return `${node} ${role} in term ${term}`;
      })
      .join(', ')}.`,
    about: run.events.filter(({ atMs, kind }) => kind === 'state' && Math.abs(atMs - ms) < 400),
    answer: {
      choice: format(leaders),
      wrong: [...[...subsets, ...singleLeaderChoices].map(format), 'nobody'],
    },
  };
});

/** Asks which state survives a power failure (Figure 2, persistent and volatile state). */
const restartStateQuestion = question('remembers', (run: RunRecord<RaftContract>) => {
  const restarts = run.all('restart').flatMap((event) => {
    const node = event.node as NodeId;
    const crash = run.all('crash', node).findLast(({ number }) => number < event.number);
    const before = crash && run.stateAfter(node, crash.number - 1);
    const next = run.all('deliver', node).find(({ number }) => number > event.number);
    const after = next && run.stateAfter(node, next.number - 1);
    return before && after && next ? [{ event, node, before, after }] : [];
  });
  const restart = restarts.find(
    ({ before, after }) => before.role === 'leader' && before.commitIndex !== after.commitIndex,
  );
  if (restart === undefined) return undefined;
  const { event, node, before, after } = restart;
  const format = ({ role, term, votedFor, commitIndex, lastLogIndex }: Partial<RaftState>) =>
    `${role}, term ${term}, votedFor ${votedFor ?? 'nobody'}, lastLogIndex ${lastLogIndex}, commitIndex ${commitIndex}`;
  const wrongStates = [
    before,
    { ...after, commitIndex: before.commitIndex },
    { ...after, votedFor: null },
    { ...after, term: 0, votedFor: null },
  ];
  return {
    text: `${citeEvent(event)}. Until its power failed it was ${format(before)}. What is it once it has read its disk, before the first message arrives?`,
    fact: `${node} then says: ${format(after)}. The term, the vote and the log are persistent; the role and commitIndex are not, and come back from a leader (Figure 2).`,
    about: [event],
    answer: { choice: format(after), wrong: wrongStates.map(format) },
  };
});

const isProposal = (event: RunEvent) =>
  event.kind === 'call' && event.details.called?.method === 'propose';

/** The time from each proposal until the node that accepted it applies it. */
function commitLatencies(run: RunRecord): Measurement[] {
  return run.events.filter(isProposal).flatMap((proposal) => {
    const command = proposal.details.called?.args[0];
    const applyEvent = run
      .all('emit', proposal.node)
      .find(
        ({ details }) => (details.emitted?.value as { command?: unknown })?.command === command,
      );
    return applyEvent
      ? [{ value: applyEvent.atMs - proposal.atMs, about: [proposal, applyEvent] }]
      : [];
  });
}

const isCommandApplied = (event: RunEvent) =>
  event.kind === 'emit' &&
  typeof (event.details.emitted?.value as { command?: unknown })?.command === 'string';

export const explain: readonly QuestionSet[] = [
  {
    scenario: 'B4',
    questions: [
      overwriteQuestion,
      voteQuestion,
      leadersQuestion,
      whatHappenedBefore({ pick: isElected }),
      whichLine({ method: 'appendEntries' }),
      whatIfLost({ pick: isCommandApplied }),
    ],
  },
  {
    scenario: 'C2',
    questions: [
      restartStateQuestion,
      whatCaused({ pick: isCommandApplied }),
      predictMetric({
        id: 'latency',
        measure: commitLatencies,
        isExpectedChange: growsUpTo(4),
        describeBaseline: (ms, [proposal]) =>
          `${proposal ? citeEvent(proposal) : ''}, and its node applies it after ${ms} ms.`,
        change: { latencyFactor: 4 },
        prompt:
          'How many would it be if every message took four times as long, and every disk operation just as long as now?',
        unit: 'ms',
        relativeTolerance: 0.2,
        explanation:
          'Each round trip to a follower that your code needs takes four times as long; what the disks take stays as it is.',
      }),
    ],
  },
];
