/** The program of the thread that checks a specification, with a stack for deep recursion. */
import { parentPort, workerData } from 'node:worker_threads';
import { Explorer } from '../../grader/tla/explorer.ts';
import { check, explainError, type Progress, TlaError } from '../../grader/tla/index.ts';
import { UsageError } from '../terminal/errors.ts';
import { CheckpointFile } from './checkpoint-file.ts';
import { endingOf, unchecked } from './ending.ts';
import type { Ending, Job, ThreadMessage } from './job.ts';
import { sourcesOf } from './sources.ts';

/** Between two lines of progress. */
const PROGRESS_SECONDS = 5;

const job = workerData as Job;
const sources = sourcesOf(job);
const post = (message: ThreadMessage) => parentPort?.postMessage(message);

let toldAtMs = performance.now();

function onProgress({ distinct, generated, depth, waiting, workers, seconds }: Progress): void {
  if (performance.now() - toldAtMs < PROGRESS_SECONDS * 1000) return;
  toldAtMs = performance.now();
  const [known, open, all] = [distinct, waiting, generated].map((count) =>
    count.toLocaleString('en-US'),
  );
  const states =
    distinct === 0
      ? `${all} states looked at`
      : `${known} distinct states, ${open} of them to go on from`;
  const asked = job.options.workers ?? 1;
  const fewer = workers < asked ? `, ${workers} of ${asked} workers` : '';
  post({ kind: 'progress', text: `${states}, depth ${depth}, ${seconds.toFixed(0)} s${fewer}` });
}

function checked(): Ending {
  const { maxStates, timeout, simulate, depth, seed, checkpoint, workers } = job.options;
  const identity = () =>
    JSON.stringify([
      seed,
      ...[sources.specification, sources.config, ...sources.modules].map(({ text }) => text),
    ]);
  const file = checkpoint === undefined ? undefined : new CheckpointFile(checkpoint, identity);
  const result = check(sources, {
    limits: {
      statesMax: maxStates,
      seconds: timeout,
      isFull: () => process.memoryUsage.rss() > job.memoryMb * 2 ** 20,
    },
    environment: process.env,
    seed,
    onPrint: (text) => post({ kind: 'print', text }),
    workers,
    onProgress,
    checkpoints: file,
    simulation: simulate === undefined ? undefined : { runs: simulate, depth, seed },
  });
  const notes = [...result.notes];
  if (file?.statesFound)
    notes.push(`went on from ${file.statesFound.toLocaleString('en-US')} states in ${checkpoint}`);
  if (result.outcome.kind !== 'undecided') file?.discard();
  else if (file !== undefined) notes.push(`to go on, check again with --checkpoint ${checkpoint}`);
  return endingOf({ ...result, notes }, job, sources);
}

function explored(): Ending {
  const { variables } = new Explorer(sources, { seed: job.options.seed });
  if (variables.length > 0) return unchecked(variables, job, sources);
  throw new UsageError({
    what: `${sources.specification.name} has no variables, so there are no states to explore`,
    todo: `lab tla check ${job.file}`,
  });
}

try {
  post({ kind: 'done', ending: job.task === 'check' ? checked() : explored() });
} catch (error) {
  if (error instanceof TlaError) post({ kind: 'problem', text: explainError(error).join('\n') });
  else if (error instanceof UsageError) post({ kind: 'problem', text: error.message });
  else throw error;
}
