/** Runs the built-in model checker in a worker thread, under the limits of the job. */
import { join } from 'node:path';
import { ROOT } from '../../grader/os/root.ts';
import { runInThread } from '../../grader/os/worker-thread.ts';
import { STACK_MB } from '../../grader/tla/exports/settings.ts';
import { UsageError } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';
import { type JobOutput, limitOutput, type TlaJob } from './job.ts';
import type { CheckerEvent, CheckerReply } from './thread.ts';

/**
 * The search checks its own deadline between states, and then reports its counts. The thread is
 * terminated only if a single expression takes this much longer.
 */
const GRACE_SECONDS = 3;

export async function runInWorker(ui: Ui, job: TlaJob): Promise<JobOutput> {
  const { timeout: timeoutSeconds, json } = job.options;
  const outcome = await runInThread<TlaJob, CheckerReply, CheckerEvent>(
    {
      file: join(ROOT, 'dist', 'cli', 'tla', 'thread.js'),
      heapMb: job.memoryMb,
      stackMb: STACK_MB,
      timeoutMs: timeoutSeconds && (timeoutSeconds + GRACE_SECONDS) * 1000,
    },
    job,
    ({ kind, text }) => (kind === 'print' && !json ? ui.out(text) : ui.err(text)),
  );
  if (outcome.type === 'limit')
    return limitOutput(job, outcome.limit === 'memory' ? 'memory' : 'time');
  if ('usageError' in outcome.result) throw new UsageError(outcome.result.usageError);
  return outcome.result;
}
