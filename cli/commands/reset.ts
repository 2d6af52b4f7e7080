/** `lab reset <lab>`: backs up the student's files and restores the skeleton, or a step's solution. */

import type { Lab } from '../../grader/lab/lab.ts';
import { languageOf } from '../../grader/lab/language.ts';
import { wrap } from '../../grader/results/text.ts';
import { defineCommand } from '../command.ts';
import { YES_OPTION } from '../options.ts';
import { rejectConflictingFlags, UsageError } from '../terminal/errors.ts';
import { confirm, type Ui } from '../terminal/ui.ts';
import { LANGUAGE_OPTION, parseLanguage } from '../workspace/language.ts';
import { withWorkLock } from '../workspace/lock.ts';
import { findLab } from '../workspace/select.ts';
import { requireStage } from '../workspace/step-solutions.ts';
import {
  displayPath,
  findWorkspace,
  replaceFiles,
  requireWorkFolder,
  resetLab,
} from '../workspace/workspace.ts';

export const command = defineCommand({
  summary: 'begin a lab again, or go on from the solution of a step',
  arguments: { lab: { type: 'required' } },
  options: {
    after: {
      type: 'optionalText',
      value: 'step',
      help: 'take the solution up to and including this step (default: the step that you are at)',
    },
    yes: YES_OPTION,
    language: LANGUAGE_OPTION,
  },
  async run(ui, { lab: slug, after, yes, ...options }) {
    const lab = await findLab(slug).load();
    const language = parseLanguage(lab, options.language);
    const root = findWorkspace();
    const workFolder = requireWorkFolder(root, lab);
    const folder = displayPath(workFolder);
    rejectConflictingFlags([after !== undefined && '--after', language && '--language']);
    if (after !== undefined) return takeSolution(ui, lab, after, yes);
    const args = `${slug}${language ? ` --language ${language}` : ''}`;
    if (!yes && !(await confirmReset(ui, folder, 'the skeleton', args))) return 0;
    const oldLanguage = languageOf(lab, workFolder);
    const backup = displayPath(
      await withWorkLock(root, lab.slug, async () => resetLab(root, lab, { language })),
    );
    ui.out(`${folder} is the skeleton again.`, `Your files: ${backup}`);
    const copyCommand = `cp -r ${backup}/. ${folder}/`;
    if (languageOf(lab, workFolder) === oldLanguage) ui.out(`To go back: ${copyCommand}`);
    else {
      // Copying alone would leave the new entry file, which decides the language.
      const resetCommand = `${ui.command} reset ${lab.slug} --language ${oldLanguage} --yes`;
      ui.out(`To go back: ${resetCommand}`, `      then: ${copyCommand}`);
    }
    return 0;
  },
});

async function takeSolution(ui: Ui, lab: Lab, name: string | true, yes = false): Promise<number> {
  const root = findWorkspace();
  const workFolder = requireWorkFolder(root, lab);
  const folder = displayPath(workFolder);
  const { step, after } = await requireStage(root, lab, name);
  const extent = step.kind === 'hardening' ? 'of all core steps, and of the hardening ' : '';
  const solution = `the solution ${extent}up to "${step.title}"`;
  const args = `${lab.slug} --after ${step.scenarios[0]}`;
  if (!yes && !(await confirmReset(ui, folder, solution, args))) return 0;
  const backup = displayPath(
    await withWorkLock(root, lab.slug, async () => replaceFiles(root, lab.slug, after)),
  );
  ui.out(
    ...wrap(`${folder} is now ${solution}.`, 80),
    `Your files: ${backup}`,
    `To go back: cp -r ${backup}/. ${folder}/`,
    `Next: ${ui.style.colours.cyan(`${ui.command} test ${lab.slug}`)}`,
  );
  return 0;
}

async function confirmReset(ui: Ui, folder: string, replacement: string, args: string) {
  if (!ui.interactive) {
    const problem = `reset replaces ${folder} with ${replacement} (a backup is kept), and there is nobody to confirm it`;
    throw new UsageError({ problem, advice: `lab reset ${args} --yes` });
  }
  const isConfirmed = await confirm(`Replace ${folder} with ${replacement}? A backup is kept.`);
  if (!isConfirmed) ui.out('Nothing was changed.');
  return isConfirmed;
}
