/**
 * Bundles one submission after another, and watches over esbuild, a process of its own: a text may make it
 * crash, hang or fill the memory. Then it is started again, and the answer names the file that it failed on.
 */
import { readFileSync } from 'node:fs';
import { stop } from 'esbuild';
import { type Bundled, bundle, bundleBoot, TooMuch, tryAlone } from './bundle.ts';
import type { LoadOptions } from './load.ts';

/** An ordinary submission needs 10 ms and 30 MB. */
const RSS_BYTES_MAX = 400 * 1024 * 1024;
/** Counted in looks, not by a clock: a machine that is busy or asleep looks less often. */
const LOOK_EVERY_MS = 25;
const LOOKS_MAX = 200;

/** One at a time: what esbuild fails on is then beyond doubt. */
export function makeQueue(): <T>(work: () => Promise<T>) => Promise<T> {
  let last: Promise<unknown> = Promise.resolve();
  return (work) => {
    const result = last.then(work);
    last = result.catch(() => {});
    return result;
  };
}

const inTurn = makeQueue();

/** Whatever is wrong with a submission comes back as problems, never as an exception. */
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
  // None of the files is to blame by itself: it was the machine, or it is all of them together.
  return attempt().catch((error) => tooMuch(options.entry, error));
}

function tooMuch(where: string, error: unknown): Bundled {
  const text = `the compiler gives up: this file ${(error as Error).message}`;
  const advice =
    'Look for brackets, operators or constants that pile up by the thousand. Ordinary code compiles in milliseconds.';
  return { problems: [{ where, text, advice }] };
}

/** Resolves as `work` does. @throws {TooMuch} when esbuild died of it, or had to be ended */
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
    // Whoever is next gets a new one.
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
