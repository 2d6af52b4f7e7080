/**
 * Notices a student's saves, for `lab test --watch` and `lab open`. chokidar says when to look, and
 * the hash of the sources decides whether something has changed.
 */
import { basename, dirname, resolve, sep } from 'node:path';
import { watch } from 'chokidar';
import { isIgnored } from '../../grader/bundler/file-names.ts';
import type { Lab } from '../../grader/lab/lab.ts';
import { LIMITS } from '../../grader/submission/collect.ts';
import { foldersOf, hashSources, type SourceFolders } from './source-hashes.ts';

/**
 * When the hash is compared after an event. Editors write a file in several steps, so the first waits
 * for a pause. chokidar drops the events that follow within 50 ms, so the second comes after those.
 */
const DELAYS_MS = [15, 100];

interface SaveListener {
  /** The hash of the sources that the listener knows. @default the present one */
  readonly knownHash?: string;
  onSave(): void;
  /** Gets an error of the system, such as its limit of watched files. Saves may then be missed. */
  onError?(error: Error): void;
}

/** Calls `onSave` after each change of the sources. Returns a function that stops watching. */
export function watchSaves(
  lab: Pick<Lab, 'uses'>,
  folders: SourceFolders,
  { knownHash = hashSources(lab, folders), onSave, onError }: SaveListener,
): () => void {
  let timers: NodeJS.Timeout[] = [];
  function compare(): void {
    const hash = hashSources(lab, folders);
    if (hash === knownHash) return;
    knownHash = hash;
    onSave();
  }
  function compareSoon(): void {
    timers.forEach(clearTimeout);
    timers = DELAYS_MS.map((ms) => setTimeout(compare, ms));
  }
  const roots = foldersOf(lab, folders).map((folder) => resolve(folder));
  // The watch on a folder follows it when it is renamed, and so would one on `work/`.
  const parents = roots.map(dirname);
  const workspaces = [...new Set(parents.map(dirname))];
  const matters = (path: string) =>
    [...workspaces, ...parents, ...roots].includes(path) ||
    (roots.some((root) => path.startsWith(root + sep)) && !isIgnored(basename(path)));
  const watcher = watch(workspaces, {
    ignored: (path) => !matters(resolve(path)),
    depth: LIMITS.depth + 2,
    ignoreInitial: true,
    ignorePermissionErrors: true,
  })
    .on('all', compareSoon)
    // A save during the first scan has no event.
    .on('ready', compareSoon)
    .on('error', (error) => onError?.(error as Error));
  return () => {
    timers.forEach(clearTimeout);
    void watcher.close();
  };
}
