/** Tests a student's work as `lab test` does, but returns data. */

import { join } from 'node:path';
import type { SourceHashes, TestOptions, TestOutcome } from '../../grader/app/backend.ts';
import { grade } from '../../grader/grading/grade.ts';
import type { GradingProgress } from '../../grader/grading/options.ts';
import type { Lab } from '../../grader/lab/lab.ts';
import { offerFor } from '../../grader/notes/bugs.ts';
import { ensureLabState, recordReport, recordScenarios } from '../../grader/progress/state.ts';
import { ANSWERS_FILE } from '../../grader/questions/answers.ts';
import { isRunaway, type ScenarioResult } from '../../grader/results/report.ts';
import { failuresIn } from '../../grader/results/steps.ts';
import { findSkippedImports } from '../grading/skipped-imports.ts';
import { describeStubs } from '../grading/stubs.ts';
import { awaitTypeErrors, typecheck } from '../grading/typecheck.ts';
import { updateSavedFailures } from '../runs/failure-files.ts';
import { openMemory } from '../workspace/memory.ts';
import { noteFilesOf, rememberBugs } from '../workspace/note-files.ts';
import { addOwnScenarios } from '../workspace/own-scenarios.ts';
import { requireScenario, resolveReferences } from '../workspace/select.ts';
import { hashFiles, hashSources, readOwnSources } from '../workspace/source-hashes.ts';
import { updateState } from '../workspace/state.ts';
import { displayPath, requireWorkFolder, workFolder } from '../workspace/workspace.ts';

const SEEDS = { mode: 'test' } as const;

export function readSourceHashes(root: string, lab: Lab): SourceHashes {
  const folders = sourceFoldersOf(root, lab);
  const { submission } = folders;
  return {
    code: hashSources(lab, folders),
    answers: hashFiles(submission, [join(submission, ANSWERS_FILE)]),
  };
}

export const sourceFoldersOf = (root: string, lab: Lab) => ({
  submission: workFolder(root, lab.slug),
  uses: resolveReferences(root, lab),
});

export async function testSubmission(
  root: string,
  courseLab: Lab,
  { only, signal, onProgress }: TestOptions,
): Promise<TestOutcome> {
  const submission = requireWorkFolder(root, courseLab);
  const { lab, ownScenarios } = await addOwnScenarios(root, courseLab);
  const work = { submission, ownScenarios, uses: resolveReferences(root, lab) };
  const memory = await openMemory(root, lab.slug, work);
  const submissionOptions = { ...work, memory };
  const scenarioIds = only?.map((id) => requireScenario(lab, id).id);
  const recordsFolder = displayPath(join(root, '.lab', 'servers'));
  const typeCheckController = new AbortController();
  const code = hashSources(lab, submissionOptions);
  const sources = readOwnSources(lab, submissionOptions);
  const finished: ScenarioResult[] = [];
  try {
    const options = {
      lab: lab.slug,
      seeds: SEEDS,
      only: scenarioIds,
      recordsDir: recordsFolder,
      signal,
      onProgress(progress: GradingProgress) {
        if (progress.type === 'scenario') finished.push(progress.result);
        onProgress(progress);
      },
    };
    const report = await grade({ ...submissionOptions, ...options });
    signal.throwIfAborted();
    const test = { code, isWhole: only === undefined, countsAsScore: true };
    updateState(root, (state) => recordReport(state, report, test));
    finished.length = 0;
    updateSavedFailures(root, report, SEEDS);
    rememberBugs(root, lab, { ...test, report, sources });
    const [{ id: scenario = '', firstBad = undefined } = {}] = failuresIn(report);
    const text =
      firstBad?.verdict === 'failed' && !isRunaway(firstBad)
        ? await describeStubs(root, lab, { ...submissionOptions, scenario, seed: firstBad.seed })
        : undefined;
    const stubs = text === undefined ? undefined : { scenario, text };
    return {
      report,
      stubs,
      offer: offerFor(noteFilesOf(root), lab.slug, code),
      skippedImports: await findSkippedImports(lab, submissionOptions),
      // The page has the verdicts by now, which the compiler would have delayed.
      typeErrors:
        report.problems.length > 0
          ? undefined
          : await awaitTypeErrors(
              typecheck(submission, typeCheckController.signal, lab.given, memory),
            ),
    };
  } finally {
    typeCheckController.abort();
    if (signal.aborted && finished.length > 0)
      updateState(root, (state) =>
        recordScenarios(ensureLabState(state, lab.slug), finished, code),
      );
  }
}
