/** Replays saved failures in watch mode, which gives a verdict long before all seeds have run. */
import { replay } from '../../grader/grading/replay.ts';
import { isSimulated } from '../../grader/lab/lab.ts';
import type { Verdict } from '../../grader/results/report.ts';
import { SubmissionProblems } from '../../grader/submission/load.ts';
import { planFor, savedSchedule } from '../runs/schedules.ts';
import type { Ui } from '../terminal/ui.ts';
import { changeState, labState, recordFailures } from '../workspace/state.ts';
import type { TestRequest } from './test-run.ts';

/** Replays the shrunk run of `scenario`, and those of hunts, which no scenario reproduces. */
export async function replaySavedFailures(
  ui: Ui,
  request: TestRequest,
  scenario: string | undefined,
): Promise<void> {
  const { root, lab } = request;
  if (!isSimulated(lab)) return;
  for (const { id } of lab.hunts ?? []) {
    const verdict = await replaySaved(ui, request, id);
    if (verdict === 'passed')
      changeState(root, (state) => recordFailures(labState(state, lab.slug), [{ id, verdict }]));
  }
  if (scenario !== undefined) await replaySaved(ui, request, scenario);
}

async function replaySaved(
  ui: Ui,
  { root, lab, options: { submission, uses, ownScenarios } }: TestRequest,
  scenario: string,
): Promise<Verdict | undefined> {
  const saved = savedSchedule(root, lab.slug, scenario);
  if (saved === undefined) return undefined;
  const { seed } = saved;
  const run = { lab: lab.slug, submission, uses, ownScenarios, scenario, seed };
  const { result } = await replay({ ...run, plan: planFor(saved, lab) }).catch((error) => {
    // Build problems are ignored here, because the grading that follows reports them.
    if (error instanceof SubmissionProblems) return { result: undefined };
    throw error;
  });
  if (result === undefined) return undefined;
  const { verdict, finding, undecided } = result;
  const failure =
    finding?.ruleId === saved.ruleId
      ? 'breaks the same rule'
      : `now: ${finding?.rule ?? undecided}`;
  ui.out(
    `the shrunk run of ${scenario}, seed ${seed}: ${verdict === 'passed' ? 'passes now' : failure}`,
  );
  return verdict;
}
