/**
 * What runs the seeds of a lab: simulations in worker processes (pool.ts), real servers (servers.ts), or the model
 * checker (specification.ts).
 */
import type { Sheet } from '../questions/sheet.ts';
import type { BuildProblem, SeedResult, Shrunk } from '../results/report.ts';

export interface Runner {
  /** Why the submission cannot be run at all, where only the runner can tell. */
  problems?(): Promise<readonly BuildProblem[]>;
  runSeeds(
    scenario: string,
    seeds: readonly number[],
    options: { checkTwice: boolean; onSeed: (result: SeedResult) => void },
  ): Promise<readonly SeedResult[]>;
  /** Shrinks a failing run; absent where a run cannot be had twice. */
  shrink?(scenario: string, seed: number, budget?: number): Promise<Shrunk | undefined>;
  /** Questions about runs of the submission, and its write-up checked; undefined when none could be made. */
  explain?(writeUp?: string): Promise<Sheet | undefined>;
  /** Ends everything at once, even what is under way. */
  close(): void | Promise<void>;
}
