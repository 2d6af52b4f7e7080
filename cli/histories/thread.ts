/** The entry point of the worker thread that checks one history file. */
import { serveThreadJobs } from '../../grader/os/worker-thread.ts';
import { judgeFile } from './judge.ts';
import type { CheckHistoryOptions } from './request.ts';

export interface HistoryJob {
  readonly file: string;
  readonly options: CheckHistoryOptions;
}

serveThreadJobs(({ file, options }: HistoryJob, onProgress: (text: string) => void) =>
  judgeFile(file, options, onProgress),
);
