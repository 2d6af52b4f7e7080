/**
 * Opens a submission in this process: bundled, with realms to run in. Only the workers of a grading get what they
 * need from somebody else (`grading/worker.ts`).
 */
import type { Loaded } from '../../bundler/load.ts';
import { loadBoot } from '../../bundler/loader.ts';
import type { SimulatedLab } from '../../lab/lab.ts';
import { BOOT_FILE } from '../../os/paths.ts';
import { type LoadChoice, loadSubmission, SubmissionProblems } from '../../submission/load.ts';
import { Session, type SimulationSessionOptions } from './session.ts';

type Choice = Omit<SimulationSessionOptions, 'lab' | 'loaded' | 'bootCode'>;

let bootCode: Promise<string> | undefined;

/** The code that the grader puts into each realm, bundled once. */
export function bootScript(): Promise<string> {
  bootCode ??= loadBoot(BOOT_FILE);
  return bootCode;
}

/** A submission that has been bundled. */
export async function openLoaded(
  lab: SimulatedLab,
  loaded: Loaded,
  choice: Choice = {},
): Promise<Session> {
  return new Session({ ...choice, lab, loaded, bootCode: await bootScript() });
}

/** The submission in a folder. @throws {SubmissionProblems} when it does not build */
export async function openSession(
  lab: SimulatedLab,
  folder: string,
  choice: Choice & LoadChoice = {},
): Promise<Session> {
  const submission = await loadSubmission(lab, folder, choice);
  if ('problems' in submission) throw new SubmissionProblems(submission.problems);
  return openLoaded(lab, submission.loaded, choice);
}
