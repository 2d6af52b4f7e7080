/** What the browser lists of a lab: its notes, and the mended bugs that have none yet. */
import { readBugs } from './bugs.ts';
import type { NoteFiles } from './files.ts';
import { isAbout, parseNote } from './note.ts';

export function listNotes(files: NoteFiles, lab: string) {
  const notes = files
    .list()
    .flatMap((path) => (/\.md$/i.test(path) ? parseNote(path, files.read(path) ?? '') : []))
    .filter((note) => isAbout(note, lab))
    .map(({ path, title, gaps }) => ({ path, title, isDraft: gaps.length > 0 }));
  const titles = readBugs(files, lab)
    .filter(({ mended, note }) => mended && !notes.some(({ path }) => path === note))
    .map(({ scenario, title }) => [scenario, title] as const);
  return { notes, bugs: [...new Map(titles)] };
}
