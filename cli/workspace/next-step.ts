/** Turns the advice on what to do next into commands and pages, for a terminal. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Lab } from '../../grader/lab/lab.ts';
import { adviceFor, type NextStep } from '../../grader/progress/next-step.ts';
import { hasAllParts, type Progress } from '../../grader/progress/progress.ts';
import { describeNextStep } from '../../grader/progress/text.ts';
import type { PartStep } from '../../grader/results/report.ts';
import { anchorOf } from '../../grader/results/steps.ts';
import { wrap } from '../../grader/results/text.ts';
import type { Ui } from '../terminal/ui.ts';
import { handoutFile, labFolder } from './root.ts';
import { displayPath } from './workspace.ts';

export interface Suggestion {
  /** The arguments of `lab`, or a page to read. */
  readonly args: string | { readonly page: string };
  readonly description: string;
}

/** All suggestions but the last are optional. Without a lab, the student is between labs. */
export function suggestNextSteps(progress: Progress, slug?: string): Suggestion[] {
  const { next, finishedLab, hasOpenQuestions } = adviceFor(progress, slug);
  const suggestions: Suggestion[] = [];
  // In a class, nothing optional comes before the next deadline.
  const isClass = progress.assignments.length > 0;
  const debriefing = !isClass && finishedLab && join(labFolder(finishedLab.name), 'debriefing.md');
  if (debriefing && existsSync(debriefing))
    suggestions.push({
      args: { page: displayPath(debriefing) },
      description: 'how the reference and production systems decide, and what it costs',
    });
  if (hasOpenQuestions && !isClass)
    suggestions.push({
      args: `explain ${slug}`,
      description: 'asks what happened in your own runs',
    });
  const place = next.kind === 'test' ? `, in ${placeOf(next.task.lab, next.step)}` : '';
  const due = next.kind !== 'finished' && next.task.assignment?.dueText;
  const description = `${describeNextStep(next)}${place}${due ? `; due ${due}` : ''}`;
  return [...suggestions, { args: commandOf(next), description }];
}

function commandOf(next: NextStep): string {
  if (next.kind === 'finished') return next.what === 'track' ? 'track' : 'list';
  const { name, lab, parts, assignment } = next.task;
  if (next.kind === 'start' || next.kind === 'explain') return `${next.kind} ${name}`;
  if (assignment || lab.parts.length === 1) return `test ${name}`;
  if (next.kind === 'test') return `test ${name} ${next.part.id}`;
  const ids = parts.filter(({ status }) => status !== 'done').map(({ id }) => id);
  return hasAllParts(next.task) ? `test ${name}` : `test ${name} ${ids.join(',')}`;
}

/** The path of the handout, with the anchor of the step's section. */
const placeOf = ({ slug }: Pick<Lab, 'slug'>, step: PartStep | undefined) =>
  `${displayPath(handoutFile(slug))}${step ? `#${anchorOf(step)}` : ''}`;

/** The place of the handout's section on a scenario, if a step names it. */
export function sectionOf(lab: Lab, scenario: string): string | undefined {
  const step = lab.parts
    .flatMap(({ steps = [] }) => steps)
    .find(({ scenarios }) => scenarios.includes(scenario));
  return step && placeOf(lab, step);
}

export function formatNextSteps(suggestions: readonly Suggestion[], ui: Ui): string[] {
  return suggestions.flatMap(({ args, description }, i) => [
    typeof args === 'string'
      ? `${i === 0 ? 'Next:' : 'Then:'} ${ui.style.colours.cyan(`${ui.command} ${args}`)}`
      : `Read: ${ui.style.colours.cyan(args.page)}`,
    ...wrap(description, 74).map((line) => `      ${line}`),
  ]);
}
