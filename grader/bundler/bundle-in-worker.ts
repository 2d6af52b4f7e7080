/**
 * Bundles untrusted submissions in a worker process (`main.ts`). A compiler crash then becomes a
 * build problem for that submission, and affects no other. The worker serves a whole class, so it
 * sees no folder: each job brings the texts of its own files.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { JobProcess } from '../os/job-process.ts';
import { ROOT } from '../os/paths.ts';
import { graderFiles } from '../os/program-files.ts';
import { whyNoSandbox } from '../os/sandbox.ts';
import { isIgnored } from './file-names.ts';
import type { BundleResult, LoadOptions } from './loaded-bundle.ts';

/** A crash may be the machine's fault, so a submission is blamed only if it happens again. */
const ATTEMPTS = 2;

export interface BundleJob {
  readonly options: LoadOptions;
  /** All that the submission may import, by absolute path. */
  readonly texts: Readonly<Record<string, string>>;
}

let bundler: JobProcess<BundleJob, BundleResult> | undefined;

function createBundler(): JobProcess<BundleJob, BundleResult> {
  return new JobProcess({
    file: join(ROOT, 'dist', 'grader', 'bundler', 'main.js'),
    // The stack is smaller than a simulation worker's, so code that parses here also parses there.
    execArgv: ['--no-warnings', '--stack-size=800'],
    env: {},
    sandbox: whyNoSandbox() === undefined ? graderFiles() : undefined,
    // Ctrl-C must reach only the command, which may want to finish its current work.
    detached: process.platform !== 'win32',
    // V8 prints pages of stack traces when it runs out of memory.
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    // This is a last resort: the child enforces much lower limits on esbuild itself.
    timeoutSeconds: 60,
  });
}

function filesIn(folder: string): string[] {
  if (!existsSync(folder)) return [];
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    if (isIgnored(entry.name)) return [];
    const path = resolve(folder, entry.name);
    return entry.isDirectory() ? filesIn(path) : entry.isFile() ? [path] : [];
  });
}

function jobOf(options: LoadOptions): BundleJob {
  const paths = [options, ...Object.values(options.uses ?? {})].flatMap(({ folder, given }) => [
    ...filesIn(folder),
    ...Object.values(given).filter((path) => existsSync(path)),
  ]);
  return {
    options: { ...options, folder: resolve(options.folder) },
    texts: Object.fromEntries(paths.map((path) => [path, readFileSync(path, 'utf8')])),
  };
}

/**
 * Returns whatever is wrong with the submission as problems.
 * @throws {Error} if the machine is at fault
 */
export async function bundleInWorker(options: LoadOptions): Promise<BundleResult> {
  bundler ??= createBundler();
  const job = jobOf(options);
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const outcome = await bundler.run(job);
    if (outcome.type === 'result') return outcome.result;
    if (outcome.type === 'lost' && outcome.during === 'start')
      throw new Error('the process that bundles submissions cannot be started; try: lab doctor');
  }
  const text = 'the compiler breaks down on this submission, each time';
  return { problems: [{ where: options.entry, text, advice: 'Hand in ordinary source code.' }] };
}
