/** Checks that a lab's closing question is complete, and that each of its points leads somewhere. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { parseClosingQuestion, type Target } from '../lab/closing-question.ts';
import { isHiddenPart, withoutHiddenParts } from '../lab/hidden.ts';
import { isSimulated, type Lab, scenariosOf } from '../lab/lab.ts';
import { readText } from '../os/files.ts';
import { ROOT } from '../os/root.ts';
import { setupsOf } from '../steering/setups.ts';
import { anchorsOf } from '../text/anchor.ts';
import { withoutHiddenText } from './hidden-text.ts';

/** Returns a line for each thing that is wrong. */
export function questionProblemsOf(lab: Lab, source: string, handout: string): string[] {
  const { title, text, points } = parseClosingQuestion(source);
  const hiddenParts = lab.parts.filter(isHiddenPart).map(({ id }) => id);
  const hidden = { parts: hiddenParts, scenarios: [], rules: [], figures: [], files: [] };
  const [openLab, openHandout] = [withoutHiddenParts(lab), withoutHiddenText(handout, hidden)];
  return [
    ...(title && text ? [] : ['it must begin with a heading "# …", and the question below that']),
    ...(points.length >= 3 && points.length <= 5
      ? []
      : [`"## A good answer" must list 3 to 5 points, and lists ${points.length}`]),
    ...points.flatMap(({ targets }, i) =>
      (targets.length === 0
        ? ['it leads nowhere: list a step, a concept or a run below it']
        : targets.flatMap((target) => problemOf(target, openLab, openHandout) || [])
      ).map((problem) => `point ${i + 1}: ${problem}`),
    ),
  ];
}

function problemOf(target: Target, lab: Lab, handout: string): string | false {
  if ('lab' in target && target.lab !== lab.slug) return `${target.lab} is another lab`;
  switch (target.kind) {
    case 'step':
      return (
        !anchorsOf(handout).has(target.section) &&
        `README.md has no open section #${target.section}`
      );
    case 'manual': {
      const file = join(ROOT, target.path);
      const exists = existsSync(file) && anchorsOf(readText(file)).has(target.section);
      return !exists && `the manual has no ${target.path}#${target.section}`;
    }
    case 'view': {
      const exists = isSimulated(lab) && scenariosOf(lab).some(({ id }) => id === target.scenario);
      return !exists && `${target.scenario} is no open scenario of a simulation`;
    }
    case 'steer':
      return !(isSimulated(lab) && setupsOf(lab).length > 0) && 'this lab cannot be steered';
    case 'unknown':
      return `"${target.title}" is no step, concept or run; lab read questions shows their forms`;
  }
}
