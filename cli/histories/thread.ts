/** The entry point of the worker thread that checks one history file. */
import { serveThreadJobs } from '../../grader/os/worker-thread.ts';
import { checkFile } from './check-file.ts';
import type { CheckHistoryOptions } from './request.ts';

export interface HistoryJob {
  readonly file: string;
  readonly options: CheckHistoryOptions;
}

serveThreadJobs(({ file, options }: HistoryJob, onProgress: (text: string) => void) =>
  checkFile(file, options, onProgress),
);
