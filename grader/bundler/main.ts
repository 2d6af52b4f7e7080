/** The entry point of the worker process that bundles untrusted submissions. */
import { stop } from 'esbuild';
import { serveProcessJobs } from '../os/job-process.ts';
import { bundleSupervised } from './supervisor.ts';

// Without `stop`, esbuild would finish its current build after the parent has gone.
serveProcessJobs(bundleSupervised, stop);
