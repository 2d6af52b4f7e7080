/**
 * The entry point of the bundler. It imports the rest lazily, because esbuild is slow to load and
 * simulation workers, which import this module too, never bundle anything.
 */
import type { BundleResult, LoadOptions } from './loaded-bundle.ts';

/** Bundles a submission. Its errors are returned as problems, never thrown. */
export async function load(options: LoadOptions): Promise<BundleResult> {
  if (options.isUntrusted) return (await import('./bundle-in-worker.ts')).bundleInWorker(options);
  return (await import('./supervisor.ts')).bundleSupervised(options);
}
