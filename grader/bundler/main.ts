/** The entry point of the worker process that bundles untrusted submissions. */
import { serveProcessJobs } from '../os/job-process.ts';
import type { BundleJob } from './bundle-in-worker.ts';
import { stop } from './esbuild.ts';
import { bundleSupervised } from './supervisor.ts';

const bundleTexts = ({ options, texts }: BundleJob) =>
  bundleSupervised(options, {
    isFile: (path) => Object.hasOwn(texts, path),
    read(path) {
      if (Object.hasOwn(texts, path)) return texts[path] as string;
      throw Object.assign(new Error(`there is no ${path}`), { code: 'ENOENT' });
    },
  });

// Without `stop`, esbuild would finish its current build after the parent has gone.
serveProcessJobs(bundleTexts, stop);
