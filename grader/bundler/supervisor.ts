/**
 * Bundles submissions one at a time, and supervises the esbuild process, which a source file can
 * crash, hang or run out of memory. In that case esbuild is restarted, and the problem names the
 * file that it failed on.
 */
import { memoryGaugeOfChildren } from '../os/process-memory.ts';
import { Semaphore } from '../os/semaphore.ts';
import { bundle, CompilerLimitError, compileFileAlone, type Sources } from './bundle.ts';
import { stop } from './esbuild.ts';
import type { BundleResult, LoadOptions } from './loaded-bundle.ts';

/** An ordinary submission needs 10 ms and 30 MB. */
const RSS_BYTES_MAX = 400 * 1024 * 1024;
/** The time limit is counted in polls, so that a busy or suspended machine does not exceed it. */
const POLL_INTERVAL_MS = 25;
const POLLS_MAX = 200;

/** Jobs run one at a time, so that a failure of esbuild has exactly one cause. */
const compilerLock = new Semaphore(1);

/** Bundles a submission. Its errors are returned as problems, never thrown. */
export const bundleSupervised = (options: LoadOptions, sources?: Sources): Promise<BundleResult> =>
  compilerLock.run(() => bundleOrFindCulprit(options, sources));

async function bundleOrFindCulprit(options: LoadOptions, sources?: Sources): Promise<BundleResult> {
  const files = new Map<string, string>();
  const attempt = () =>
    withLimits(() => bundle(options, (name, text) => files.set(name, text), sources));
  try {
    return await attempt();
  } catch {}
  for (const [name, text] of files) {
    try {
      await withLimits(() => compileFileAlone(text));
    } catch (error) {
      return compilerLimitProblem(name, error);
    }
  }
  // No file fails by itself, so the cause is either the machine or the files in combination.
  return attempt().catch((error) => compilerLimitProblem(options.entry, error));
}

function compilerLimitProblem(where: string, error: unknown): BundleResult {
  const text = `the compiler gives up: this file ${(error as Error).message}`;
  const advice =
    'Look for brackets, operators or constants that pile up by the thousand. Ordinary code compiles in milliseconds.';
  return { problems: [{ where, text, advice }] };
}

/**
 * Runs `work` under the limits. @throws {CompilerLimitError} when esbuild died or had to be stopped
 */
async function withLimits<T>(work: () => Promise<T>): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const limitExceeded = new Promise<never>((_, reject) => {
    const esbuildBytes = memoryGaugeOfChildren('esbuild');
    let polls = 0;
    timer = setInterval(() => {
      if (++polls > POLLS_MAX) reject(new CompilerLimitError('takes seconds to compile'));
      else if (esbuildBytes() > RSS_BYTES_MAX)
        reject(new CompilerLimitError('takes hundreds of megabytes to compile'));
    }, POLL_INTERVAL_MS);
  });
  try {
    return await Promise.race([work(), limitExceeded]);
  } catch (error) {
    // The next job starts a new esbuild process.
    await stop();
    throw error instanceof CompilerLimitError
      ? error
      : new CompilerLimitError('makes it crash, as deep nesting does');
  } finally {
    clearInterval(timer);
  }
}
