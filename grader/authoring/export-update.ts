/**
 * Brings the files of an exported course up to date. It touches only files that an export has
 * written or is about to write, and loses no edit.
 */
import { chmodSync, cpSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { makeFolders } from '../os/files.ts';
import { type ExportRecord, hashOf } from './export-record.ts';
import { type Files, withLf } from './export-sources.ts';

export interface UpdatePlan {
  readonly written: readonly string[];
  readonly removed: readonly string[];
  /** Files that were edited or removed in the copy, and have not changed in the course. */
  readonly kept: readonly string[];
  /** Edited files among those that are written or removed. */
  readonly overwritten: readonly string[];
}

/** Compares the copy in `folder` with its last export and with the new one, as a merge does. */
export function planUpdate(
  folder: string,
  exported: ExportRecord['files'],
  files: Files,
): UpdatePlan {
  const update: Record<keyof UpdatePlan, string[]> = {
    written: [],
    removed: [],
    kept: [],
    overwritten: [],
  };
  for (const name of new Set([...files.keys(), ...Object.keys(exported)])) {
    const [path, contents] = [join(folder, name), files.get(name)];
    const base = exported[name];
    const wanted = contents && hashOf(contents);
    const present = existsSync(path) ? hashOf(withLf(readFileSync(path))) : undefined;
    if (present === wanted) continue;
    if (wanted === base) {
      update.kept.push(name);
      continue;
    }
    (wanted === undefined ? update.removed : update.written).push(name);
    if (present !== undefined && present !== base) update.overwritten.push(name);
  }
  return update;
}

export interface UpdateTarget {
  readonly folder: string;
  /** Receives the files that are `overwritten`. */
  readonly backupFolder: string;
}

export function applyUpdate(update: UpdatePlan, files: Files, target: UpdateTarget): void {
  const { folder, backupFolder } = target;
  for (const name of update.overwritten) cpSync(join(folder, name), join(backupFolder, name));
  for (const name of update.removed) rmSync(join(folder, name));
  for (const name of update.written) {
    const path = join(folder, name);
    makeFolders(dirname(path));
    writeFileSync(path, files.get(name) ?? '');
    if (name.startsWith('bin/')) chmodSync(path, 0o755);
  }
}
