/**
 * Which files a program on a node may be told of: those of its cluster. A slip in a runbook, or in a command
 * that was typed, must not cost anything else. No list of options is kept: each word is read in every way in
 * which it could name a file, and each of those files has to be inside.
 */
import { lstatSync, readdirSync, realpathSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { ServerError } from '../../common.ts';

export interface Bounds {
  readonly node: string;
  /** Where programs start; the data directory is in it. */
  readonly home: string;
  /** All folders whose files belong to the cluster. */
  readonly folders: readonly string[];
  /** Those folders in words. */
  readonly allowed: string;
}

/** The full path of a file of the cluster. @throws {ServerError} when it is another one */
export function inBounds(
  { node, home, folders, allowed }: Bounds,
  path: string,
  from = home,
): string {
  const full = posix.resolve(from, path);
  if (isBelow(full, folders)) return full;
  throw new ServerError(
    `${path} is not a file of this cluster, so nothing was done: ${node} reaches ${allowed}`,
  );
}

/** The files that a command could mean. @throws {ServerError} when one of them is not of this cluster */
export function filesOf(bounds: Bounds, words: readonly string[]): string[] {
  return words.flatMap(readingsOf).map((path) => inBounds(bounds, path));
}

/** The word, the value of `--option=value`, that of `-Dvalue` and `-nDvalue`, and those of a conninfo. */
function readingsOf(word: string): string[] {
  const glued = /^-[^-]/.test(word) ? [word.slice(2), word.replace(/^-\w+(?=\/)/, '')] : [];
  return [word, ...glued, ...word.split(/[=,]/).slice(1)]
    .map((text) => text.trim().replace(/^['"]/, ''))
    .filter((text) => text !== '' && !text.startsWith('-'));
}

const isBelow = (path: string, folders: readonly string[]) =>
  folders.some((folder) => path === folder || path.startsWith(`${folder}/`));

/** How far an operation goes along links: `way` is only the folder it is in, `content` all that is in it. */
export type Reach = 'way' | 'file' | 'content';

/** That no link takes an operation on this machine's files out of the cluster. @throws {ServerError} */
export function checkLinks({ folders }: Bounds, path: string, reach: Reach): void {
  const real = folders.map((folder) => realpathSync(folder));
  const check = (at: string) => {
    const end = endOf(at);
    if (end !== undefined && isBelow(end, real)) return;
    throw new ServerError(
      `${at} leads out of this cluster, to ${end ?? 'a file that is not there'}, so nothing was done: rm the link first`,
    );
  };
  if (reach !== 'way') check(path);
  else if (!folders.includes(path)) check(dirname(path));
  if (reach === 'content') for (const link of linksIn(path)) check(link);
}

/** Where a path leads, when it is all links that there are; undefined for a link to nothing. */
function endOf(path: string): string | undefined {
  if (lstatSync(path, { throwIfNoEntry: false }) === undefined) {
    const parent = endOf(dirname(path));
    return parent === undefined ? undefined : join(parent, posix.basename(path));
  }
  try {
    return realpathSync(path);
  } catch {
    return undefined;
  }
}

/** All links below a folder. Its server may be removing files at the same time. */
function linksIn(folder: string): string[] {
  try {
    return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
      const path = join(folder, entry.name);
      if (entry.isSymbolicLink()) return [path];
      return entry.isDirectory() ? linksIn(path) : [];
    });
  } catch {
    return [];
  }
}
