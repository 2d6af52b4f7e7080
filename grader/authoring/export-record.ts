/**
 * The record of an exported course: its labs and file hashes. A later export uses the record to add
 * labs and to detect the instructor's edits.
 */
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { readText } from '../os/files.ts';
import { isFaultlabRoot } from '../os/root.ts';
import { LAB_PARENT_FOLDERS, labsIn } from '../os/workspace.ts';
import { type Files, listFiles, normalizeLineEndings } from './export-sources.ts';

export const RECORD_FILE = '.faultlab-export.json';

/** An update removes recorded files, so a path must not escape the export's folder. */
const relativePathSchema = z.string().regex(/^(?!\/)(?!(.*\/)?\.\.(\/|$))[^\\:]+$/);

/** The hash of each file as it was written; '' if that is not known. */
export const hashesSchema = z.record(relativePathSchema, z.string());

const recordSchema = z.object({
  version: z.literal(1),
  audience: z.enum(['students', 'grader']),
  labs: z.array(z.string()),
  references: z.array(z.string()),
  files: hashesSchema,
  /** Set while the first export is written, so that the same command can finish it. */
  isUnfinished: z.literal(true).optional(),
});

export type ExportRecord = z.infer<typeof recordSchema>;

export const hashOf = (contents: Buffer): string =>
  createHash('sha256').update(normalizeLineEndings(contents)).digest('hex').slice(0, 16);

export const hashesOf = (files: Files): ExportRecord['files'] =>
  Object.fromEntries([...files].map(([name, contents]) => [name, hashOf(contents)]));

export type ReadRecordResult =
  | { readonly type: 'record'; readonly record: ExportRecord }
  | { readonly type: 'not an export' }
  | { readonly type: 'unreadable' };

export function readRecord(folder: string): ReadRecordResult {
  const file = join(folder, RECORD_FILE);
  if (!existsSync(file)) {
    const isOldExport = isFaultlabRoot(folder) && !existsSync(join(folder, 'docs', 'templates'));
    return isOldExport
      ? { type: 'record', record: inferRecord(folder) }
      : { type: 'not an export' };
  }
  try {
    return { type: 'record', record: recordSchema.parse(JSON.parse(readText(file))) };
  } catch {
    return { type: 'unreadable' };
  }
}

/**
 * Earlier versions wrote no record. Their source files are listed without a hash, so that an update
 * treats them as edited, and backs them up. On Windows those versions also exported hidden parts.
 */
function inferRecord(folder: string): ExportRecord {
  const labs = LAB_PARENT_FOLDERS.flatMap((parentFolder) => labsIn(join(folder, parentFolder)));
  const hiddenFolders = LAB_PARENT_FOLDERS.flatMap((name) =>
    labs.map((slug) => `${name}/${slug}/hidden`),
  );
  const sourceFiles = ['bin', 'cli', 'grader', ...hiddenFolders].flatMap((name) =>
    listFiles(name, folder),
  );
  return {
    version: 1,
    audience: 'students',
    labs,
    references: labs.filter((slug) => existsSync(join(folder, 'solutions', slug))),
    files: Object.fromEntries(sourceFiles.map((name) => [name, ''])),
  };
}
