/**
 * Extracts one student's upload from the download into its own folder, and restores the original
 * file names.
 */
import { mkdirSync, readFileSync, renameSync } from 'node:fs';
import { join, posix } from 'node:path';
import { isAllowedName } from '../bundler/file-names.ts';
import { sanitizeLine } from '../results/sanitize.ts';
import { originalNamesOf } from '../submission/second-copy.ts';
import { Unpacker } from '../submission/unpack.ts';
import { groupGoVersions } from './go-versions.ts';
import { groupBy } from './group-by.ts';
import type { Upload, UploadedFile } from './student.ts';

export interface ExtractedUpload {
  readonly folder: string;
  /** Notes about earlier uploads that were ignored. */
  readonly notes: readonly string[];
}

/** @param scratch an empty folder @throws {ZipError} */
export async function extractUpload(
  upload: Extract<Upload, { type: 'folder' | 'files' }>,
  scratch: string,
): Promise<ExtractedUpload> {
  const folder = join(scratch, 'hand-in');
  if (upload.type === 'files') {
    return { folder, notes: await extractFiles(upload.files, folder, join(scratch, 'uploads')) };
  }
  const { path, zipSource } = upload.item;
  if (zipSource === undefined) return { folder: path, notes: [] };
  await new Unpacker().unpack(zipSource.file, zipSource.entries, folder);
  return { folder, notes: [] };
}

async function extractFiles(files: readonly UploadedFile[], targetDir: string, stagingDir: string) {
  const unpacker = new Unpacker();
  for (const folder of [targetDir, stagingDir]) mkdirSync(folder);
  const stagedFiles = files.map((file, i) => ({
    ...file,
    stagedName: `${i}${posix.extname(file.name)}`,
  }));
  for (const { item, stagedName } of stagedFiles) {
    const { path, zipSource } = item;
    const entries = zipSource?.entries.map((entry) => ({ ...entry, path: stagedName })) ?? [];
    if (zipSource) await unpacker.unpack(zipSource.file, entries, stagingDir);
    else unpacker.copy(path, join(stagingDir, stagedName));
  }
  const read = ({ stagedName }: { stagedName: string }) =>
    readFileSync(join(stagingDir, stagedName), 'utf8');
  const code = stagedFiles
    .filter(({ name }) => posix.extname(name) === '.ts')
    .map(read)
    .join('\n');
  const latestFirst = stagedFiles.toSorted(
    (a, b) =>
      (b.attachmentId ?? 0) - (a.attachmentId ?? 0) ||
      b.name.length - a.name.length ||
      (b.name < a.name ? -1 : 1),
  );
  const byOriginalName = groupBy(latestFirst, (file) => [originalName(file, code)]);
  const versionsByName = [...byOriginalName].flatMap(([name, uploads]) => {
    const groups = posix.extname(name) === '.go' ? groupGoVersions(uploads, read) : [uploads];
    if (groups.length === 1) return [[name, uploads] as const];
    return groups.map((versions) => {
      // Keep the original name if any version has it, because it may be the entry file.
      const canonicalVersion = versions.find((file) => file.name === name) ?? versions[0];
      return [canonicalVersion?.name ?? name, versions] as const;
    });
  });
  const notes: string[] = [];
  for (const [name, [latest, ...earlier]] of versionsByName) {
    if (latest === undefined || /^\.*$/.test(name)) continue;
    renameSync(join(stagingDir, latest.stagedName), join(targetDir, name));
    if (earlier.length === 0) continue;
    const supersededNames = earlier.map((file) => file.name).join(', ');
    notes.push(
      sanitizeLine(`The latest upload, ${latest.name}, was graded, not ${supersededNames}.`),
    );
  }
  return notes;
}

/** What Canvas appends to a name that the student has used before: `-1`, and later a UUID. */
const CANVAS_SUFFIX = /-(?:[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|\d+)$/;

/** Strips Canvas's suffixes, unless the code imports the suffixed name, such as `phase-2.ts`. */
function originalName({ name, attachmentId }: UploadedFile, code: string): string {
  if (attachmentId === undefined) return name;
  const { ext } = posix.parse(name);
  const isImported = (stem: string) =>
    ["'", '"', '.'].some((end) => code.includes(`./${stem}${end}`));
  let stem = posix.parse(name).name;
  while (CANVAS_SUFFIX.test(stem) && !isImported(stem)) stem = stem.replace(CANVAS_SUFFIX, '');
  // The student's browser may have marked a second copy too, as in `raft (1).ts`.
  return [stem + ext, ...originalNamesOf(stem + ext)].find(isAllowedName) ?? stem + ext;
}
