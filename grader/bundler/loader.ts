/**
 * The entry points of the bundler. They import it lazily, because esbuild is slow to load and
 * simulation workers, which import this module too, never bundle anything.
 */
import type { Bundled } from './bundle.ts';
import type { LoadOptions } from './load.ts';

/** Bundles a submission. Its errors are returned as problems, never thrown. */
export async function load(options: LoadOptions): Promise<Bundled> {
  if (options.isApart) return (await import('./apart.ts')).bundleApart(options);
  return (await import('./watched.ts')).bundleWatched(options);
}

/** Bundles `realm/boot.ts` into an expression that evaluates to its `install` function. */
export async function loadBoot(bootFile: string): Promise<string> {
  return (await import('./watched.ts')).bundleBootQueued(bootFile);
}
