/**
 * `lab diff [lab]`: a unified diff from the skeleton to your work, or from your work to the
 * solution.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { givenGoFiles, languageOf } from '../../grader/languages/language.ts';
import { readText } from '../../grader/os/files.ts';
import { isGraderFixture } from '../../grader/os/paths.ts';
import { isSource } from '../../grader/submission/collect.ts';
import { defineCommand } from '../command.ts';
import { YES_OPTION } from '../options.ts';
import { UsageError } from '../terminal/errors.ts';
import { confirm, type Ui } from '../terminal/ui.ts';
import { requireSolution, skeletonFolder } from '../workspace/root.ts';
import { resolveLab } from '../workspace/select.ts';
import { findWorkspace, listFiles, requireWorkFolder } from '../workspace/workspace.ts';

export const command = defineCommand({
  summary: 'show what you changed, or how the solution differs',
  arguments: { lab: { type: 'optional' } },
  options: {
    skeleton: { type: 'flag', help: 'compare the skeleton with your work (default)' },
    solution: { type: 'flag', help: 'compare your work with the solution: a spoiler' },
    yes: YES_OPTION,
  },
  async run(ui, { lab: slug, skeleton, solution, yes }) {
    const root = findWorkspace();
    const lab = await resolveLab(root, slug);
    const workFolder = requireWorkFolder(root, lab);
    if (skeleton && solution) {
      throw new UsageError({
        problem: '--skeleton and --solution exclude each other',
        advice: 'use one',
      });
    }
    if (solution && !yes) {
      if (!ui.interactive) {
        const problem = 'the solution spoils the lab, and there is nobody to confirm it';
        throw new UsageError({ problem, advice: `lab diff ${lab.slug} --solution --yes` });
      }
      if (!(await confirm('The solution spoils the lab. Show it?'))) return 0;
    }
    const language = languageOf(lab, workFolder);
    const givenFiles = language === 'go' ? [...givenGoFiles(lab.slug).keys()] : lab.given;
    const [oldFolder, newFolder, labels] = solution
      ? [workFolder, requireSolution(lab.slug, language), ['yours', 'solution']]
      : [skeletonFolder(lab.slug, language), workFolder, ['skeleton', 'yours']];
    const newFiles = listFiles(newFolder).filter((name) => !(solution && isGraderFixture(name)));
    const files = new Set([...listFiles(oldFolder), ...newFiles]);
    const { createTwoFilesPatch } = await import('diff');
    let changedCount = 0;
    for (const name of [...files].sort()) {
      if (!isSource(name) || givenFiles.includes(name)) continue;
      const [oldText, newText] = [
        readOrEmpty(join(oldFolder, name)),
        readOrEmpty(join(newFolder, name)),
      ];
      if (oldText === newText) continue;
      changedCount++;
      const patch = createTwoFilesPatch(
        `${labels[0]}/${name}`,
        `${labels[1]}/${name}`,
        oldText,
        newText,
      );
      ui.out(
        ...patch
          .trimEnd()
          .split('\n')
          .slice(1)
          .map((line) => colourLine(line, ui)),
      );
    }
    if (changedCount === 0) ui.out('No differences.');
    return 0;
  },
});

function readOrEmpty(path: string): string {
  return existsSync(path) ? readText(path) : '';
}

function colourLine(line: string, { style }: Ui): string {
  if (line.startsWith('+')) return style.colours.green(line);
  return line.startsWith('-') ? style.colours.red(line) : line;
}
