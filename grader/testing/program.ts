/** Builds small programs for tests of concurrent or killed processes. */
import { join } from 'node:path';
import { buildSync } from 'esbuild';
import { ROOT } from '../os/paths.ts';

/** Bundles a program and returns its path. `contents` imports this repository as `./grader/…`. */
export function bundleProgram(name: string, contents: string): string {
  // It must be inside the repository, so that it can resolve packages and labs.
  const outfile = join(ROOT, 'dist', 'testing', `${name}.mjs`);
  buildSync({
    absWorkingDir: ROOT,
    stdin: { contents, resolveDir: ROOT },
    outfile,
    bundle: true,
    platform: 'node',
    format: 'esm',
    packages: 'external',
  });
  return outfile;
}
