/**
 * Replays a student's code in a process of its own. In the server's process, an infinite loop would
 * block every page until it timed out, and unbounded allocation would crash the server.
 */
import { join } from 'node:path';
import type { BuildResult } from '../../grader/app/backend.ts';
import type { SteeringFrame } from '../../grader/app/steering.ts';
import { JobProcess } from '../../grader/os/job-process.ts';
import { BYTES_PER_MB } from '../../grader/os/limits.ts';
import { OUT_OF_MEMORY } from '../../grader/os/worker-process.ts';
import type { QuestionSheet } from '../../grader/questions/sheet.ts';
import { SIMULATION_FLAGS } from '../../grader/realm/flags.ts';
import type { SteeringStart } from '../../grader/steering/start.ts';
import type { RunPageData } from '../../grader/viewer/run/data.ts';
import { UsageError } from '../terminal/errors.ts';
import { ROOT } from '../workspace/root.ts';
import type { ReplayJob, ReplayResult } from './replayer.ts';

const MEMORY_MB_MAX = 2048;

interface ResultByJobType {
  readonly page: RunPageData;
  readonly note: string;
  readonly leads: string[];
  readonly questions: QuestionSheet;
  readonly steeringStart: SteeringStart;
  readonly steeringFrame: SteeringFrame;
}

export type Replayer = JobProcess<ReplayJob, ReplayResult<unknown>>;

/** The process starts with its first job, and restarts after a crash. */
export const createReplayer = (): Replayer =>
  new JobProcess({
    file: join(ROOT, 'dist', 'cli', 'open', 'replayer.js'),
    execArgv: [`--max-old-space-size=${MEMORY_MB_MAX}`, ...SIMULATION_FLAGS],
    rssBytesMax: MEMORY_MB_MAX * BYTES_PER_MB,
    diesWithParent: true,
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
  });

/** Ends the process when `signal` aborts. @throws {UsageError} for a job that cannot be done */
export async function replayInWorker<Job extends ReplayJob>(
  job: Job,
  signal: AbortSignal,
): Promise<BuildResult<ResultByJobType[Job['type']]>> {
  signal.throwIfAborted();
  const worker = createReplayer();
  const kill = () => worker.kill();
  signal.addEventListener('abort', kill);
  return runReplayJob(worker, job).finally(kill);
}

/** Keeps the process alive for reuse. @throws {UsageError} for a job that cannot be done */
export async function runReplayJob<Job extends ReplayJob>(
  worker: Replayer,
  job: Job,
): Promise<BuildResult<ResultByJobType[Job['type']]>> {
  const outcome = await worker.run(job);
  if (outcome.type === 'error') throw new Error(outcome.stack);
  if (outcome.type === 'lost') {
    const exitDescription =
      outcome.cause === OUT_OF_MEMORY
        ? `took more than ${MEMORY_MB_MAX} MB`
        : `ended with ${outcome.cause}`;
    throw new UsageError({
      problem: `the process that replays your code ${exitDescription}`,
      advice: 'test the lab, which says why',
    });
  }
  if (outcome.result.kind === 'refused') throw new UsageError(outcome.result.message);
  // The worker's result type always matches the job type.
  return outcome.result as BuildResult<ResultByJobType[Job['type']]>;
}
