/** The entry point of the worker process that bundles untrusted submissions. */
import { stop } from 'esbuild';
import { serveProcessJobs } from '../os/worker-process.ts';
import { bundleWatched } from './watched.ts';

// Without `stop`, esbuild would finish its current build after the parent has gone.
serveProcessJobs(bundleWatched, stop);
