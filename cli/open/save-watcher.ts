/** Watches a student's files for saves, in a lab and in the labs that it builds on. */
import { once } from 'node:events';
import { basename } from 'node:path';
import { watch } from 'chokidar';
import type { Lab } from '../../grader/lab/lab.ts';
import { ANSWERS_FILE } from '../../grader/questions/answers.ts';
import { isSource } from '../../grader/submission/collect.ts';
import { DEBOUNCE_MS, WATCH_OPTIONS } from '../workspace/watch-options.ts';
import { workFolder } from '../workspace/workspace.ts';

export interface SaveWatcher {
  listen(onSave: () => void): void;
  close(): Promise<void>;
}

/** Resolves once the files are watched. */
export async function watchSaves(root: string, { slug, uses = [] }: Lab): Promise<SaveWatcher> {
  const watcher = watch(
    [slug, ...uses].map((labSlug) => workFolder(root, labSlug)),
    WATCH_OPTIONS,
  );
  await once(watcher, 'ready');
  // A file that cannot be watched is still tested when the student asks for it.
  watcher.on('error', () => {});
  let timer: NodeJS.Timeout | undefined;
  return {
    listen(onSave) {
      watcher.on('all', (_event, path) => {
        // Ignore the answers file: the page itself writes it, and it does not affect runs.
        if (!isSource(path) || basename(path) === ANSWERS_FILE) return;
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
