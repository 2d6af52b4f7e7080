/** The part of a simulation session that steering needs. The runners, a layer above, provide it. */
import type { SimulatedLab } from '../lab/lab.ts';
import type { Scenario } from '../lab/scenario.ts';
import type { NodeId } from '../node.ts';
import type { Failure, Judged } from '../results/failure.ts';
import type { SeedResult, Step } from '../results/report.ts';
import type { Asides, TraceRecord } from '../trace/trace.ts';

export const TRACED_RUN_OPTIONS = { keepTrace: true, locatesEndlessLoops: true };

export interface TracedRun {
  readonly result: SeedResult;
  readonly asides?: Asides;
  readonly about?: Failure['about'];
  readonly judged?: Judged | undefined;
  readonly names: readonly NodeId[];
  readonly plan: readonly Step[];
  readonly trace: readonly TraceRecord[];
}

export interface SteerableSession<Run extends TracedRun = TracedRun> {
  readonly lab: SimulatedLab;
  run(
    scenario: Scenario,
    seed: number,
    options: typeof TRACED_RUN_OPTIONS & {
      readonly plan?: readonly Step[];
      readonly keepStacks?: boolean;
      readonly recordsPaths?: boolean;
    },
  ): Promise<Run>;
}
