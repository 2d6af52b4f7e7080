/** Watches a student's files for saves, for `lab test --watch` and `lab open`. */
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { basename, dirname, join, resolve, sep } from 'node:path';
import { watch } from 'chokidar';
import type { Lab } from '../../grader/lab/lab.ts';
import { isSource } from '../../grader/submission/collect.ts';

/**
 * Editors write a file in several steps. chokidar reports the first and drops those of the next
 * 50 ms, so a shorter delay could test a half-written file and never hear of the rest.
 */
const DEBOUNCE_MS = 75;

export interface SaveWatcher {
  listen(onSave: () => void, onError?: (error: unknown) => void): void;
  close(): Promise<void>;
}

interface WatchOptions {
  readonly submission: string;
  /** The folders of the labs that this one builds on. The default is a sibling of `submission`. */
  readonly uses?: Readonly<Record<string, string>>;
  readonly ignoredFile?: string;
}

/** Resolves after the initial scan. An earlier save raises no event, so test only after it. */
export async function watchSaves(
  lab: Pick<Lab, 'uses'>,
  { submission, uses = {}, ignoredFile }: WatchOptions,
): Promise<SaveWatcher> {
  const usedFolders = (lab.uses ?? []).map((slug) => uses[slug] ?? join(submission, '..', slug));
  const folders = [submission, ...usedFolders].map((folder) => resolve(folder));
  // Given a missing folder, chokidar reports `ready` before it watches any. So watch its parent.
  const roots = folders.map((folder) => (existsSync(folder) ? folder : dirname(folder)));
  const isWatched = (path: string) =>
    roots.includes(path) || folders.some((folder) => (path + sep).startsWith(folder + sep));
  const watcher = watch([...new Set(roots)], {
    ignoreInitial: true,
    ignored: (path) =>
      !isWatched(resolve(path)) || ['node_modules', ignoredFile].includes(basename(path)),
  });
  await once(watcher, 'ready').catch(async (error) => {
    await watcher.close();
    throw error;
  });
  let timer: NodeJS.Timeout | undefined;
  return {
    listen(onSave, onError = () => {}) {
      watcher.on('error', onError).on('all', (event, path) => {
        if (!isSource(path) || event === 'addDir' || event === 'unlinkDir') return;
        clearTimeout(timer);
        timer = setTimeout(onSave, DEBOUNCE_MS);
      });
    },
    close() {
      clearTimeout(timer);
      return watcher.close();
    },
  };
}
