/**
 * `lab diff [lab]`: a unified diff from the skeleton to your work, from your work to the solution,
 * or of what one step adds to the solution.
 */

import { join } from 'node:path';
import { createTwoFilesPatch } from 'diff';
import type { Lab } from '../../grader/lab/lab.ts';
import { givenFileTest, languageOf } from '../../grader/lab/language.ts';
import type { Sources, Stage } from '../../grader/lab/road.ts';
import { readText } from '../../grader/os/files.ts';
import { isGraderFixture } from '../../grader/os/paths.ts';
import { wrap } from '../../grader/results/text.ts';
import { isSource } from '../../grader/submission/collect.ts';
import { defineCommand } from '../command.ts';
import { YES_OPTION } from '../options.ts';
import { rejectConflictingFlags, UsageError } from '../terminal/errors.ts';
import { confirm, type Ui } from '../terminal/ui.ts';
import { requireSolution, skeletonFolder } from '../workspace/root.ts';
import { resolveLab } from '../workspace/select.ts';
import { requireStage } from '../workspace/step-solutions.ts';
import { findWorkspace, listFiles, requireWorkFolder } from '../workspace/workspace.ts';

export const command = defineCommand({
  summary: 'show what you changed, or how the solution differs',
  arguments: { lab: { type: 'optional' } },
  options: {
    skeleton: { type: 'flag', help: 'compare the skeleton with your work (default)' },
    solution: { type: 'flag', help: 'compare your work with the solution: a spoiler' },
    step: {
      type: 'optionalText',
      value: 'step',
      help: 'show the solution of one step alone (default: the step that you are at)',
    },
    yes: YES_OPTION,
  },
  async run(ui, { lab: slug, skeleton, solution, step, yes }) {
    const root = findWorkspace();
    const lab = await resolveLab(root, slug);
    const workFolder = requireWorkFolder(root, lab);
    rejectConflictingFlags([
      skeleton && '--skeleton',
      step === undefined ? solution && '--solution' : '--step',
    ]);
    const language = languageOf(lab, workFolder);
    const isGiven = givenFileTest(lab);
    const sourcesIn = (folder: string, isLeftOut = (_: string) => false): Sources =>
      new Map(
        listFiles(folder)
          .filter((name) => isSource(name) && !isGiven(name) && !isLeftOut(name))
          .map((name) => [name, readText(join(folder, name))]),
      );
    if (step !== undefined) {
      const stage = await requireStage(root, lab, step);
      const args = `${lab.slug} --step ${stage.step.scenarios[0]}`;
      if (yes || !stage.hasCode || (await confirmSpoiler(ui, `"${stage.step.title}"`, args)))
        printStage(ui, lab, stage);
    } else if (solution) {
      const reference = sourcesIn(requireSolution(lab.slug, language), isGraderFixture);
      if (yes || (await confirmSpoiler(ui, 'the lab', `${lab.slug} --solution`)))
        printDiff(ui, ['yours', sourcesIn(workFolder)], ['solution', reference]);
    } else {
      const skeletonSources = sourcesIn(skeletonFolder(lab.slug, language));
      printDiff(ui, ['skeleton', skeletonSources], ['yours', sourcesIn(workFolder)]);
    }
    return 0;
  },
});

function confirmSpoiler(ui: Ui, subject: string, args: string): Promise<boolean> {
  if (ui.interactive) return confirm(`The solution spoils ${subject}. Show it?`);
  const problem = `the solution spoils ${subject}, and there is nobody to confirm it`;
  throw new UsageError({ problem, advice: `lab diff ${args} --yes` });
}

function printStage(ui: Ui, lab: Lab, { step, hasCode, before, after }: Stage): void {
  const text = hasCode
    ? `"${step.title}" adds this to the solution of the steps before it:`
    : `"${step.title}" needs no new code: the solution of the steps before it passes.`;
  ui.out(...wrap(text, 80), '');
  if (hasCode) printDiff(ui, ['before', before], ['after', after]);
  const command = `${ui.command} reset ${lab.slug} --after ${step.scenarios[0]}`;
  ui.out(...(hasCode ? [''] : []), `To go on from this solution: ${command}`);
}

type Side = readonly [label: string, sources: Sources];

function printDiff(ui: Ui, [oldLabel, oldSources]: Side, [newLabel, newSources]: Side): void {
  const names = [...new Set([...oldSources.keys(), ...newSources.keys()])].sort();
  const lines = names.flatMap((name) => {
    const [oldText, newText] = [oldSources.get(name) ?? '', newSources.get(name) ?? ''];
    if (oldText === newText) return [];
    const labels = [`${oldLabel}/${name}`, `${newLabel}/${name}`] as const;
    return createTwoFilesPatch(...labels, oldText, newText)
      .trimEnd()
      .split('\n')
      .slice(1);
  });
  if (lines.length === 0) ui.out('No differences.');
  for (const line of lines) ui.out(colourLine(line, ui));
}

function colourLine(line: string, { style }: Ui): string {
  if (line.startsWith('+')) return style.colours.green(line);
  return line.startsWith('-') ? style.colours.red(line) : line;
}
