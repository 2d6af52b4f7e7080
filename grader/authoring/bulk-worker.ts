/** The entry point of the worker processes of `bulk-runs.ts`. */
import { serveProcessJobs } from '../os/worker-process.ts';
import { performTask } from './bulk-runs.ts';

serveProcessJobs(performTask);
