/** `lab step [lab] [step]`: prints one step of a handout, by default the one that the student is at. */
import { adviceFor } from '../../grader/progress/next-step.ts';
import {
  type Progress,
  scenarioIdsOf,
  scopeOnTrack,
  type Task,
  taskNamed,
} from '../../grader/progress/progress.ts';
import { defineCommand } from '../command.ts';
import { UsageError } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';
import { choosePiece, type Piece, piecesOf, standaloneText } from '../workspace/handout.ts';
import { formatPage, translationLines } from '../workspace/pages.ts';
import { readProgress } from '../workspace/progress.ts';
import { handoutFile, readHandout } from '../workspace/root.ts';
import { assignmentNamed, isLabOrAssignment, resolveLab } from '../workspace/select.ts';
import { findWorkspace } from '../workspace/workspace.ts';

export const command = defineCommand({
  summary: 'print the step of the handout that you are at',
  arguments: {
    lab: { type: 'optional', help: 'default: the one that you worked on last' },
    step: {
      type: 'zeroOrMore',
      help: 'one of its scenarios, its part, or words of its title',
    },
  },
  async run(ui, { lab: first, step: rest }) {
    const root = findWorkspace();
    const progress = await readProgress(root);
    // `lab step B2` means the lab that was worked on last.
    const isLabNamed = (await isLabOrAssignment(first)) || !/^[a-z]?\d*$/i.test(first ?? '');
    const lab = await resolveLab(root, isLabNamed ? first : labAtHand(progress));
    const name = (await assignmentNamed(first))?.assignment.name ?? lab.slug;
    const task = taskNamed(progress, name) as Task;
    const handout = readHandout(lab.slug);
    const pieces = piecesOf(handout, lab.parts);
    const query = (isLabNamed ? rest : [first, ...rest]).join(' ').trim();
    const piece = choosePiece(progress, task, pieces, query);
    if (piece === undefined)
      throw new UsageError({ problem: `${lab.slug} has no handout`, advice: `lab test ${name}` });
    ui.out(...formatPage(ui, standaloneText(piece, handout), handoutFile(lab.slug), lab));
    ui.out('', ...formatFooter(ui, scopeOnTrack(progress, lab.slug) ?? task, pieces, piece));
    ui.out(...translationLines(ui, root, lab));
    return 0;
  },
});

/** Someone who has not started a lab gets the one to start with. */
function labAtHand(progress: Progress): string | undefined {
  const { next } = adviceFor(progress, undefined);
  return progress.current?.name ?? (next.kind === 'finished' ? undefined : next.task.lab.slug);
}

function formatFooter(ui: Ui, task: Task, pieces: readonly Piece[], piece: Piece): string[] {
  const { name, lab, isStarted } = task;
  const { colours } = ui.style;
  const row = (label: string, args: string) =>
    `  ${label.padEnd(9)}${colours.cyan(`${ui.command} ${args}`)}`;
  const ids = scenarioIdsOf(task);
  const path = pieces.filter(
    (each) =>
      each === piece ||
      each.scenarios.length === 0 ||
      each.scenarios.some((id) => ids.includes(id)),
  );
  const next = path[path.indexOf(piece) + 1];
  const ofPart = path.filter(({ part }) => part === piece.part);
  const isStep = piece.part !== undefined && piece.name !== piece.part;
  const step = isStep ? `, step ${ofPart.indexOf(piece) + 1} of ${ofPart.length}` : '';
  const selection = isStep ? piece.scenarios.join(',') : piece.part;
  return [
    colours.dim(`${lab.slug}, ${piece.part ? `part ${piece.part}${step}` : 'after the last step'}`),
    ...(isStarted ? [] : [row('start', `start ${name}`)]),
    ...(piece.scenarios.length > 0 ? [row('test', `test ${name} ${selection}`)] : []),
    ...(piece.markdown.includes('![') ? [row('figures', `open ${name}`)] : []),
    ...(next ? [row('read on', `step ${name} ${next.name}`)] : []),
  ];
}
