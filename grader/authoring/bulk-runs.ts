/**
 * Runs submissions × scenarios × seeds on all cores, for the kill matrix (every mutant must fail)
 * and the soundness check (no variant may). Use it only for trusted code: each worker process
 * runs many submissions, without the isolation that grading provides.
 */
import { setImmediate } from 'node:timers/promises';
import { asSimulated, findScenario } from '../lab/lab.ts';
import { loadLab } from '../lab/load.ts';
import type { Mutant } from '../lab/mutant.ts';
import { solutionFolder } from '../os/paths.ts';
import { openSession } from '../runners/simulation/open.ts';
import { runInPool } from './bulk-pool.ts';

export interface BadSeed {
  readonly seed: number;
  readonly verdict: 'failed' | 'undecided';
  readonly ruleId: string;
  readonly evidence: string;
}

/** The result of one scenario for one submission. */
export interface ScenarioOutcome {
  readonly scenario: string;
  readonly seeds: number;
  readonly failures: readonly BadSeed[];
}

export interface BulkTask {
  readonly lab: string;
  /** The edits to apply to the lab's reference solution. */
  readonly edit: Mutant['edit'];
  /** The scenarios to run, each with its number of seeds. `firstSeed` defaults to 1. */
  readonly scenarios: readonly {
    readonly id: string;
    readonly seeds: number;
    readonly firstSeed?: number;
  }[];
  /** Skips the remaining seeds of a scenario after its first failure. */
  readonly stopAtFailure: boolean;
}

/** Runs a task in this process. @throws {Error} when the edited solution does not build */
export async function runTask(task: BulkTask): Promise<ScenarioOutcome[]> {
  const { lab: slug, edit, scenarios, stopAtFailure } = task;
  const lab = asSimulated(await loadLab(slug));
  const session = await openSession(lab, solutionFolder(slug), { edits: edit });
  const outcomes: ScenarioOutcome[] = [];
  for (const { id, seeds, firstSeed = 1 } of scenarios) {
    const scenario = findScenario(lab, id);
    if (scenario === undefined) throw new Error(`${slug} has no scenario ${id}`);
    const failures: BadSeed[] = [];
    let seedsRun = 0;
    for (; seedsRun < seeds && !(stopAtFailure && failures.length > 0); seedsRun++) {
      const seed = firstSeed + seedsRun;
      const { result } = await session.run(scenario, seed);
      // Yields to the event loop, so that the process notices if its parent has gone.
      await setImmediate();
      if (result.verdict === 'passed') continue;
      const { ruleId = 'undecided', evidence = result.undecided ?? '' } = result.finding ?? {};
      failures.push({ seed, verdict: result.verdict, ruleId, evidence });
    }
    outcomes.push({ scenario: id, seeds: seedsRun, failures });
  }
  session.close();
  return outcomes;
}

/** The outcomes of a task whose worker process died. */
function lostOutcomes({ scenarios }: BulkTask, evidence: string): ScenarioOutcome[] {
  return scenarios.map(({ id, seeds, firstSeed: seed = 1 }) => {
    const failure: BadSeed = { seed, verdict: 'undecided', ruleId: 'process-ended', evidence };
    return { scenario: id, seeds, failures: [failure] };
  });
}

/**
 * Runs tasks in one child process per core. Each takes the next task when it is free.
 * @throws {Error} when an edited solution does not build
 */
export async function runTasks<T extends BulkTask>(
  tasks: readonly T[],
  onDone: (task: T, outcomes: readonly ScenarioOutcome[]) => void,
): Promise<void> {
  await runInPool<T, BulkTask, ScenarioOutcome[]>({
    items: tasks,
    jobOf: (task) => task,
    onDone: (task, outcome) =>
      onDone(task, 'result' in outcome ? outcome.result : lostOutcomes(task, outcome.lost)),
  });
}
