/** Checks a history in a worker thread. If it exceeds a limit, the verdict is "undecided". */
import { join } from 'node:path';
import { defaultMemoryLimitMb } from '../../grader/os/limits.ts';
import { ROOT } from '../../grader/os/root.ts';
import { runInThread } from '../../grader/os/worker-thread.ts';
import { StatusLine } from '../terminal/progress.ts';
import {
  type CheckHistoryOptions,
  displayNameOf,
  type HistoryOutput,
  undecidedOutput,
} from './request.ts';
import type { HistoryJob } from './thread.ts';

/** The memory that a thread needs before it has read anything. */
const THREAD_OVERHEAD_MB = 64;

/**
 * The operations of a history live until the end. V8 stops copying such objects from the young heap
 * only once that heap has reached its limit, so a low limit saves time.
 */
const YOUNG_HEAP_MB = 12;

export async function checkInWorker(
  file: string,
  options: CheckHistoryOptions,
): Promise<HistoryOutput> {
  const { timeout: timeoutSeconds, memory: memoryMb = defaultMemoryLimitMb() } = options;
  const status = new StatusLine();
  const outcome = await runInThread<HistoryJob, HistoryOutput, string>(
    {
      file: join(ROOT, 'dist', 'cli', 'histories', 'thread.js'),
      heapMb: memoryMb,
      youngHeapMb: YOUNG_HEAP_MB,
      rssGrowthMb: memoryMb + THREAD_OVERHEAD_MB,
      timeoutMs: timeoutSeconds && timeoutSeconds * 1000,
    },
    { file, options },
    (text) => status.show(() => `${displayNameOf(file)}: ${text}`),
  ).finally(() => status.clear());
  if (outcome.type === 'result') return outcome.result;
  const [limit, option] =
    outcome.limit === 'memory'
      ? [`${memoryMb} MB`, '--memory']
      : [`${timeoutSeconds} s`, '--timeout'];
  return undecidedOutput(`${limit} were not enough; ${option} raises that limit`, options);
}
