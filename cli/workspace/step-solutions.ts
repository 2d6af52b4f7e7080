/** Finds the solution of one step, for `lab diff --step` and `lab reset --after`. */
import type { Lab } from '../../grader/lab/lab.ts';
import { roadOf, type Stage } from '../../grader/lab/road.ts';
import { taskNamed } from '../../grader/progress/progress.ts';
import { pathThrough } from '../../grader/results/steps.ts';
import { UsageError } from '../terminal/errors.ts';
import { readProgress } from './progress.ts';
import { requireSolution } from './root.ts';

/**
 * The stage of the step that has this scenario, or for `true` of the step that the student is at.
 * @throws {UsageError} wherever the reference is withheld, and if there is no such stage
 */
export async function requireStage(root: string, lab: Lab, name: string | true): Promise<Stage> {
  requireSolution(lab.slug);
  const road = roadOf(lab);
  if (!road.some(({ hasCode }) => hasCode)) {
    const problem = `this copy of the course has no solutions to the single steps of ${lab.slug}`;
    throw new UsageError({ problem, advice: `lab diff ${lab.slug} --solution` });
  }
  const id = name === true ? await firstOpenScenario(root, lab) : name.toUpperCase();
  const stage = road.find(({ step }) => step.scenarios.includes(id ?? ''));
  if (stage !== undefined) return stage;
  throw new UsageError({
    problem: `no step of ${lab.slug} ${name === true ? 'is open' : `has a scenario "${name}"`}`,
    advice: `name a step by one of its scenarios, such as ${road[0]?.step.scenarios[0]}`,
  });
}

async function firstOpenScenario(root: string, lab: Lab): Promise<string | undefined> {
  const parts = taskNamed(await readProgress(root), lab.slug)?.parts ?? [];
  const isOpen = (id: string) =>
    parts.some(({ scenarios }) => scenarios.some((s) => s.id === id && s.status === 'open'));
  return pathThrough(parts, (id) => !isOpen(id)).find(isOpen);
}
