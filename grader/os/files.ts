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
  readSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { decode, EncodingError } from '../text/decode.ts';
import { claimTempPrefix } from './leftovers.ts';

/** Text that is longer than any string comes in pieces. */
type Content = string | Uint8Array | Generator<string>;

/** A signature is looked for in so much of a file. */
const SIGNATURE_BYTES_MAX = 256 * 1024;

/**
 * Whether writing to a path that a user has named destroys nothing of theirs: it is no file, or an
 * empty one, or earlier output. That is told by its content, which holds on any machine and after
 * any upgrade. A path that cannot be looked at is left to the write, which says why.
 * @param signature matches the beginning of such output
 */
export function isReplaceable(file: string, signature: RegExp): boolean {
  if (!existsSync(file)) return true;
  const stats = statSync(file);
  if (!stats.isFile() || stats.size === 0) return true;
  try {
    const head = Buffer.alloc(Math.min(stats.size, SIGNATURE_BYTES_MAX));
    withOpenFile(openSync(file, 'r'), (fd) => readSync(fd, head));
    return signature.test(decodeText(head));
  } catch {
    return false;
  }
}

function withOpenFile(fd: number, use: (fd: number) => void): void {
  try {
    use(fd);
  } finally {
    closeSync(fd);
  }
}

function writeContent(fd: number, content: Content): void {
  const pieces = typeof content === 'string' || ArrayBuffer.isView(content) ? [content] : content;
  for (const piece of pieces) writeFileSync(fd, piece);
}

/**
 * Atomically replaces the contents of `file`, creating its folder if needed. Permissions and
 * symlinks to the file are preserved.
 *
 * @throws {Error} with one sentence that names the file
 */
export function writeAtomically(file: string, content: Content): void {
  try {
    const existingStats = statSync(file, { throwIfNoEntry: false });
    // A pipe, a terminal or /dev/null cannot be replaced.
    if (existingStats && !existingStats.isFile())
      withOpenFile(openSync(file, 'w'), (fd) => writeContent(fd, content));
    else
      replaceByRename(
        existingStats ? realpathSync(file) : file,
        content,
        existingStats && existingStats.mode & 0o777,
      );
  } catch (error) {
    throw writeError(file, error);
  }
}

function replaceByRename(file: string, content: Content, mode = 0o666): void {
  const folder = dirname(file);
  makeFolders(folder);
  // A signal ends the process without any cleanup, so the next write to the folder does that.
  const tempFile = claimTempPrefix(folder, '.faultlab-part-') + randomUUID();
  try {
    withOpenFile(openSync(tempFile, 'wx', mode), (fd) => {
      writeContent(fd, content);
      fsyncSync(fd);
    });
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
    if (!existsSync(folder)) throw error;
    if (!statSync(folder).isDirectory())
      throw Object.assign(new Error(`${folder} is not a folder`), { code: 'ENOTDIR' });
  }
}

/** Makes a rename durable, on systems that can fsync a folder. */
function fsyncFolder(folder: string): void {
  try {
    withOpenFile(openSync(folder, 'r'), fsyncSync);
  } catch {
    // Windows and some network drives cannot fsync a folder, so a power cut may undo the rename.
  }
}

/** Names `file` and the reason, such as `ENOSPC: no space left on device`, but no temporary file. */
export function writeError(file: string, cause: unknown): Error {
  const reason = (cause as Error).message.replace(/, \w+( '.*)?$/s, '');
  return new Error(`${file} cannot be written: ${reason}`, { cause });
}

/** Reads a text file with `decodeText`. @throws {Error} as `readFileSync` does */
export const readText = (file: string): string => decodeText(readFileSync(file));

/**
 * Decodes UTF-8, and normalises line ends to `\n`. A stray byte becomes U+FFFD, so that one in a
 * comment costs no marks, and one in a damaged file costs only that part of it.
 */
export const decodeText = (bytes: Uint8Array): string =>
  withUnixLineEnds(new TextDecoder().decode(bytes));

/**
 * Reads a file in which each character counts: settings, or a text that will be written back.
 * @throws {EncodingError} that names the file and the remedy; otherwise as `readFileSync` does
 */
export function readExactText(file: string, bytes: Uint8Array = readFileSync(file)): string {
  try {
    return withUnixLineEnds(decode(bytes));
  } catch (error) {
    throw new EncodingError(`${file}: ${(error as Error).message}\n  do: save it as UTF-8`);
  }
}

const withUnixLineEnds = (text: string) => text.replaceAll(/\r\n?/g, '\n');
