/**
 * Loads and caches the program that `lab steer` runs. Its session stays open, because a warm one
 * answers a step in milliseconds. It is opened again when the student has saved a file.
 */

import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { isIgnored } from '../../grader/bundler/file-names.ts';
import { asSimulated, type SimulatedLab } from '../../grader/lab/lab.ts';
import { withUsedLabs } from '../../grader/lab/load.ts';
import { openSession } from '../../grader/runners/simulation/open.ts';
import type { SimulationSession } from '../../grader/runners/simulation/session.ts';
import { checkSteerable } from '../../grader/steering/start.ts';
import { isSource } from '../../grader/submission/collect.ts';
import { chooseProgram, type RunChoice } from '../runs/choose-run.ts';
import { UsageError } from '../terminal/errors.ts';
import { addOwnScenarios } from '../workspace/own-scenarios.ts';
import { findLab, requireSimulation } from '../workspace/select.ts';
import { workFolder } from '../workspace/workspace.ts';

export interface ProgramChoice extends Pick<RunChoice, 'solution' | 'mutant'> {
  readonly lab: string;
}

export interface OpenProgram {
  readonly session: SimulationSession;
  /** The lab and those that it uses. */
  readonly labs: readonly SimulatedLab[];
}

/** @throws {UsageError} for a lab that does not exist or cannot be steered */
export async function loadSteerableLab(slug: string): Promise<SimulatedLab> {
  const problem = `${slug} runs on real servers, which cannot be made to stand still`;
  const makeServerLabError = () =>
    new UsageError({ problem, advice: `break them by hand: lab up ${slug}` });
  const lab = requireSimulation(await findLab(slug).load(), makeServerLabError);
  const startProblem = checkSteerable(lab);
  if (startProblem !== undefined) throw new UsageError(startProblem);
  return lab;
}

/** Keeps the last program open. Opening another closes it, so uses must not overlap. */
export class ProgramCache {
  readonly #root: string;
  #current: { readonly key: string; readonly program: OpenProgram } | undefined;

  constructor(root: string) {
    this.#root = root;
  }

  close(): void {
    this.#current?.program.session.close();
    this.#current = undefined;
  }

  /** @throws {UsageError | SubmissionBuildError} if the program does not exist or does not build */
  async open(choice: ProgramChoice): Promise<OpenProgram> {
    const courseLab = await loadSteerableLab(choice.lab);
    const labs = await withUsedLabs(courseLab);
    const fileSignatures = labs.flatMap(({ slug }) =>
      collectFileSignatures(workFolder(this.#root, slug)),
    );
    const key = JSON.stringify([choice.lab, choice.solution, choice.mutant, fileSignatures]);
    if (this.#current?.key === key) return this.#current.program;
    this.close();
    const { submission, ...options } = await chooseProgram(this.#root, courseLab, choice);
    const { lab } = await addOwnScenarios(this.#root, courseLab);
    const session = await openSession(asSimulated(lab), submission, options);
    this.#current = { key, program: { session, labs } };
    return this.#current.program;
  }
}

/** The path, size and mtime of each source file below a folder, which need not exist. */
function collectFileSignatures(path: string): string[] {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (!stats?.isDirectory())
    return stats && isSource(path) ? [`${path} ${stats.size} ${stats.mtimeMs}`] : [];
  return readdirSync(path, { withFileTypes: true })
    .filter((entry) => !isIgnored(entry.name) && (isSource(entry.name) || entry.isDirectory()))
    .flatMap(({ name }) => collectFileSignatures(join(path, name)));
}
