/** What a deep check is. `main.ts` selects and runs them. */
import { execa } from 'execa';
import { ROOT } from '../../grader/os/root.ts';
import type { Verdict } from '../../grader/results/report.ts';
import { verdictOf } from '../jobs/execute.ts';
import type { Job, Lane } from '../jobs/job.ts';

/** The options of `npm run verify`, by their names on the command line. */
export interface CheckOptions {
  /** Where fresh seeds begin. */
  readonly 'first-seed': number;
  readonly seeds?: number | undefined;
  readonly seconds?: number | undefined;
  /** Lists, as in `A1,B2`. */
  readonly scenario?: string | undefined;
  readonly program?: string | undefined;
  /** Also prints the failures that are expected. */
  readonly show?: boolean | undefined;
}

export interface Check {
  /** Its group, which is a lab or a topic, and its own name: `raft:variants`. */
  readonly name: string;
  /** What holds if it passes. */
  readonly claim: string;
  readonly lane: Lane;
  /** It runs only when it is named, and not with its group. */
  readonly isOnRequest?: true;
  /** The options that it reads. */
  readonly takes?: readonly (keyof CheckOptions)[];
  readonly run: (options: CheckOptions) => Promise<Verdict>;
}

/** Runs a command of bash in the root of the repository, with its output on ours. */
export const runCommand = async (command: string): Promise<Verdict> =>
  verdictOf(await execa('bash', ['-c', command], { cwd: ROOT, stdio: 'inherit', reject: false }));

export const commandCheck = (
  name: string,
  claim: string,
  command: string,
  lane: Lane = 'cpu',
): Check => ({ name, claim, lane, run: () => runCommand(command) });

export const npmRun = (script: string, args = ''): string =>
  `npm run --silent ${script}${args && ` -- ${args}`}`;

export const vitestRun = (projects: readonly string[], args = ''): string =>
  ['npx vitest run', ...projects.map((name) => `--project=${name}`), args].join(' ').trim();

/** A job that runs the check in a process of its own. */
export const jobOf = ({ name, lane }: Check, args = ''): Job => ({
  name,
  lane,
  command: npmRun('verify', `${name} ${args}`.trim()),
});
