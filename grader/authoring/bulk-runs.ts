/**
 * Submissions × scenarios × seeds, on all cores: the measuring instrument behind the kill matrix (every
 * wrong one must fail) and the soundness check (no right one may). For code of the course itself:
 * one warm process tries many submissions, and nothing keeps them apart as a grading does.
 */
import { availableParallelism } from 'node:os';
import { setImmediate } from 'node:timers/promises';
import { findScenario, simulated } from '../lab/lab.ts';
import { loadLab } from '../lab/load.ts';
import type { Mutant } from '../lab/mutant.ts';
import { BULK_WORKER_FILE, solutionFolder } from '../os/paths.ts';
import { WorkerProcess } from '../os/worker-process.ts';
import { SIMULATION_FLAGS } from '../realm/flags.ts';
import { openSession } from '../runners/simulation/open.ts';

export interface BadSeed {
  readonly seed: number;
  readonly verdict: 'failed' | 'undecided';
  readonly ruleId: string;
  readonly evidence: string;
}

/** What one scenario found in one submission. */
export interface Cell {
  readonly scenario: string;
  readonly seeds: number;
  readonly failures: readonly BadSeed[];
}

export interface Task {
  readonly lab: string;
  /** Edits of the solution of that lab. */
  readonly edit: Mutant['edit'];
  /** How many seeds of which scenarios. @default from 1 on */
  readonly scenarios: readonly {
    readonly id: string;
    readonly seeds: number;
    readonly firstSeed?: number;
  }[];
  /** A scenario is left at its first failure. */
  readonly stopAtFailure: boolean;
}

/** Runs a task in this process. @throws {Error} when the edited solution does not build */
export async function performTask(task: Task): Promise<Cell[]> {
  const { lab: slug, edit, scenarios, stopAtFailure } = task;
  const lab = simulated(await loadLab(slug));
  const session = await openSession(lab, solutionFolder(slug), { edits: edit });
  const cells: Cell[] = [];
  for (const { id, seeds, firstSeed = 1 } of scenarios) {
    const scenario = findScenario(lab, id);
    if (scenario === undefined) throw new Error(`${slug} has no scenario ${id}`);
    const failures: BadSeed[] = [];
    let run = 0;
    for (; run < seeds && !(stopAtFailure && failures.length > 0); run++) {
      const seed = firstSeed + run;
      const { result } = await session.run(scenario, seed);
      // Lets the process learn, between two runs, that nobody is waiting for them any more.
      await setImmediate();
      if (result.verdict === 'passed') continue;
      const { ruleId = 'undecided', evidence = result.undecided ?? '' } = result.finding ?? {};
      failures.push({ seed, verdict: result.verdict, ruleId, evidence });
    }
    cells.push({ scenario: id, seeds: run, failures });
  }
  session.close();
  return cells;
}

/** The cells of a task that its process did not survive. */
function lost({ scenarios }: Task, cause: string): Cell[] {
  const evidence = `the process that ran it ended with ${cause}`;
  return scenarios.map(({ id, seeds, firstSeed: seed = 1 }) => {
    const failure: BadSeed = { seed, verdict: 'undecided', ruleId: 'process-ended', evidence };
    return { scenario: id, seeds, failures: [failure] };
  });
}

/**
 * One child process per core; each takes the next task when it is free.
 * @throws {Error} when an edited solution does not build
 */
export async function performAll<T extends Task>(
  tasks: readonly T[],
  onDone: (task: T, cells: readonly Cell[]) => void,
): Promise<void> {
  const queue = tasks.values();
  const drainQueue = async () => {
    const worker = new WorkerProcess<Task, Cell[]>({
      file: BULK_WORKER_FILE,
      execArgv: ['--enable-source-maps', ...SIMULATION_FLAGS],
    });
    try {
      for (const task of queue) {
        const outcome = await worker.run(task);
        if (outcome.type === 'error') throw new Error(outcome.stack);
        onDone(task, outcome.type === 'result' ? outcome.result : lost(task, outcome.cause));
      }
    } finally {
      worker.kill();
    }
  };
  const workerCount = Math.min(tasks.length, availableParallelism());
  await Promise.all(Array.from({ length: workerCount }, drainQueue));
}
