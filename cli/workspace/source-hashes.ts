/** Tells whether a student's files have changed, by a hash of their names and contents. */
import { createHash, type Hash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { isIgnored } from '../../grader/bundler/file-names.ts';
import type { Lab } from '../../grader/lab/lab.ts';
import type { Sources } from '../../grader/notes/bugs.ts';
import { readText } from '../../grader/os/files.ts';
import { isSource, LIMITS } from '../../grader/submission/collect.ts';
import { entriesIn } from '../../grader/submission/read.ts';

export interface SourceFolders {
  readonly submission: string;
  /** The folders of the labs that this one builds on. The default is a sibling of `submission`. */
  readonly uses?: Readonly<Record<string, string>>;
}

/** The folder of the lab's own sources, and those of the labs that it builds on. */
export function foldersOf(
  lab: Pick<Lab, 'uses'>,
  { submission, uses = {} }: SourceFolders,
): string[] {
  return [
    submission,
    ...(lab.uses ?? []).map((slug) => uses[slug] ?? join(submission, '..', slug)),
  ];
}

/**
 * A hash of the names and contents of all sources that a test of the lab reads. It is the same in
 * a copy of the workspace.
 */
export function hashSources(lab: Pick<Lab, 'uses'>, folders: SourceFolders): string {
  return foldersOf(lab, folders)
    .map((folder) => hashFiles(folder, sourcesIn(folder, 0).sort()))
    .reduce((a, b) => createHash('sha256').update(a).update(b).digest('hex'));
}

/** The texts of the learner's own sources among these, by their paths below `work/`. */
export function readOwnSources(lab: Pick<Lab, 'slug' | 'uses'>, folders: SourceFolders): Sources {
  const slugs = [lab.slug, ...(lab.uses ?? [])];
  const entries = foldersOf(lab, folders).flatMap((folder, i) =>
    (folders.uses?.[slugs[i] ?? ''] ? [] : sourcesIn(folder, 0).sort()).flatMap((path) => {
      const name = `${slugs[i]}/${relative(folder, path).replaceAll(sep, '/')}`;
      try {
        const stats = statSync(path);
        return stats.isFile() && stats.size <= LIMITS.fileBytes ? [[name, readText(path)]] : [];
      } catch {
        return [];
      }
    }),
  );
  return Object.fromEntries(entries);
}

/** Hashes files by their contents, and their names within `folder`. */
export function hashFiles(folder: string, paths: readonly string[]): string {
  const hash = createHash('sha256');
  for (const path of paths) addFile(hash, relative(folder, path).replaceAll(sep, '/'), path);
  return hash.digest('hex');
}

function sourcesIn(folder: string, depth: number): string[] {
  return (entriesIn(folder) ?? []).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (isIgnored(entry.name)) return [];
    if (entry.isDirectory()) return depth < LIMITS.depth ? sourcesIn(path, depth + 1) : [];
    return isSource(entry.name) ? path : [];
  });
}

function addFile(hash: Hash, name: string, path: string): void {
  try {
    const stats = statSync(path);
    hash.update(`${name}\0${stats.size}\0`);
    const isReadWhole = stats.isFile() && stats.size <= LIMITS.fileBytes;
    hash.update(isReadWhole ? readFileSync(path) : String(stats.mtimeMs));
  } catch {
    // A file that has gone, or cannot be read, is missing for a test too.
  }
}
