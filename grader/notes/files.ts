/** Where notes are kept: in the folder of a workspace, or in the storage of a browser. */

/** Paths are below the workspace, with `/`. */
export interface NoteFiles {
  /** The files of notes and postmortems, with their figures and runs. */
  list(): string[];
  read(path: string): string | undefined;
  write(path: string, text: string): void;
}

export const NOTES_FOLDER = 'notes';
export const POSTMORTEMS_FOLDER = 'postmortems';
/** The path of a note, a figure or a run. It cannot lead out of their folders. */
export const NOTE_FILE = /^(?:notes|postmortems)(?:\/[^./\\:][^/\\:]*)+\.(?:md|svg|json)$/i;
/** Stands where the learner has yet to write. */
export const GAP = '[…]';

/** Returns false, and writes nothing, if the file no longer has the text that was edited. */
export function saveEdit(files: NoteFiles, path: string, text: string, previous?: string): boolean {
  const isUnchanged = [previous, text, undefined].includes(files.read(path));
  if (isUnchanged) files.write(path, text);
  return isUnchanged;
}

export const CHANGED_ELSEWHERE =
  'This note has been changed elsewhere, so your text is not saved. Copy it, and reload the page.';
