/**
 * A lab is sound if no scenario and no hunt fails a correct program. This runs the reference and
 * its variants with many seeds, on all cores.
 */
import type { SimulatedLab } from '../lab/lab.ts';
import type { Variant } from '../lab/mutant.ts';
import { hasManyRunsPerSeed, type Scenario } from '../lab/scenario.ts';
import { type FailedSeed, runTasks } from './bulk-runs.ts';

/** A sweep makes hundreds of runs per seed, so its seed count is divided by this factor. */
const SWEEP_SEED_DIVISOR = 20;
const SEEDS_SHOWN = 4;
const EVIDENCE_CHARS_MAX = 400;

export const REFERENCE: Variant = { name: 'reference', what: '', edit: [] };

export interface SoundnessOptions {
  readonly lab: SimulatedLab;
  readonly scenarios: readonly Scenario[];
  /** Each correct program, with its number of seeds. */
  readonly programs: readonly { readonly program: Variant; readonly seeds: number }[];
  /** @default 1 */
  readonly firstSeed?: number;
  readonly onProgress?: ((runs: { done: number; total: number }) => void) | undefined;
  readonly onFailure?: (failure: ProgramFailure) => void;
}

/** A scenario that a correct program does not pass. */
export interface ProgramFailure {
  readonly program: string;
  readonly scenario: string;
  readonly seeds: number;
  readonly failedSeeds: readonly [FailedSeed, ...FailedSeed[]];
  /** Why the program may fail it. Without an exemption, the failure is a false positive. */
  readonly exemption: string | undefined;
}

export async function checkSoundness(
  options: SoundnessOptions,
): Promise<{ runs: number; falsePositives: ProgramFailure[] }> {
  const { lab, scenarios, programs, firstSeed = 1, onProgress, onFailure } = options;
  const tasks = programs
    .filter(({ seeds }) => seeds > 0)
    .flatMap(({ program, seeds }) => {
      const runs = scenarios.map((scenario) => ({
        id: scenario.id,
        seeds: hasManyRunsPerSeed(scenario) ? Math.ceil(seeds / SWEEP_SEED_DIVISOR) : seeds,
        firstSeed,
      }));
      // The reference has the most seeds. As one task, it would keep a core busy long after the
      // rest.
      const groups = program === REFERENCE ? runs.map((run) => [run]) : [runs];
      const task = { lab: lab.slug, edit: program.edit, stopAtFailure: false, program };
      return groups.map((group) => ({ ...task, scenarios: group }));
    });
  const total = tasks.flatMap((task) => task.scenarios).reduce((sum, run) => sum + run.seeds, 0);
  const falsePositives: ProgramFailure[] = [];
  let completedRuns = 0;
  await runTasks(tasks, ({ program: { name, mayFail = {} } }, outcomes) => {
    for (const { scenario, seeds, failures } of outcomes) {
      completedRuns += seeds;
      onProgress?.({ done: completedRuns, total });
      const [first, ...rest] = failures;
      if (first === undefined) continue;
      const isUndecided = failures.some(({ verdict }) => verdict === 'undecided');
      const exemption = isUndecided ? undefined : mayFail[scenario];
      const failedSeeds = [first, ...rest] as const;
      const failure = { program: name, scenario, seeds, failedSeeds, exemption };
      if (exemption === undefined) falsePositives.push(failure);
      onFailure?.(failure);
    }
  });
  return { runs: completedRuns, falsePositives };
}

export function describeFailure(failure: ProgramFailure): string {
  const { program, scenario, seeds, failedSeeds, exemption } = failure;
  const [{ ruleId, evidence }] = failedSeeds;
  const examples = failedSeeds.slice(0, SEEDS_SHOWN).map(({ seed }) => seed);
  const count = `${failedSeeds.length}/${seeds} seeds (${examples.join(' ')})`;
  return `${program} fails ${scenario} with ${count}, ${ruleId}: ${exemption ?? evidence.slice(0, EVIDENCE_CHARS_MAX)}`;
}
