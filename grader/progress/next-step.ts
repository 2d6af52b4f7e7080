/**
 * Decides what a student should do next: the assignment that is due first, or else the next step of
 * the lab at hand, its questions, or the next lab of the track.
 */
import type { PartStep } from '../results/report.ts';
import { pathThrough, stepWith } from '../results/steps.ts';
import { assignmentsOf, countDone, isWholeLab, type Progress, type Task } from './progress.ts';
import { areAllRight, type PartStanding } from './standing.ts';

export type NextStep =
  | { readonly kind: 'start' | 'retest' | 'explain'; readonly task: Task }
  | {
      readonly kind: 'test';
      readonly task: Task;
      readonly part: PartStanding;
      readonly step: PartStep | undefined;
    }
  /** The end of a track: `lab up`. */
  | { readonly kind: 'up'; readonly task: Task; readonly summary: string }
  | { readonly kind: 'finished'; readonly what: 'assignments' | 'track' | 'labs' };

export interface Advice {
  readonly next: NextStep;
  /** The lab at hand, if it is done. Its debriefing then gives nothing away. */
  readonly finishedLab: Task | undefined;
  /** Whether that lab has unanswered questions, which earn no points. */
  readonly hasOpenQuestions: boolean;
}

/**
 * Without the slug of a lab at hand, the student is between labs. A track or the syllabus skips the
 * labs that `canRun` rejects.
 */
export function adviceFor(
  progress: Progress,
  slug: string | undefined,
  canRun: (task: Task) => boolean = () => true,
): Advice {
  const { labs, track } = progress;
  // Someone who changes a lab after the ending of their track has gone on to the rest of it.
  const hasGoneOn = track?.ending?.isDone && countDone(track.tasks) < track.tasks.length;
  const atHand = [...((!hasGoneOn && track?.tasks) || []), ...labs].find(
    ({ name }) => name === slug,
  );
  const isDone = atHand?.status === 'done' && isWholeLab(atHand);
  return {
    next: chooseNext(progress, atHand, canRun),
    finishedLab: isDone ? atHand : undefined,
    hasOpenQuestions: isDone && atHand.lab.hasQuestions && !areAllRight(atHand.answers),
  };
}

/** The next step within one lab or assignment, or undefined if nothing of it is left to do. */
export function nextStepIn(progress: Progress, task: Task): NextStep | undefined {
  const { next } = adviceFor(progress, task.lab.slug);
  if (!task.assignment && next.kind !== 'finished' && next.task.lab === task.lab) return next;
  return task.status === 'done' ? undefined : stepIn(task);
}

function chooseNext(
  progress: Progress,
  atHand: Task | undefined,
  canRun: (task: Task) => boolean,
): NextStep {
  const { labs, assignments, track } = progress;
  const isUnfinished = ({ status }: Task) => status !== 'done';
  if (atHand && isUnfinished(atHand) && assignmentsOf(progress, atHand.name).length === 0)
    return stepIn(atHand);
  if (assignments.length > 0) {
    const unfinished = assignments.filter(isUnfinished);
    // An assignment that is overdue comes first only while its lab is at hand.
    const task =
      unfinished.find(({ assignment, lab }) => !assignment?.isOverdue || lab === atHand?.lab) ??
      unfinished[0];
    return task ? stepIn(task) : { kind: 'finished', what: 'assignments' };
  }
  const position = labs.findIndex(({ lab }) => lab === atHand?.lab) + 1;
  const tasks = (track?.tasks ?? [...labs.slice(position), ...labs.slice(0, position)]).filter(
    canRun,
  );
  const task = tasks.find(({ status }) => status === 'open') ?? tasks.find(isUnfinished);
  if (task) return stepIn(task);
  const { ending } = track ?? {};
  const store = tasks.find(({ name }) => name === ending?.lab);
  if (store && ending?.isDone === false)
    return { kind: 'up', task: store, summary: ending.summary };
  return { kind: 'finished', what: track ? 'track' : 'labs' };
}

/** The next step of a task that is not done. */
function stepIn(task: Task): NextStep {
  if (!task.isStarted) return { kind: 'start', task };
  const openPartOf = (scenario: string) =>
    task.parts.find(({ scenarios }) =>
      scenarios.some(({ id, status }) => id === scenario && status === 'open'),
    );
  for (const id of pathThrough(task.parts, (scenario) => !openPartOf(scenario))) {
    const part = openPartOf(id);
    if (part) return { kind: 'test', task, part, step: stepWith([part], id) };
  }
  return { kind: task.status === 'retest' ? 'retest' : 'explain', task };
}
