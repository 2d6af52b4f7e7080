/** Adds a steered run to `work/<lab>/my.scenarios.ts`. The file is never left broken. */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type Lab, scenariosOf } from '../../grader/lab/lab.ts';
import { OWN_SCENARIOS_FILE, type SteeredScenario } from '../../grader/lab/own-scenario.ts';
import { readExactText, writeAtomically } from '../../grader/os/files.ts';
import { appendScenario, describeAppendFailure } from '../../grader/steering/source.ts';
import { UsageError } from '../terminal/errors.ts';
import { withWorkLock } from '../workspace/lock.ts';
import { addOwnScenarios } from '../workspace/own-scenarios.ts';
import { displayPath, requireWorkFolder } from '../workspace/workspace.ts';

export interface SavedScenario {
  readonly id: string;
  /** The path to show. */
  readonly file: string;
}

/** @throws {UsageError | LabLoadError} if the file cannot take another scenario */
export function saveScenario(
  root: string,
  lab: Lab,
  scenario: SteeredScenario,
): Promise<SavedScenario> {
  return withWorkLock(root, lab.slug, () => addScenario(root, lab, scenario));
}

async function addScenario(
  root: string,
  lab: Lab,
  scenario: SteeredScenario,
): Promise<SavedScenario> {
  const path = join(requireWorkFolder(root, lab), OWN_SCENARIOS_FILE);
  const file = displayPath(path);
  const originalBytes = existsSync(path) ? readFileSync(path) : undefined;
  // The file is written back with its own mark and line ends, so its text is only checked here.
  if (originalBytes !== undefined) readExactText(file, originalBytes);
  const source = appendScenario(originalBytes?.toString('utf8'), scenario);
  if (source === undefined) throw new UsageError(describeAppendFailure(file, scenario));
  writeAtomically(path, source);
  try {
    const withOwnScenarios = await addOwnScenarios(root, lab);
    return { id: scenariosOf(withOwnScenarios.lab).at(-1)?.id ?? '', file };
  } catch (error) {
    if (originalBytes === undefined) rmSync(path);
    else writeAtomically(path, originalBytes);
    throw error;
  }
}
