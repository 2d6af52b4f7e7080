/**
 * Changes many files of a folder as one step. All new contents are written aside first, so a full
 * disk leaves the old state. They are then renamed, which a signal that can be caught does not
 * interrupt. After any other end, the caller's next attempt finds whole files only.
 */
import { readdirSync, renameSync, rmdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { makeFolders } from './files.ts';
import { withCleanup } from './signals.ts';

/** Inside the folder, because a rename cannot leave its file system. */
const STAGING_FOLDER = '.faultlab-part';

export interface FileChange {
  /** Relative to the folder. */
  readonly name: string;
  /** Without contents, the file is removed. */
  readonly contents?: string | Uint8Array | undefined;
  readonly mode?: number;
}

/** Whether a folder holds no file, apart from `.git` and the remains of {@link replaceFiles}. */
export const isEmptyFolder = (folder: string): boolean =>
  readdirSync(folder, { withFileTypes: true })
    .filter(({ name }) => name !== '.git' && name !== STAGING_FOLDER)
    .every((entry) => entry.isDirectory() && isEmptyFolder(join(folder, entry.name)));

/** Applies the changes in their order. @throws {Error} with one sentence that names the folder */
export function replaceFiles(folder: string, changes: readonly FileChange[]): Promise<void> {
  const staging = join(folder, STAGING_FOLDER);
  const clear = () => rmSync(staging, { recursive: true, force: true });
  const stage = () => {
    clear();
    makeFolders(staging);
    for (const [i, { contents, mode }] of changes.entries())
      if (contents !== undefined) writeFileSync(join(staging, `${i}`), contents, { mode });
    // A folder takes space, too.
    for (const { name, contents } of changes)
      if (contents !== undefined) makeFolders(dirname(join(folder, name)));
  };
  return withCleanup(clear, async () => {
    try {
      stage();
      for (const [i, { name, contents }] of changes.entries()) {
        if (contents === undefined) rmSync(join(folder, name), { force: true });
        else renameSync(join(staging, `${i}`), join(folder, name));
      }
    } catch (error) {
      const reason = (error as Error).message.replace(/, write$/, '');
      throw new Error(`${folder} cannot be written: ${reason}`, { cause: error });
    } finally {
      for (const { name } of changes) removeEmptyParents(folder, name);
    }
  });
}

/** Removes the empty folders above the relative path `name`, but never `folder`. Does not throw. */
export function removeEmptyParents(folder: string, name: string): void {
  try {
    for (let parent = dirname(name); parent !== '.'; parent = dirname(parent))
      rmdirSync(join(folder, parent));
  } catch {
    // The first folder that is not empty ends the walk.
  }
}
