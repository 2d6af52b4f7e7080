/**
 * Reads and writes users' files. Writes are atomic: a concurrent reader, a crash or a full disk
 * finds either the old contents or the new.
 */
import { randomUUID } from 'node:crypto';
import {
  closeSync,
  existsSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { decode } from '../text/decode.ts';

/**
 * Atomically replaces the contents of `file`, creating its folder if needed. Permissions and
 * symlinks to the file are preserved.
 *
 * @throws {Error} with one sentence that names the file
 */
export function writeAtomically(file: string, content: string | Uint8Array): void {
  try {
    const existingStats = statSync(file, { throwIfNoEntry: false });
    // A pipe, a terminal or /dev/null cannot be replaced.
    if (existingStats && !existingStats.isFile()) writeFileSync(file, content);
    else
      replaceByRename(
        existingStats ? realpathSync(file) : file,
        content,
        existingStats && existingStats.mode & 0o777,
      );
  } catch (error) {
    throw new Error(`${file} cannot be written: ${reasonOf(error)}`, { cause: error });
  }
}

function replaceByRename(file: string, content: string | Uint8Array, mode = 0o666): void {
  const folder = dirname(file);
  makeFolders(folder);
  // A unique name avoids collisions with leftovers of a crash or of another user.
  const tempFile = join(folder, `.${randomUUID()}.part`);
  try {
    writeFileSync(tempFile, content, { flag: 'wx', flush: true, mode });
    renameSync(tempFile, file);
  } catch (error) {
    rmSync(tempFile, { force: true });
    throw error;
  }
  fsyncFolder(folder);
}

/**
 * Creates a folder and its missing parents. Node's recursive `mkdir` loops for ever if the parent
 * exists but `mkdir` fails with ENOENT, as in a deleted working directory.
 */
export function makeFolders(folder: string): void {
  const parent = dirname(folder);
  if (parent !== folder && !existsSync(parent)) makeFolders(parent);
  try {
    mkdirSync(folder);
  } catch (error) {
    if (!existsSync(folder) || !statSync(folder).isDirectory()) throw error;
  }
}

/** Makes a rename durable, on systems that can fsync a folder. */
function fsyncFolder(folder: string): void {
  try {
    const fd = openSync(folder, 'r');
    try {
      fsyncSync(fd);
    } finally {
      closeSync(fd);
    }
  } catch {
    // Windows and some network drives cannot fsync a folder, so a power cut may undo the rename.
  }
}

/** The reason alone, such as `ENOSPC: no space left on device`, without the temporary name. */
const reasonOf = (error: unknown) => (error as Error).message.replace(/, \w+( '.*)?$/s, '');

/** Reads a text file with `decodeText`. @throws {Error} as `readFileSync` does */
export const readText = (file: string): string => decodeText(readFileSync(file));

/** Decodes a text file, and normalises line ends to `\n`. */
export function decodeText(bytes: Uint8Array): string {
  return decode(bytes).replaceAll(/\r\n?/g, '\n');
}
