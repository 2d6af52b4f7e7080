/**
 * Finds the submissions in whatever a student submitted: a folder, a zip file, or a folder that
 * holds zip files. Zip files are unpacked only if no lab is found outside them.
 */

import { existsSync, lstatSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join, posix } from 'node:path';
import { isIgnored } from '../bundler/file-names.ts';
import type { Lab } from '../lab/lab.ts';
import { sanitizeLine } from '../results/sanitize.ts';
import { abbreviateList } from './abbreviate.ts';
import { hasSupportedExtension } from './collect.ts';
import { findIncompleteSubmission, findSubmissions, type SubmissionSearchResult } from './find.ts';
import { originalNamesOf } from './second-copy.ts';
import { Unpacker, ZIP_LIMITS } from './unpack.ts';
import { isZip, listZip, ZipError } from './zip.ts';

export type OpenResult =
  | SubmissionSearchResult
  /** A zip file cannot be unpacked. `reason` is worded to follow its name. */
  | { readonly type: 'bad-zip'; readonly name: string; readonly reason: string };

export interface OpenOptions {
  readonly labs: readonly Lab[];
  readonly requestedLab?: Lab | undefined;
  /** An empty folder for unpacked files. It must last as long as the submissions are used. */
  readonly scratch: string;
}

type NothingFound = Extract<SubmissionSearchResult, { type: 'none' }>;

/** @param path a folder or a zip file */
export async function openSubmissions(path: string, options: OpenOptions): Promise<OpenResult> {
  const realPath = realpathSync(path);
  try {
    if (statSync(realPath).isDirectory())
      return await searchFolder(realPath, options, new Unpacker(), 0);
    const singleFile = { type: 'none', files: [basename(realPath)], links: [] } as const;
    return await searchZips(dirname(realPath), singleFile, options, new Unpacker(), 0);
  } catch (error) {
    if (!(error instanceof ZipError)) throw error;
    return { type: 'bad-zip', name: basename(error.file), reason: error.message };
  }
}

async function searchFolder(
  folder: string,
  options: OpenOptions,
  unpacker: Unpacker,
  depth: number,
): Promise<SubmissionSearchResult> {
  const { labs, requestedLab } = options;
  const search = findSubmissions(folder, labs, requestedLab);
  if (search.type !== 'none') return search;
  const canUnpack = depth < ZIP_LIMITS.depth && search.files.some(isZip);
  const zipResult = canUnpack ? await searchZips(folder, search, options, unpacker, depth) : search;
  if (zipResult.type !== 'none' || requestedLab === undefined) return zipResult;
  return findIncompleteSubmission(folder, search.files, { labs, requestedLab }) ?? zipResult;
}

async function searchZips(
  folder: string,
  outerResult: NothingFound,
  options: OpenOptions,
  unpacker: Unpacker,
  depth: number,
): Promise<SubmissionSearchResult> {
  const targetDir = join(options.scratch, `unpacked-${depth}`);
  // Opening a pipe would never return.
  const zips = outerResult.files.filter(
    (name) => isZip(name) && lstatSync(join(folder, name)).isFile(),
  );
  if (zips.length === 0) return outerResult;
  for (const name of zips) await unpackInto(targetDir, join(folder, name), unpacker, options.labs);
  const innerResult = await searchFolder(targetDir, options, unpacker, depth + 1);
  const looseFiles = outerResult.files.filter((name) => !zips.includes(name));
  if (innerResult.type === 'none')
    return { ...innerResult, files: [...innerResult.files, ...looseFiles] };
  const ignoredFiles = looseFiles.filter(hasSupportedExtension);
  if (innerResult.type !== 'found' || ignoredFiles.length === 0) return innerResult;
  const note = `Only what is in ${abbreviateList(zips)} was graded, not ${abbreviateList(ignoredFiles)}.`;
  const submissions = innerResult.submissions.map((submission) => ({
    ...submission,
    notes: [sanitizeLine(note), ...(submission.notes ?? [])],
  }));
  return { type: 'found', submissions };
}

/**
 * Unpacks as a file manager does: a single folder stays as it is, and anything else goes into a
 * folder named after the zip file. So `raft.zip` and `kv-raft.zip` end up side by side, as labs
 * that build on each other must.
 */
async function unpackInto(
  parent: string,
  zip: string,
  unpacker: Unpacker,
  labs: readonly Lab[],
): Promise<void> {
  const entries = await listZip(zip, ZIP_LIMITS.entries);
  const visibleEntries = entries.filter(
    ({ path, type }) => type !== 'folder' && !path.split('/').some(isIgnored),
  );
  const [topLevelName = '', ...others] = new Set(
    visibleEntries.map(({ path }) => path.replace(/\/.*/s, '/')),
  );
  if (
    topLevelName.endsWith('/') &&
    others.length === 0 &&
    !existsSync(join(parent, topLevelName))
  ) {
    return unpacker.unpack(zip, entries, parent);
  }
  const names = [basename(zip), ...originalNamesOf(basename(zip))].map(
    (name) => posix.parse(name).name,
  );
  const stem = names.find((name) => labs.some(({ slug }) => slug === name)) ?? names[0] ?? '';
  let name = isIgnored(stem) ? 'submission' : stem;
  for (let n = 2; existsSync(join(parent, name)); n++) name = `${stem} ${n}`;
  return unpacker.unpack(zip, entries, join(parent, name));
}
