/**
 * esbuild, without access to the terminal. Its process inherits stderr, with no option against
 * that, and prints pages of Go stack traces there when a source crashes it, or when this process
 * ends during a build. Every error that matters also comes back as a rejection.
 */
import childProcess, { type SpawnOptions } from 'node:child_process';
import * as esbuild from 'esbuild';

/** A call of esbuild starts its process, if there is none, before it returns. */
function withoutStderr<Result>(call: () => Result): Result {
  const { spawn } = childProcess;
  childProcess.spawn = ((file: string, args: string[], options: SpawnOptions) =>
    spawn(file, args, { ...options, stdio: ['pipe', 'pipe', 'ignore'] })) as typeof spawn;
  try {
    return call();
  } finally {
    childProcess.spawn = spawn;
  }
}

export const build: typeof esbuild.build = (options) => withoutStderr(() => esbuild.build(options));

export const transform: typeof esbuild.transform = (input, options) =>
  withoutStderr(() => esbuild.transform(input, options));

export { stop, version } from 'esbuild';
