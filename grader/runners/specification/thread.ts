/** The program of the thread that judges specifications, so that one without an end can be ended. */
import { parentPort, workerData } from 'node:worker_threads';
import type { SpecificationScenario } from '../../lab/scenario.ts';
import type { BuildProblem, SeedResult } from '../../results/report.ts';
import { judge, problemsOf, type Specification } from './judge.ts';

/** What is wanted, and what comes back. */
export type ThreadJob =
  | { readonly type: 'problems' }
  | { readonly type: 'judge'; readonly scenario: SpecificationScenario };
export type ThreadAnswer =
  | { readonly type: 'problems'; readonly problems: readonly BuildProblem[] }
  | { readonly type: 'result'; readonly result: SeedResult };

const specification = workerData as Specification;

parentPort?.on('message', (job: ThreadJob) => {
  const answer: ThreadAnswer =
    job.type === 'problems'
      ? { type: 'problems', problems: problemsOf(specification) }
      : { type: 'result', result: judge(specification, job.scenario) };
  parentPort?.postMessage(answer);
});
