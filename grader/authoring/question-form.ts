/** Checks that a lab's closing question is complete, and that each of its points leads somewhere. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { parseClosingQuestion, RUN_TARGET } from '../lab/closing-question.ts';
import { isHiddenPart } from '../lab/hidden.ts';
import { isSimulated, type Lab, scenariosOf } from '../lab/lab.ts';
import { readText } from '../os/files.ts';
import { ROOT } from '../os/root.ts';
import { setupsOf } from '../steering/setups.ts';
import { anchorsOf } from '../text/anchor.ts';
import { withoutHiddenText } from './hidden-text.ts';

const LINK = /^\[.+\]\((?:README\.md|\.\.\/\.\.\/(docs\/students\/[\w-]+\.md))#(\S+)\)$/;

/** Returns a line for each thing that is wrong. */
export function questionProblemsOf(lab: Lab, source: string, handout: string): string[] {
  const { title, text, points } = parseClosingQuestion(source);
  const { length } = points;
  return [
    !(title && text) && 'it must begin with a heading "# …", and the question below that',
    (length < 3 || length > 5) && `"## A good answer" must list 3 to 5 points, not ${length}`,
    ...points.flatMap(({ targets }, i) => [
      targets.length === 0 && `point ${i + 1} needs a step, a concept or a run in a list below it`,
      ...targets.map((target) => {
        const problem = problemOf(target, lab, handout);
        return problem && `point ${i + 1} leads to ${target}, but ${problem}`;
      }),
    ]),
  ].filter((problem) => problem !== false);
}

function problemOf(target: string, lab: Lab, handout: string): string | false {
  const [isLink, path, anchor = ''] = LINK.exec(target) ?? [];
  if (isLink) {
    const parts = lab.parts.filter(isHiddenPart).map(({ id }) => id);
    const hidden = { parts, scenarios: [], rules: [], figures: [], files: [] };
    if (path && !existsSync(join(ROOT, path))) return 'the manual has no such page';
    const page = path ? readText(join(ROOT, path)) : withoutHiddenText(handout, hidden);
    return !anchorsOf(page).has(anchor) && 'students get no such section';
  }
  const [, slug, scenario] = RUN_TARGET.exec(target) ?? [];
  if (slug !== lab.slug) return 'that is no step, concept or run of this lab (lab read questions)';
  if (!isSimulated(lab)) return 'only a simulation can be watched or steered';
  if (scenario === undefined) return setupsOf(lab).length === 0 && 'this lab cannot be steered';
  const isOpen = scenariosOf(lab).some(({ id, hidden }) => id === scenario && !hidden);
  return !isOpen && 'students get no such scenario';
}
