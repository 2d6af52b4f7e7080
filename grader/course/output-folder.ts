/**
 * Changes the folder of a class's results without losing anything. Whatever is replaced or removed,
 * be it the marks before a regrade or an instructor's edit, is first copied to `replaced/`.
 */
import {
  chmodSync,
  copyFileSync,
  existsSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { makeFolders, writeError } from '../os/files.ts';
import { removeEmptyParents } from '../os/replace-files.ts';
import { withTempFolder } from '../submission/temp-folder.ts';

/** Contents by path, relative to the folder. `undefined` says that there is to be no such file. */
export type FileChanges = ReadonlyMap<string, string | Buffer | undefined>;

export const REPLACED_FOLDER = 'replaced';
/** Collects what a command replaces until it ends, so that a resumed command adds to it. */
const UNFINISHED = join(REPLACED_FOLDER, 'unfinished');

export const contentsOf = (file: string) => (existsSync(file) ? readFileSync(file) : undefined);

/**
 * Writes all files aside, and only then renames them, in their order. So a full disk or a signal
 * leaves all old files or all new ones. Hidden files are our own, and no copy of them is kept.
 */
export async function updateFolder(out: string, files: FileChanges): Promise<void> {
  const changes = [...files].filter(([name, contents]) =>
    contents === undefined
      ? existsSync(join(out, name))
      : !contentsOf(join(out, name))?.equals(Buffer.from(contents)),
  );
  if (changes.length === 0) return;
  makeFolders(out);
  await withTempFolder(async (staging) => {
    const steps = changes.map(([name, contents], i) => {
      const [file, stagedFile] = [join(out, name), join(staging, String(i))];
      const stats = statSync(file, { throwIfNoEntry: false });
      if (stats && !name.startsWith('.')) keepCopy(out, name);
      if (contents === undefined) return () => rmSync(file, { force: true });
      try {
        writeFileSync(stagedFile, contents, { flush: true });
      } catch (error) {
        throw writeError(file, error);
      }
      if (stats) chmodSync(stagedFile, stats.mode);
      return () => renameSync(stagedFile, file);
    });
    for (const folder of new Set(changes.map(([name]) => dirname(name))))
      makeFolders(join(out, folder));
    for (const step of steps) step();
    for (const [name, contents] of changes)
      if (contents === undefined) removeEmptyParents(out, name);
  }, out);
}

/** Whether the unfinished command has kept a version of this file. */
export const hasKeptCopy = (out: string, name: string) => existsSync(join(out, UNFINISHED, name));

/** Copies a file to `replaced/`. A second version of it gets a number. */
export function keepCopy(out: string, name: string): void {
  const contents = readFileSync(join(out, name));
  let copy = join(out, UNFINISHED, name);
  for (let n = 2; contentsOf(copy)?.equals(contents) === false; n++)
    copy = join(out, UNFINISHED, `${name}.${n}`);
  if (existsSync(copy)) return;
  makeFolders(dirname(copy));
  copyFileSync(join(out, name), copy);
}

/** Ends a command. Returns the folder with what it has replaced, if it has replaced anything. */
export function finishUpdates(out: string): string | undefined {
  if (!existsSync(join(out, UNFINISHED))) return undefined;
  const numbers = readdirSync(join(out, REPLACED_FOLDER)).map((name) => Number(name) || 0);
  const folder = join(out, REPLACED_FOLDER, String(Math.max(...numbers) + 1));
  renameSync(join(out, UNFINISHED), folder);
  return folder;
}

/** The paths of all files in a folder, relative to it; none if it does not exist. */
export function filesIn(folder: string): string[] {
  if (!existsSync(folder)) return [];
  return readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) =>
    statSync(join(folder, name), { throwIfNoEntry: false })?.isFile(),
  );
}
