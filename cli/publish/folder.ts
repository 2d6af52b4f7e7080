/** Writes a site into its folder, where it replaces and removes only what it has written itself. */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { hashesSchema, hashOf } from '../../grader/authoring/export-record.ts';
import type { Files } from '../../grader/authoring/export-sources.ts';
import { updateFolder } from '../../grader/authoring/export-update.ts';
import { readText } from '../../grader/os/files.ts';
import { isEmptyFolder } from '../../grader/os/replace-files.ts';
import { abbreviateList } from '../../grader/submission/abbreviate.ts';
import { UsageError } from '../terminal/errors.ts';
import { parseLenient } from '../workspace/stored-json.ts';
import { displayPath } from '../workspace/workspace.ts';

const RECORD_FILE = '.faultlab-published';

/** Returns the hashes of the earlier site. @throws {UsageError} if a file of the learner's is in the way */
export function checkFolder(folder: string, names: Iterable<string>): Record<string, string> {
  const refuse = (problem: string, advice: string) => {
    throw new UsageError({ problem: `${JSON.stringify(displayPath(folder))} ${problem}`, advice });
  };
  if (!existsSync(folder) || (statSync(folder).isDirectory() && isEmptyFolder(folder))) return {};
  const file = join(folder, RECORD_FILE);
  if (!existsSync(file)) refuse('is neither empty nor a site of lab publish', 'give a new folder');
  const { data: hashes = {} } = hashesSchema.safeParse(parseLenient(readText(file)).value);
  const isThere = (name: string) => existsSync(join(folder, name));
  // A write that was cut short leaves '' as the hash of each new file.
  const isOurs = (name: string) =>
    statSync(join(folder, name)).isFile() &&
    ['', hashOf(readFileSync(join(folder, name)))].includes(hashes[name] ?? 'none');
  const theirs = [...new Set([...names, ...Object.keys(hashes)])].filter(
    (name) => isThere(name) && !isOurs(name),
  );
  if (theirs.length > 0)
    refuse(
      `has files that you have written or edited: ${abbreviateList(theirs)}`,
      'move them away, or give a new folder',
    );
  return Object.fromEntries(Object.entries(hashes).filter(([name]) => isThere(name)));
}

export async function writeSite(folder: string, files: Files): Promise<void> {
  // After the check, no file is left that would need a backup.
  const target = { folder, backupFolder: '', baseHashes: checkFolder(folder, files.keys()) };
  await updateFolder(files, { ...target, recordFile: RECORD_FILE, recordOf: (hashes) => hashes });
}
