/** Reads the notes and postmortems of a workspace. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type Note, parseNote } from '../../grader/notes/note.ts';
import { parseStoredRun, type StoredRun } from '../../grader/notes/stored-run.ts';
import { readExactText, readText } from '../../grader/os/files.ts';
import { noteFilesOf } from './note-files.ts';

/** All of them, drafts too, by path. @throws {EncodingError} for a file that is not UTF-8 */
export function readNotes(root: string): Note[] {
  return noteFilesOf(root)
    .list()
    .filter((path) => /\.md$/i.test(path))
    .map((path) => parseNote(path, readExactText(join(root, path))));
}

/** The run of a figure. Undefined if its file is missing or damaged. */
export function readStoredRun(root: string, runPath: string): StoredRun | undefined {
  const file = join(root, runPath);
  return existsSync(file) ? parseStoredRun(readText(file)) : undefined;
}
