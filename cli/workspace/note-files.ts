/** The files of notes in a workspace, and the bugs that its tests remember for them. */
import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { isSimulated, type Lab } from '../../grader/lab/lab.ts';
import {
  describeOffer,
  type FinishedTest,
  isOffered,
  readBugs,
  rememberTest,
  writeBugs,
} from '../../grader/notes/bugs.ts';
import { NOTES_FOLDER, type NoteFiles, POSTMORTEMS_FOLDER } from '../../grader/notes/files.ts';
import { readExactText, readText, writeAtomically } from '../../grader/os/files.ts';
import { DRILLS_FOLDER, findDrill, findWorkspace } from '../../grader/os/workspace.ts';
import { editableFiles, skeletonFile } from '../../grader/submission/skeleton.ts';
import type { Ui } from '../terminal/ui.ts';
import { trySave } from './file-warnings.ts';
import { listFiles } from './workspace.ts';

/** A drill remembers its own bugs, but its note goes to the workspace around it. */
export function noteFilesOf(root: string): NoteFiles {
  const workspace = findDrill(root) === root ? findWorkspace(root) : root;
  const fileOf = (path: string) => join(path.startsWith('.lab/') ? root : workspace, path);
  return {
    list: () => [NOTES_FOLDER, POSTMORTEMS_FOLDER].flatMap((name) => listFiles(workspace, name)),
    read: (path) => (existsSync(fileOf(path)) ? readExactText(fileOf(path)) : undefined),
    write: (path, text) => writeAtomically(fileOf(path), text),
  };
}

/** An exam has the form of a drill, but is no matter for notes. */
export function rememberBugs(root: string, lab: Lab, test: FinishedTest): void {
  const isDrill = findDrill(root) === root;
  if (isDrill && basename(dirname(root)) !== DRILLS_FOLDER) return;
  // An outage on real servers ships only a runbook.
  const isOutage = lab.parts[0]?.id === 'R' && lab.parts[1]?.id === 'F';
  const names = (isSimulated(lab) && lab.shipped) || (isOutage ? editableFiles(lab) : undefined);
  const texts = names?.map((name) => [
    `${lab.slug}/${name}`,
    readText(skeletonFile(lab.slug, name)),
  ]);
  const shipped = texts && Object.fromEntries(texts);
  trySave('this test', () => rememberTest(noteFilesOf(root), { ...test, isDrill, shipped }));
}

/** The line that offers a note, if one is due. No bug is offered twice. */
export function takeOffer({ command }: Ui, root: string, lab: string): string[] {
  const files = noteFilesOf(root);
  const bugs = readBugs(files, lab);
  const due = bugs.filter((bug) => isOffered(bug) && !bug.offer?.isShown);
  const bug = due.at(-1);
  if (bug === undefined) return [];
  for (const { offer } of due) if (offer) offer.isShown = true;
  trySave('that a note was offered', () => writeBugs(files, lab, bugs));
  const [opening, call] = [describeOffer(bug), `${command} explain ${lab} --write`];
  const line = `${opening} Write it down: ${call}`;
  return [line.length <= 80 ? line : `Solved. Write it down: ${call}`];
}
