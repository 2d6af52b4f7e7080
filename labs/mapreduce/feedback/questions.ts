/**
 * What `lab explain mapreduce` asks: about a run in which a disk is lost with its map output, and
 * about one in which a worker is paused while others do its task.
 */
import {
  formatList,
  growsUpTo,
  type Measurement,
  predictMetric,
  type QuestionSet,
  question,
  type RunEvent,
  type RunRecord,
  seconds,
  whatChanged,
  whatHappenedBefore,
  whatIfLost,
  whichLine,
} from 'faultlab';
import { formatTask, isSameTask } from '../checks/attempts.ts';
import type { MapReduceContract } from '../checks/types.ts';
import { COORDINATOR, type TaskId } from '../contract.ts';

const taskEventsOf = (run: RunRecord<MapReduceContract>, name: 'begins' | 'ends', node?: string) =>
  run.all('emit', node).flatMap((event) => {
    const { emitted } = event.details;
    return emitted?.name === name ? [{ event, ...emitted.value }] : [];
  });

const isRunCall = ({ kind, details }: RunEvent) =>
  kind === 'call' && details.called?.method === 'run';

/** The jobs of a run, in their order. */
const jobsOf = (run: RunRecord<MapReduceContract>) =>
  run
    .all('call')
    .flatMap(({ details: { called } }) => (called?.method === 'run' ? [called.args[0]] : []));

/** Formats task numbers, as in `map tasks 1 and 5`. */
function formatMapTasks(numbers: readonly number[]): string {
  const sorted = [...new Set(numbers)].sort((a, b) => a - b).map(String);
  return `${sorted.length === 1 ? 'map task' : 'map tasks'} ${formatList(sorted)}`;
}

/** Asks which finished map tasks had to run again after a disk was lost. */
const rerunQuestion = question('again', (run) => {
  const [crash] = run.all('crash');
  if (crash === undefined) return undefined;
  const isMap = ({ phase }: TaskId) => phase === 'map';
  const finishedMaps = taskEventsOf(run, 'ends').filter(
    (other) => isMap(other) && other.event.number < crash.number,
  );
  const laterMaps = taskEventsOf(run, 'begins').filter(
    (other) => isMap(other) && other.event.number > crash.number,
  );
  const rerunMaps = laterMaps.filter((other) =>
    finishedMaps.some((completion) => isSameTask(completion, other)),
  );
  if (rerunMaps.length === 0) return undefined;
  const taskNumbersOf = (list: readonly TaskId[]) => list.map(({ task }) => task);
  const mapsOnLostDisk = finishedMaps.filter(({ event }) => event.node === crash.node);
  const mapsOnOtherDisks = finishedMaps.filter(({ event }) => event.node !== crash.node);
  return {
    text: `${crash.node} crashes at ${seconds(crash.atMs)}, and its disk is lost. By then ${finishedMaps.length} map tasks had been run to the end. Which of them were run again?`,
    fact: `${rerunMaps.map(({ event, task }) => `map ${task} began again on ${event.node} at ${seconds(event.atMs)}`).join('; ')}. Their pairs were on the disk of ${crash.node}, and reduce tasks still needed them.`,
    about: [crash, ...rerunMaps.map(({ event }) => event)],
    answer: {
      choice: formatMapTasks(taskNumbersOf(rerunMaps)),
      wrong: [
        'none of them: what was finished stays finished',
        `all of them: ${formatMapTasks(taskNumbersOf(finishedMaps))}`,
        formatMapTasks(taskNumbersOf(mapsOnOtherDisks)),
        formatMapTasks(taskNumbersOf(mapsOnLostDisk)),
      ],
    },
  };
});

/** Asks what happened to a worker's task while that worker was paused. */
const pausedWorkerQuestion = question('asleep', (run) => {
  const [resume] = run.all('resume');
  const [pause] = run.all('pause');
  if (resume?.node === undefined || pause === undefined) return undefined;
  const pausedTask = taskEventsOf(run, 'begins', resume.node).findLast(
    ({ event }) => event.number < pause.number,
  );
  const tasksDuringPause = taskEventsOf(run, 'ends').filter(
    ({ event }) => event.number > pause.number && event.number < resume.number,
  );
  const completion = pausedTask && tasksDuringPause.find((other) => isSameTask(other, pausedTask));
  if (pausedTask === undefined || completion === undefined) return undefined;
  const format = ({ event }: typeof completion) =>
    `${event.node} had run it to the end at ${seconds(event.atMs)}`;
  const distractors = tasksDuringPause.filter(
    (other) => !isSameTask(other, pausedTask) && other.phase === 'reduce',
  );
  return {
    text: `${resume.node} falls asleep at ${seconds(pause.atMs)}, when it is at ${formatTask(pausedTask)}, and wakes up at ${seconds(resume.atMs)}. What had become of that task meanwhile?`,
    fact: `${completion.event.node} had run ${formatTask(pausedTask)} to the end at ${seconds(completion.event.atMs)}. The output was made from that attempt; what ${resume.node} had made came too late.`,
    about: [pause, resume],
    answer: {
      choice: format(completion),
      wrong: [
        `it was open: nobody but ${resume.node} could finish it`,
        ...distractors.slice(-1).map(format),
        `another worker was at it, and had not finished it`,
        ...distractors.map(format),
      ],
    },
  };
});

const isOutput = ({ details: { emitted } }: RunEvent<MapReduceContract>, run: RunRecord) =>
  emitted?.name === 'holds' &&
  jobsOf(run).some(({ outputs }) => outputs.includes(emitted.value.name));

/** The time from the submission of a job until it is done. */
function jobDurations(run: RunRecord): Measurement[] {
  return run.events.filter(isRunCall).flatMap((call) => {
    const completion = run.all('return').find(({ details }) => details.call === call.details.call);
    return completion ? [{ value: completion.atMs - call.atMs, about: [call, completion] }] : [];
  });
}

export const explain: readonly QuestionSet[] = [
  {
    scenario: 'B3',
    questions: [
      rerunQuestion,
      whatHappenedBefore({ pick: isOutput }),
      whatIfLost({ pick: isOutput }),
      whichLine(),
    ],
  },
  {
    scenario: 'C1',
    questions: [
      pausedWorkerQuestion,
      whatChanged({ pick: ({ node }) => node === COORDINATOR, fields: ['phase', 'open'] }),
      predictMetric({
        id: 'latency',
        measure: (run) => jobDurations(run).slice(-1),
        describeBaseline: (ms) => `The last job is done ${ms} ms after it was ordered.`,
        change: { latencyFactor: 15 },
        prompt:
          'How many would it be if every message took fifteen times as long, and every function just as long as now?',
        unit: 'ms',
        relativeTolerance: 0.25,
        isExpectedChange: growsUpTo(15),
        explanation:
          'What the functions take stays as it is; each step between two tasks takes its messages.',
      }),
    ],
  },
];
