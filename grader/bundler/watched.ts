/**
 * Bundles submissions one at a time, and supervises the esbuild process, which a source file can
 * crash, hang or run out of memory. In that case esbuild is restarted, and the problem names the
 * file that it failed on.
 */
import { readFileSync } from 'node:fs';
import { stop } from 'esbuild';
import { type Bundled, bundle, bundleBoot, TooMuch, tryAlone } from './bundle.ts';
import type { LoadOptions } from './load.ts';

/** An ordinary submission needs 10 ms and 30 MB. */
const RSS_BYTES_MAX = 400 * 1024 * 1024;
/** The time limit is counted in polls, so that a busy or suspended machine does not exceed it. */
const LOOK_EVERY_MS = 25;
const LOOKS_MAX = 200;

/** Returns a queue that runs jobs serially, so that a failure of esbuild has exactly one cause. */
export function makeQueue(): <T>(work: () => Promise<T>) => Promise<T> {
  let last: Promise<unknown> = Promise.resolve();
  return (work) => {
    const result = last.then(work);
    last = result.catch(() => {});
    return result;
  };
}

const inTurn = makeQueue();

/** Bundles a submission. Its errors are returned as problems, never thrown. */
export const bundleWatched = (options: LoadOptions): Promise<Bundled> =>
  inTurn(() => bundled(options));

export const bundleBootInTurn = (file: string): Promise<string> => inTurn(() => bundleBoot(file));

async function bundled(options: LoadOptions): Promise<Bundled> {
  const files = new Map<string, string>();
  const attempt = () => watched(() => bundle(options, (name, text) => files.set(name, text)));
  try {
    return await attempt();
  } catch {}
  for (const [name, text] of files) {
    try {
      await watched(() => tryAlone(text));
    } catch (error) {
      return tooMuch(name, error);
    }
  }
  // No file fails by itself, so the cause is either the machine or the files in combination.
  return attempt().catch((error) => tooMuch(options.entry, error));
}

function tooMuch(where: string, error: unknown): Bundled {
  const text = `the compiler gives up: this file ${(error as Error).message}`;
  const advice =
    'Look for brackets, operators or constants that pile up by the thousand. Ordinary code compiles in milliseconds.';
  return { problems: [{ where, text, advice }] };
}

/**
 * Runs `work` under the limits. @throws {CompilerLimitError} when esbuild died or had to be stopped
 */
async function watched<T>(work: () => Promise<T>): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const limit = new Promise<never>((_, reject) => {
    let looks = 0;
    timer = setInterval(() => {
      if (++looks > LOOKS_MAX) reject(new TooMuch('takes seconds to compile'));
      else if (esbuildBytes() > RSS_BYTES_MAX)
        reject(new TooMuch('takes hundreds of megabytes to compile'));
    }, LOOK_EVERY_MS);
  });
  try {
    return await Promise.race([work(), limit]);
  } catch (error) {
    // The next job starts a new esbuild process.
    await stop();
    throw error instanceof TooMuch ? error : new TooMuch('makes it crash, as deep nesting does');
  } finally {
    clearInterval(timer);
  }
}

/** Resident memory of the esbuild that this process has started, on Linux; 0 elsewhere. */
function esbuildBytes(): number {
  const { pid } = process;
  try {
    const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim().split(' ');
    const own = children.filter(
      (child) => readFileSync(`/proc/${child}/comm`, 'utf8').trim() === 'esbuild',
    );
    const pages = own.map((child) => readFileSync(`/proc/${child}/statm`, 'utf8').split(' ')[1]);
    return pages.reduce((sum, count) => sum + Number(count) * 4096, 0);
  } catch {
    return 0;
  }
}
