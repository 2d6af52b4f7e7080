/**
 * Hunts in correct programs, where any failure is a false positive. The budget is CPU time, so a
 * busy machine takes longer and does not try fewer seeds.
 */
import { seedBatchesOf } from '../grading/hunt.ts';
import { huntsOf, type SimulatedLab } from '../lab/lab.ts';
import type { Variant } from '../lab/mutant.ts';
import { type JobRunner, runInPool } from './bulk-pool.ts';
import { type BulkTask, runTaskInWorker, type ScenarioOutcome } from './bulk-runs.ts';
import type { ProgramFailure } from './soundness.ts';

export interface SoundnessHuntOptions {
  readonly lab: SimulatedLab;
  readonly programs: readonly Variant[];
  /** The budget of each program. Every hunt gets a seed, even if that exceeds it. */
  readonly cpuMs: number;
  readonly firstSeed: number;
  readonly onProgramDone: (result: ProgramHunt) => void;
}

export interface ProgramHunt {
  readonly program: string;
  readonly seeds: number;
  readonly falsePositives: readonly ProgramFailure[];
}

type TaskRunner = JobRunner<BulkTask, ScenarioOutcome[]>;

/** Each program gets one core, and its hunts share the time about equally. */
export async function huntInPrograms(options: SoundnessHuntOptions): Promise<void> {
  await runInPool(options.programs, async (program, runJob: TaskRunner) => {
    const outcomes = await huntInProgram(program, options, runJob);
    options.onProgramDone({
      program: program.name,
      seeds: countSeeds(outcomes),
      falsePositives: failuresByHunt(program, outcomes),
    });
  });
}

async function huntInProgram(
  { edit, mayFail = {} }: Variant,
  { lab, cpuMs, firstSeed }: SoundnessHuntOptions,
  runJob: TaskRunner,
): Promise<ScenarioOutcome[]> {
  const hunts = huntsOf(lab).filter(({ id }) => mayFail[id] === undefined);
  const batches = seedBatchesOf(hunts, firstSeed);
  const outcomes: ScenarioOutcome[] = [];
  let spentMs = 0;
  // The first round has one batch for each hunt, and runs even if the budget is spent.
  while (spentMs < cpuMs || outcomes.length < hunts.length) {
    const { scenario, seeds } = batches.next(outcomes.at(-1)?.cpuMs ?? 0).value;
    const scenarios = [{ id: scenario.id, seeds: seeds.length, firstSeed: Math.min(...seeds) }];
    const task = { lab: lab.slug, edit, scenarios, stopAtFailure: false };
    for (const outcome of await runTaskInWorker(task, runJob)) {
      outcomes.push(outcome);
      // A worker that has died reports no time, so the budget might never run out.
      spentMs += outcome.cpuMs ?? cpuMs;
    }
  }
  return outcomes;
}

const countSeeds = (outcomes: readonly ScenarioOutcome[]) =>
  outcomes.reduce((sum, { seeds }) => sum + seeds, 0);

function failuresByHunt({ name }: Variant, outcomes: readonly ScenarioOutcome[]): ProgramFailure[] {
  return [...new Set(outcomes.map(({ scenario }) => scenario))].flatMap((scenario) => {
    const batches = outcomes.filter((outcome) => outcome.scenario === scenario);
    const [first, ...rest] = batches.flatMap(({ failures }) => failures);
    if (first === undefined) return [];
    const failedSeeds = [first, ...rest] as const;
    const seeds = countSeeds(batches);
    return { program: name, scenario, seeds, failedSeeds, exemption: undefined };
  });
}
