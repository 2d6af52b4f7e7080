/** The options that choose a language other than TypeScript, and what such work is refused. */

import { isSimulated, type Lab } from '../../grader/lab/lab.ts';
import { type Language, languagesOf } from '../../grader/lab/language.ts';
import {
  allowedLanguagesOf,
  describeLackingParts,
  partsLackingIn,
  whyNotAllowed,
} from '../../grader/lab/language-offer.ts';
import { UsageError } from '../terminal/errors.ts';
import { findLab } from './select.ts';
import { workLanguage } from './workspace.ts';

export const LANGUAGE_OPTION = {
  type: 'text',
  value: 'name',
  help: 'typescript, or python or go if the lab has a skeleton in it',
} as const;

export const PROGRAM_OPTION = {
  type: 'text',
  value: 'command',
  help: 'run this program, which speaks the line protocol, instead of your work',
} as const;

/** @throws {UsageError} if the lab has no skeleton in that language, or the course forbids it */
export function parseLanguage(lab: Lab, value: string | undefined): Language | undefined {
  if (value === undefined) return undefined;
  const allowed = languagesOf(lab);
  const language = allowed.find((name) => name === value.toLowerCase());
  if (language === undefined) {
    const problem = `${lab.slug} has no skeleton in ${JSON.stringify(value)}`;
    const advice = 'give one of these, or see lab read line-protocol';
    throw new UsageError({ problem, value, allowed, advice });
  }
  const problem = whyNotAllowed(lab, language);
  if (problem === undefined) return language;
  throw new UsageError({ problem, advice: `give --language ${allowedLanguagesOf(lab)[0]}` });
}

/** That of the work on this lab, or else on the lab underneath, or else the first that is allowed. */
export async function defaultLanguageOf(root: string, lab: Lab): Promise<Language | undefined> {
  const allowed = allowedLanguagesOf(lab);
  const usedLabs = await Promise.all((lab.uses ?? []).map((slug) => findLab(slug).load()));
  const inUse = usedLabs.map((usedLab) => workLanguage(root, usedLab));
  return (
    workLanguage(root, lab) ?? allowed.find((language) => inUse.includes(language)) ?? allowed[0]
  );
}

/** @throws {UsageError} if the course forbids the language of the work */
export function requireAllowedWork(root: string, lab: Lab): void {
  const problem = whyNotAllowed(lab, workLanguage(root, lab) ?? 'typescript');
  if (problem === undefined) return;
  const advice = `lab reset ${lab.slug} --language ${allowedLanguagesOf(lab)[0]}   (it keeps a backup)`;
  throw new UsageError({ problem, advice });
}

/** @throws {UsageError} if one of these parts or scenarios cannot be solved in the work's language */
export function requireOffered(root: string, lab: Lab, names: readonly string[]): void {
  const language = workLanguage(root, lab);
  const partOf = (name: string) => name.toUpperCase().replace(/\d+$/, '');
  if (!names.some((name) => partsLackingIn(language, lab).includes(partOf(name)))) return;
  const problem = describeLackingParts(lab, language) ?? '';
  throw new UsageError({ problem, advice: `lab test ${lab.slug}   (it runs the other parts)` });
}

/** The options that load the command of `--program`. @throws {UsageError} if it cannot work */
export function programOptions(lab: Lab, program: string) {
  if (!isSimulated(lab) || !lab.supportsLineProtocol) {
    const problem = `${lab.slug} does not take --program; lab read line-protocol names the labs that do`;
    throw new UsageError({ problem, advice: `lab start ${lab.slug}` });
  }
  if (program.trim() === '')
    throw new UsageError({
      problem: '--program is empty',
      advice: "give a command: --program 'python3 raft.py'",
    });
  return { submission: process.cwd(), program };
}

/** The option as it is typed into a shell. */
export const programFlag = (program: string) => `--program '${program.replaceAll("'", "'\\''")}'`;
