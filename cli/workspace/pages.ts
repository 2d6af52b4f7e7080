/** The pages that `lab read` prints, by name: those of a lab, and those of the manual. */

import { existsSync, globSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { course } from '../../grader/lab/catalog.ts';
import { isServerLab, isSpecification, type Lab } from '../../grader/lab/lab.ts';
import { isForeign, LANGUAGES } from '../../grader/lab/language.ts';
import { withFileNamesIn } from '../../grader/lab/language-offer.ts';
import { formatMarkdown } from '../terminal/markdown.ts';
import type { Ui } from '../terminal/ui.ts';
import { handoutFile, labFolder, ROOT } from './root.ts';
import { findWorkspace, workLanguage } from './workspace.ts';

const MANUAL_FOLDERS = ['students', 'tools', 'reference', 'instructors', 'authors'].map((name) =>
  join(ROOT, 'docs', name),
);

export function manualPages(): Map<string, string> {
  const files = MANUAL_FOLDERS.flatMap((folder) =>
    globSync('*.md', { cwd: folder }).map((name) => join(folder, name)),
  );
  files.push(...[join(ROOT, 'CHANGELOG.md')].filter(existsSync));
  return new Map(files.map((file) => [basename(file, '.md').toLowerCase(), file]));
}

export function labPages(lab: Lab): Map<string, string> {
  const pages = {
    handout: handoutFile(lab.slug),
    contract: join(labFolder(lab.slug), 'CONTRACT.md'),
    api: apiFileOf(lab),
    debriefing: join(labFolder(lab.slug), 'debriefing.md'),
  };
  return new Map(Object.entries(pages).filter(([, file]) => existsSync(file)));
}

function apiFileOf(lab: Lab): string {
  if (isServerLab(lab)) return join(ROOT, 'grader', 'servers', 'systems', lab.on, 'api.ts');
  const language = workLanguage(findWorkspace(), lab);
  if (isForeign(language)) return join(ROOT, 'docs', 'students', `${language}.md`);
  return join(ROOT, 'docs', isSpecification(lab) ? 'tools/tla.md' : 'reference/node-api.md');
}

/** Handouts and hints are written once. Work in another language gets this line below them. */
export function translationLines(ui: Ui, root: string, lab: Lab): string[] {
  const language = workLanguage(root, lab);
  if (!isForeign(language)) return [];
  const command = ui.style.colours.cyan(`${ui.command} read ${language}`);
  return [
    `Code here is TypeScript, with times in milliseconds. For ${LANGUAGES[language].title}: ${command}`,
  ];
}

/**
 * Sets Markdown from `file`. A link to another page becomes the command that prints it, and the
 * lab's own pages name its files in the language of the work.
 */
export function formatPage(ui: Ui, markdown: string, file: string, lab?: Lab): string[] {
  const names = new Map<string, string>();
  if (lab) for (const [name, path] of labPages(lab)) names.set(path, `${lab.slug} ${name}`);
  for (const { slug } of course) names.set(handoutFile(slug), slug);
  for (const [name, path] of manualPages()) names.set(path, name);
  const describeLink = (target: string) => {
    const name = names.get(resolve(dirname(file), target.replace(/#.*/, '')));
    return name && `${ui.command} read ${name}`;
  };
  const text =
    lab && dirname(file) === labFolder(lab.slug)
      ? withFileNamesIn(workLanguage(findWorkspace(), lab), lab.slug, markdown)
      : markdown;
  return formatMarkdown(text, { colours: ui.style.colours, describeLink });
}
