/** Turns the advice on what to do next into commands, for a terminal. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { answerPathOf, parseAnswer } from '../../grader/notes/answer.ts';
import { readText } from '../../grader/os/files.ts';
import { adviceFor, type NextStep } from '../../grader/progress/next-step.ts';
import { hasWholeParts, isWholeLab, type Progress } from '../../grader/progress/progress.ts';
import { describeNextStep } from '../../grader/progress/text.ts';
import { wrap } from '../../grader/results/text.ts';
import type { Ui } from '../terminal/ui.ts';
import { labFolder, questionFile } from './root.ts';
import { findWorkspace } from './workspace.ts';

export interface Suggestion {
  /** The arguments of `lab`. */
  readonly args: string;
  readonly description: string;
  /** The arguments of the command that prints the handout's text on it. */
  readonly reading?: string | undefined;
}

/** All suggestions but the last are optional. Without a lab, the student is between labs. */
export function suggestNextSteps(progress: Progress, slug?: string): Suggestion[] {
  const { next, finishedLab, hasOpenQuestions } = adviceFor(progress, slug);
  const suggestions: Suggestion[] = [];
  // In a class, nothing optional comes before the next deadline.
  const isClass = progress.assignments.length > 0;
  const hasTime = !isClass || next.kind === 'finished';
  if (hasTime && finishedLab && isUnanswered(finishedLab.lab.slug))
    suggestions.push({
      args: `answer ${slug}`,
      description: 'one last question, in your own words',
    });
  const debriefing = !isClass && finishedLab && join(labFolder(finishedLab.name), 'debriefing.md');
  if (debriefing && existsSync(debriefing))
    suggestions.push({
      args: `read ${slug} debriefing`,
      description: 'how the reference and production systems decide, and what it costs',
    });
  if (hasOpenQuestions && !isClass)
    suggestions.push({
      args: `explain ${slug}`,
      description: 'asks what happened in your own runs',
    });
  const due = next.kind !== 'finished' && next.task.assignment?.dueText;
  const description = `${describeNextStep(next)}${due ? `; due ${due}` : ''}`;
  const reading = next.kind === 'test' || next.kind === 'up' ? `step ${next.task.name}` : undefined;
  return [...suggestions, { args: commandOf(next), description, reading }];
}

function isUnanswered(slug: string): boolean {
  const file = join(findWorkspace(), answerPathOf(slug));
  return (
    existsSync(questionFile(slug)) && !(existsSync(file) && parseAnswer(readText(file)).ticked)
  );
}

function commandOf(next: NextStep): string {
  if (next.kind === 'finished') return next.what === 'track' ? 'track' : 'list';
  const { name, lab, parts, assignment } = next.task;
  if (next.kind !== 'test' && next.kind !== 'retest') return `${next.kind} ${name}`;
  if (assignment || lab.parts.length === 1 || !hasWholeParts(next.task)) return `test ${name}`;
  if (next.kind === 'test') return `test ${name} ${next.part.id}`;
  const ids = parts.filter(({ status }) => status !== 'done').map(({ id }) => id);
  return isWholeLab(next.task) ? `test ${name}` : `test ${name} ${ids.join(',')}`;
}

export function formatNextSteps(suggestions: readonly Suggestion[], ui: Ui): string[] {
  const format = (label: string, args: string) =>
    `${label}: ${ui.style.colours.cyan(`${ui.command} ${args}`)}`;
  return suggestions.flatMap(({ args, description, reading }, i) => [
    format(i === 0 ? 'Next' : 'Then', args),
    ...wrap(description, 74).map((line) => `      ${line}`),
    ...(reading ? [format('Read', reading)] : []),
  ]);
}
