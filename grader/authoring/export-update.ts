/**
 * Updates the files of an exported course. It touches only files that belong to the old or the new
 * export, and keeps or backs up every local edit.
 */
import {
  chmodSync,
  cpSync,
  existsSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { makeFolders } from '../os/files.ts';
import { type ExportRecord, hashOf } from './export-record.ts';
import { type Files, normalizeLineEndings } from './export-sources.ts';

export interface UpdatePlan {
  readonly filesToWrite: readonly string[];
  readonly filesToRemove: readonly string[];
  /** Files that were edited or removed in the copy, and have not changed in the course. */
  readonly filesToKeep: readonly string[];
  /** Edited files among those that are written or removed. */
  readonly filesToBackUp: readonly string[];
}

/** A three-way comparison of the copy in `folder`, its last export and the new export. */
export function planUpdate(
  folder: string,
  baseHashes: ExportRecord['files'],
  files: Files,
): UpdatePlan {
  const update: { [List in keyof UpdatePlan]: string[] } = {
    filesToWrite: [],
    filesToRemove: [],
    filesToKeep: [],
    filesToBackUp: [],
  };
  for (const name of new Set([...files.keys(), ...Object.keys(baseHashes)])) {
    const [path, contents] = [join(folder, name), files.get(name)];
    const baseHash = baseHashes[name];
    const upstreamHash = contents && hashOf(contents);
    const localHash = existsSync(path)
      ? hashOf(normalizeLineEndings(readFileSync(path)))
      : undefined;
    if (localHash === upstreamHash) continue;
    if (upstreamHash === baseHash) {
      update.filesToKeep.push(name);
      continue;
    }
    (upstreamHash === undefined ? update.filesToRemove : update.filesToWrite).push(name);
    if (localHash !== undefined && localHash !== baseHash) update.filesToBackUp.push(name);
  }
  return update;
}

export interface UpdateTarget {
  readonly folder: string;
  /** Receives a copy of each of `filesToBackUp`. */
  readonly backupFolder: string;
}

export function applyUpdate(update: UpdatePlan, files: Files, target: UpdateTarget): void {
  const { folder, backupFolder } = target;
  for (const name of update.filesToBackUp)
    cpSync(realpathSync(join(folder, name)), join(backupFolder, name));
  for (const name of update.filesToRemove) rmSync(join(folder, name));
  for (const name of update.filesToWrite) {
    const path = join(folder, name);
    makeFolders(dirname(path));
    writeFileSync(path, files.get(name) ?? '');
    if (name.startsWith('bin/')) chmodSync(path, 0o755);
  }
}
