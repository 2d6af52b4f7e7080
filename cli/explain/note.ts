/** `lab explain --write`: begins a note about a mended bug, and checks the notes of a lab. */
import { join } from 'node:path';
import { withSession } from '../../grader/grading/replay.ts';
import { isSimulated, type Lab } from '../../grader/lab/lab.ts';
import { withUsedLabs } from '../../grader/lab/load.ts';
import { type Bug, chooseBug, readBugs } from '../../grader/notes/bugs.ts';
import { beginNote } from '../../grader/notes/draft.ts';
import { checkFacts, describeFact, describeState } from '../../grader/notes/facts.ts';
import { isAbout, type Note } from '../../grader/notes/note.ts';
import { recordRun } from '../../grader/notes/record.ts';
import { writeAtomically } from '../../grader/os/files.ts';
import { findWorkspace } from '../../grader/os/workspace.ts';
import { wrap } from '../../grader/results/text.ts';
import { SubmissionBuildError } from '../../grader/submission/load.ts';
import { withTempFolder } from '../../grader/submission/temp-folder.ts';
import { UsageError } from '../terminal/errors.ts';
import { StatusLine } from '../terminal/progress.ts';
import { formatLabelledRow, type Ui } from '../terminal/ui.ts';
import { noteFilesOf } from '../workspace/note-files.ts';
import { readNotes, readStoredRun } from '../workspace/notes.ts';
import { referenceFoldersOf } from '../workspace/select.ts';
import { displayPath } from '../workspace/workspace.ts';

/** Returns the path of the new note. */
export const beginNoteOf = (root: string, lab: Lab, bug: Bug | undefined): Promise<string> =>
  beginNote(noteFilesOf(root), lab, bug, (sources, run) =>
    withTempFolder(async (folder) => {
      if (!isSimulated(lab)) return undefined;
      const paths = Object.keys(sources).filter((path) => !path.includes('..'));
      for (const path of paths) writeAtomically(join(folder, path), sources[path] ?? '');
      // A lab underneath whose code was not remembered was the reference solution.
      const borrowed = lab.uses?.filter((slug) => !paths.some((p) => p.startsWith(`${slug}/`)));
      const uses = referenceFoldersOf(lab, borrowed?.join(',') || undefined);
      const target = { lab: lab.slug, submission: join(folder, lab.slug), uses };
      const labs = await withUsedLabs(lab);
      return withSession(target, (session) => recordRun(session, run, labs)).catch((error) => {
        if (!(error instanceof SubmissionBuildError)) throw error;
        return undefined;
      });
    }),
  );

/** Returns 1 if a fact is wrong. `hasWriteUp` says that the learner already has a file to check. */
export async function writeNote(
  ui: Ui,
  root: string,
  lab: Lab,
  { scenario, hasWriteUp }: { scenario: string | undefined; hasWriteUp: boolean },
): Promise<number> {
  const workspace = findWorkspace();
  const notesOfLab = () => readNotes(workspace).filter((note) => isAbout(note, lab.slug));
  const notes = notesOfLab().filter((note) => note.scenario === (scenario ?? note.scenario));
  const bugs = readBugs(noteFilesOf(root), lab.slug);
  const bug = chooseBug(bugs, scenario);
  const test = `${ui.command} test ${lab.slug}`;
  if (scenario !== undefined && bug === undefined && notes.length === 0) {
    const isOpen = bugs.some((other) => other.scenario === scenario);
    throw new UsageError({
      problem: isOpen
        ? `${scenario} has not passed since it failed`
        : `no failure of ${scenario} is remembered`,
      advice: isOpen
        ? `mend it first: ${test} ${scenario}`
        : `${ui.command} explain ${lab.slug} --write`,
    });
  }
  const isNew = bug
    ? !notes.some(({ path }) => path === bug.note)
    : notes.length === 0 && !hasWriteUp;
  let exitCode = 0;
  if (isNew) {
    const status = new StatusLine();
    status.show(() => 'replaying the failing code and the mended code');
    const path = await beginNoteOf(root, lab, bug).finally(() => status.clear());
    const runPath = notesOfLab().find((note) => note.path === path)?.figures[0]?.runPath;
    const shown = (file: string) => displayPath(join(workspace, file));
    const contents = bug
      ? `It has what the grader knows about ${bug.scenario}, and three questions for you.`
      : `No mended bug of ${lab.slug} is remembered, so it has only the three questions.`;
    ui.out(
      ...formatLabelledRow('new', shown(path)),
      ...wrap(`${contents} Write your answers in place of each […].`, 80),
      ...(runPath ? formatLabelledRow('play', `${ui.command} view ${shown(runPath)}`) : []),
      ...formatLabelledRow(
        'check',
        [ui.command, 'explain', lab.slug, scenario ?? [], '--write'].flat().join(' '),
      ),
    );
  } else for (const note of notes) exitCode |= await showNote(ui, workspace, note);
  const others = bugs.filter(
    (other) => other.mended && !other.note && other.scenario !== bug?.scenario,
  );
  const ids = [...new Set(others.map((other) => other.scenario))];
  if (ids.length > 0)
    ui.out(
      ...formatLabelledRow(
        'also',
        `${ids.join(', ')}: ${ui.command} explain ${lab.slug} ${ids.at(-1)} --write`,
      ),
    );
  return exitCode;
}

async function showNote(ui: Ui, workspace: string, note: Note): Promise<number> {
  const { green, red, yellow } = ui.style.colours;
  const marks = { holds: green('✓'), wrong: red('✗'), unchecked: yellow('?') };
  const facts = await checkFacts(note, (path) => readStoredRun(workspace, path));
  ui.out(...wrap(`${displayPath(join(workspace, note.path))}: ${describeState(note, facts)}`, 80));
  for (const fact of facts)
    for (const [i, line] of wrap(describeFact(fact), 76).entries())
      ui.out(`  ${i === 0 ? marks[fact.verdict] : ' '} ${line}`);
  return Number(facts.some(({ verdict }) => verdict === 'wrong'));
}
