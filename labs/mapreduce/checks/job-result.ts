/** Judges a job that the coordinator calls done: its output files, and who computed them. */

import { lastCalls } from '../../kit/calls.ts';
import { formatSeconds } from '../../kit/format.ts';
import { FILES, type TaskId } from '../contract.ts';
import { wordsOf } from '../skeleton/jobs.ts';
import { attemptsOfTask, formatTask, type TaskAttempt } from './attempts.ts';
import { clauses } from './clauses.ts';
import { diffOutput } from './output-difference.ts';
import { pairsFor, type SubmittedJob } from './submitted-jobs.ts';
import type { MapReduceCluster, RunState } from './types.ts';

const isOk = (reply: unknown) =>
  typeof reply === 'object' && reply !== null && 'ok' in reply && reply.ok;

/** Takes the outputs away, and compares each with that of a sequential run. */
export function collectAndCheckOutputs(cluster: MapReduceCluster, submission: SubmittedJob): void {
  const { job, expectedOutputs } = submission;
  for (const [task, output] of job.outputs.entries()) {
    const text = cluster.invoke(FILES, 'take', output) ?? undefined;
    const difference = diffOutput(expectedOutputs[task] ?? '', text);
    if (difference === undefined) continue;
    const { origin, hint } = diagnoseOutput(cluster, submission, task);
    cluster.violate(
      clauses.output,
      `${job.id} was said to be done at ${formatSeconds(cluster.nowMs)}; ${output}, of reduce ${task}, ${difference.description}; ${origin}`,
      {
        hint,
        diagram: lastCalls(cluster, {
          title: 'that rename, remove or fail to write a file',
          pick: ({ to, method, received }) =>
            to === FILES &&
            (method === 'write'
              ? !isOk(received?.body)
              : method === 'rename' || method === 'remove'),
        }),
      },
    );
  }
}

interface OutputDiagnosis {
  readonly origin: string;
  readonly hasWrongInput?: true;
  /** A question about the first step that may have gone wrong. */
  readonly hint?: string;
}

/** Says whether a wrong output was already wrong when a function returned it. */
export function diagnoseOutput(
  run: RunState,
  submission: SubmittedJob,
  task: number,
): OutputDiagnosis {
  const { job } = submission;
  const attempts = attemptsOfTask(run, { job: job.id, phase: 'reduce', task });
  if (attempts.length === 0) return { origin: 'that task never ran' };
  const maps = job.inputs.flatMap((_, map) =>
    attemptsOfTask(run, { job: job.id, phase: 'map', task: map }),
  );
  const wrongAttempt = [...maps, ...attempts].find(({ isCorrect }) => isCorrect === false);
  if (wrongAttempt !== undefined)
    return {
      origin: describeWrongInput(wrongAttempt, submission),
      hasWrongInput: true,
      hint: WRONG_INPUT_HINTS[wrongAttempt.phase],
    };
  const attemptTexts = attempts.map(
    ({ worker, startMs }) => `${worker} from ${formatSeconds(startMs)}`,
  );
  return {
    origin: `it ran on ${attemptTexts.join(', ')}, and no function returned a wrong result`,
    hint: 'who wrote, renamed or removed the file with this text, and what did the file service reply?',
  };
}

const WRONG_INPUT_HINTS = {
  map: 'which text did this map task get, and what was the reply to its read?',
  reduce: 'from which attempts did this task get its pairs, and what if a fetch fails?',
};

function describeWrongInput(attempt: TaskAttempt, submission: SubmittedJob): string {
  const { phase, task, worker, size, startMs } = attempt;
  const [unit, expectedSize] =
    phase === 'map'
      ? ['words', wordsOf(submission.texts[task] ?? '').length]
      : ['pairs', pairsFor(submission, task).length];
  const input =
    size === expectedSize ? `the wrong ${unit}` : `${size} ${unit} instead of ${expectedSize}`;
  return `at ${formatSeconds(startMs)} ${worker} gave ${input} to ${formatTask(attempt)}`;
}

/** For each task, a function on some worker must have returned the right result. */
export function expectComputedByWorkers(cluster: MapReduceCluster, submission: SubmittedJob): void {
  const { job, digests } = submission;
  const tasks = (['map', 'reduce'] as const).flatMap((phase) =>
    digests[phase].map((_, task): TaskId => ({ job: job.id, phase, task })),
  );
  const uncomputedTasks = tasks.filter(
    (task) => !attemptsOfTask(cluster, task).some(({ isCorrect }) => isCorrect),
  );
  if (uncomputedTasks.length === 0) return;
  const wrongAttempt = uncomputedTasks
    .flatMap((task) => attemptsOfTask(cluster, task))
    .find(({ isCorrect }) => isCorrect === false);
  const detail =
    wrongAttempt === undefined
      ? ''
      : ` on its input: ${describeWrongInput(wrongAttempt, submission)}`;
  cluster.violate(
    clauses.notRun,
    `${job.id} was said to be done, and no worker has run ${uncomputedTasks.map(formatTask).join(', ')} to the end${detail}`,
  );
}
