/** Finds the unimplemented stubs in a workspace that a failing run depends on. */

import { hash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type Memory, memoryOfRuns, recall } from '../../grader/grading/memory.ts';
import type { SubmissionSessionOptions } from '../../grader/grading/replay.ts';
import { isServerLab, isSimulated, type Lab, scenariosOf } from '../../grader/lab/lab.ts';
import { isForeign, languageOf } from '../../grader/lab/language.ts';
import { readText } from '../../grader/os/files.ts';
import { findDrill } from '../../grader/os/workspace.ts';
import { dependsOnMachine } from '../../grader/results/report.ts';
import { describeNeededStubs } from '../../grader/submission/needed-stubs.ts';
import { probesIn } from '../../grader/submission/probes.ts';
import { skeletonFolder } from '../workspace/root.ts';
import { readState } from '../workspace/state.ts';
import { editableFilesIn } from '../workspace/todos.ts';

export interface FailingRun
  extends Pick<SubmissionSessionOptions, 'submission' | 'uses' | 'ownScenarios'> {
  readonly scenario: string;
  readonly seed: number;
  readonly memory?: Memory | undefined;
}

/** Describes the stubs that the run needed, one on each line; undefined if there are none. */
export async function describeStubs(
  root: string,
  lab: Lab,
  { submission, uses, ownScenarios, scenario, seed, memory }: FailingRun,
): Promise<string | undefined> {
  // A drill's bug may be a function that is the skeleton's again, and finding it is the exercise.
  if (findDrill(submission) !== undefined) return undefined;
  const language = languageOf(lab, submission);
  const skeletonRoot = skeletonFolder(lab.slug, language);
  const runProbed = async (texts: Readonly<Record<string, string>>) => {
    const edits = Object.entries(texts).map(([file, replace]) => ({ file, find: '', replace }));
    const run = { lab: lab.slug, submission, uses, ownScenarios, scenario, seed, edits };
    const probe = async () => {
      const { replay } = await import('../../grader/grading/replay.ts');
      const { result, trace } = await replay(run);
      return { ids: probesIn(trace) ?? [], isLasting: !dependsOnMachine(result) };
    };
    const key = ['stubs', scenario, seed, hash('sha256', JSON.stringify(texts))];
    return (await recall(memoryOfRuns(memory, scenario), key, probe, ({ isLasting }) => isLasting))
      .ids;
  };
  return describeNeededStubs({
    scenario,
    // Runs on real servers do not record which functions ran, so earlier scenarios are ignored.
    scenarioIds: isServerLab(lab) ? [] : scenariosOf(lab).map(({ id }) => id),
    earnedByScenario: readState(root).labs[lab.slug]?.best.scenarios ?? {},
    files: editableFilesIn(skeletonRoot, lab)
      .filter((file) => existsSync(join(submission, file)))
      .map((file) => ({
        file,
        skeleton: readText(join(skeletonRoot, file)),
        source: readText(join(submission, file)),
      })),
    runProbed: isSimulated(lab) && !isForeign(language) ? runProbed : undefined,
  });
}
