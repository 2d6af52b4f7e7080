/**
 * Bundles untrusted submissions in a worker process (`main.ts`). A compiler crash then becomes a
 * build problem for that submission, and affects no other.
 */
import { join, resolve } from 'node:path';
import { JobProcess } from '../os/job-process.ts';
import { ROOT } from '../os/paths.ts';
import type { BundleResult, LoadOptions } from './loaded-bundle.ts';

/** A crash may be the machine's fault, so a submission is blamed only if it happens again. */
const ATTEMPTS = 2;

let bundler: JobProcess<LoadOptions, BundleResult> | undefined;

function createBundler(): JobProcess<LoadOptions, BundleResult> {
  // The child must not inherit a debugger that is attached to the command.
  const { NODE_OPTIONS: _, ...env } = process.env;
  return new JobProcess({
    file: join(ROOT, 'dist', 'grader', 'bundler', 'main.js'),
    // The stack is smaller than a simulation worker's, so code that parses here also parses there.
    execArgv: ['--no-warnings', '--stack-size=800'],
    env,
    // Ctrl-C must reach only the command, which may want to finish its current work.
    detached: process.platform !== 'win32',
    // esbuild prints pages of stack traces when it crashes.
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    // This is a last resort: the child enforces much lower limits on esbuild itself.
    timeoutSeconds: 60,
  });
}

/**
 * Returns whatever is wrong with the submission as problems.
 * @throws {Error} if the machine is at fault
 */
export async function bundleInWorker(options: LoadOptions): Promise<BundleResult> {
  bundler ??= createBundler();
  const job = { ...options, folder: resolve(options.folder) };
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const outcome = await bundler.run(job);
    if (outcome.type === 'result') return outcome.result;
    if (outcome.type === 'lost' && outcome.during === 'start')
      throw new Error('the process that bundles submissions cannot be started; try: lab doctor');
  }
  const text = 'the compiler breaks down on this submission, each time';
  return { problems: [{ where: options.entry, text, advice: 'Hand in ordinary source code.' }] };
}
