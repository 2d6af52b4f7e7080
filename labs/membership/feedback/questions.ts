/**
 * What `lab explain membership` asks: about a run in which two members crash, and one in which some
 * are silent for a moment and refute their suspicion. Any protocol is allowed in this lab, so the
 * questions rely on the reported views and the order of messages, never on their contents.
 */
import {
  citeEvent,
  formatList,
  type Measurement,
  predictMetric,
  type QuestionSet,
  question,
  type RunEvent,
  type RunRecord,
  seconds,
  whatCaused,
  whatHappenedBefore,
  whichLine,
} from 'faultlab';
import type { MembershipContract } from '../checks/types.ts';
import type { MemberState } from '../contract.ts';

const viewOf = ({ details: { emitted } }: RunEvent<MembershipContract>) =>
  emitted?.name === 'view' ? emitted.value : undefined;

const isReportOf = (state: MemberState) => (event: RunEvent) => viewOf(event)?.state === state;

/** Asks whether a member detected a death itself, or which member told it. */
const gossipSourceQuestion = question('told-by', (run) => {
  const deaths = run.events.filter(isReportOf('dead')).flatMap((event) => {
    const cause = run.causeOf(event);
    const from = cause?.kind === 'deliver' ? cause.details.wire?.from : undefined;
    return cause && from !== undefined ? [{ event, cause, from }] : [];
  });
  // The last such report is used, because it has the most plausible informants.
  const last = deaths.at(-1);
  if (last === undefined) return undefined;
  const { event, cause, from } = last;
  const subject = viewOf(event)?.of;
  const others = run.nodes.filter(
    (node) => node !== event.node && node !== subject && node !== from,
  );
  return {
    text: `${citeEvent(event)}. How did ${event.node} come to that?`,
    fact: `It was busy with ${citeEvent(cause)}.`,
    about: [cause, event],
    answer: {
      choice: `a message from ${from} told it`,
      wrong: [
        'a timer of its own ran out',
        ...run
          .rng('told-by')
          .shuffle(others)
          .map((node) => `a message from ${node} told it`),
      ],
    },
  };
});

/** Asks how many members suspected one that was briefly paused. */
const suspicionCountQuestion = question('who-doubted', (run) => {
  const pauses = run.all('pause').flatMap((pause) => {
    const resume = run.all('resume', pause.node).find(({ number }) => number > pause.number);
    if (resume === undefined) return [];
    const suspicions = run.events
      .filter(isReportOf('suspect'))
      .filter((event) => viewOf(event)?.of === pause.node)
      .filter(({ number }) => number > pause.number && number < resume.number);
    const suspecters = run.nodes.filter((node) => suspicions.some((event) => event.node === node));
    return [{ pause, resume, suspecters }];
  });
  const example = pauses.find(
    ({ suspecters }) => suspecters.length > 0 && suspecters.length < run.nodes.length - 1,
  );
  if (example === undefined) return undefined;
  const { pause, resume, suspecters } = example;
  const others = run.nodes.filter((node) => node !== pause.node);
  const formatCount = (n: number) => `${n} of ${others.length}`;
  return {
    text: `${pause.node} was stopped from ${seconds(pause.atMs)} to ${seconds(resume.atMs)}. How many of the others had reported a doubt about it by then?`,
    fact: `${formatList(suspecters)}. The rest had not called it meanwhile, and had not been told yet.`,
    about: [pause, resume],
    answer: {
      choice: formatCount(suspecters.length),
      wrong: [others.length, 0, suspecters.length + 1, suspecters.length - 1].map(formatCount),
      inOrder: true,
    },
  };
});

/** The time from a crash until the last of the other members has reported it. */
function detectionTimes(run: RunRecord): Measurement[] {
  return run.all('crash').flatMap((crash) => {
    const deaths = run.events
      .filter(isReportOf('dead'))
      .filter((event) => viewOf(event)?.of === crash.node && event.number > crash.number);
    const last = deaths.at(-1);
    return last ? [{ value: last.atMs - crash.atMs, about: [crash, last] }] : [];
  });
}

/** No fault happens during this first part of the run. */
const FAULT_FREE_MS = 1000;

/** The number of messages that one member sends in ten seconds without faults. */
function messageCounts(run: RunRecord): Measurement[] {
  const sends = run.all('send').filter(({ atMs }) => atMs <= FAULT_FREE_MS);
  const [first] = sends;
  const perMember = (10 * sends.length) / run.nodes.length;
  return first ? [{ value: perMember, about: [first] }] : [];
}

export const explain: readonly QuestionSet[] = [
  {
    scenario: 'B1',
    questions: [
      gossipSourceQuestion,
      whatCaused({ pick: isReportOf('dead') }),
      predictMetric({
        id: 'slower-network',
        measure: detectionTimes,
        isExpectedChange: (before, after) => after > 0.5 * before && after < 2 * before,
        describeBaseline: (ms, [crash]) =>
          `${crash ? citeEvent(crash) : ''}, and ${ms} ms later all others have declared it dead.`,
        change: { latencyFactor: 5 },
        prompt: 'How many would it be if every message took five times as long?',
        unit: 'ms',
        relativeTolerance: 0.3,
        explanation:
          'A death is found out by waiting, and nearly all of that is your own patience; the way of the messages is a small part.',
      }),
      predictMetric({
        id: 'more-members',
        measure: messageCounts,
        isExpectedChange: () => true,
        describeBaseline: (messages) =>
          `With ten members, each sends ${messages} messages in ten calm seconds, requests and replies.`,
        change: { nodes: 20 },
        prompt: 'How many would it be with twenty members?',
        unit: 'messages',
        relativeTolerance: 0.2,
        explanation:
          'What counts is how many others a member talks to in each round of your protocol.',
      }),
    ],
  },
  {
    scenario: 'B3',
    questions: [
      suspicionCountQuestion,
      whatHappenedBefore({
        pick: (event) => isReportOf('alive')(event) || isReportOf('dead')(event),
      }),
      whichLine(),
    ],
  },
];
