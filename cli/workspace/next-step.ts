/**
 * Decides what a student should do next: the next step of the lab at hand, its questions, or the
 * next lab of the track. `lab`, `lab status` and `lab test` all give this one answer.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { course } from '../../grader/lab/catalog.ts';
import {
  type Lab,
  type LabOverview,
  type Part,
  pointsOfPart,
  scenariosOf,
} from '../../grader/lab/lab.ts';
import type { Track } from '../../grader/lab/syllabus.ts';
import { estimateHours, type LoadedTrackStep, loadStep, tracks } from '../../grader/lab/tracks.ts';
import { hasQuestions } from '../../grader/questions/sheet.ts';
import { headingOf, pathThrough, stepWith } from '../../grader/results/steps.ts';
import { formatHours, wrap } from '../../grader/results/text.ts';
import { addAnchor } from '../../grader/text/anchor.ts';
import type { Ui } from '../terminal/ui.ts';
import { type AssignmentRow, loadAssignmentRows } from './assignments.ts';
import { handoutFile, labFolder } from './root.ts';
import { isFull, standingOf } from './standing.ts';
import { readState, type State } from './state.ts';
import { displayPath, workFolder } from './workspace.ts';

export interface Suggestion {
  /** The arguments of `lab`, or a page to read. */
  readonly args: string | { readonly page: string };
  readonly description: string;
}

const RETEST = 'it has passed before, but your present code is not retested';

export const followedTrack = ({ track }: State): Track | undefined =>
  tracks.find(({ name }) => name === track);

/** The parts that have never had all their points, or of which a scenario failed its last test. */
export const unfinishedParts = <L extends LabOverview>(
  { labs }: State,
  { lab, parts }: LoadedTrackStep<L>,
): L['parts'][number][] =>
  parts.filter(
    (part) =>
      (labs[lab.slug]?.best.parts[part.id] ?? 0) < pointsOfPart(part) ||
      part.scenarios.some(({ id }) => labs[lab.slug]?.failing?.[id]),
  );

/** All suggestions but the last are optional. Without a lab, the student is between labs. */
export async function suggestNextSteps(root: string, lab?: Lab): Promise<Suggestion[]> {
  const state = readState(root);
  const assignments = await loadAssignmentRows(root);
  if (assignments.some((row) => row.lab.slug === (lab ?? row.lab).slug))
    return [suggestAssignment(root, state, assignments, lab)];
  if (lab === undefined) return [await suggestNextLab(root)];
  const trackStep = followedTrack(state)?.steps.find((step) => step.lab === lab.slug);
  const step = await loadStep(trackStep ?? { lab: lab.slug });
  if (unfinishedParts(state, step).length > 0) return [suggestionFor(root, state, step)];
  const { parts: scores } = standingOf(root, lab, state);
  const changedIds = step.parts.map(({ id }) => id).filter((id) => !scores[id]?.isRetested);
  if (changedIds.length > 0) {
    const selection = step.parts.length < lab.parts.length ? ` ${changedIds.join(',')}` : '';
    return [{ args: `test ${lab.slug}${selection}`, description: RETEST }];
  }
  const coversAllParts = step.parts.length === lab.parts.length;
  const explainSuggestion = {
    args: `explain ${lab.slug}`,
    description: 'asks what happened in your own runs',
  };
  const hasOpenQuestions = coversAllParts && hasQuestions(lab) && !hasAnsweredAll(root, state, lab);
  const debriefing = join(labFolder(lab.slug), 'debriefing.md');
  const readSuggestion = {
    args: { page: displayPath(debriefing) },
    description: 'how the reference and production systems decide, and what it costs',
  };
  return [
    ...(coversAllParts && existsSync(debriefing) ? [readSuggestion] : []),
    ...(hasOpenQuestions ? [explainSuggestion] : []),
    await suggestNextLab(root, lab),
  ];
}

/** The open assignment that is due first. One that is overdue counts while its lab is at hand. */
function suggestAssignment(
  root: string,
  state: State,
  assignments: readonly AssignmentRow[],
  labAtHand: Lab | undefined,
): Suggestion {
  const open = assignments.filter(({ score }) => !isFull(score));
  const row =
    open.find(
      ({ due, lab }) => !due || Date.parse(due) > Date.now() || lab.slug === labAtHand?.slug,
    ) ?? open[0];
  if (row === undefined) return { args: 'list', description: 'all your assignments pass' };
  const { name, lab, dueText, score } = row;
  const isStarted = existsSync(workFolder(root, lab.slug));
  const next = isStarted ? nextScenario(state, { lab, parts: lab.parts }) : undefined;
  const subject = next
    ? describeScenario(lab, next)
    : score.best === score.points
      ? RETEST
      : lab.title;
  return {
    args: `${isStarted ? 'test' : 'start'} ${name}`,
    description: dueText ? `${subject}; due ${dueText}` : subject,
  };
}

function describeScenario(lab: Lab, { part, id }: { part: Part; id: string }): string {
  const step = stepWith([part], id);
  const title = step ? `“${headingOf(step)}”` : part.title;
  return `part ${part.id}, ${title}, in ${sectionOf(lab, id) ?? displayPath(handoutFile(lab.slug))}`;
}

function hasAnsweredAll(root: string, state: State, lab: Lab): boolean {
  const { asked: questionCount = 0, right: correctCount } =
    standingOf(root, lab, state).explain ?? {};
  return questionCount > 0 && correctCount === questionCount;
}

/** Suggests the next command for a step that has unfinished parts. */
function suggestionFor(root: string, state: State, step: LoadedTrackStep): Suggestion {
  const { slug, title } = step.lab;
  if (!existsSync(workFolder(root, slug)))
    return {
      args: `start ${slug}`,
      description: `${title} (${formatHours(estimateHours([step]))})`,
    };
  const next = nextScenario(state, step);
  if (next !== undefined) {
    const args = step.lab.parts.length > 1 ? `test ${slug} ${next.part.id}` : `test ${slug}`;
    return { args, description: describeScenario(step.lab, next) };
  }
  const uncounted = unfinishedParts(state, step).find(({ scenarios }) => scenarios.length > 0);
  if (uncounted !== undefined)
    return {
      args: `test ${slug} ${uncounted.id}`,
      description: `each scenario of part ${uncounted.id} has passed; one run of them all earns its points`,
    };
  // Points for answers are awarded only when the whole lab is tested, so `lab test` comes last.
  return hasAnsweredAll(root, state, step.lab)
    ? { args: `test ${slug}`, description: 'counts the points for your answers' }
    : {
        args: `explain ${slug}`,
        description: 'the remaining points are for questions about your run',
      };
}

/** The first scenario on the path that is open, in a part that is unfinished. */
function nextScenario(state: State, step: LoadedTrackStep): { part: Part; id: string } | undefined {
  const { best, failing } = state.labs[step.lab.slug] ?? {};
  const passed = scenariosOf(step).filter(
    ({ id, points }) => (best?.scenarios[id] ?? -1) >= points && !failing?.[id],
  );
  const hasPassed = (id: string) => passed.some((scenario) => scenario.id === id);
  const parts = unfinishedParts(state, step);
  const candidates = pathThrough(step.parts, hasPassed).flatMap((id) => {
    const part = parts.find(({ scenarios }) => scenarios.some((other) => other.id === id));
    return part === undefined ? [] : { part, id };
  });
  return candidates.find(({ id }) => !hasPassed(id));
}

/** The path and anchor of the handout's section on a scenario, if a step names it. */
export function sectionOf({ slug, parts }: Lab, scenario: string): string | undefined {
  const step = parts.flatMap(({ steps = [] }) => steps).find((s) => s.scenarios.includes(scenario));
  return step && `${displayPath(handoutFile(slug))}#${addAnchor(new Set(), headingOf(step))}`;
}

/** The first unfinished step of the track; without one, the next unfinished lab of the syllabus. */
async function suggestNextLab(root: string, finishedLab?: Lab): Promise<Suggestion> {
  const state = readState(root);
  const track = followedTrack(state);
  const position = course.findIndex(({ slug }) => slug === finishedLab?.slug);
  const steps = track?.steps ?? course.slice(position + 1).map(({ slug }) => ({ lab: slug }));
  for (const candidate of steps) {
    const step = await loadStep(candidate);
    if (unfinishedParts(state, step).length > 0) return suggestionFor(root, state, step);
  }
  return track === undefined
    ? { args: 'list', description: 'shows what else there is' }
    : { args: 'track', description: `you have finished the track ${track.name}: choose another` };
}

export function formatNextSteps(suggestions: readonly Suggestion[], ui: Ui): string[] {
  return suggestions.flatMap(({ args, description }, i) => [
    typeof args === 'string'
      ? `${i === 0 ? 'Next:' : 'Then:'} ${ui.style.colours.cyan(`${ui.command} ${args}`)}`
      : `Read: ${ui.style.colours.cyan(args.page)}`,
    ...wrap(description, 74).map((line) => `      ${line}`),
  ]);
}
