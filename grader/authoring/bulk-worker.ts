/** The entry point of the worker processes of `bulk-pool.ts`. */
import { serveProcessJobs } from '../os/job-process.ts';
import { type BulkTask, runTask } from './bulk-runs.ts';
import { type BaselineJob, type MutantJob, runBaseline, runMutant } from './mutation/jobs.ts';

serveProcessJobs<BulkTask | BaselineJob | MutantJob, unknown>((job, setCpuBudget) => {
  if (!('type' in job)) return runTask(job, setCpuBudget);
  return job.type === 'baseline' ? runBaseline(job) : runMutant(job, setCpuBudget);
});
