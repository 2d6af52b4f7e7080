/**
 * Files that people keep. A write is whole or has not happened: a reader, a crash and a full disk find
 * the old text or the new one.
 */
import { randomUUID } from 'node:crypto';
import {
  closeSync,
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
import { detectUtf16 } from '../text/encoding.ts';

/**
 * Replaces what `file` holds, and makes its folder when there is none. Permissions stay as they are, and
 * so does a link to the file.
 *
 * @throws {Error} in one sentence that names the file
 */
export function writeWhole(file: string, content: string | Uint8Array): void {
  try {
    const before = statSync(file, { throwIfNoEntry: false });
    // A pipe, a terminal or /dev/null cannot be replaced.
    if (before && !before.isFile()) writeFileSync(file, content);
    else replace(before ? realpathSync(file) : file, content, before && before.mode & 0o777);
  } catch (error) {
    throw new Error(`${file} cannot be written: ${reasonOf(error)}`, { cause: error });
  }
}

function replace(file: string, content: string | Uint8Array, mode = 0o666): void {
  const folder = dirname(file);
  mkdirSync(folder, { recursive: true });
  // A name of its own each time: whatever an earlier crash, or another user, left behind is not in the way.
  const part = join(folder, `.${randomUUID()}.part`);
  try {
    writeFileSync(part, content, { flag: 'wx', flush: true, mode });
    renameSync(part, file);
  } catch (error) {
    rmSync(part, { force: true });
    throw error;
  }
  keepNames(folder);
}

/** Has the new name of a file survive a power failure too, where the system can promise that. */
function keepNames(folder: string): void {
  try {
    const handle = openSync(folder, 'r');
    try {
      fsyncSync(handle);
    } finally {
      closeSync(handle);
    }
  } catch {
    // Windows, and some network drives, cannot; there the old name may come back, with the old text.
  }
}

/** `ENOSPC: no space left on device`, without the name of the part. */
const reasonOf = (error: unknown) => (error as Error).message.replace(/, \w+( '.*)?$/s, '');

/** A text file as people and Windows save it. @throws {Error} as `readFileSync` does */
export const readText = (file: string): string => textOf(readFileSync(file));

/** UTF-8 or UTF-16, with or without a byte-order mark; in what is returned, lines end with `\n`. */
export function textOf(bytes: Uint8Array): string {
  const encoding = detectUtf16(bytes) ?? 'utf-8';
  return new TextDecoder(encoding).decode(bytes).replaceAll(/\r\n?/g, '\n');
}
