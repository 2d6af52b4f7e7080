/** `lab start <lab>`: copies the skeleton of a lab into `work/<lab>/`. */

import { existsSync } from 'node:fs';
import { join, relative } from 'node:path';
import { isServerLab, isSpecification, type Lab } from '../../grader/lab/lab.ts';
import {
  fileNameIn,
  isForeign,
  type Language,
  LIBRARY,
  languageOf,
  referenceFolder,
} from '../../grader/lab/language.ts';
import { allowedLanguagesOf, describeLackingParts } from '../../grader/lab/language-offer.ts';
import { OWN_SCENARIOS_FILE } from '../../grader/lab/own-scenario.ts';
import { prerequisitesOf } from '../../grader/lab/tracks.ts';
import { TOOLCHAINS } from '../../grader/languages/toolchains.ts';
import { findInstallRoot } from '../../grader/os/root.ts';
import { whyPlatformUnsupported } from '../../grader/servers/backend.ts';
import { defineCommand } from '../command.ts';
import { UsageError } from '../terminal/errors.ts';
import { formatLabelledRow, type Ui } from '../terminal/ui.ts';
import { defaultLanguageOf, LANGUAGE_OPTION, parseLanguage } from '../workspace/language.ts';
import { bringMitSolution } from '../workspace/mit-solution.ts';
import { writeExampleScenarios } from '../workspace/own-scenarios.ts';
import { readProgress } from '../workspace/progress.ts';
import { ROOT, readHandout } from '../workspace/root.ts';
import { assignmentNamed, findLab, resolveLab } from '../workspace/select.ts';
import { setUpLab } from '../workspace/set-up-lab.ts';
import { findTodos } from '../workspace/todos.ts';
import {
  copySkeleton,
  displayPath,
  findWorkspace,
  workFolder,
  workLanguage,
} from '../workspace/workspace.ts';

/** Points to the API that the program may use, or for a specification to the model checker. */
function helpLineFor(lab: Lab, folder: string, command: string): string {
  if (isSpecification(lab))
    return `  check    ${command} tla check ${displayPath(join(folder, lab.entry))}`;
  const language = languageOf(lab, folder);
  return `  api      ${command} read ${isForeign(language) ? language : `${lab.slug} api`}`;
}

/** Why the lab cannot be tested on this machine; undefined if no obstacle is known. */
async function whyNotRunnable(lab: Lab, language?: Language): Promise<string | undefined> {
  if (!isForeign(language)) return isServerLab(lab) ? whyPlatformUnsupported() : undefined;
  return TOOLCHAINS[language].version().then(
    () => undefined,
    ({ message }: Error) => message,
  );
}

/** The files of a language's library are named as one. */
const listNames = (names: readonly string[]) =>
  [...new Set(names.map((name) => (name.startsWith(`${LIBRARY}/`) ? `${LIBRARY}/` : name)))].join(
    ', ',
  );

function createScenariosFile(ui: Ui, root: string, lab: Lab, language?: Language): number {
  const isNew = writeExampleScenarios(root, lab);
  copySkeleton(root, lab, { language });
  const file = displayPath(join(workFolder(root, lab.slug), OWN_SCENARIOS_FILE));
  ui.out(
    ui.style.colours.bold(lab.title),
    isNew ? `  new      ${file}` : `  kept     ${file} (yours)`,
    `  api      ${ui.command} read cluster-api   (all faults)`,
    `  then     ${ui.command} test ${lab.slug} M`,
  );
  return 0;
}

export const command = defineCommand({
  summary: 'begin a lab in work/<lab>/; never overwrites',
  arguments: { lab: { type: 'required' } },
  options: {
    language: LANGUAGE_OPTION,
    from: {
      type: 'text',
      value: 'folder',
      help: 'begin with a copy of your Raft of MIT’s 6.5840, in Go',
    },
    scenarios: {
      type: 'flag',
      help: `also write ${OWN_SCENARIOS_FILE}, for scenarios of your own`,
    },
  },
  async run(ui, { lab: name, scenarios, from, ...options }) {
    const root = findWorkspace();
    const lab = await resolveLab(root, name);
    const { slug } = lab;
    const folder = workFolder(root, slug);
    const currentLanguage = languageOf(lab, folder);
    const assignedLab = (await assignmentNamed(name))?.lab ?? lab;
    const chosenLanguage = parseLanguage(assignedLab, options.language ?? (from && 'go'));
    if (from !== undefined && chosenLanguage !== 'go')
      throw new UsageError({
        problem: '--from takes a Raft in Go',
        advice: 'leave out --language',
      });
    const broughtFiles = from === undefined ? [] : bringMitSolution(lab, from, folder);
    const language = chosenLanguage ?? (await defaultLanguageOf(root, assignedLab));
    if (currentLanguage !== undefined && language !== currentLanguage) {
      const advice = `lab reset ${slug} --language ${language}   (it keeps a backup)`;
      throw new UsageError({
        problem: `${displayPath(folder)} is begun in ${currentLanguage}`,
        advice,
      });
    }
    if (scenarios) return createScenariosFile(ui, root, lab, language);
    const files = setUpLab(root, lab, language);
    const created = [...broughtFiles, ...files.created];
    const existing = files.existing.filter((name) => !broughtFiles.includes(name));
    ui.out(ui.style.colours.bold(lab.title));
    if (created.length > 0) ui.out(...formatLabelledRow('new', listNames(created)));
    const keptNote = '(yours; nothing was overwritten)';
    if (existing.length > 0)
      ui.out(...formatLabelledRow('kept', `${listNames(existing)} ${keptNote}`));
    if (findInstallRoot(ROOT) === root && relative(root, process.cwd()).startsWith('..')) {
      const warning = `your work is in ${root}, where an earlier version put it, and npm may remove it: `;
      ui.out(
        ...formatLabelledRow(
          'note',
          `${warning}move its folders work and .lab to a place of your own`,
        ),
      );
    }
    const missingLabs: string[] = [];
    for (const dependency of lab.uses ?? []) {
      const dependencyFolder = workFolder(root, dependency);
      const usedLanguage = workLanguage(root, await findLab(dependency).load());
      const lack =
        usedLanguage === undefined ? 'not there yet' : `in ${usedLanguage}, not in ${language}`;
      if (usedLanguage !== language) missingLabs.push(dependency);
      ui.out(
        `  on       ${displayPath(dependencyFolder)} (yours${usedLanguage === language ? '' : `; ${lack}`})`,
      );
    }
    const todos = findTodos(folder, lab, readHandout(slug));
    const [firstFile = fileNameIn(language ?? 'typescript', lab.entry), ...otherFiles] = new Set(
      todos.map(({ file }) => file),
    );
    // A track has its own order.
    const isOnTrack = (await readProgress(root)).track?.tasks.some((task) => task.name === slug);
    const unstartedLabs = (isOnTrack ? [] : prerequisitesOf(lab)).filter(
      (prerequisite) =>
        !lab.uses?.includes(prerequisite) && !existsSync(workFolder(root, prerequisite)),
    );
    if (unstartedLabs.length > 0)
      ui.out(...formatLabelledRow('first', `${unstartedLabs.join(', ')} (recommended)`));
    ui.out(
      `  read     ${ui.command} step ${name}`,
      `  edit     ${displayPath(join(folder, firstFile))}`,
      ...(otherFiles.length > 0 ? formatLabelledRow('', `and ${otherFiles.join(', ')}`) : []),
      helpLineFor(lab, folder, ui.command),
      `  then     ${ui.command} test ${name} --watch`,
    );
    if (missingLabs.length > 0) {
      const hasReferences = missingLabs.every((dependency) =>
        existsSync(referenceFolder(dependency, language)),
      );
      ui.out(
        hasReferences
          ? `           with --with-reference ${missingLabs.join(',')}: uses ours until yours is there`
          : `           after ${ui.command} start ${missingLabs[0]}: this lab is built on it`,
      );
    }
    for (const reason of [describeLackingParts(lab, language), await whyNotRunnable(lab, language)])
      if (reason !== undefined) ui.out(...formatLabelledRow('but', reason));
    ui.out(`  or       ${ui.command} open ${name}   (all this in a browser)`);
    const [other, ...further] = allowedLanguagesOf(assignedLab).filter((each) => each !== language);
    if (other !== undefined && (chosenLanguage ?? currentLanguage) === undefined) {
      const alternatives = further.length > 0 ? `   (or ${further.join(', ')})` : '';
      ui.out(`  or       ${ui.command} reset ${slug} --language ${other}${alternatives}`);
    }
    return 0;
  },
});
