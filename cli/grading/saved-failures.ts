/** Replays saved failures in watch mode, which gives a verdict long before all seeds have run. */
import { memoryOfRuns, recall } from '../../grader/grading/memory.ts';
import { asSimulated, isSimulated } from '../../grader/lab/lab.ts';
import { ensureLabState, recordFailures } from '../../grader/progress/state.ts';
import { dependsOnMachine, type Verdict } from '../../grader/results/report.ts';
import { SubmissionBuildError } from '../../grader/submission/load.ts';
import { replayChosenRun } from '../runs/choose-run.ts';
import { loadSavedFailure, resolvePlan } from '../runs/failure-files.ts';
import { ObsoleteFailureError } from '../runs/obsolete-failure.ts';
import type { Ui } from '../terminal/ui.ts';
import { hashSources } from '../workspace/source-hashes.ts';
import { updateState } from '../workspace/state.ts';
import type { TestRequest } from './test-run.ts';

/**
 * Replays the shrunk run of `scenario`, and all saved hunt failures, which no scenario reproduces.
 */
export async function replaySavedFailures(
  ui: Ui,
  request: TestRequest,
  scenario: string | undefined,
): Promise<void> {
  const { root, lab } = request;
  if (!isSimulated(lab)) return;
  const code = hashSources(lab, request.options);
  for (const { id } of lab.hunts ?? []) {
    const verdict = await replaySavedFailure(ui, request, id);
    if (verdict === 'passed')
      updateState(root, (state) =>
        recordFailures(ensureLabState(state, lab.slug), [{ id, verdict }], code),
      );
  }
  if (scenario !== undefined) await replaySavedFailure(ui, request, scenario);
}

async function replaySavedFailure(
  ui: Ui,
  { root, lab, options: { submission, uses, ownScenarios, memory } }: TestRequest,
  scenario: string,
): Promise<Verdict | undefined> {
  const savedFailure = loadSavedFailure(root, lab.slug, scenario);
  if (savedFailure === undefined) return undefined;
  const { seed } = savedFailure;
  const plan = resolvePlan(savedFailure, lab);
  const replay = async () =>
    (
      await replayChosenRun({
        lab: asSimulated(lab),
        options: { lab: lab.slug, submission, uses, ownScenarios, scenario, seed },
        shrunk: { plan, description: '' },
        savedFailure,
      })
    ).result;
  const key = ['replayed', scenario, seed, plan];
  const result = await recall(
    memoryOfRuns(memory, scenario),
    key,
    replay,
    (r) => !dependsOnMachine(r),
  ).catch((error) => {
    if (error instanceof ObsoleteFailureError) ui.out(error.message);
    // Build problems are ignored here, because the grading that follows reports them.
    else if (!(error instanceof SubmissionBuildError)) throw error;
    return undefined;
  });
  if (result === undefined) return undefined;
  const { verdict, finding, undecided } = result;
  const failure =
    finding?.ruleId === savedFailure.ruleId
      ? 'breaks the same rule'
      : `now: ${finding?.rule ?? undecided}`;
  ui.out(
    `the shrunk run of ${scenario}, seed ${seed}: ${verdict === 'passed' ? 'passes now' : failure}`,
  );
  return verdict;
}
