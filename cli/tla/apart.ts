/** Runs the checker in a thread of its own, so that a limit ends the thread and not the command. */
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { ROOT } from '../../grader/os/root.ts';
import { STACK_MB } from '../../grader/tla/workers/limits.ts';
import { UsageError } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';
import { afterSeconds, cutOff, type Ending, type Job, type ThreadMessage } from './job.ts';

/** Threads run JavaScript only. */
const THREAD_FILE = join(ROOT, 'dist', 'cli', 'tla', 'thread.js');

/** For the search to end by itself when the time is up. */
const GRACE_SECONDS = 3;

export function runApart(ui: Ui, job: Job): Promise<Ending> {
  const { options, memoryMb } = job;
  const worker = new Worker(THREAD_FILE, {
    workerData: job,
    resourceLimits: { stackSizeMb: STACK_MB, maxOldGenerationSizeMb: memoryMb },
  });
  return new Promise((resolve, reject) => {
    // The search looks at the clock between states; a single expression can take longer.
    const late = afterSeconds(options.timeout && options.timeout + GRACE_SECONDS, () => {
      void worker.terminate();
      resolve(cutOff(job, 'time'));
    });
    worker.once('exit', () => clearTimeout(late));
    worker.on('message', (message: ThreadMessage) => {
      if (message.kind === 'done') resolve(message.ending);
      else if (message.kind === 'problem') reject(new UsageError(message.text));
      else if (message.kind === 'print' && !options.json) ui.out(message.text);
      else ui.err(message.text);
    });
    worker.once('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'ERR_WORKER_OUT_OF_MEMORY') resolve(cutOff(job, 'memory'));
      else reject(error);
    });
  });
}
