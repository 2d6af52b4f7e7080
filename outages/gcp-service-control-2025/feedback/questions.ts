/**
 * The questions of `lab explain` about the run of the student's own trigger: what one task did
 * during and after the blank policy, what its reads cost and achieved, and what would have ended
 * the outage.
 */
import {
  type Cluster,
  citeEvent,
  fractionAnswer,
  question,
  type RunEvent,
  type RunRecord,
  seconds,
} from 'faultlab';
import { CHART_MARKS } from '../checks/region.ts';
import type { ServiceControlContract } from '../checks/types.ts';

const STORE = 'd1';
const WINDOW_MS = 10_000;
/** A quiz counts over a longer window. One step changes the answer by more than its tolerance. */
const WINDOW_LENGTHS_MS = Array.from({ length: 200 }, (_, i) => WINDOW_MS + 250 * i);
const MINUTE_MS = 60_000;

interface KeyEvents {
  readonly blankWritten: RunEvent;
  /** The blank policy is replaced by a valid one. */
  readonly blankReverted: RunEvent;
}

function keyEventsOf(run: RunRecord): KeyEvents | undefined {
  const blankWritten = run.events.find(({ details }) => details.words === CHART_MARKS.blankWritten);
  const blankReverted = run.events.find(
    ({ details }) => details.words === CHART_MARKS.blankReverted,
  );
  return blankWritten === undefined || blankReverted === undefined
    ? undefined
    : { blankWritten, blankReverted };
}

const tasksOf = (run: RunRecord) => run.nodes.filter((node) => node.startsWith('t'));

const outputEvents = (run: RunRecord, name: string, task?: string) =>
  run.all('emit', task).filter(({ details }) => details.emitted?.name === name);
const reasonOf = ({ details: { emitted } }: RunEvent<ServiceControlContract>) =>
  emitted?.name === 'down' ? emitted.value?.reason : undefined;
const eventsBetween = (events: readonly RunEvent[], fromMs: number, toMs: number) =>
  events.filter(({ atMs }) => atMs >= fromMs && atMs < toMs);

/** Whether an event sends or delivers the reply to a read. */
const isReadReply = ({ details: { wire } }: RunEvent) =>
  wire?.kind === 'reply' && wire.method === 'read';

/** The start of a window in the middle of the outage. All counts use the same one. */
const windowStartMs = ({ blankReverted }: KeyEvents) =>
  Math.ceil((blankReverted.atMs + MINUTE_MS) / 1000) * 1000;

/** One attempt of a task to start: from its first read to its end, good or bad. */
interface StartAttempt {
  readonly task: string;
  readonly startEvent: RunEvent;
  readonly endEvent: RunEvent;
}

function startsOf(run: RunRecord): StartAttempt[] {
  return tasksOf(run).flatMap((task) => {
    const ends = [...outputEvents(run, 'down', task), ...outputEvents(run, 'up', task)];
    return outputEvents(run, 'starting', task).flatMap((startEvent): StartAttempt[] => {
      const laterEnds = ends.filter(({ number }) => number > startEvent.number);
      const [endEvent] = laterEnds.sort((a, b) => a.number - b.number);
      return endEvent === undefined ? [] : [{ task, startEvent, endEvent }];
    });
  });
}

const crashesWhileBlank = question('while-blank', (run) => {
  const keyEvents = keyEventsOf(run);
  if (keyEvents === undefined) return undefined;
  const { blankWritten, blankReverted } = keyEvents;
  const downEvents = eventsBetween(
    outputEvents(run, 'down'),
    blankWritten.atMs,
    blankReverted.atMs,
  );
  const crashes = downEvents.filter((down) => reasonOf(down) === 'crashed').length;
  const tasks = tasksOf(run).length;
  return {
    text: `From ${seconds(blankWritten.atMs)} to ${seconds(blankReverted.atMs)} one policy was blank. How many crashes were there in that time, of all ${tasks} tasks together?`,
    fact: `${crashes}; another ${downEvents.length - crashes} starts were killed after 30 s. A task that has crashed must read all rows before it can crash again, and ${crashes > tasks ? 'few' : 'none'} got that far: the herd was there before the data was good.`,
    about: [blankWritten, blankReverted],
    answer: { number: crashes, tolerance: Math.ceil(tasks / 10), unit: '' },
  };
});

const rowsBeforeKill = question('rows-of-one', (run) => {
  const keyEvents = keyEventsOf(run);
  if (keyEvents === undefined) return undefined;
  const fromMs = windowStartMs(keyEvents);
  const killedStarts = startsOf(run).filter(
    ({ startEvent, endEvent }) => startEvent.atMs > fromMs && reasonOf(endEvent) === 'too-slow',
  );
  if (killedStarts.length === 0) return undefined;
  const { task, startEvent, endEvent } = run.rng('rows-of-one').pick(killedStarts);
  const rows = eventsBetween(
    run.all('deliver', task).filter(isReadReply),
    startEvent.atMs,
    endEvent.atMs,
  ).length;
  return {
    text: `${citeEvent(startEvent)}; it is killed at ${seconds(endEvent.atMs)}. How many of the 20 rows had it been given by then?`,
    fact: `${rows}: each answer took as long as one read for every other task that was waiting. What it had read was thrown away with it.`,
    about: [startEvent, endEvent],
    answer: { number: rows, tolerance: 1, unit: 'rows' },
  };
});

const rowsServed = question('answered', (run) => {
  const keyEvents = keyEventsOf(run);
  const fromMs = keyEvents && windowStartMs(keyEvents);
  const readReplies = run.all('send', STORE).filter(isReadReply);
  const [lengthMs = WINDOW_MS] = run.sample(WINDOW_LENGTHS_MS);
  const rows = fromMs === undefined ? [] : eventsBetween(readReplies, fromMs, fromMs + lengthMs);
  const [first] = rows;
  if (keyEvents === undefined || fromMs === undefined || first === undefined) return undefined;
  return {
    text: `How many rows did ${STORE} give out from ${seconds(fromMs)} to ${seconds(fromMs + lengthMs)}, a minute after the data was good again?`,
    fact: `${rows.length}: five CPUs, and 0.2 s for each row. It did all that it could.`,
    about: [first],
    answer: { number: rows.length, tolerance: 5, unit: 'rows' },
  };
});

const successfulStarts = question('ended', (run) => {
  const keyEvents = keyEventsOf(run);
  if (keyEvents === undefined) return undefined;
  const fromMs = windowStartMs(keyEvents);
  const count = eventsBetween(outputEvents(run, 'up'), fromMs, fromMs + MINUTE_MS).length;
  return {
    text: `In the minute from ${seconds(fromMs)} on, the datastore could have read all rows for 75 tasks. How many starts ended well in it?`,
    fact: `${count}. Its work went to all of them in turn, and none was ready before it was killed.`,
    about: [keyEvents.blankReverted],
    answer: { number: count, tolerance: 0, unit: '' },
  };
});

type RerunOptions = Parameters<RunRecord['rerun']>[0];

/** How many tasks serve at the end: those that never went down, or have come up since. */
function servingAtEnd(run: RunRecord): number {
  const downTasks = new Set<string>();
  for (const { node = '', details } of run.all('emit')) {
    if (details.emitted?.name === 'down') downTasks.add(node);
    if (details.emitted?.name === 'up') downTasks.delete(node);
  }
  return tasksOf(run).length - downTasks.size;
}

/** Makes a question that reruns with one thing changed, and asks how the region ends up. */
function whatIfQuestion(
  name: string,
  describeChange: (fromMs: number) => string,
  explanation: string,
  change: (fromMs: number) => RerunOptions,
) {
  return question(name, async (run) => {
    const keyEvents = keyEventsOf(run);
    if (keyEvents === undefined) return undefined;
    const fromMs = windowStartMs(keyEvents);
    const rerun = await run.rerun(change(fromMs));
    const servingCount = servingAtEnd(rerun);
    return {
      text: `${describeChange(fromMs)} roughly how many of the ${tasksOf(rerun).length} tasks would have served at the end?`,
      fact: `Run again that way: ${servingCount}. ${explanation}`,
      about: [keyEvents.blankReverted],
      answer: fractionAnswer(servingCount / tasksOf(rerun).length),
    };
  });
}

const interveneAt = (fromMs: number, intervene: (cluster: Cluster) => void): RerunOptions => {
  return { before: (cluster) => cluster.after(fromMs, () => intervene(cluster)) };
};

const doubledCapacity = whatIfQuestion(
  'twice-as-fast',
  (fromMs) =>
    `If ${STORE} had had ten CPUs instead of five from ${seconds(fromMs)} on, and nothing else had changed:`,
  'With twice the capacity all of them together need forty seconds, and a task has thirty.',
  (fromMs) => interveneAt(fromMs, (cluster) => cluster.cpu(STORE, { workers: 10 })),
);

const smallRegion = whatIfQuestion(
  'small-region',
  () => 'If the same had been done to a region of 25 tasks with the same datastore:',
  'It has 25 × 20 rows to read, which takes twenty seconds: less than a task has. Small regions came back without help.',
  () => ({ nodes: { t: 25, d: 1, o: 1 } }),
);

export const questions = [
  crashesWhileBlank,
  rowsBeforeKill,
  rowsServed,
  successfulStarts,
  doubledCapacity,
  smallRegion,
];
