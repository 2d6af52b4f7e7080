/** The entry point of the worker processes of `bulk-runs.ts`. */
import { serveProcessJobs } from '../os/worker-process.ts';
import { runTask } from './bulk-runs.ts';

serveProcessJobs(runTask);
