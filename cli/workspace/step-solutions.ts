/** Finds the solution of one step, for `lab diff --step` and `lab reset --after`. */

import type { Lab } from '../../grader/lab/lab.ts';
import { onlyInTypeScript } from '../../grader/lab/language-offer.ts';
import { roadOf, type Stage } from '../../grader/lab/road.ts';
import { type Task, taskNamed } from '../../grader/progress/progress.ts';
import { UsageError } from '../terminal/errors.ts';
import { choosePiece, piecesOf } from './handout.ts';
import { readProgress } from './progress.ts';
import { readHandout, requireSolution } from './root.ts';
import { workLanguage } from './workspace.ts';

/**
 * The stage of a step, which is named as for `lab step`. `true` is the step that the student is at.
 * @throws {UsageError} wherever the reference is withheld, and if there is no such stage
 */
export async function requireStage(root: string, lab: Lab, name: string | true): Promise<Stage> {
  requireSolution(lab.slug);
  const refusal = onlyInTypeScript('single steps have solutions', workLanguage(root, lab));
  if (refusal !== undefined)
    throw new UsageError({ problem: refusal, advice: `lab diff ${lab.slug} --solution` });
  const road = roadOf(lab);
  if (!road.some(({ hasCode }) => hasCode)) {
    const problem = `this copy of the course has no solutions to the single steps of ${lab.slug}`;
    throw new UsageError({ problem, advice: `lab diff ${lab.slug} --solution` });
  }
  const progress = await readProgress(root);
  const task = taskNamed(progress, lab.slug) as Task;
  const pieces = piecesOf(readHandout(lab.slug), lab.parts);
  const piece = choosePiece(progress, task, pieces, name === true ? '' : name.trim());
  const stage = road.find(({ step }) => step.title === piece?.title);
  if (stage !== undefined) return stage;
  throw new UsageError({
    problem: `${name === true ? 'you are' : 'that is'} past the last step of ${lab.slug}`,
    advice: `name a step by one of its scenarios, such as ${road[0]?.step.scenarios[0]}`,
  });
}
