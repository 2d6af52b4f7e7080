/**
 * Reads files that a student controls. A path may be a symlink to another student's work or a pipe
 * that never ends, and may change between two system calls. So all checks apply to the open file.
 */
import {
  closeSync,
  constants,
  type Dirent,
  fstatSync,
  lstatSync,
  openSync,
  readdirSync,
  readSync,
  type Stats,
  statSync,
} from 'node:fs';
import { dirname, join, resolve } from 'node:path';

export type FileContents = { readonly contents: Buffer } | { readonly error: string };

/** Reads `root/name` if it is a regular file, not behind a symlink, and no larger than `bytesMax`. */
export function readUntrusted(root: string, name: string, bytesMax: number): FileContents {
  const { O_RDONLY, O_NOFOLLOW = 0, O_NONBLOCK = 0 } = constants;
  const path = join(root, name);
  let file: number;
  try {
    file = openSync(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    return { error: code === 'ELOOP' ? 'a link' : `a file that cannot be opened (${code})` };
  }
  try {
    const stats = fstatSync(file);
    const { size, nlink, ino, dev } = stats;
    if (!stats.isFile()) return { error: 'something that is not a regular file' };
    if (nlink > 1 && !couldBeCopied(stats, lstatSync(dirname(path))))
      return { error: 'a hard link' };
    // A parent folder may have been replaced by a symlink since it was listed.
    const currentStats =
      firstLinkIn(path) === undefined ? statSync(path, { throwIfNoEntry: false }) : undefined;
    if (currentStats?.ino !== ino || currentStats.dev !== dev) return { error: 'a link' };
    // The size is not named: of a file that is too large, a zip file yields only a placeholder.
    if (size > bytesMax) return { error: `more than the ${bytesMax} bytes that a file may have` };
    const contents = Buffer.alloc(size);
    const length = readSync(file, contents, 0, size, 0);
    return { contents: contents.subarray(0, length) };
  } finally {
    closeSync(file);
  }
}

/**
 * Whether everybody who can put a file into the folder can also read this one. A hard link then
 * shows them nothing new. Backups and `cp -l` make such links.
 */
function couldBeCopied(file: Stats, folder: Stats): boolean {
  const { S_IROTH = 0o004, S_IWOTH = 0o002, S_IRGRP = 0o040, S_IWGRP = 0o020 } = constants;
  if (file.mode & S_IROTH) return true;
  const groupReads = file.gid === folder.gid && (file.mode & S_IRGRP) !== 0;
  const writers = folder.mode & (groupReads ? S_IWOTH : S_IWOTH | S_IWGRP);
  return file.uid === folder.uid && writers === 0;
}

/** The entries of a folder, sorted by name; undefined if it cannot be read. */
export function entriesIn(folder: string): readonly Dirent[] | undefined {
  try {
    const entries = readdirSync(folder, { withFileTypes: true });
    return entries.sort((a, b) => (a.name < b.name ? -1 : 1));
  } catch {
    return undefined;
  }
}

/**
 * The first component of a path that is a symlink. Top-level entries are exempt, because `/tmp` is
 * a symlink on some systems.
 */
export function firstLinkIn(path: string): string | undefined {
  const prefixes: string[] = [];
  for (let prefix = resolve(path); prefix !== dirname(prefix); prefix = dirname(prefix))
    prefixes.unshift(prefix);
  return prefixes
    .slice(1)
    .find((prefix) => lstatSync(prefix, { throwIfNoEntry: false })?.isSymbolicLink());
}
