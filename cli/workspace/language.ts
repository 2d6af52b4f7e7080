/** The options that choose a language other than TypeScript. */
import { isSimulated, type Lab } from '../../grader/lab/lab.ts';
import { type Language, languagesOf } from '../../grader/languages/language.ts';
import { UsageError } from '../terminal/errors.ts';

export const LANGUAGE_OPTION = {
  type: 'text',
  value: 'name',
  help: 'typescript, or go if the lab has a skeleton in it',
} as const;

export const PROGRAM_OPTION = {
  type: 'text',
  value: 'command',
  help: 'run this program, which speaks the line protocol, instead of your work',
} as const;

/** @throws {UsageError} if the lab has no skeleton in that language */
export function parseLanguage(lab: Lab, value: string | undefined): Language | undefined {
  if (value === undefined) return undefined;
  const allowed = languagesOf(lab);
  const language = allowed.find((name) => name === value.toLowerCase());
  if (language !== undefined) return language;
  const problem = `${lab.slug} has no skeleton in ${JSON.stringify(value)}`;
  const advice = 'give one of these, or see lab read line-protocol';
  throw new UsageError({ problem, value, allowed, advice });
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
