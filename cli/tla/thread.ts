/** The entry point of the worker thread of `lab tla`. Its large stack allows deep recursion. */
import { BYTES_PER_MB } from '../../grader/os/limits.ts';
import { serveThreadJobs } from '../../grader/os/worker-thread.ts';
import { formatCount } from '../../grader/tla/exports/display.ts';
import { Explorer } from '../../grader/tla/exports/explorer.ts';
import { check, explainError, type Progress, TlaError } from '../../grader/tla/index.ts';
import { UsageError } from '../terminal/errors.ts';
import { CheckpointFile } from './checkpoint-file.ts';
import { dotWriterFor } from './dot-file.ts';
import type { JobOutput, TlaJob } from './job.ts';
import { explorationOutput, outputOf } from './output.ts';
import { readSources } from './sources.ts';

/** A line to print: the output of the specification's `Print`, or the progress of the search. */
export interface CheckerEvent {
  readonly kind: 'print' | 'progress';
  readonly text: string;
}

export type CheckerReply = JobOutput | { readonly usageError: string };

const PROGRESS_INTERVAL_MS = 5000;

function formatProgress(progress: Progress, requestedWorkers = 1): string {
  const { distinct, generated, depth, waiting, workers, seconds } = progress;
  const states =
    distinct === 0
      ? `${formatCount(generated)} states looked at`
      : `${formatCount(distinct)} distinct states, ${formatCount(waiting)} of them to go on from`;
  const workersNote =
    workers < requestedWorkers ? `, ${workers} of ${requestedWorkers} workers` : '';
  return `${states}, depth ${depth}, ${seconds.toFixed(0)} s${workersNote}`;
}

function runCheck(job: TlaJob, emit: (event: CheckerEvent) => void): JobOutput {
  const { maxStates, timeout, simulate, depth, seed, checkpoint, workers, dumpDot } = job.options;
  const sources = readSources(job);
  const serializeInputs = () =>
    JSON.stringify([
      seed,
      ...[sources.specification, sources.config, ...sources.modules].map(({ text }) => text),
    ]);
  const file =
    checkpoint === undefined ? undefined : new CheckpointFile(checkpoint, serializeInputs);
  let reportedAtMs = performance.now();
  const result = check(sources, {
    limits: {
      statesMax: maxStates,
      seconds: timeout,
      isFull: () => process.memoryUsage.rss() > job.memoryMb * BYTES_PER_MB,
    },
    environment: process.env,
    seed,
    onPrint: (text) => emit({ kind: 'print', text }),
    workers,
    onProgress(progress) {
      if (performance.now() - reportedAtMs < PROGRESS_INTERVAL_MS) return;
      reportedAtMs = performance.now();
      emit({ kind: 'progress', text: formatProgress(progress, workers) });
    },
    checkpoints: file,
    onGraph: dumpDot === undefined ? undefined : dotWriterFor(dumpDot),
    simulation: simulate === undefined ? undefined : { runs: simulate, depth, seed },
  });
  const notes = [...result.notes];
  if (result.restored > 0)
    notes.push(`went on from ${formatCount(result.restored)} states in ${checkpoint}`);
  if (result.outcome.kind !== 'undecided') file?.discard();
  else if (file !== undefined) notes.push(`to go on, check again with --checkpoint ${checkpoint}`);
  return outputOf({ ...result, notes }, job, sources);
}

function runExplore(job: TlaJob): JobOutput {
  const sources = readSources(job);
  const { variables } = new Explorer(sources, { seed: job.options.seed });
  if (variables.length > 0) return explorationOutput(variables, job, sources);
  throw new UsageError({
    problem: `${sources.specification.name} has no variables, so there are no states to explore`,
    advice: `lab tla check ${job.file}`,
  });
}

serveThreadJobs<TlaJob, CheckerReply, CheckerEvent>((job, emit) => {
  try {
    return job.task === 'check' ? runCheck(job, emit) : runExplore(job);
  } catch (error) {
    if (error instanceof TlaError) return { usageError: explainError(error).join('\n') };
    if (error instanceof UsageError) return { usageError: error.message };
    throw error;
  }
});
