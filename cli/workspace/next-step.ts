/**
 * Decides what a student should do next: the next part of the lab at hand, its questions, or the
 * next lab of the track. `lab`, `lab status` and `lab test` all give this one answer.
 */
import { existsSync } from 'node:fs';
import { course } from '../../grader/lab/catalog.ts';
import { type Lab, type Part, pointsOfPart } from '../../grader/lab/lab.ts';
import type { Track } from '../../grader/lab/syllabus.ts';
import { estimateHours, type LoadedTrackStep, loadStep, tracks } from '../../grader/lab/tracks.ts';
import { hasQuestions } from '../../grader/questions/sheet.ts';
import { formatHours, wrap } from '../../grader/results/text.ts';
import type { Ui } from '../terminal/ui.ts';
import { handoutFile } from './root.ts';
import { readState, type State } from './state.ts';
import { displayPath, workFolder } from './workspace.ts';

export interface Suggestion {
  /** The arguments of `lab`. */
  readonly args: string;
  readonly description: string;
}

export const followedTrack = ({ track }: State): Track | undefined =>
  tracks.find(({ name }) => name === track);

export const unfinishedParts = ({ labs }: State, { lab, parts }: LoadedTrackStep): Part[] =>
  parts.filter((part) => (labs[lab.slug]?.best.parts[part.id] ?? 0) < pointsOfPart(part));

/** One suggestion, or two if the first is optional. Without a lab, the student is between labs. */
export async function suggestNextSteps(root: string, lab?: Lab): Promise<Suggestion[]> {
  if (lab === undefined) return [await suggestNextLab(root)];
  const state = readState(root);
  const trackStep = followedTrack(state)?.steps.find((step) => step.lab === lab.slug);
  const step = await loadStep(trackStep ?? { lab: lab.slug });
  if (unfinishedParts(state, step).length > 0) return [suggestionFor(root, state, step)];
  const coversAllParts = step.parts.length === lab.parts.length;
  const explainSuggestion = {
    args: `explain ${lab.slug}`,
    description: 'asks what happened in your own runs',
  };
  const hasOpenQuestions = coversAllParts && hasQuestions(lab) && !hasAnsweredAll(state, lab);
  return [...(hasOpenQuestions ? [explainSuggestion] : []), await suggestNextLab(root, lab)];
}

function hasAnsweredAll({ labs }: State, { slug }: Lab): boolean {
  const { asked: questionCount = 0, right: correctCount } = labs[slug]?.explain ?? {};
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
  const part = unfinishedParts(state, step).find(({ scenarios }) => scenarios.length > 0);
  if (part !== undefined) {
    const handout = displayPath(handoutFile(slug));
    const args = step.lab.parts.length > 1 ? `test ${slug} ${part.id}` : `test ${slug}`;
    return { args, description: `part ${part.id}, ${part.title}, in ${handout}` };
  }
  // Points for answers are awarded only when the whole lab is tested, so `lab test` comes last.
  return hasAnsweredAll(state, step.lab)
    ? { args: `test ${slug}`, description: 'counts the points for your answers' }
    : {
        args: `explain ${slug}`,
        description: 'the remaining points are for questions about your run',
      };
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
    `${i === 0 ? 'Next:' : 'Then:'} ${ui.style.colours.cyan(`${ui.command} ${args}`)}`,
    ...wrap(description, 74).map((line) => `      ${line}`),
  ]);
}
